#include "screen.h"

#include <string.h>

#include "crc.h"
#include "picture_store.h"

_Static_assert(SCREEN_ROWS == PICTURE_BAND_ROWS, "a band of a picture fills a band of the screen");

static void restart_frame(struct screen *screen) {
	screen->next = 0;
	screen->end = SCREEN_BANDS;
}

void screen_init(struct screen *screen) {
	memset(screen, 0, sizeof *screen);
	face_view_init(&screen->drawn);
	screen_redraw(screen);
}

void screen_redraw(struct screen *screen) {
	memset(screen->known, 0, sizeof screen->known);
	restart_frame(screen);
}

/* steps_apart reports whether two views differ in nothing but the day's steps. */
static bool steps_apart(const struct face_view *a, const struct face_view *b) {
	struct face_view same;
	memcpy(&same, a, sizeof same);
	same.steps = b->steps;
	return memcmp(&same, b, sizeof same) == 0;
}

static bool same_picture(const struct face_view *a, const struct face_view *b) {
	return a->picture == b->picture && memcmp(a->picture_id, b->picture_id, sizeof a->picture_id) == 0;
}

bool screen_done(const struct screen *screen, const struct face_view *view) {
	return screen->next == screen->end && memcmp(&screen->drawn, view, sizeof *view) == 0;
}

bool screen_step(struct screen *screen, const struct face_view *view, uint16_t *top) {
	screen->unreadable = false;
	if (screen->drawn.picture != NULL && !same_picture(&screen->drawn, view)) {
		restart_frame(screen); /* the old picture's flash may be erased at any time */
	}
	bool fresh = screen->next == 0 && screen->end == SCREEN_BANDS;
	if (screen->next == screen->end) {
		if (memcmp(&screen->drawn, view, sizeof *view) == 0) {
			return false;
		}
		bool steps = steps_apart(&screen->drawn, view);
		screen->next = (uint8_t)(steps ? FACE_STEPS_TOP_ROW / SCREEN_ROWS : 0);
		screen->end = (uint8_t)(steps ? (FACE_STEPS_END_ROW + SCREEN_ROWS - 1) / SCREEN_ROWS : SCREEN_BANDS);
		fresh = true;
	}
	if (fresh) {
		memcpy(&screen->drawn, view, sizeof *view);
	}
	uint8_t i = screen->next++;
	*top = (uint16_t)(i * SCREEN_ROWS);
	if (screen->drawn.picture != NULL && !picture_decode_band(&screen->drawn.picture->picture, i, screen->pixels)) {
		screen->unreadable = true;
		restart_frame(screen);
		return false;
	}
	face_draw(&screen->drawn, &(struct band){.pixels = screen->pixels, .top = (int16_t)*top, .rows = SCREEN_ROWS});
	uint32_t crc = crc32(screen->pixels, sizeof screen->pixels);
	bool differs = !screen->known[i] || screen->crc[i] != crc;
	screen->crc[i] = crc;
	screen->known[i] = true;
	return differs;
}
