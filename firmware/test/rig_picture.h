/* Sends pictures to the pin of a rig. Include cmocka.h first. */
#ifndef PINFOLD_TEST_RIG_PICTURE_H
#define PINFOLD_TEST_RIG_PICTURE_H

#include "crypto.h"
#include "rig.h"
#include "sample_picture.h"

#define TO(name) pinfold_pin_v1_ToPin_##name##_tag
#define FROM(name) pinfold_pin_v1_FromPin_##name##_tag

/* The time that the rig needs to draw a frame. */
#define RIG_FRAME_MS (SCREEN_BANDS * 10u)

struct upload {
	uint8_t bytes[PICTURE_MAX_SIZE];
	uint32_t size;
	uint8_t hash[PIN_HASH_SIZE];
	pinfold_pin_v1_PictureProgress progress; /* the latest response */
};

static inline void upload_init(struct upload *upload, uint32_t seed, size_t about_size) {
	memset(upload, 0, sizeof *upload);
	upload->size = (uint32_t)sample_picture(upload->bytes, seed, about_size);
	pin_sha256(upload->hash, &(struct pin_part){upload->bytes, upload->size}, 1);
}

/* Returns a request with the bytes that the pin needs next. It has data even if the pin asked the phone to wait. */
static inline to_pin upload_request(const struct upload *upload) {
	to_pin m = {.request = 90, .which_message = TO(put_picture)};
	pinfold_pin_v1_PutPicture *put = &m.message.put_picture;
	memcpy(put->id, upload->hash, sizeof put->id);
	put->size = upload->size;
	put->offset = upload->progress.offset;
	uint32_t rest = put->size - put->offset;
	put->data.size = (pb_size_t)(rest < sizeof put->data.bytes ? rest : sizeof put->data.bytes);
	memcpy(put->data.bytes, upload->bytes + put->offset, put->data.size);
	return m;
}

/* Sends one request, which the pin must answer in one round. */
static inline void upload_step(struct upload *upload, struct rig *rig) {
	to_pin request = upload_request(upload);
	const from_pin *response = rig_ask_within(rig, &request, 10);
	assert_non_null(response);
	assert_int_equal(response->which_message, FROM(picture_progress));
	upload->progress = response->message.picture_progress;
}

static inline void upload_finish(struct upload *upload, struct rig *rig) {
	for (int round = 0; !upload->progress.stored; round++) {
		assert_in_range(round, 0, 2000);
		upload_step(upload, rig);
	}
}

static inline void rig_wait(struct rig *rig, uint32_t ms) {
	for (uint32_t waited = 0; waited < ms; waited += 10) {
		rig_poll(rig);
	}
}

static inline void rig_press(struct rig *rig) {
	rig->board.presses++;
	rig_poll(rig);
}

/* Gives the pin a small picture, and waits until it is drawn. */
static inline void rig_wear(struct rig *rig, uint32_t seed) {
	static struct upload small;
	upload_init(&small, seed, 5000);
	upload_finish(&small, rig);
	rig_wait(rig, 2 * RIG_FRAME_MS);
}

#endif
