/* What the face shows, held to the hashes of pictures that were looked at. With a folder as argument it writes the pictures
   there, as NAME.ppm, and prints the hashes: `make faces`. */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "art.h"
#include "crc.h"
#include "face.h"
#include "random.h"
#include "screen.h"

struct golden {
	const char *name;
	struct face_view view;
	uint32_t crc;
};

static const struct golden goldens[] = {
#include "face_goldens.h"
#include "pin_only_goldens.h"
};

#define GOLDENS (sizeof goldens / sizeof goldens[0])

/* copy takes the view over field by field, so that its padding is 0. */
static void copy(struct face_view *to, const struct face_view *from) {
	face_view_init(to);
	strcpy(to->face.background, from->face.background);
	strcpy(to->face.background_name, from->face.background_name);
	strcpy(to->face.next_background, from->face.next_background);
	strcpy(to->face.next_background_name, from->face.next_background_name);
	to->face.friends_per_background = from->face.friends_per_background;
	to->face.friends = from->face.friends;
	to->face.medal = from->face.medal;
	to->face.backgrounds = from->face.backgrounds;
	to->face.next_background_friends = from->face.next_background_friends;
	to->face.next_medal = from->face.next_medal;
	to->face.next_medal_friends = from->face.next_medal_friends;
	to->face.step_goal = from->face.step_goal;
	to->face.retired = from->face.retired;
	to->tap = from->tap;
	to->prompt = from->prompt;
	strcpy(to->digits, from->digits);
	to->steps = from->steps;
	to->dropped = from->dropped;
	to->clock_set = from->clock_set;
	to->full = from->full;
	to->broken = from->broken;
	to->step = from->step;
	to->page = from->page;
	to->pack_waiting = from->pack_waiting;
	to->offer_waiting = from->offer_waiting;
}

/* paint draws the view through a screen, as the pin does. */
static void paint(struct screen *screen, const struct face_view *view, uint16_t *frame) {
	uint16_t top;
	for (int i = 0; !screen_done(screen, view) && i < 100; i++) {
		if (screen_step(screen, view, &top)) {
			memcpy(frame + top * DRAW_SIZE, screen->pixels, sizeof screen->pixels);
		}
	}
}

static uint16_t frame[DRAW_SIZE * DRAW_SIZE];

static uint32_t picture(const struct golden *golden) {
	static struct screen screen;
	struct face_view view;
	copy(&view, &golden->view);
	screen_init(&screen);
	paint(&screen, &view, frame);
	return crc32(frame, sizeof frame);
}

static void test_goldens(void **state) {
	(void)state;
	for (size_t i = 0; i < GOLDENS; i++) {
		uint32_t crc = picture(&goldens[i]);
		if (crc != goldens[i].crc) {
			fail_msg("%s: 0x%08x, wanted 0x%08x: look at what `make faces` draws", goldens[i].name, crc, goldens[i].crc);
		}
	}
}

/* Whatever came before, and however little was sent, the display ends up with the picture of the last view. */
static void test_only_changes_are_sent(void **state) {
	(void)state;
	static struct screen screen;
	static uint16_t shown[DRAW_SIZE * DRAW_SIZE];
	screen_init(&screen);
	for (size_t i = 0; i < 3 * GOLDENS; i++) {
		const struct golden *golden = &goldens[i * 7 % GOLDENS];
		struct face_view view;
		copy(&view, &golden->view);
		paint(&screen, &view, shown);
		assert_true(screen_done(&screen, &view));
		assert_int_equal(crc32(shown, sizeof shown), golden->crc);
	}
}

