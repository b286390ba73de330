#include "picture_flash.h"

__attribute__((weak)) const struct flash *hal_picture_flash(void) {
	return NULL;
}
