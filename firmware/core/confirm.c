#include "confirm.h"

static void set_step(struct confirm *confirm, enum prompt_step step) {
	confirm->step = step;
	confirm->armed = false;
}

static void expire_first_press(struct confirm *confirm, uint32_t now_ms) {
	if (confirm->step == PROMPT_SECOND_PRESS && now_ms - confirm->first_ms >= CONFIRM_SERIES_MS) {
		set_step(confirm, PROMPT_FIRST_PRESS);
	}
}

void confirm_begin(struct confirm *confirm, bool twice) {
	confirm->twice = twice;
	if (confirm->browsing) {
		set_step(confirm, PROMPT_WAIT);
	} else {
		set_step(confirm, twice ? PROMPT_FIRST_PRESS : PROMPT_SINGLE_PRESS);
	}
}

void confirm_browse(struct confirm *confirm, uint32_t now_ms) {
	confirm->browsing = true;
	confirm->pressed_ms = now_ms;
	set_step(confirm, PROMPT_WAIT);
}

bool confirm_press(struct confirm *confirm, bool settled, uint32_t now_ms) {
	if (confirm->step == PROMPT_SINGLE_PRESS) {
		return settled;
	}
	expire_first_press(confirm, now_ms);
	bool counts = settled && confirm->armed;
	confirm->armed = false;
	confirm->pressed_ms = now_ms;
	if (counts && confirm->step == PROMPT_FIRST_PRESS) {
		confirm->first_ms = now_ms;
		set_step(confirm, PROMPT_SECOND_PRESS);
		return false;
	}
	return counts && confirm->step == PROMPT_SECOND_PRESS;
}

void confirm_shown(struct confirm *confirm, enum prompt_step step, uint32_t now_ms) {
	if (confirm->shown != step) {
		confirm->shown = step;
		confirm->shown_ms = now_ms;
	}
}

void confirm_poll(struct confirm *confirm, uint32_t now_ms) {
	uint32_t idle_ms = now_ms - confirm->pressed_ms;
	if (confirm->browsing && idle_ms >= CONFIRM_SERIES_MS) {
		confirm->browsing = false;
		confirm_begin(confirm, confirm->twice);
	}
	expire_first_press(confirm, now_ms);
	bool seen = confirm->shown == confirm->step && now_ms - confirm->shown_ms >= PHONE_SETTLE_MS;
	confirm->armed = seen && idle_ms >= PHONE_SETTLE_MS;
}