static void test_a_step_draws_few_bands(void **state) {
	(void)state;
	static struct screen screen;
	struct face_view view;
	uint16_t top;
	copy(&view, &goldens[0].view);
	view.clock_set = true;
	screen_init(&screen);
	paint(&screen, &view, frame);
	for (uint32_t steps = 1; steps < 2000000000; steps *= 7) {
		static uint16_t whole[DRAW_SIZE * DRAW_SIZE];
		static struct screen fresh;
		int drawn = 0;
		view.steps = steps;
		while (!screen_done(&screen, &view)) {
			if (screen_step(&screen, &view, &top)) {
				memcpy(frame + top * DRAW_SIZE, screen.pixels, sizeof screen.pixels);
			}
			drawn++;
		}
		assert_in_range(drawn, 1, 4);
		screen_init(&fresh);
		paint(&fresh, &view, whole);
		assert_memory_equal(frame, whole, sizeof frame);
	}
}

static void test_a_lost_picture_is_drawn_again(void **state) {
	(void)state;
	static struct screen screen;
	struct face_view view;
	uint16_t top;
	copy(&view, &goldens[0].view);
	screen_init(&screen);
	paint(&screen, &view, frame);
	assert_false(screen_step(&screen, &view, &top));
	screen_redraw(&screen);
	for (uint16_t row = 0; row < DRAW_SIZE; row = (uint16_t)(row + SCREEN_ROWS)) {
		assert_true(screen_step(&screen, &view, &top));
		assert_int_equal(top, row);
	}
	assert_false(screen_step(&screen, &view, &top));
}

static void test_saved_face(void **state) {
	(void)state;
	struct face face = {.friends = 4000000000u, .medal = FACE_GOLD, .background = "karate", .backgrounds = 33, .next_background = "modern-pentathlon",
						.next_background_friends = 3, .next_medal = FACE_SILVER, .next_medal_friends = 77, .friends_per_background = 7, .steps = 12345, .day = 20000, .step_goal = 10000};
	struct face back;
	uint8_t saved[FACE_SAVED_SIZE];
	face_save(&face, saved);
	assert_true(face_load(&back, saved, sizeof saved));
	assert_int_equal(back.friends, face.friends);
	assert_int_equal(back.medal, face.medal);
	assert_string_equal(back.background, face.background);
	assert_string_equal(back.next_background, face.next_background);
	assert_int_equal(back.backgrounds, 33);
	assert_int_equal(back.next_background_friends, 3);
	assert_int_equal(back.next_medal, FACE_SILVER);
	assert_int_equal(back.next_medal_friends, 77);
	assert_int_equal(back.steps, 12345);
	assert_int_equal(back.day, 20000);
	assert_int_equal(back.step_goal, 10000);
	assert_int_equal(back.friends_per_background, 7);
	assert_false(back.retired);
	face.retired = true;
	face_save(&face, saved);
	assert_true(face_load(&back, saved, sizeof saved));
	assert_true(back.retired);
	assert_int_equal(back.friends, face.friends);
	assert_false(face_load(&back, saved, sizeof saved - 1));
	assert_int_equal(back.friends, 0);
	saved[1] = 4; /* no such medal */
	assert_false(face_load(&back, saved, sizeof saved));
	saved[1] = 3;
	saved[2] = 4;
	assert_false(face_load(&back, saved, sizeof saved));
	memset(saved + 3, 'x', 2 * (FACE_SPORT_MAX + 1)); /* no end of text */
	saved[2] = 3;
	assert_true(face_load(&back, saved, sizeof saved));
	assert_int_equal(strlen(back.background), FACE_SPORT_MAX);
	assert_int_equal(strlen(back.next_background), FACE_SPORT_MAX);
}

