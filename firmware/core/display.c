#include "display.h"

#include <string.h>

#include "picture_store.h"

_Static_assert(sizeof((struct face_view *)0)->picture_id == PICTURE_ID_SIZE, "a view has room for a picture's id");

void display_show_counters(struct display *display, uint32_t duration_ms) {
	display->remaining_ms[FACE_PAGE_COUNTERS] = duration_ms;
}

void display_find_awards(struct display *display, const struct face *before, const struct face *after) {
	if (!display->has_baseline) {
		display->has_baseline = true;
		return;
	}
	if (after->medal != before->medal) {
		display->remaining_ms[FACE_PAGE_MEDAL] = after->medal > before->medal ? DISPLAY_AWARD_MS : 0;
	}
	if (after->backgrounds > before->backgrounds) {
		/* A face does not list the backgrounds. The wearer has won the one that was next, unless it still is. */
		bool known = strcmp(before->next_background, after->next_background) != 0;
		strcpy(display->won, known ? before->next_background : "");
		strcpy(display->won_name, known ? before->next_background_name : "");
		display->remaining_ms[FACE_PAGE_BACKGROUND] = DISPLAY_AWARD_MS;
	}
}

bool display_press(struct display *display, uint32_t now_ms) {
	if (display->page_shown && display->page != FACE_PAGE_PICTURE) {
		display->remaining_ms[display->page] = 0; /* dismisses an award */
	}
	display_show_counters(display, DISPLAY_COUNTERS_MS);
	display->tap_ms = now_ms;
	return display->tap_settled;
}

static enum face_page current_page(const struct display *display) {
	static const enum face_page by_priority[] = {FACE_PAGE_MEDAL, FACE_PAGE_BACKGROUND, FACE_PAGE_COUNTERS};
	for (size_t i = 0; i < sizeof by_priority / sizeof by_priority[0]; i++) {
		if (display->remaining_ms[by_priority[i]] > 0) {
			return by_priority[i];
		}
	}
	return FACE_PAGE_PICTURE;
}

/* Clears the values that only the counters show, so that a change in them redraws nothing. */
static void clear_counters(struct face_view *view) {
	memset(&view->face, 0, sizeof view->face);
	view->steps = 0;
	view->clock_set = false;
}

void display_choose(struct display *display, struct face_view *view, const struct stored_picture *picture, uint32_t now_ms) {
	display->tap_settled = display->tap_shown && now_ms - display->tap_ms >= PHONE_SETTLE_MS;
	view->pack_waiting = display->pack_waiting;
	view->offer_waiting = display->offer_waiting;
	if (picture == NULL) {
		memset(display->remaining_ms, 0, sizeof display->remaining_ms);
		return;
	}
	if (face_has_scene(view)) {
		return;
	}
	view->page = current_page(display);
	enum face_medal medal = view->face.medal;
	switch (view->page) {
	case FACE_PAGE_COUNTERS:
		break;
	case FACE_PAGE_MEDAL:
		clear_counters(view);
		view->face.medal = medal;
		break;
	case FACE_PAGE_BACKGROUND:
		clear_counters(view);
		strcpy(view->face.background, display->won);
		strcpy(view->face.background_name, display->won_name);
		break;
	case FACE_PAGE_PICTURE:
		clear_counters(view);
		view->picture = picture;
		memcpy(view->picture_id, picture->id, sizeof view->picture_id);
		break;
	}
}

void display_shown(struct display *display, const struct face_view *view, uint32_t now_ms) {
	if (now_ms - display->marked_ms >= DISPLAY_MARKS_MS) {
		display->pack_waiting = display->offer_waiting = false;
	}

	bool page_shown = !face_has_scene(view);
	bool same_page = page_shown && display->page_shown && display->page == view->page;
	if (same_page && view->page != FACE_PAGE_PICTURE) {
		uint32_t *remaining_ms = &display->remaining_ms[view->page];
		uint32_t elapsed_ms = now_ms - display->shown_ms;
		*remaining_ms = elapsed_ms < *remaining_ms ? *remaining_ms - elapsed_ms : 0;
	}
	display->page_shown = page_shown;
	display->page = view->page;
	display->shown_ms = now_ms;

	if (!display->tap_shown) {
		display->tap_ms = now_ms;
	}
	display->tap_shown = view->tap != TAP_IDLE && view->prompt == PHONE_NOTHING;
}
