#include "face.h"

#include <string.h>

#include "art.h"
#include "bytes.h"
#include "crc.h"
#include "glyph.h"
#include "marks.h"
#include "title.h"

#define VERSION 3u
#define VERSION_RETIRED 4u /* the same, of a retired pin */
#define NAMES_VERSION 1u

/* NUMBERS are the numbers of a face in the order in which they are saved. */
#define NUMBERS(face) \
	{&(face)->friends, &(face)->backgrounds, &(face)->next_background_friends, &(face)->next_medal_friends, \
	 &(face)->steps, &(face)->day, &(face)->step_goal, &(face)->friends_per_background}
#define COUNT 8u

void face_save(const struct face *face, uint8_t to[FACE_SAVED_SIZE]) {
	const uint32_t *const numbers[COUNT] = NUMBERS(face);
	*to++ = face->retired ? VERSION_RETIRED : VERSION;
	*to++ = (uint8_t)face->medal;
	*to++ = (uint8_t)face->next_medal;
	memcpy(to, face->background, sizeof face->background);
	to += sizeof face->background;
	memcpy(to, face->next_background, sizeof face->next_background);
	to += sizeof face->next_background;
	for (size_t i = 0; i < COUNT; i++) {
		put32(to + 4 * i, *numbers[i]);
	}
}

bool face_load(struct face *face, const uint8_t *from, size_t size) {
	memset(face, 0, sizeof *face);
	if (size != FACE_SAVED_SIZE || (from[0] != VERSION && from[0] != VERSION_RETIRED) || from[1] > FACE_GOLD || from[2] > FACE_GOLD) {
		return false;
	}
	uint32_t *const numbers[COUNT] = NUMBERS(face);
	face->retired = from[0] == VERSION_RETIRED;
	face->medal = (enum face_medal)from[1];
	face->next_medal = (enum face_medal)from[2];
	from += 3;
	memcpy(face->background, from, sizeof face->background - 1);
	from += sizeof face->background;
	memcpy(face->next_background, from, sizeof face->next_background - 1);
	from += sizeof face->next_background;
	for (size_t i = 0; i < COUNT; i++) {
		*numbers[i] = get32(from + 4 * i);
	}
	return true;
}

static uint32_t sport_crc(const char *sport) {
	return crc32(sport, strlen(sport));
}

void face_save_names(const struct face *face, uint8_t to[FACE_NAMES_SIZE]) {
	*to++ = NAMES_VERSION;
	put32(to, sport_crc(face->background));
	put32(to + 4, sport_crc(face->next_background));
	memcpy(to + 8, face->background_name, sizeof face->background_name);
	memcpy(to + 8 + sizeof face->background_name, face->next_background_name, sizeof face->next_background_name);
}

bool face_load_names(struct face *face, const uint8_t *from, size_t size) {
	memset(face->background_name, 0, sizeof face->background_name);
	memset(face->next_background_name, 0, sizeof face->next_background_name);
	if (size != FACE_NAMES_SIZE || *from++ != NAMES_VERSION) {
		return false;
	}
	if (get32(from) == sport_crc(face->background)) {
		memcpy(face->background_name, from + 8, FACE_SPORT_MAX);
	}
	if (get32(from + 4) == sport_crc(face->next_background)) {
		memcpy(face->next_background_name, from + 8 + sizeof face->background_name, FACE_SPORT_MAX);
	}
	return true;
}

bool face_printable(const char *text) {
	while (*text >= ' ' && *text <= '~') {
		text++;
	}
	return *text == '\0';
}

int face_sport(const char *sport) {
	for (size_t i = 0; i < ART_SPORTS; i++) {
		if (strcmp(art_sports[i].name, sport) == 0) {
			return (int)i;
		}
	}
	return -1;
}

void face_view_init(struct face_view *view) {
	memset(view, 0, sizeof *view);
}

/* ---- drawing: places and lengths in units of a quarter of a pixel, see draw.h */

static const struct ink white = DRAW_RGB(0xFFFFFF);
static const struct ink soft = DRAW_RGB(0xD0D8E0);
static const struct ink black = DRAW_RGB(0x000000);
static const struct ink night = DRAW_RGB(0x101C30);
static const struct ink accent = DRAW_RGB(0xFFC840);
static const struct ink good = DRAW_RGB(0x48D890);
static const struct ink warning = DRAW_RGB(0xFF7050);
static const struct ink track = {.colour = 0xFFFF, .alpha = 70};

