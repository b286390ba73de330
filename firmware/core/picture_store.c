/* The picture flash has two slots. Each starts with a commit record, which the picture's bytes follow. A transfer fills the spare slot
   and writes the record last. The valid record with the higher sequence number identifies the current picture. */
#include "picture_store.h"

#include <string.h>

#include "allowance.h"
#include "bytes.h"
#include "crc.h"
#include "crypto.h"

#define SLOTS 2u
#define SLOT_PAGES (PICTURE_FLASH_PAGES / SLOTS)
#define SLOT_SIZE (SLOT_PAGES * STORE_PAGE_SIZE)
#define WORD_SIZE 4u
#define RECORD_MAGIC 0x50494331u /* "PIC1" */
#define MAX_ALLOWANCE_MS (PICTURE_TRANSFER_BURST * PICTURE_TRANSFER_INTERVAL_MS)

/* How long the phone waits for a tap, a verification or a removal before it asks again. */
#define WAIT_MS 400u

/* The commit record as it is stored. Numbers are big-endian. */
struct record {
	uint8_t magic[4];
	uint8_t sequence[4];
	uint8_t size[4];
	uint8_t id[PICTURE_ID_SIZE];
	uint8_t owner[STATEMENT_PIN_SIZE];
	uint8_t crc[4]; /* of the fields above */
};

_Static_assert(sizeof(struct record) % WORD_SIZE == 0, "the picture starts at a word boundary");
_Static_assert(sizeof(struct record) + PICTURE_MAX_SIZE <= SLOT_SIZE, "the largest picture fits in a slot");
_Static_assert(PICTURE_FLASH_PAGES <= 32, "a set of pages fits in a uint32_t");

static uint32_t page_bit(uint32_t page) {
	return UINT32_C(1) << page;
}

static uint32_t spare_slot(const struct picture_store *store) {
	return (store->slot + 1) % SLOTS;
}

static uint32_t data_offset(uint32_t slot) {
	return slot * SLOT_SIZE + (uint32_t)sizeof(struct record);
}

static bool valid_size(uint32_t size) {
	return size > 0 && size <= PICTURE_MAX_SIZE;
}

static uint32_t record_crc(const struct record *record) {
	return crc32(record, offsetof(struct record, crc));
}

/* Compares the hash of the bytes in a slot with a picture's id. */
static enum picture_result check_hash(const struct flash *flash, uint32_t slot, uint32_t size, const uint8_t *id) {
	uint8_t hash[PIN_HASH_SIZE];
	if (!pin_sha256_read(hash, flash->read, flash->ctx, data_offset(slot), size)) {
		return PICTURE_FLASH_FAILED;
	}
	return memcmp(hash, id, PICTURE_ID_SIZE) == 0 ? PICTURE_OK : PICTURE_MALFORMED;
}

static void set_current(struct picture_store *store, uint32_t slot, const struct record *record) {
	store->has_picture = true;
	store->slot = slot;
	store->sequence = get32(record->sequence);
	store->current.picture = (struct picture_source){
		.read = store->flash->read,
		.ctx = store->flash->ctx,
		.offset = data_offset(slot),
		.size = get32(record->size),
	};
	memcpy(store->current.id, record->id, PICTURE_ID_SIZE);
}

static void end_transfer(struct picture_store *store) {
	memset(&store->transfer, 0, sizeof store->transfer);
}

static bool erase_page(struct picture_store *store, uint32_t page) {
	if (!store->flash->erase(store->flash->ctx, page)) {
		return false;
	}
	store->erased |= page_bit(page);
	store->used &= ~page_bit(page);
	store->to_erase &= ~page_bit(page);
	return true;
}

/* ---- Mounting */

static bool looks_blank(const struct flash *flash, uint32_t page) {
	uint8_t blank[128];
	memset(blank, 0xFF, sizeof blank);
	for (uint32_t at = 0; at < STORE_PAGE_SIZE; at += sizeof blank) {
		uint8_t bytes[sizeof blank];
		if (!flash->read(flash->ctx, page * STORE_PAGE_SIZE + at, bytes, sizeof bytes) || memcmp(bytes, blank, sizeof bytes) != 0) {
			return false;
		}
	}
	return true;
}

static bool valid_record(const struct record *record, const uint8_t *owner) {
	return get32(record->magic) == RECORD_MAGIC && get32(record->crc) == record_crc(record) && valid_size(get32(record->size)) &&
		   memcmp(record->owner, owner, sizeof record->owner) == 0;
}

