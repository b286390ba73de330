/* The phone link: what a phone asks, and what the pin answers (proto/pinfold/pin/v1/pin.proto). The phone is a courier
   and not trusted: it can fill no memory, and what it sends is answered with an Error or dropped. The pin proves that it is
   its wearer's, and forgets what it holds, only after a press of its button. On a radio link, that press for a Prove also
   approves the phone (bond.h), which until then may send only Hello and Prove. */
#ifndef PINFOLD_PHONE_H
#define PINFOLD_PHONE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "confirm.h"
#include "frame.h"
#include "hal.h"
#include "picture_store.h"
#include "pin.pb.h"
#include "prompt.h"
#include "statement.h"
#include "store.h"

/* Largest messages, in bytes. What the pin sends is smaller than what it takes; phone.c checks both. */
#define PHONE_IN_MAX 512u
#define PHONE_OUT_MAX 192u

/* How long a press of the button is waited for. */
#define PHONE_PROMPT_MS 60000u

/* At most so many statements answer one Fetch. */
#define PHONE_FETCH_MAX 32u

/* What the phone link uses of the rest of the pin. */
struct phone_port {
	void *ctx;
	struct store *store;
	/* Reports whether the flash does: else nothing is known of what the pin holds, and requests are refused. */
	bool (*works)(void *ctx);
	/* Fills in who the pin is and how it is, but for the bad frames. */
	void (*info)(void *ctx, uint32_t now_ms, pinfold_pin_v1_Info *info);
	/* Take over what the phone tells. False if a value is not allowed; then nothing is taken over. */
	bool (*set_time)(void *ctx, uint32_t now_ms, const pinfold_pin_v1_SetTime *time);
	bool (*set_face)(void *ctx, const pinfold_pin_v1_SetFace *face);
	bool (*has_picture)(void *ctx);
	enum picture_result (*put_picture)(void *ctx, const struct picture_chunk *chunk, struct picture_progress *progress);
	/* Takes the pin out of service, until the next face. */
	void (*retire)(void *ctx);
	/* Displays the sport's background and returns the one that is then displayed. */
	const char *(*choose)(void *ctx, const char *sport);
	/* Signs the proof of possession. */
	bool (*prove)(void *ctx, uint32_t now_ms, const uint8_t challenge[STATEMENT_CHALLENGE_SIZE], pinfold_pin_v1_Proof *proof);
	/* Forgets the key and all that the pin holds, and makes it a new one. False if the flash failed. */
	bool (*wipe)(void *ctx);
};

struct phone {
	struct phone_port port;
	struct hal_phone peer; /* of this round */
	struct frame_decoder frames;
	uint8_t in[FRAME_BUFFER(PHONE_IN_MAX)];
	uint8_t out[FRAME_ENCODED(PHONE_OUT_MAX)]; /* the frame being sent */
	size_t out_size, out_sent;

	/* The Fetch being answered. */
	uint32_t fetch_request, fetch_after, fetch_left;

	/* What the wearer is asked for. It outlives the link: whoever asks for the same takes the wait over. */
	enum phone_prompt prompt;
	bool settled;                                /* it was shown for long enough: a press counts */
	uint32_t prompt_request;                     /* whom to answer; 0 = who asked is gone */
	uint32_t prompt_since_ms;                    /* when it was asked for; then when it settled */
	uint8_t challenge[STATEMENT_CHALLENGE_SIZE]; /* of PHONE_PROVE */
	char digits[STATEMENT_DIGITS + 1];           /* and its digits, for the display; else empty */
	struct hal_phone asker;                      /* the phone that asked; a press for its Prove approves it */
	struct confirm confirm;

	/* What the display shows. */
	enum phone_prompt shown;
	char shown_digits[STATEMENT_DIGITS + 1];
	uint32_t shown_since_ms;

	/* What is to be said of prompts as soon as the link takes it. */
	uint32_t press_request; /* of a PressButton; 0 = none */
	pinfold_pin_v1_PressButton press;
	uint32_t end_request; /* of what follows it; 0 = nothing */
	pb_size_t end;        /* the tag of a Proof, an Info or an Error */
	pinfold_pin_v1_Fault end_fault;

	pinfold_pin_v1_Proof proof; /* that the button was pressed for last; zeros = for none since boot */
	bool announce;             /* the phone does not know yet that there is something new */
	uint32_t malformed;        /* frames that held no message, since boot */
};

/* Begins, with an Info to be sent. The port is copied. */
void phone_init(struct phone *phone, struct phone_port port);

/* Does one round: sends what the link takes, and answers what has come. */
void phone_poll(struct phone *phone, uint32_t now_ms);

/* Reports whether a response, such as the statements of a Fetch, is still being sent. */
bool phone_sending(const struct phone *phone);

/* Says which prompt and digits the display shows; it is late by the time that a picture takes. */
void phone_shown(struct phone *phone, enum phone_prompt shown, const char digits[STATEMENT_DIGITS + 1], uint32_t now_ms);

/* Takes a press of the button, and does at once what was asked for: the answer waits for the link, the wearer does not. False if
   the press confirmed nothing. */
bool phone_press(struct phone *phone, uint32_t now_ms);

/* Says that the pin has begun, maybe as another: the phone is told, and what the one before it proved is forgotten. */
void phone_renew(struct phone *phone);

#endif