#define RING_RADIUS 452
#define RING_WIDTH 26
#define GROUP 5u /* friends from one background to the next, in the default rules: so many marks has the ring */

/* A ring of more marks than this is one arc: they would be dots. */
#define MARKS 12u

/* Between two marks, as parts of a turn; their round ends reach into it by 26 units of RING_RADIUS. */
#define GAP_MIN 1153u
#define GAP_MAX 1638u

/* Lines that show the day's steps and nothing else that changes with them. */
#define STEPS_Y 668
#define BAR_Y 732

/* A line of text being put together; what does not fit is left out. */
struct line {
	char text[GLYPH_MAX_TEXT + 1];
	size_t size;
};

static void add(struct line *line, const char *text) {
	while (*text != '\0' && line->size < GLYPH_MAX_TEXT) {
		line->text[line->size++] = *text++;
	}
	line->text[line->size] = '\0';
}

/* add_number writes 1234567 as 1,234,567. */
static void add_number(struct line *line, uint32_t n) {
	char digits[14];
	size_t at = sizeof digits;
	digits[--at] = '\0';
	for (int i = 0; i == 0 || n > 0; i++, n /= 10) {
		if (i > 0 && i % 3 == 0) {
			digits[--at] = ',';
		}
		digits[--at] = (char)((uint32_t)'0' + n % 10u);
	}
	add(line, digits + at);
}

/* add_sport writes a sport's name, or else its id with blanks for hyphens. */
static void add_sport(struct line *line, const char *sport, const char *name) {
	size_t from = line->size;
	add(line, name[0] != '\0' ? name : sport);
	for (; name[0] == '\0' && from < line->size; from++) {
		line->text[from] = line->text[from] == '-' ? ' ' : line->text[from];
	}
}

/* shorten cuts the line until it is at most so wide. */
static void shorten(struct line *line, int16_t height, int16_t max) {
	bool cut = false;
	while (line->size > 3 && text_width(line->text, height) > max) {
		line->size -= cut ? 3 : 1;
		while (line->size > 0 && line->text[line->size - 1] == ' ') {
			line->size--;
		}
		line->text[line->size] = '\0';
		add(line, "..");
		cut = true;
	}
}

/* put_at draws text that is to be read on any picture: it stands in its own shade. It is made smaller where it would be wider
   than max. */
static void put_at(const struct band *band, const char *text, int16_t x, int16_t y, int16_t height, int16_t max, struct ink ink) {
	while (height > 24 && text_width(text, height) > max) {
		height = (int16_t)(height - 4);
	}
	int16_t weight = (int16_t)(height / 7);
	struct ink shade = black;
	shade.alpha = 150;
	draw_text(band, text, x, (int16_t)(y + 4), (struct text_style){height, (int16_t)(weight + 20), shade});
	draw_text(band, text, x, y, (struct text_style){height, weight, ink});
}

static void put(const struct band *band, const char *text, int16_t y, int16_t height, int16_t max, struct ink ink) {
	put_at(band, text, DRAW_MIDDLE, y, height, max, ink);
}

static void draw_ring(const struct band *band, const struct face *face) {
	if (face->next_background[0] == '\0' && face->backgrounds > 0) {
		draw_arc(band, DRAW_MIDDLE, DRAW_MIDDLE, RING_RADIUS, RING_WIDTH, 0, DRAW_TURN, accent); /* all were given */
		return;
	}
	uint32_t marks = face->friends_per_background == 0 ? GROUP : face->friends_per_background;
	uint32_t more = face->next_background[0] == '\0' || face->next_background_friends > marks ? marks : face->next_background_friends;
	if (marks > MARKS) {
		uint32_t part = (uint32_t)((uint64_t)DRAW_TURN * (marks - more) / marks);
		draw_arc(band, DRAW_MIDDLE, DRAW_MIDDLE, RING_RADIUS, RING_WIDTH, 0, DRAW_TURN, track);
		if (part > 0) {
			draw_arc(band, DRAW_MIDDLE, DRAW_MIDDLE, RING_RADIUS, RING_WIDTH, 0, part, accent);
		}
		return;
	}
	const uint32_t step = (uint32_t)DRAW_TURN / marks;
	const uint32_t gap = step / 8 < GAP_MIN ? GAP_MIN : step / 8 > GAP_MAX ? GAP_MAX : step / 8;
	for (uint32_t i = 0; i < marks; i++) {
		uint16_t from = (uint16_t)(i * step + gap / 2);
		draw_arc(band, DRAW_MIDDLE, DRAW_MIDDLE, RING_RADIUS, RING_WIDTH, from, step - gap, i < marks - more ? accent : track);
	}
}

