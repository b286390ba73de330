/* An image for QEMU that logs the instructions needed to draw a frame. drawcost/drawcost_test.go runs it, with a big-endian size and
   then a picture at the start of the picture flash. */
#include "bytes.h"
#include "hal.h"
#include "mps2/mps2.h"
#include "picture_store.h"
#include "screen.h"

/* The board's timer counts down. With -icount shift=0, each instruction takes one nanosecond. */
#define TIMER_VALUE (*(volatile uint32_t *)0x40000004u)
#define INSTRUCTIONS_PER_TICK (1000000000u / MPS2_CLOCK_HZ)

static struct screen screen;

static void log_cost(const char *name, uint32_t start) {
	uint32_t instructions = (start - TIMER_VALUE) * INSTRUCTIONS_PER_TICK;
	char digits[11] = {0};
	size_t at = sizeof digits - 1;
	do {
		digits[--at] = (char)('0' + instructions % 10);
		instructions /= 10;
	} while (instructions > 0);
	hal_log(name);
	hal_log(digits + at);
}

static void measure_frame(const char *name, const struct face_view *view) {
	screen_init(&screen);
	uint32_t start = TIMER_VALUE;
	for (uint32_t band = 0; band < SCREEN_BANDS; band++) {
		uint16_t top;
		if (!screen_step(&screen, view, &top)) {
			mps2_halt("a band was not drawn");
		}
	}
	log_cost(name, start);
}

/* Runs a million rounds of two instructions, so that the test can check the method. */
static void measure_loop(void) {
	uint32_t start = TIMER_VALUE;
	__asm volatile("movw r0, #1000\n\t"
				   "mul r0, r0, r0\n"
				   "1:\n\t"
				   "subs r0, #1\n\t"
				   "bne 1b" ::: "r0", "cc");
	log_cost("loop", start);
}

static void measure_counters(void) {
	static const struct face_view view = {
		.face = {.friends = 52, .medal = FACE_BRONZE, .background = "karate", .backgrounds = 10, .next_background = "rowing",
				 .next_background_friends = 3, .step_goal = 10000},
		.steps = 6400,
		.clock_set = true,
	};
	measure_frame("counters", &view);
}

static void measure_picture(uint32_t size) {
	const struct flash *flash = hal_picture_flash();
	struct stored_picture stored = {.picture = {.read = flash->read, .ctx = flash->ctx, .offset = sizeof size, .size = size}};
	struct face_view view = {.page = FACE_PAGE_PICTURE, .picture = &stored};
	measure_frame("plain", &view);
	view.pack_waiting = true;
	view.offer_waiting = true;
	measure_frame("marked", &view);
}

int main(void);

int main(void) {
	mps2_open();
	uint32_t size = get32((const uint8_t *)MPS2_PICTURES);
	if (size > 0) {
		measure_picture(size);
	} else {
		measure_loop();
		measure_counters();
	}
	mps2_halt("done");
}