/* A name is of its sport: where the power fails between saving one and the other, no sport gets another's name. */
static void test_saved_names(void **state) {
	(void)state;
	const struct face face = {.background = "chess", .background_name = "Chess", .next_background = "go", .next_background_name = "Go, the game of the black stones"};
	struct face back = {.background = "chess", .next_background = "go", .friends = 5};
	uint8_t saved[FACE_NAMES_SIZE];
	face_save_names(&face, saved);
	assert_true(face_load_names(&back, saved, sizeof saved));
	assert_string_equal(back.background_name, face.background_name);
	assert_memory_equal(back.next_background_name, face.next_background_name, FACE_SPORT_MAX);
	assert_int_equal(back.next_background_name[FACE_SPORT_MAX], 0);
	assert_int_equal(back.friends, 5);
	strcpy(back.next_background, "judo");
	assert_true(face_load_names(&back, saved, sizeof saved));
	assert_string_equal(back.background_name, "Chess");
	assert_string_equal(back.next_background_name, "");
	assert_false(face_load_names(&back, saved, sizeof saved - 1));
	assert_string_equal(back.background_name, "");
	saved[0]++;
	assert_false(face_load_names(&back, saved, sizeof saved));
	assert_string_equal(back.background_name, "");
}

static void test_printable(void **state) {
	(void)state;
	assert_true(face_printable(""));
	assert_true(face_printable(" ~"));
	assert_false(face_printable("a\n"));
	assert_false(face_printable("\x7f"));
	assert_false(face_printable("P\xc3\xa9tanque"));
}

/* marks counts how often the colour of the ring changes from dull to bright, going round: the bright marks, or arcs. */
static int marks(uint32_t each, uint32_t more) {
	static struct screen screen;
	struct face_view view;
	face_view_init(&view);
	view.face.backgrounds = 1;
	strcpy(view.face.next_background, "judo");
	view.face.friends_per_background = each;
	view.face.next_background_friends = more;
	screen_init(&screen);
	paint(&screen, &view, frame);
	int n = 0;
	bool was = true; /* nothing counts before the first gap */
	for (int angle = 0; angle < 3600; angle++) {
		double turn = angle * 3.14159265358979 / 1800;
		int x = 120 + (int)lround(113 * sin(turn)), y = 120 - (int)lround(113 * cos(turn));
		bool bright = (frame[y * DRAW_SIZE + x] >> 11) > 24;
		n += bright && !was;
		was = bright;
	}
	return n;
}

/* The ring has as many marks as friends unlock a background, those that are there bright. */
static void test_ring(void **state) {
	(void)state;
	for (uint32_t each = 1; each <= 12; each++) {
		for (uint32_t more = 1; more <= each + 1; more++) {
			int want = more > each ? 0 : (int)(each - more);
			if (marks(each, more) != want) {
				fail_msg("%u friends a background, %u more: %d marks, wanted %d", (unsigned)each, (unsigned)more, marks(each, more), want);
			}
		}
	}
	assert_int_equal(marks(0, 1), 4); /* of 5 */
}

/* bright returns how much of the ring is, in thousandths. */
static int bright(uint32_t each, uint32_t more) {
	marks(each, more);
	int n = 0;
	for (int angle = 0; angle < 1000; angle++) {
		double turn = angle * 3.14159265358979 / 500;
		int x = 120 + (int)lround(113 * sin(turn)), y = 120 - (int)lround(113 * cos(turn));
		n += (frame[y * DRAW_SIZE + x] >> 11) > 24;
	}
	return n;
}

static void test_ring_of_many(void **state) {
	(void)state;
	assert_in_range(bright(13, 6), 520, 565);
	assert_in_range(bright(100, 37), 610, 655);
	assert_in_range(bright(4000000000u, 1000000000u), 730, 775);
	assert_int_equal(bright(100, 100), 0);
	assert_int_equal(bright(100, UINT32_MAX), 0);
}

/* letters returns how many pixels of a row are as bright as letters. */
static int letters(uint16_t row) {
	int n = 0;
	for (uint16_t x = 0; x < DRAW_SIZE; x++) {
		uint16_t p = frame[row * DRAW_SIZE + x];
		n += (p >> 11) > 29 && (p >> 5 & 63) > 59 && (p & 31) > 29;
	}
	return n;
}

