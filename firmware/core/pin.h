/* The pin: everything put together on the calls of hal.h. */
#ifndef PINFOLD_PIN_H
#define PINFOLD_PIN_H

#include <stdbool.h>
#include <stdint.h>

#include "clock.h"
#include "display.h"
#include "face.h"
#include "phone.h"
#include "picture_store.h"
#include "screen.h"
#include "statement.h"
#include "steps.h"
#include "store.h"
#include "tap.h"
#include "today.h"

#define PIN_FIRMWARE "0.2.0"

/* Step reports are made of at most so many slots at once, and then of one each so often. A clock that is set all the time
   closes more, whose steps are lost: else it would wear out the flash and push out older reports. */
#define PIN_REPORTS 12u
#define PIN_REPORT_MS 300000u

/* How often the open slot, the day and the face are saved, at most: a reboot loses the steps of less. */
#define PIN_SAVE_MS 120000u

struct pin {
	struct store store;
	bool ready; /* it has an identity: the flash worked at least once */
	uint8_t id[STATEMENT_PIN_SIZE];
	uint8_t public_key[PIN_PUBLIC_KEY_SIZE];
	uint8_t secret_key[PIN_SECRET_KEY_SIZE];
	enum half_link link;

	struct clock clock;
	struct zone zone;
	struct tap tap;
	struct steps steps;
	struct tally tally;
	uint32_t reports_ms, walked_ms; /* allowance for step reports, and when it was last added to */
	struct tally unreported; /* a closed slot whose report the flash did not take */
	struct today today;
	struct phone phone;
	struct face face;
	struct picture_store pictures;
	struct display display;
	struct screen screen;

	bool steps_dirty, face_dirty, names_dirty; /* not saved yet */
	uint32_t steps_saved_ms, today_saved_ms, face_saved_ms, names_saved_ms;
	uint32_t retired_ms;                  /* last time that being retired was saved at once */
	uint32_t known_next;                  /* number of the first record that the phone was not told of */
	uint32_t seen_dropped;                /* step reports that were lost before a phone last took all */
	uint32_t mounted_ms;                  /* last try */
};

/* Begins: mounts the store, makes a new pin of one that has no identity. link goes into its halves. A flash that does not work
   is no end: the face says so, and mounting is tried again. */
void pin_init(struct pin *pin, enum half_link link);

/* Does one round of everything. To be called every 10 ms or so; a round that erases flash takes longer (../PORTING.md#flash-stalls). */
void pin_poll(struct pin *pin);

#endif