static void draw_steps(const struct band *band, const struct face_view *view) {
	struct line line = {.size = 0};
	if (!view->clock_set) {
		put(band, "clock not set", STEPS_Y, 40, 560, soft);
		return;
	}
	add_number(&line, view->steps);
	add(&line, view->steps == 1 ? " step" : " steps");
	put(band, line.text, STEPS_Y, 52, 620, white);
	uint32_t goal = view->face.step_goal;
	if (goal == 0) {
		return;
	}
	const int16_t whole = 320, height = 18;
	uint64_t part = view->steps >= goal ? 320u : (uint64_t)view->steps * 320u / goal;
	draw_box(band, DRAW_MIDDLE, BAR_Y, whole, height, height / 2, track);
	if (part >= 18u) {
		int16_t x = (int16_t)(DRAW_MIDDLE - whole / 2 + (int16_t)part / 2);
		draw_box(band, x, BAR_Y, (int16_t)part, height, height / 2, view->steps >= goal ? good : accent);
	}
}

/* draw_notice draws a warning on a ground of its own. */
static void draw_notice(const struct band *band, const char *text) {
	const int16_t height = 40;
	draw_box(band, DRAW_MIDDLE, 800, (int16_t)(text_width(text, height) + 56), 76, 38, warning);
	draw_text(band, text, DRAW_MIDDLE, 800, (struct text_style){height, 7, black});
}

static const char *const medals[] = {[FACE_NO_MEDAL] = "", [FACE_BRONZE] = "bronze", [FACE_SILVER] = "silver", [FACE_GOLD] = "gold"};

/* next_unlock writes what comes next: the medal where it comes as soon as the background, or there is none left. False if
   nothing is known to come. */
static bool next_unlock(struct line *line, const struct face *face) {
	bool background = face->next_background[0] != '\0', medal = face->next_medal != FACE_NO_MEDAL;
	if (medal && (!background || face->next_medal_friends <= face->next_background_friends)) {
		add_number(line, face->next_medal_friends);
		add(line, " more: ");
		add(line, medals[face->next_medal]);
	} else if (background) {
		add_number(line, face->next_background_friends);
		add(line, " more: ");
		add_sport(line, face->next_background, face->next_background_name);
	}
	return medal || background;
}

/* Draws the most urgent warning, and reports whether there is one. */
static bool draw_warning(const struct band *band, const struct face_view *view) {
	if (view->full) {
		draw_notice(band, "full: to a phone!");
		return true;
	}
	if (view->dropped > 0) {
		struct line line = {.size = 0};
		add_number(&line, view->dropped);
		add(&line, view->dropped == 1 ? " step report lost" : " step reports lost");
		draw_notice(band, line.text);
		return true;
	}
	return false;
}

/* draw_bottom says what the wearer should know most: what is wrong, what was lost, or what comes next. */
static void draw_bottom(const struct band *band, const struct face_view *view) {
	struct line line = {.size = 0};
	if (draw_warning(band, view)) {
		return;
	}
	if (!next_unlock(&line, &view->face)) {
		add(&line, view->face.backgrounds > 0 ? "all backgrounds!" : "tap a friend's pin");
	}
	shorten(&line, 30, 540);
	put(band, line.text, 804, 42, 540, white);
}

static void draw_medal(const struct band *band, enum face_medal medal, struct place place) {
	draw_art(band, art_medals[medal].ops, art_medals[medal].size, place);
}

/* draw_friends draws the medal above the number of friends. */
static void draw_friends(const struct band *band, const struct face *face) {
	struct line friends = {.size = 0};
	add_number(&friends, face->friends);
	draw_medal(band, face->medal, (struct place){DRAW_MIDDLE, 196, 190});
	put(band, friends.text, 410, 176, 640, white);
}