/* Loads the newest picture and reports whether it is intact. The older one is no fallback: the wearer may have traded that pin. */
static bool load_newest(struct picture_store *store) {
	const struct flash *flash = store->flash;
	store->has_picture = false;
	for (uint32_t slot = 0; slot < SLOTS; slot++) {
		struct record record;
		if (!flash->read(flash->ctx, slot * SLOT_SIZE, &record, sizeof record)) {
			return false;
		}
		bool newest = !store->has_picture || get32(record.sequence) > store->sequence;
		if (newest && valid_record(&record, store->owner)) {
			set_current(store, slot, &record);
		}
	}
	return store->has_picture && check_hash(flash, store->slot, store->current.picture.size, store->current.id) == PICTURE_OK;
}

void picture_store_init(struct picture_store *store, const struct flash *flash, uint32_t now_ms) {
	*store = (struct picture_store){.flash = flash, .polled_ms = now_ms, .allowance_ms = MAX_ALLOWANCE_MS};
}

void picture_store_mount(struct picture_store *store, const uint8_t pin_id[STATEMENT_PIN_SIZE]) {
	if (store->flash == NULL) {
		return;
	}
	memcpy(store->owner, pin_id, sizeof store->owner);
	end_transfer(store);
	for (uint32_t page = 0; page < PICTURE_FLASH_PAGES; page++) {
		if (!looks_blank(store->flash, page)) {
			store->used |= page_bit(page);
		}
	}
	bool removing = store->to_erase != 0;
	if (removing || !load_newest(store)) {
		picture_store_remove(store);
	}
}

uint32_t picture_store_format(const struct picture_store *store) {
	return store->flash != NULL ? PICTURE_FORMAT : 0;
}

const struct stored_picture *picture_store_current(const struct picture_store *store) {
	return store->has_picture ? &store->current : NULL;
}

/* ---- Receiving */

static bool valid_chunk(const struct picture_chunk *chunk) {
	if (!valid_size(chunk->size) || chunk->offset > chunk->size || chunk->data_size > chunk->size - chunk->offset) {
		return false;
	}
	return chunk->data_size % WORD_SIZE == 0 || chunk->offset + chunk->data_size == chunk->size;
}

static bool belongs_to(const struct picture_chunk *chunk, const uint8_t *id, uint32_t size) {
	return chunk->size == size && memcmp(chunk->id, id, PICTURE_ID_SIZE) == 0;
}

/* Prepares a page for writing. Looking blank is not enough, because an interrupted write may have changed no bit. */
static bool claim_page(struct picture_store *store, uint32_t page) {
	if ((store->erased & page_bit(page)) == 0 && !erase_page(store, page)) {
		return false;
	}
	store->erased &= ~page_bit(page);
	store->used |= page_bit(page);
	return true;
}

/* Writes the bytes, and pads the last word if it is incomplete. */
static bool write_padded(const struct flash *flash, uint32_t offset, const uint8_t *data, uint32_t size) {
	uint32_t whole = size - size % WORD_SIZE;
	if (whole > 0 && !flash->write(flash->ctx, offset, data, whole)) {
		return false;
	}
	if (whole == size) {
		return true;
	}
	uint32_t last = UINT32_MAX;
	memcpy(&last, data + whole, size - whole);
	return flash->write(flash->ctx, offset + whole, &last, sizeof last);
}

static enum picture_result append(struct picture_store *store, const struct picture_chunk *chunk) {
	uint32_t start = data_offset(spare_slot(store)) + chunk->offset;
	uint32_t first_new_page = (start + STORE_PAGE_SIZE - 1) / STORE_PAGE_SIZE;
	if (chunk->offset == 0) {
		store->allowance_ms -= PICTURE_TRANSFER_INTERVAL_MS;
		first_new_page = start / STORE_PAGE_SIZE;
	}
	for (uint32_t page = first_new_page; page * STORE_PAGE_SIZE < start + chunk->data_size; page++) {
		if (!claim_page(store, page)) {
			return PICTURE_FLASH_FAILED;
		}
	}
	if (!write_padded(store->flash, start, chunk->data, chunk->data_size)) {
		return PICTURE_FLASH_FAILED;
	}
	store->transfer.received += chunk->data_size;
	return PICTURE_OK;
}

/* Returns 0 if the store can accept data now. */
static uint32_t wait_ms(const struct picture_store *store, bool busy) {
	const struct picture_transfer *transfer = &store->transfer;
	if (transfer->received == 0 && store->allowance_ms < PICTURE_TRANSFER_INTERVAL_MS) {
		return PICTURE_TRANSFER_INTERVAL_MS - store->allowance_ms;
	}
	if (busy || store->to_erase != 0 || transfer->received == transfer->size) {
		return WAIT_MS;
	}
	return 0;
}

