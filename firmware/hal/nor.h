/* Enforces HAL_FLASH_WRITES in the emulated flashes. A real part accepts the extra write and reports nothing. */
#ifndef PINFOLD_HAL_NOR_H
#define PINFOLD_HAL_NOR_H

#include <string.h>

#include "hal.h"

#define NOR_PAGE_WORDS (HAL_FLASH_PAGE / HAL_FLASH_WORD)
#define NOR_LIMIT_MESSAGE "flash: third write to a word since its page was erased"

/* Writes to each word since the last complete erase of its page. All zero describes an erased flash. */
struct nor_writes {
	uint8_t count[HAL_FLASH_PAGES * NOR_PAGE_WORDS];
};

/* Starts counting for a saved image. An image has no history, so each word that is not blank counts as written once. */
static inline void nor_load_bytes(struct nor_writes *writes, const uint8_t *image, size_t size) {
	for (size_t i = 0; i < size / HAL_FLASH_WORD; i++) {
		const uint8_t *word = image + i * HAL_FLASH_WORD;
		writes->count[i] = (word[0] & word[1] & word[2] & word[3]) != 0xFF;
	}
}

/* The same for an image of HAL_FLASH_PAGES, which is the largest size. */
static inline void nor_load(struct nor_writes *writes, const uint8_t *image) {
	nor_load_bytes(writes, image, HAL_FLASH_PAGES * HAL_FLASH_PAGE);
}

/* Counts a write to the word at this byte offset, even one that changes no bit. Returns false if it exceeds the limit. */
static inline bool nor_write(struct nor_writes *writes, size_t offset) {
	uint8_t *count = &writes->count[offset / HAL_FLASH_WORD];
	if (*count == HAL_FLASH_WRITES) {
		return false;
	}
	++*count;
	return true;
}

/* Records a complete erase. An interrupted erase must not call this. */
static inline void nor_erase(struct nor_writes *writes, uint32_t page) {
	memset(writes->count + page * NOR_PAGE_WORDS, 0, NOR_PAGE_WORDS);
}

#endif
