/* The phones that the wearer has approved with the button (docs/reference/phone-link.md#bonding). The list is one piece of state in the store,
   so it survives a restart and a wipe erases it. */
#ifndef PINFOLD_BOND_H
#define PINFOLD_BOND_H

#include <stdbool.h>
#include <stdint.h>

#include "hal.h"
#include "store.h"

#define BOND_STATE 9u /* key in the store */
#define BOND_MAX 4u

/* Reports whether the phone is approved; false also if the store cannot be read. A board may call this between rounds to
   choose which pairing keys its Bluetooth stack can delete. */
bool bond_known(const struct store *store, const uint8_t id[HAL_PHONE_ID_SIZE]);

/* Approves the phone durably. If the list is full, the phone with the oldest approval loses it. Returns false if the flash
   failed. */
bool bond_add(struct store *store, const uint8_t id[HAL_PHONE_ID_SIZE]);

#endif
