/* The optional part of a board layer: flash pages for pictures (../PORTING.md#pictures). */
#ifndef PINFOLD_PICTURE_FLASH_H
#define PINFOLD_PICTURE_FLASH_H

#include "store.h"

#define PICTURE_FLASH_PAGES 24u
#define PICTURE_FLASH_SIZE (PICTURE_FLASH_PAGES * STORE_PAGE_SIZE)

/* Returns the board's picture flash, or NULL if it has none. Offsets and page numbers start at 0, and the flash rules in hal.h
   apply. The core has a weak definition that returns NULL. */
const struct flash *hal_picture_flash(void);

#endif