enum picture_result picture_store_put(struct picture_store *store, const struct picture_chunk *chunk, bool busy,
									  struct picture_progress *progress) {
	if (store->flash == NULL) {
		return PICTURE_UNSUPPORTED;
	}
	if (!valid_chunk(chunk)) {
		return PICTURE_MALFORMED;
	}
	if (store->backoff_ms > 0) {
		return PICTURE_FLASH_FAILED;
	}
	if (store->has_picture && belongs_to(chunk, store->current.id, store->current.picture.size)) {
		end_transfer(store);
		*progress = (struct picture_progress){.stored = true, .offset = chunk->size};
		return PICTURE_OK;
	}

	struct picture_transfer *transfer = &store->transfer;
	if (!belongs_to(chunk, transfer->id, transfer->size)) {
		*transfer = (struct picture_transfer){.size = chunk->size};
		memcpy(transfer->id, chunk->id, PICTURE_ID_SIZE);
	}
	enum picture_result result = transfer->result;
	if (chunk->data_size > 0 && chunk->offset == transfer->received && wait_ms(store, busy) == 0) {
		result = append(store, chunk);
	}
	*progress = (struct picture_progress){.offset = transfer->received, .wait_ms = wait_ms(store, busy)};
	if (result != PICTURE_OK) {
		end_transfer(store);
	}
	return result;
}

/* ---- Background work */

/* Distinguishes a failed read from a malformed band, which the decoder reports in the same way. */
struct checked_reader {
	const struct flash *flash;
	bool failed;
};

static bool checked_read(void *ctx, uint32_t offset, void *to, size_t size) {
	struct checked_reader *reader = ctx;
	if (!reader->flash->read(reader->flash->ctx, offset, to, size)) {
		reader->failed = true;
	}
	return !reader->failed;
}

static enum picture_result validate_next_band(struct picture_store *store) {
	struct checked_reader reader = {.flash = store->flash};
	struct picture_source picture = {
		.read = checked_read, .ctx = &reader, .offset = data_offset(spare_slot(store)), .size = store->transfer.size};
	if (!picture_decode_band(&picture, store->transfer.valid_bands, NULL)) {
		return reader.failed ? PICTURE_FLASH_FAILED : PICTURE_MALFORMED;
	}
	store->transfer.valid_bands++;
	return PICTURE_OK;
}

static enum picture_result commit(struct picture_store *store) {
	const struct flash *flash = store->flash;
	uint32_t slot = spare_slot(store);
	enum picture_result result = check_hash(flash, slot, store->transfer.size, store->transfer.id);
	if (result != PICTURE_OK) {
		return result;
	}

	struct record record;
	put32(record.magic, RECORD_MAGIC);
	put32(record.sequence, store->sequence + 1);
	put32(record.size, store->transfer.size);
	memcpy(record.id, store->transfer.id, sizeof record.id);
	memcpy(record.owner, store->owner, sizeof record.owner);
	put32(record.crc, record_crc(&record));
	if (!flash->write(flash->ctx, slot * SLOT_SIZE, &record, sizeof record)) {
		/* The record may be complete anyway, and would then replace the current picture at the next boot. */
		store->to_erase |= page_bit(slot * SLOT_PAGES);
		return PICTURE_FLASH_FAILED;
	}
	set_current(store, slot, &record);
	end_transfer(store);
	return PICTURE_OK;
}

/* The commit records go first, starting with the older one. Otherwise a power cut could bring back the older picture. */
static uint32_t next_page_to_erase(const struct picture_store *store) {
	const uint32_t record_pages[SLOTS] = {spare_slot(store) * SLOT_PAGES, store->slot * SLOT_PAGES};
	for (uint32_t i = 0; i < SLOTS; i++) {
		if ((store->to_erase & page_bit(record_pages[i])) != 0) {
			return record_pages[i];
		}
	}
	uint32_t page = 0;
	while ((store->to_erase & page_bit(page)) == 0) {
		page++;
	}
	return page;
}

void picture_store_remove(struct picture_store *store) {
	store->has_picture = false;
	store->to_erase = store->used;
	end_transfer(store);
}

void picture_store_poll(struct picture_store *store, uint32_t now_ms, bool busy) {
	uint32_t passed_ms = now_ms - store->polled_ms;
	store->polled_ms = now_ms;
	store->allowance_ms = allowance_grow(store->allowance_ms, passed_ms, MAX_ALLOWANCE_MS);
	store->backoff_ms = passed_ms < store->backoff_ms ? store->backoff_ms - passed_ms : 0;
	if (busy || store->backoff_ms > 0) {
		return;
	}
	if (store->to_erase != 0) {
		if (!erase_page(store, next_page_to_erase(store))) {
			store->backoff_ms = PICTURE_ERASE_BACKOFF_MS;
		}
		return;
	}
	struct picture_transfer *transfer = &store->transfer;
	if (transfer->size > 0 && transfer->received == transfer->size && transfer->result == PICTURE_OK) {
		transfer->result = transfer->valid_bands < PICTURE_BANDS ? validate_next_band(store) : commit(store);
	}
}
