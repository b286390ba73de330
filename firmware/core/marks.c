#include "marks.h"

#include "draw.h"
#include "shape.h"

/* Lengths are in quarters of a pixel, as in draw.h. */
#define MARK_RADIUS 62
#define SHAPE_SCALE 4 /* shape.h uses sixteenths */
#define STROKE_POINTS 4

static const struct ink white = DRAW_RGB(0xFFFFFF);
static const struct ink night = DRAW_RGB(0x101C30);
static const struct ink gold = DRAW_RGB(0xFFC840);
static const struct ink blue = DRAW_RGB(0x1868E0);

/* A line with round ends, relative to the centre of a mark. */
struct stroke {
	int16_t width;
	int16_t count;
	struct point points[STROKE_POINTS];
};

static const struct stroke parcel[] = {
	{8, 2, {{-26, -8}, {26, -8}}},                    /* the lid */
	{8, 4, {{-20, -8}, {-20, 24}, {20, 24}, {20, -8}}}, /* the box */
	{8, 2, {{0, -8}, {0, 24}}},                       /* the ribbon */
	{9, 3, {{-13, -27}, {0, -12}, {13, -27}}},        /* the bow */
};

static const struct stroke arrows[] = {
	{8, 2, {{-22, -16}, {22, -16}}},
	{8, 3, {{12, -28}, {24, -16}, {12, -4}}},
	{8, 2, {{22, 16}, {-22, 16}}},
	{8, 3, {{-12, 28}, {-24, 16}, {-12, 4}}},
};

/* The dark and light borders make the mark visible on any picture. */
static void draw_badge(const struct band *band, struct point centre, struct ink ink) {
	draw_disc(band, centre.x, centre.y, MARK_RADIUS, night);
	draw_disc(band, centre.x, centre.y, MARK_RADIUS - 5, white);
	draw_disc(band, centre.x, centre.y, MARK_RADIUS - 12, ink);
}

static void draw_icon(const struct band *band, struct point centre, const struct stroke *strokes, size_t count, struct ink ink) {
	struct shape shape;
	shape.used = 0;
	for (const struct stroke *stroke = strokes; stroke < strokes + count; stroke++) {
		struct point points[STROKE_POINTS];
		for (size_t i = 0; i < STROKE_POINTS; i++) {
			points[i].x = (int16_t)(SHAPE_SCALE * (centre.x + stroke->points[i].x));
			points[i].y = (int16_t)(SHAPE_SCALE * (centre.y + stroke->points[i].y));
		}
		shape_path(&shape, MODE_ADD, shape_path_of(KIND_LINE), points, stroke->count, SHAPE_SCALE * stroke->width / 2, 0);
	}
	shape_fill(&shape, band, ink);
}

void marks_draw(const struct band *band, bool pack, bool offer) {
	const struct point first = {772, 196}, second = {848, 308};
	if (pack) {
		draw_badge(band, first, gold);
		draw_icon(band, first, parcel, sizeof parcel / sizeof parcel[0], night);
	}
	if (offer) {
		struct point centre = pack ? second : first;
		draw_badge(band, centre, blue);
		draw_icon(band, centre, arrows, sizeof arrows / sizeof arrows[0], white);
	}
}
