/* The small marks that show that a pack or an offer is waiting on the phone. */
#ifndef PINFOLD_MARKS_H
#define PINFOLD_MARKS_H

#include <stdbool.h>

#include "band.h"

void marks_draw(const struct band *band, bool pack, bool offer);

#endif