/* Whatever the name is, it is drawn in its place, inside the ring: above the number, and in letters that can be read. Seeded. */
static void test_titles(void **state) {
	(void)state;
	static struct screen screen;
	struct random random = {number_from("PINFOLD_SEED", 1)};
	printf("titles: seed %u\n", (unsigned)random.state);
	for (int i = 0; i < 60; i++) {
		struct face_view view;
		face_view_init(&view);
		strcpy(view.face.background, "new");
		uint32_t size = 1 + random_below(&random, FACE_SPORT_MAX);
		for (uint32_t k = 0; k < size; k++) {
			bool blank = k > 0 && k + 1 < size && random_below(&random, 7) == 0;
			view.face.background_name[k] = blank ? ' ' : (char)('!' + random_below(&random, 94));
		}
		screen_init(&screen);
		paint(&screen, &view, frame);
		int rows = 0, stray = 0;
		for (uint16_t row = 20; row < 78; row++) {
			rows += letters(row) > 0;
			for (uint16_t x = 0; x < DRAW_SIZE; x++) {
				int dx = x - 120, dy = row - 120;
				uint16_t p = frame[row * DRAW_SIZE + x];
				stray += dx * dx + dy * dy > 110 * 110 && (p >> 11) > 29 && (p >> 5 & 63) > 59 && (p & 31) > 29;
			}
		}
		if (rows < 9 || stray > 0) {
			fail_msg("\"%s\": %d rows with letters, %d pixels outside the ring", view.face.background_name, rows, stray);
		}
	}
}

/* The digits of another challenge are another picture: who compares must not see the old ones. */
static void test_digits_are_drawn(void **state) {
	(void)state;
	static struct screen screen;
	struct face_view view;
	face_view_init(&view);
	view.prompt = PHONE_PROVE;
	strcpy(view.digits, "042137");
	screen_init(&screen);
	paint(&screen, &view, frame);
	uint32_t one = crc32(frame, sizeof frame);
	strcpy(view.digits, "042138");
	assert_false(screen_done(&screen, &view));
	paint(&screen, &view, frame);
	assert_int_not_equal(crc32(frame, sizeof frame), one);
}

static void test_sports(void **state) {
	(void)state;
	assert_int_equal(face_sport("aquatics"), 0);
	assert_int_equal(face_sport("wrestling"), 32);
	assert_string_equal(art_sports[face_sport("leaf")].name, "leaf");
	assert_int_equal(face_sport(""), -1);
	assert_int_equal(face_sport("Karate"), -1);
}

static int write_all(const char *folder) {
	for (size_t i = 0; i < GOLDENS; i++) {
		char name[512];
		snprintf(name, sizeof name, "%s/%s.ppm", folder, goldens[i].name);
		FILE *f = fopen(name, "wb");
		if (f == NULL) {
			perror(name);
			return 1;
		}
		uint32_t crc = picture(&goldens[i]);
		printf("%s%s 0x%08x\n", crc == goldens[i].crc ? "  " : "! ", goldens[i].name, crc);
		fprintf(f, "P6 240 240 255\n");
		for (size_t p = 0; p < DRAW_SIZE * DRAW_SIZE; p++) {
			unsigned v = frame[p];
			fputc((int)((v >> 11) * 255 / 31), f);
			fputc((int)((v >> 5 & 63) * 255 / 63), f);
			fputc((int)((v & 31) * 255 / 31), f);
		}
		fclose(f);
	}
	return 0;
}

int main(int argc, char **argv) {
	if (argc == 2) {
		return write_all(argv[1]);
	}
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_goldens),
		cmocka_unit_test(test_only_changes_are_sent),
		cmocka_unit_test(test_a_step_draws_few_bands),
		cmocka_unit_test(test_a_lost_picture_is_drawn_again),
		cmocka_unit_test(test_saved_face),
		cmocka_unit_test(test_saved_names),
		cmocka_unit_test(test_printable),
		cmocka_unit_test(test_ring),
		cmocka_unit_test(test_ring_of_many),
		cmocka_unit_test(test_titles),
		cmocka_unit_test(test_digits_are_drawn),
		cmocka_unit_test(test_sports),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
