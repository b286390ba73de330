/* Receives the wearer's picture from a phone and stores it in the picture flash. After a power cut, the store has a complete
   picture or none. */
#ifndef PINFOLD_PICTURE_STORE_H
#define PINFOLD_PICTURE_STORE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "picture.h"
#include "picture_flash.h"
#include "statement.h"

/* The rate limit that bounds flash wear: a burst of transfers, and then one per interval. A transfer counts from its first byte. */
#define PICTURE_TRANSFER_BURST 200u
#define PICTURE_TRANSFER_INTERVAL_MS 300000u

/* How long background erasing pauses after an erase has failed. */
#define PICTURE_ERASE_BACKOFF_MS 60000u

/* PutPicture in pin.proto. */
struct picture_chunk {
	const uint8_t *id; /* PICTURE_ID_SIZE bytes */
	uint32_t size;
	uint32_t offset;
	const uint8_t *data;
	uint32_t data_size;
};

/* PictureProgress in pin.proto. */
struct picture_progress {
	bool stored;
	uint32_t offset;
	uint32_t wait_ms;
};

enum picture_result {
	PICTURE_OK,
	PICTURE_MALFORMED,    /* the request or the complete picture is invalid */
	PICTURE_FLASH_FAILED, /* the transfer is discarded, and the phone may start again */
	PICTURE_UNSUPPORTED,  /* the board has no picture flash */
};

struct stored_picture {
	struct picture_source picture;
	uint8_t id[PICTURE_ID_SIZE];
};

struct picture_transfer {
	uint8_t id[PICTURE_ID_SIZE];
	uint32_t size; /* 0 if there is no transfer */
	uint32_t received;
	uint32_t valid_bands;
	enum picture_result result; /* a failure stays here until the phone has been told */
};

/* The fields are private. */
struct picture_store {
	const struct flash *flash;
	uint8_t owner[STATEMENT_PIN_SIZE];
	bool has_picture;
	struct stored_picture current;
	uint32_t slot;     /* the slot with the newest commit record; a transfer uses the other one */
	uint32_t sequence; /* of that record */
	struct picture_transfer transfer;

	/* Sets of pages, with one bit per page. */
	uint32_t used;     /* may contain data */
	uint32_t erased;   /* erased since boot, and not written since */
	uint32_t to_erase; /* must be erased before a transfer starts */

	uint32_t polled_ms;
	uint32_t allowance_ms;
	uint32_t backoff_ms;
};

/* Initialises an empty store at boot. If flash is NULL, the store stays empty and every function is still safe to call. */
void picture_store_init(struct picture_store *store, const struct flash *flash, uint32_t now_ms);

/* Loads and verifies the picture of the pin with this id. It only reads. If that pin has no intact picture, the following polls erase
   all data. Call this before the first picture_store_put, and again when a wipe changes the id. */
void picture_store_mount(struct picture_store *store, const uint8_t pin_id[STATEMENT_PIN_SIZE]);

/* Returns the value of Info.picture_format. */
uint32_t picture_store_format(const struct picture_store *store);

/* Returns the picture to display, or NULL. A later transfer overwrites its bytes, so call this again in each round. */
const struct stored_picture *picture_store_current(const struct picture_store *store);

/* Handles one PutPicture. *progress is valid if the result is PICTURE_OK. A chunk from the phone link erases at most one page. If busy
   is true, the flash is not touched. */
enum picture_result picture_store_put(struct picture_store *store, const struct picture_chunk *chunk, bool busy,
									  struct picture_progress *progress);

/* Drops the picture and any transfer, without touching the flash. The next two polls that are not busy make the removal durable, and
   later ones erase the remaining data. */
void picture_store_remove(struct picture_store *store);

/* Call this once per round. Unless busy is true, it erases one page, validates one band, or hashes and commits a picture. */
void picture_store_poll(struct picture_store *store, uint32_t now_ms, bool busy);

#endif
