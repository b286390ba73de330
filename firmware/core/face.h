/* The face: what the round display shows. */
#ifndef PINFOLD_FACE_H
#define PINFOLD_FACE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "draw.h"
#include "prompt.h"
#include "tap.h"

/* A sport's id and its name have at most so many bytes, as in pin.options and in the rules of a Games (internal/domain/rules). */
#define FACE_SPORT_MAX 32u

enum face_medal { FACE_NO_MEDAL, FACE_BRONZE, FACE_SILVER, FACE_GOLD };

/* What the gateway last said, by way of a phone. It survives a reboot. */
struct face {
	uint32_t friends;
	enum face_medal medal;                     /* the highest held */
	char background[FACE_SPORT_MAX + 1];       /* a sport; empty = none chosen */
	char background_name[FACE_SPORT_MAX + 1];  /* to be drawn where it has no picture; empty = its id is */
	uint32_t backgrounds;                      /* held */
	char next_background[FACE_SPORT_MAX + 1];  /* empty = all were given */
	char next_background_name[FACE_SPORT_MAX + 1];
	uint32_t next_background_friends;          /* so many friends more unlock it */
	uint32_t friends_per_background;           /* 0 = 5 */
	enum face_medal next_medal;                /* FACE_NO_MEDAL = all were given */
	uint32_t next_medal_friends;               /* so many friends more earn it */
	uint32_t steps, day;                       /* of the wearer on that local day, days since 1970-01-01 */
	uint32_t step_goal;                        /* 0 = none */
	bool retired;                              /* the pin: it says nothing else, and does nothing */
};

/* Bytes of a saved face, and of its names, which are saved by themselves. */
#define FACE_SAVED_SIZE (3u + 2u * (FACE_SPORT_MAX + 1u) + 8u * 4u)
#define FACE_NAMES_SIZE (1u + 2u * (FACE_SPORT_MAX + 1u) + 2u * 4u)

/* Writes the face, but for the names, for face_load. */
void face_save(const struct face *face, uint8_t to[FACE_SAVED_SIZE]);

/* Reads a saved face. False, and an empty face, if it is none. */
bool face_load(struct face *face, const uint8_t *from, size_t size);

/* Writes the names for face_load_names. */
void face_save_names(const struct face *face, uint8_t to[FACE_NAMES_SIZE]);

/* Reads saved names into the face that was loaded. False, and no names, if they are none; a name that was saved of another sport
   than the face's is left out. */
bool face_load_names(struct face *face, const uint8_t *from, size_t size);

/* Reports whether a text can be drawn: printable ASCII, or empty. */
bool face_printable(const char *text);

/* Returns the number of the sport's picture in art_sports, or -1 if the text is no sport that has one. */
int face_sport(const char *sport);

/* What is drawn unless a scene takes over. */
enum face_page {
	FACE_PAGE_COUNTERS,
	FACE_PAGE_MEDAL,      /* announces face.medal */
	FACE_PAGE_BACKGROUND, /* announces face.background */
	FACE_PAGE_PICTURE,
};

struct stored_picture;

/* All that decides the picture. Fill it with face_view_of, so that two that look the same are the same bytes. */
struct face_view {
	struct face face;
	enum tap_state tap;
	enum phone_prompt prompt;
	enum prompt_step step;
	char digits[STATEMENT_DIGITS + 1]; /* of PHONE_PROVE; else empty */
	uint32_t steps;      /* to be shown */
	uint32_t dropped;    /* step reports that were lost */
	bool clock_set;
	bool full;           /* no tap fits the store */
	bool broken;         /* the flash does not work */
	bool pack_waiting, offer_waiting;
	enum face_page page;
	const struct stored_picture *picture; /* of FACE_PAGE_PICTURE; else NULL */
	uint8_t picture_id[8];                /* tells pictures apart, because the store reuses the pointer */
};

/* Makes a view of nothing: everything 0, the padding too. */
void face_view_init(struct face_view *view);

/* Reports whether a tap, a prompt, retirement or a flash failure takes over the display. */
bool face_has_scene(const struct face_view *view);

/* Draws the view's part in the band. If the view has a picture, the band must already contain its pixels. */
void face_draw(const struct face_view *view, const struct band *band);

/* The rows that change with the day's steps. */
#define FACE_STEPS_TOP_ROW 155u
#define FACE_STEPS_END_ROW 188u

#endif
