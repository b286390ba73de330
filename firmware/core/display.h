/* Chooses what a pin with a picture displays when no tap or prompt has taken over: an award, the counters or the picture. */
#ifndef PINFOLD_DISPLAY_H
#define PINFOLD_DISPLAY_H

#include <stdbool.h>
#include <stdint.h>

#include "face.h"

/* These times run only while the page is completely drawn. */
#define DISPLAY_COUNTERS_MS 5000u
#define DISPLAY_AWARD_MS 4000u
#define DISPLAY_RETRY_MS 30000u /* the counters replace a picture that could not be read */

/* A connected phone sends a face at least once in each local day, which can have 25 hours. */
#define DISPLAY_MARKS_MS (26u * 3600000u)

/* All zeros is the initial state. Nothing here survives a restart. */
struct display {
	bool pack_waiting, offer_waiting;
	uint32_t marked_ms;                      /* when a phone last set the marks */
	bool has_baseline;                       /* a phone has sent a face since the last boot or wipe */
	char won[FACE_SPORT_MAX + 1];            /* the new background, or empty if it is unknown */
	char won_name[FACE_SPORT_MAX + 1];
	uint32_t remaining_ms[FACE_PAGE_PICTURE]; /* of each page that comes before the picture */

	/* The latest complete frame. */
	bool page_shown; /* false if it was a scene */
	enum face_page page;
	uint32_t shown_ms;

	bool tap_shown;
	bool tap_settled;
	uint32_t tap_ms; /* when the tap appeared, or the button was last pressed */
};

void display_show_counters(struct display *display, uint32_t duration_ms);

/* Queues the awards that a face from the phone adds. The first face adds none, because the saved face may be older than what the wearer
   has already seen. */
void display_find_awards(struct display *display, const struct face *before, const struct face *after);

/* Handles a press for the counters. Reports whether a tap has been visible for long enough that the press also cancels it. */
bool display_press(struct display *display, uint32_t now_ms);

/* Turns a view of the counters into the view to draw. picture may be NULL. now_ms is when this round read the button. */
void display_choose(struct display *display, struct face_view *view, const struct stored_picture *picture, uint32_t now_ms);

/* Call this in each round that ends with a complete frame. */
void display_shown(struct display *display, const struct face_view *view, uint32_t now_ms);

#endif