/* draw_friends_beside draws the medal beside the number, for a title takes its place. */
static void draw_friends_beside(const struct band *band, const struct face *face) {
	const int16_t y = 420, height = 152, medal = 128, most = 560; /* the medal is as wide as two thirds of its square */
	struct line friends = {.size = 0};
	add_number(&friends, face->friends);
	int16_t width = text_width(friends.text, height) < most ? text_width(friends.text, height) : most;
	int16_t left = (int16_t)(DRAW_MIDDLE - (width + medal) / 2);
	draw_medal(band, face->medal, (struct place){(int16_t)(left + medal / 2 - 6), y, 176});
	put_at(band, friends.text, (int16_t)(left + medal + width / 2), y, height, most, white);
}

/* Draws the face's background. Returns its name if the firmware has no art for it, and otherwise an empty line. */
static struct line draw_background(const struct band *band, const struct face *face) {
	int sport = face_sport(face->background);
	struct line title = {.size = 0};
	if (sport >= 0) {
		draw_art(band, art_sports[sport].ops, art_sports[sport].size, (struct place)DRAW_EVERYWHERE);
	} else if (face->background[0] != '\0') {
		add_sport(&title, face->background, face->background_name);
		title_draw_ground(band, title.text);
	} else {
		draw_disc(band, DRAW_MIDDLE, DRAW_MIDDLE, DRAW_MIDDLE, night);
	}
	return title;
}

static void draw_home(const struct band *band, const struct face_view *view) {
	const struct face *face = &view->face;
	struct line title = draw_background(band, face);
	draw_art(band, art_scrim.ops, art_scrim.size, (struct place)DRAW_EVERYWHERE);
	draw_ring(band, face);
	if (title.size > 0) {
		title_draw(band, title.text);
		draw_friends_beside(band, face);
	} else {
		draw_friends(band, face);
	}
	put(band, face->friends == 1 ? "friend" : "friends", 562, 48, 500, soft);
	draw_steps(band, view);
	draw_bottom(band, view);
}

static void draw_award(const struct band *band, const struct face_view *view) {
	const struct face *face = &view->face;
	const char *heading = "new background!";
	struct line name = {.size = 0};
	draw_background(band, face);
	if (view->page == FACE_PAGE_MEDAL) {
		heading = "new medal!";
		add(&name, medals[face->medal]);
		draw_medal(band, face->medal, (struct place){DRAW_MIDDLE, 350, 540});
	} else if (face->background[0] != '\0') {
		add_sport(&name, face->background, face->background_name);
	} else {
		add(&name, "see your phone");
		put(band, "?", 370, 300, DRAW_WHOLE, accent);
	}
	struct ink banner = night;
	banner.alpha = 225;
	draw_box(band, DRAW_MIDDLE, 800, DRAW_WHOLE, 320, 0, banner);
	draw_arc(band, DRAW_MIDDLE, DRAW_MIDDLE, DRAW_MIDDLE - RING_WIDTH / 2, RING_WIDTH, 0, DRAW_TURN, accent);
	put(band, heading, 698, 48, 680, accent);
	shorten(&name, 32, 540);
	put(band, name.text, 790, 60, 540, white);
}

static void draw_page(const struct band *band, const struct face_view *view) {
	switch (view->page) {
	case FACE_PAGE_MEDAL:
	case FACE_PAGE_BACKGROUND:
		draw_award(band, view);
		return;
	case FACE_PAGE_COUNTERS:
		draw_home(band, view);
		break;
	case FACE_PAGE_PICTURE:
		draw_warning(band, view);
		break;
	}
	marks_draw(band, view->pack_waiting, view->offer_waiting);
}

/* A scene takes the whole display: up to three lines of text and a colour, and perhaps digits to compare above them. */
struct scene {
	struct ink ground, ink;
	const char *lines[3];
	const char *digits; /* NULL = none */
};

/* draw_pins draws two pins that meet; together they stand for friends. */
static void draw_pins(const struct band *band, struct ink left, struct ink right) {
	draw_disc(band, DRAW_MIDDLE - 86, 264, 106, left);
	draw_disc(band, DRAW_MIDDLE + 86, 264, 106, right);
	draw_arc(band, DRAW_MIDDLE + 86, 264, 106, 16, 0, DRAW_TURN, white);
	draw_arc(band, DRAW_MIDDLE - 86, 264, 106, 16, 0, DRAW_TURN, white);
}

