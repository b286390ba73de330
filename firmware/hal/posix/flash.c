#define _GNU_SOURCE
#include "flash.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "hal.h"
#include "nor.h"
#include "picture_flash.h"
#include "posix.h"

/* A region's file is mapped: what was written stays when the process is killed, as it would in flash. */
struct region {
	uint32_t size;
	uint8_t *cells;
	struct nor_writes writes;
};

static struct region records = {.size = HAL_FLASH_PAGE * HAL_FLASH_PAGES};
static struct region pictures = {.size = PICTURE_FLASH_SIZE};
static uint32_t cut_after;
static uint32_t operations;

static bool region_open(struct region *region, const char *path) {
	int fd = -1;
	int flags = MAP_PRIVATE | MAP_ANONYMOUS;
	bool fresh = true;
	if (path != NULL) {
		struct stat s;
		flags = MAP_SHARED;
		fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, 0600);
		if (fd < 0 || fstat(fd, &s) != 0) {
			fprintf(stderr, "pin: %s: %s\n", path, errno == ELOOP ? "a symbolic link, and the flash holds private data" : strerror(errno));
			return false;
		}
		if (!S_ISREG(s.st_mode) || (s.st_mode & 0177) != 0 || s.st_uid != geteuid()) {
			fprintf(stderr,
			        "pin: %s: mode %#o, owned by uid %u: the flash holds private data, and must be a regular file of mode 0600 or "
			        "less that belongs to uid %u\n",
			        path, (unsigned)s.st_mode & 07777, (unsigned)s.st_uid, (unsigned)geteuid());
			return false;
		}
		if (s.st_size != 0 && s.st_size != region->size) {
			fprintf(stderr, "pin: %s: a flash file has %u bytes, this has %lld\n", path, region->size, (long long)s.st_size);
			return false;
		}
		fresh = s.st_size == 0;
		if (fresh && ftruncate(fd, region->size) != 0) {
			fprintf(stderr, "pin: %s: %s\n", path, strerror(errno));
			return false;
		}
	}
	void *map = mmap(NULL, region->size, PROT_READ | PROT_WRITE, flags, fd, 0);
	if (fd >= 0) {
		close(fd);
	}
	if (map == MAP_FAILED) {
		fprintf(stderr, "pin: flash: %s\n", strerror(errno));
		return false;
	}
	region->cells = map;
	if (fresh) {
		memset(region->cells, 0xFF, region->size);
	}
	nor_load_bytes(&region->writes, region->cells, region->size);
	return true;
}

bool flash_open(const char *path, uint32_t cut) {
	cut_after = cut;
	if (path == NULL) {
		return region_open(&records, NULL) && region_open(&pictures, NULL);
	}
	char pictures_path[PATH_MAX];
	if (snprintf(pictures_path, sizeof pictures_path, "%s.pictures", path) >= (int)sizeof pictures_path) {
		fprintf(stderr, "pin: %s: %s\n", path, strerror(ENAMETOOLONG));
		return false;
	}
	return region_open(&records, path) && region_open(&pictures, pictures_path);
}

/* cut counts one operation and says whether the power fails within it. */
static bool cut(void) {
	return cut_after != 0 && ++operations >= cut_after;
}

static bool region_read(void *ctx, uint32_t offset, void *to, size_t size) {
	const struct region *region = ctx;
	if (offset > region->size || size > region->size - offset) {
		return false;
	}
	memcpy(to, region->cells + offset, size);
	return true;
}

static bool region_write(void *ctx, uint32_t offset, const void *from, size_t size) {
	struct region *region = ctx;
	if (offset > region->size || size > region->size - offset || offset % HAL_FLASH_WORD != 0 || size % HAL_FLASH_WORD != 0) {
		return false;
	}
	const uint8_t *bytes = from;
	for (size_t i = 0; i < size; i++) {
		if (i % HAL_FLASH_WORD == 0 && !nor_write(&region->writes, offset + i)) {
			fprintf(stderr, "pin: " NOR_LIMIT_MESSAGE ": offset %#zx\n", offset + i);
			abort();
		}
		if (i % HAL_FLASH_WORD == 0 && cut()) {
			region->cells[offset + i] &= bytes[i] | 0x55u; /* half of the bits got there */
			_exit(POSIX_CUT_STATUS);
		}
		region->cells[offset + i] &= bytes[i];
	}
	return true;
}

static bool region_erase(void *ctx, uint32_t page) {
	struct region *region = ctx;
	if (page >= region->size / HAL_FLASH_PAGE) {
		return false;
	}
	uint8_t *begin = region->cells + page * HAL_FLASH_PAGE;
	if (cut()) {
		memset(begin, 0xFF, HAL_FLASH_PAGE / 2);
		_exit(POSIX_CUT_STATUS);
	}
	memset(begin, 0xFF, HAL_FLASH_PAGE);
	nor_erase(&region->writes, page);
	return true;
}

bool hal_flash_read(uint32_t offset, void *to, size_t size) {
	return region_read(&records, offset, to, size);
}

bool hal_flash_write(uint32_t offset, const void *from, size_t size) {
	return region_write(&records, offset, from, size);
}

bool hal_flash_erase(uint32_t page) {
	return region_erase(&records, page);
}

const struct flash *hal_picture_flash(void) {
	static const struct flash flash = {.read = region_read, .write = region_write, .erase = region_erase, .ctx = &pictures};
	return &flash;
}
