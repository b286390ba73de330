/* Draws a view one band per round, and finds the bands that have changed. */
#ifndef PINFOLD_SCREEN_H
#define PINFOLD_SCREEN_H

#include <stdbool.h>
#include <stdint.h>

#include "face.h"

#define SCREEN_ROWS 20u /* of a band; a whole frame does not fit the RAM */
#define SCREEN_BANDS (DRAW_SIZE / SCREEN_ROWS)

/* The picture as it is on the display, and the one being drawn, band after band. */
struct screen {
	struct face_view drawn; /* the view of the picture, finished or not */
	uint8_t next, end;      /* bands still to be drawn of it */
	uint32_t crc[SCREEN_BANDS];
	bool known[SCREEN_BANDS]; /* the display shows what crc says */
	bool unreadable;          /* the latest step could not decode the wearer's picture, and abandoned the frame */
	uint16_t pixels[SCREEN_ROWS * DRAW_SIZE];
};

/* Begins with a display that shows nothing known. */
void screen_init(struct screen *screen);

/* Draws everything again, whatever the display shows. */
void screen_redraw(struct screen *screen);

/* Draws the next band that can differ from what the display shows. True if it does: then send screen->pixels as
   SCREEN_ROWS lines from line *top. A frame is finished before a new view is taken, unless it shows a stored picture that
   the new view does not. */
bool screen_step(struct screen *screen, const struct face_view *view, uint16_t *top);

/* Whether the display shows the view. */
bool screen_done(const struct screen *screen, const struct face_view *view);

#endif