/* draw_digits draws "042 137", and the lines below. */
static void draw_digits(const struct band *band, const struct scene *scene) {
	char halves[STATEMENT_DIGITS + 2] = {0};
	memcpy(halves, scene->digits, STATEMENT_DIGITS / 2);
	halves[STATEMENT_DIGITS / 2] = ' ';
	memcpy(halves + STATEMENT_DIGITS / 2 + 1, scene->digits + STATEMENT_DIGITS / 2, STATEMENT_DIGITS / 2);
	put(band, halves, 350, 148, 780, white);
	for (size_t i = 0; i < sizeof scene->lines / sizeof scene->lines[0]; i++) {
		put(band, scene->lines[i], (int16_t)(534 + 88 * (int16_t)i), 56, 660, i == 2 ? white : soft);
	}
}

static void draw_scene(const struct band *band, const struct scene *scene, int pins) {
	struct ink none = track;
	draw_disc(band, DRAW_MIDDLE, DRAW_MIDDLE, DRAW_MIDDLE, scene->ground);
	draw_arc(band, DRAW_MIDDLE, DRAW_MIDDLE, RING_RADIUS, RING_WIDTH, 0, DRAW_TURN, scene->ink);
	if (pins >= 0) {
		draw_pins(band, pins > 0 ? scene->ink : none, pins > 1 ? scene->ink : none);
	}
	if (scene->digits != NULL) {
		draw_digits(band, scene);
		return;
	}
	int16_t y = pins >= 0 ? 506 : 370;
	for (size_t i = 0; i < sizeof scene->lines / sizeof scene->lines[0] && scene->lines[i] != NULL; i++) {
		put(band, scene->lines[i], y, i == 0 ? 88 : 62, i == 0 ? 740 : 680, i == 0 ? white : soft);
		y = (int16_t)(y + (i == 0 ? 130 : 100));
	}
}

static const char *const instructions[] = {
	[PROMPT_SINGLE_PRESS] = "press the button",
	[PROMPT_WAIT] = "wait a moment",
	[PROMPT_FIRST_PRESS] = "press the button",
	[PROMPT_SECOND_PRESS] = "press again",
};

/* scene_of says what has the whole display, and how many pins it shows held; false = nothing has, and it shows the face. */
static bool scene_of(const struct face_view *view, struct scene *scene, int *pins) {
	const struct ink blue = DRAW_RGB(0x16304E), green = DRAW_RGB(0x0C4030), red = DRAW_RGB(0x4A1418);
	*pins = -1;
	if (view->broken) {
		*scene = (struct scene){red, warning, {"memory fails", "take the pin", "to the help desk"}, NULL};
		return true;
	}
	bool again = view->step == PROMPT_SECOND_PRESS;
	switch (view->prompt) {
	case PHONE_PROVE:
		*scene = (struct scene){blue, again ? white : accent, {"if your phone", "shows the same,", instructions[view->step]}, view->digits};
		return true;
	case PHONE_WIPE:
		*scene = (struct scene){red, again ? white : warning, {"erase all?", instructions[view->step]}, NULL};
		scene->lines[2] = view->step == PROMPT_WAIT ? NULL : "to start anew";
		return true;
	case PHONE_NOTHING:
		break;
	}
	if (view->face.retired) {
		*scene = (struct scene){night, soft, {"retired", "take the pin", "to the help desk"}, NULL};
		return true;
	}
	*pins = 0;
	switch (view->tap) {
	case TAP_SEARCHING:
		*scene = (struct scene){blue, soft, {"hello?", "looking for", "a friend's pin"}, NULL};
		return true;
	case TAP_WAITING:
		*pins = 1;
		*scene = (struct scene){blue, accent, {"hold on", "waiting for your", "friend's pin"}, NULL};
		return true;
	case TAP_FRIENDS:
		*pins = 2;
		*scene = (struct scene){green, good, {"friends!", "saved for", "your phone"}, NULL};
		return true;
	case TAP_FAILED:
		*scene = (struct scene){red, warning, {"no luck", "tap again"}, NULL};
		return true;
	case TAP_FULL:
		*pins = -1;
		*scene = (struct scene){red, warning, {"full", "bring me", "to a phone"}, NULL};
		return true;
	case TAP_IDLE:
		break;
	}
	return false;
}

bool face_has_scene(const struct face_view *view) {
	struct scene scene;
	int pins;
	return scene_of(view, &scene, &pins);
}

void face_draw(const struct face_view *view, const struct band *band) {
	struct scene scene;
	int pins;
	if (view->picture == NULL) {
		draw_clear(band);
	}
	if (scene_of(view, &scene, &pins)) {
		draw_scene(band, &scene, pins);
	} else {
		draw_page(band, view);
	}
	draw_rim(band);
}
