/* Decides which press confirms a prompt on a pin with a picture, whose wearer also presses the button to see the counters, often
   without looking (../README.md#button-prompts). */
#ifndef PINFOLD_CONFIRM_H
#define PINFOLD_CONFIRM_H

#include <stdbool.h>
#include <stdint.h>

#include "prompt.h"

/* Presses that are closer together than this form a series. A series that began with the counters cannot confirm, and both presses of a
   confirmation must be in one series. So a two-press prompt that appears amid steady presses is never confirmed. */
#define CONFIRM_SERIES_MS 8000u

struct confirm {
	enum prompt_step step;  /* what the prompt asks for */
	enum prompt_step shown; /* what the display shows */
	bool twice;             /* the prompt needs two presses */
	bool armed;             /* the next press completes the step */
	bool browsing;          /* a series of presses for the counters is in progress */
	uint32_t shown_ms;      /* when the display changed */
	uint32_t pressed_ms;    /* the latest press */
	uint32_t first_ms;      /* the first press of the confirmation */
};

/* Starts again for a new prompt. */
void confirm_begin(struct confirm *confirm, bool twice);

/* Records a press that was meant for the counters. */
void confirm_browse(struct confirm *confirm, uint32_t now_ms);

/* Handles a press on a prompt, and reports whether it confirms the prompt. settled is false if the prompt is too new to be answered. */
bool confirm_press(struct confirm *confirm, bool settled, uint32_t now_ms);

/* Records the step that the display has finished drawing. */
void confirm_shown(struct confirm *confirm, enum prompt_step step, uint32_t now_ms);

/* Call this once per round, after handling the button. now_ms is when the button was read, so that a press that is latched during a
   flash stall is judged by the earliest time at which it can have happened. */
void confirm_poll(struct confirm *confirm, uint32_t now_ms);

#endif
