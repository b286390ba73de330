#include "bond.h"

#include <string.h>

_Static_assert(BOND_STATE < STORE_STATES, "the store has a key for the list");
_Static_assert(BOND_MAX * HAL_PHONE_ID_SIZE <= STORE_STATE_SIZE, "the list fits one piece of state");

/* The stored list is the ids alone, newest approval first. */
struct bonds {
	uint8_t ids[BOND_MAX][HAL_PHONE_ID_SIZE];
	size_t count;
};

/* Loads the list and returns the index of the phone, or the count if it is absent. */
static size_t find(const struct store *store, const uint8_t id[HAL_PHONE_ID_SIZE], struct bonds *bonds) {
	bonds->count = store_get_state(store, BOND_STATE, bonds->ids, sizeof bonds->ids) / HAL_PHONE_ID_SIZE;
	size_t i = 0;
	while (i < bonds->count && memcmp(bonds->ids[i], id, HAL_PHONE_ID_SIZE) != 0) {
		i++;
	}
	return i;
}

bool bond_known(const struct store *store, const uint8_t id[HAL_PHONE_ID_SIZE]) {
	struct bonds bonds;
	size_t i = find(store, id, &bonds);
	return i < bonds.count;
}

bool bond_add(struct store *store, const uint8_t id[HAL_PHONE_ID_SIZE]) {
	struct bonds bonds;
	size_t i = find(store, id, &bonds);
	if (i == BOND_MAX) {
		i--;
	} else if (i == bonds.count) {
		bonds.count++;
	}
	memmove(bonds.ids[1], bonds.ids[0], i * HAL_PHONE_ID_SIZE);
	memcpy(bonds.ids[0], id, HAL_PHONE_ID_SIZE);
	return store_put_state(store, BOND_STATE, bonds.ids, bonds.count * HAL_PHONE_ID_SIZE) == STORE_OK;
}
