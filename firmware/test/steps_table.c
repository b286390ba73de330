/*
 * Prints how well steps.c counts: recordings of people who walk, and an hour each of what must not count. Exits with 1 if a limit
 * is missed, with 2 if it could not measure. Usage: steps_table [FOLDER with the folders oxford, voisard and casale]
 *
 * The recordings are gzipped CSV: time in ns, acceleration in m/s2 on three axes, steps of somebody's algorithm, true steps so
 * far, steps of the phone's counter. They are no part of this project. Without them only the hours are measured, and that is said.
 * - oxford: Oxford-step-counter's `validation` (Salvi, Velardo, Brynes, Tarassenko: "An optimised algorithm for accurate steps
 *   counting from smartphone accelerometry", EMBC 2018; CC BY 4.0), steady walks with the phone in six positions;
 * - voisard: walks of 2 x 10 m with a turn, at the lower back, PERSON-WALK.csv.gz (Voisard and others, IPOL 2023, article 497;
 *   AGPL 3.0), true steps from the feet;
 * - casale: pieces of one activity each, at the chest, PERSON_ACTIVITY_ROW.csv.gz (Casale, Pujol, Radeva: "Activity Recognition
 *   from a Single Chest-Mounted Accelerometer", UCI; CC BY 4.0), without true steps: casale_counts.h has model-labelled ones.
 */
#define _POSIX_C_SOURCE 200809L

#include "casale_counts.h"
#include "steps.h"

#include <dirent.h>
#include <math.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

static const double pi = 3.14159265358979323846;
static const double standard_gravity = 9.80665; /* m/s2 in one g */

static void fail(const char *what, const char *which) {
    fprintf(stderr, "steps_table: %s: %s\n", which, what);
    exit(2);
}

static int16_t milli_g(double mg) {
    return (int16_t)lrint(fmax(INT16_MIN, fmin(INT16_MAX, mg)));
}

/* --- Recordings --- */

enum { LONGEST = 60000, RATES = 3 };

/* At how many samples a second a recording is played; 0 is as it was recorded. */
static const int rates[RATES] = {25, 50, 0};

struct recording {
    int count;
    long truth;
    long steps[LONGEST]; /* true ones so far */
    int64_t time_ns[LONGEST];
    double axis[LONGEST][3]; /* mg */
};

static void read_recording(const char *folder, const char *name, struct recording *to) {
    char path[1024], command[sizeof path + 32], line[256];
    int length = snprintf(path, sizeof path, "%s/%s", folder, name);
    if (length < 0 || (size_t)length >= sizeof path || strpbrk(path, "'\\") != NULL) {
        fail("a path that the shell would need quoted, or too long", folder);
    }
    snprintf(command, sizeof command, "gzip -dc '%s'", path);
    FILE *pipe = popen(command, "r");
    if (pipe == NULL) {
        fail("gzip does not start", path);
    }
    to->count = 0;
    while (fgets(line, sizeof line, pipe) != NULL) {
        long long time_ns;
        double x, y, z;
        long theirs, truth;
        if (sscanf(line, "%lld,%lf,%lf,%lf,%ld,%ld", &time_ns, &x, &y, &z, &theirs, &truth) != 6) {
            fail("not time,x,y,z,steps,true steps", line);
        }
        if (to->count == LONGEST) {
            fail("longer than LONGEST samples", path);
        }
        double *axis = to->axis[to->count];
        to->time_ns[to->count] = time_ns;
        axis[0] = x / standard_gravity * 1000;
        axis[1] = y / standard_gravity * 1000;
        axis[2] = z / standard_gravity * 1000;
        to->steps[to->count] = to->truth = truth;
        to->count++;
    }
    if (pclose(pipe) != 0 || to->count < 2) {
        fail("not a whole recording", path);
    }
}

static uint32_t feed(struct steps *steps, int64_t time_ns, const double axis[3]) {
    return steps_sample(steps, (uint32_t)(time_ns / 1000000), milli_g(axis[0]), milli_g(axis[1]), milli_g(axis[2]));
}

static uint32_t play_as_recorded(const struct recording *from) {
    struct steps steps;
    uint32_t count = 0;
    steps_init(&steps);
    for (int i = 0; i < from->count; i++) {
        count += feed(&steps, from->time_ns[i], from->axis[i]);
    }
    return count;
}

/* Sets `axis` to the line between the sample `at` and the next one. */
static void on_the_line(const struct recording *from, int at, int64_t time_ns, double axis[3]) {
    double part = (double)(time_ns - from->time_ns[at]) / (double)(from->time_ns[at + 1] - from->time_ns[at]);
    for (int i = 0; i < 3; i++) {
        axis[i] = from->axis[at][i] + part * (from->axis[at + 1][i] - from->axis[at][i]);
    }
}

/* Plays it at another rate: each sample lies on the line between its neighbours in the recording. */
static uint32_t play_at(const struct recording *from, int rate) {
    struct steps steps;
    uint32_t count = 0;
    int at = 0;
    steps_init(&steps);
    for (int64_t time = from->time_ns[0]; time < from->time_ns[from->count - 1]; time += 1000000000 / rate) {
        double axis[3];
        while (from->time_ns[at + 1] <= time) {
            at++;
        }
        on_the_line(from, at, time, axis);
        count += feed(&steps, time, axis);
    }
    return count;
}

static int only_recordings(const struct dirent *entry) {
    const char *end = strstr(entry->d_name, ".csv.gz");
    return end != NULL && end[7] == 0;
}

/* --- Who chose the constants --- */

/* cross.py chose the constants on some people, from values that were first chosen with all of them in view. */
enum { CHOSEN_ON, HELD_OUT, FOLDS };

static const struct {
    const char *name;
    const char *people; /* the beginnings of the names of their recordings, each between spaces */
} folds[FOLDS] = {
    {"chosen on", " user1_ 2- 6- 10- 14- 18- s02_ s06_ s08_ s10_ s14_ "},
    {"held out", " user2_ 4- 8- 12- 16- s04_ s12_ "},
};

static int fold_of(const char *name) {
    char person[16];
    size_t length = strcspn(name, "-_");
    snprintf(person, sizeof person, " %.*s ", (int)length + 1, name);
    for (int i = 0; i < FOLDS; i++) {
        if (strstr(folds[i].people, person) != NULL) {
            return i;
        }
    }
    fail("nobody said whether the constants were chosen on it", name);
    return FOLDS;
}

static bool print_mean(const char *name, const double sum[RATES], int count, double limit) {
    bool ok = true;
    printf("| %-32s |      |", name);
    for (int i = 0; i < RATES; i++) {
        bool within = sum[i] / count <= limit;
        printf("         %5.2f%%%c |", sum[i] / count, within ? ' ' : '!');
        ok = ok && within;
    }
    printf(" at most %g%%\n", limit);
    return ok;
}

static int list_recordings(const char *folder, struct dirent ***names) {
    int count = scandir(folder, names, only_recordings, alphasort);
    if (count <= 0) {
        fail("no recordings (*.csv.gz) in it", folder);
    }
    return count;
}

static void free_names(struct dirent **names, int count) {
    for (int i = 0; i < count; i++) {
        free(names[i]);
    }
    free(names);
}

static uint32_t play(const struct recording *from, int rate) {
    return rate == 0 ? play_as_recorded(from) : play_at(from, rate);
}

static bool print_recordings(const char *folder) {
    static struct recording recording;
    struct dirent **names = NULL;
    double all[RATES] = {0}, neck[RATES] = {0}, fold[FOLDS][RATES] = {0};
    int necks = 0, fold_recordings[FOLDS] = {0};
    int count = list_recordings(folder, &names);
    printf("| recording                        | true |    25 Hz error |    50 Hz error | recorded error |\n");
    printf("|----------------------------------|-----:|---------------:|---------------:|---------------:|\n");
    for (int i = 0; i < count; i++) {
        bool is_neck = strstr(names[i]->d_name, "neckpouch") != NULL;
        int in_fold = fold_of(names[i]->d_name);
        read_recording(folder, names[i]->d_name, &recording);
        if (recording.truth <= 0) {
            fail("no true steps", names[i]->d_name);
        }
        printf("| %-32.*s | %4ld |", (int)strlen(names[i]->d_name) - 7, names[i]->d_name, recording.truth);
        for (int j = 0; j < RATES; j++) {
            uint32_t counted = play(&recording, rates[j]);
            double error = 100 * ((double)counted / (double)recording.truth - 1);
            printf("    %4u %+5.1f%% |", (unsigned)counted, error);
            all[j] += fabs(error);
            neck[j] += is_neck ? fabs(error) : 0;
            fold[in_fold][j] += fabs(error);
        }
        printf("\n");
        necks += is_neck ? 1 : 0;
        fold_recordings[in_fold]++;
    }
    free_names(names, count);
    bool ok = print_mean("mean absolute error", all, count, 1);
    for (int i = 0; i < FOLDS; i++) {
        if (fold_recordings[i] > 0) {
            ok = print_mean(folds[i].name, fold[i], fold_recordings[i], 1) && ok;
        }
    }
    if (necks > 0) {
        ok = print_mean("mean absolute error, neck pouch", neck, necks, 0.5) && ok;
    }
    return ok;
}

/* --- Bouts --- */

enum { TICK_NS = 40000000, BETWEEN_S = 8 };

static const int lengths_s[] = {3, 4, 5, 6, 10};

enum { LENGTHS = sizeof lengths_s / sizeof lengths_s[0] };

struct bouts {
    const char *name;
    const char *where[3];
    long truth[LENGTHS], counted[LENGTHS];
};

/* Cuts bouts out of the middle of a walk, three seconds apart, and plays them at 25 Hz with rest between. */
static void cut(const struct recording *from, int length_s, long *truth, long *counted) {
    static const double rest[3] = {0, 0, 1000};
    struct steps steps;
    const int64_t ticks = (int64_t)length_s * 25;
    int64_t first = from->time_ns[0], length = from->time_ns[from->count - 1] - first, now = 0;
    int at = 0;
    steps_init(&steps);
    for (int64_t begin = first + length / 10; begin + ticks * TICK_NS < first + length * 9 / 10; begin += (ticks + 75) * TICK_NS) {
        for (int i = 0; i < 25 * BETWEEN_S; i++, now += TICK_NS) {
            *counted += feed(&steps, now, rest);
        }
        for (int64_t i = 0; i < ticks; i++, now += TICK_NS) {
            double axis[3];
            while (from->time_ns[at + 1] <= begin + i * TICK_NS) {
                at++;
                *truth += i > 0 ? from->steps[at] - from->steps[at - 1] : 0;
            }
            on_the_line(from, at, begin + i * TICK_NS, axis);
            *counted += feed(&steps, now, axis);
        }
    }
    for (int i = 0; i < 25 * BETWEEN_S; i++, now += TICK_NS) {
        *counted += feed(&steps, now, rest);
    }
}

/* How much counts of walks that last a few seconds only. */
static void print_bouts(const char *folder) {
    static struct recording recording;
    struct bouts all[] = {
        {.name = "neck pouch", .where = {"neckpouch"}},
        {.name = "hand, armband", .where = {"hand", "armband"}},
        {.name = "pockets, bag", .where = {"frontpocket", "backpocket", "bag"}},
    };
    struct dirent **names = NULL;
    int count = list_recordings(folder, &names);
    for (int i = 0; i < count; i++) {
        read_recording(folder, names[i]->d_name, &recording);
        for (size_t j = 0; j < 3 * sizeof all / sizeof all[0]; j++) {
            struct bouts *bouts = &all[j / 3];
            const char *where = bouts->where[j % 3];
            for (int k = 0; where != NULL && strstr(names[i]->d_name, where) != NULL && k < LENGTHS; k++) {
                cut(&recording, lengths_s[k], &bouts->truth[k], &bouts->counted[k]);
            }
        }
    }
    free_names(names, count);
    printf("| bouts cut out, counted of true   |");
    for (int i = 0; i < LENGTHS; i++) {
        printf("    %2d s |", lengths_s[i]);
    }
    printf("\n|----------------------------------|--------:|--------:|--------:|--------:|--------:|\n");
    for (size_t i = 0; i < sizeof all / sizeof all[0]; i++) {
        printf("| %-32s |", all[i].name);
        for (int j = 0; j < LENGTHS; j++) {
            printf("   %4.0f%% |", 100 * (double)all[i].counted[j] / (double)all[i].truth[j]);
        }
        printf("\n");
    }
}

/* --- Short walks with a turn --- */

struct walks {
    int count;
    long truth;
    long counted[RATES];
    double error[RATES]; /* sum of the absolute errors of the walks, in percent */
};

/* At most these, in percent: the mean absolute error of the walks, and the error of their sum. */
static const double walk_limit = 4, walks_limit = 3;

/* Says with a mark what is beyond the limits, if they hold for these walks. */
static bool print_walks(const char *who, const struct walks *walks, bool limited) {
    bool ok = true;
    printf("| %-12s | %5d | %5ld |", who, walks->count, walks->truth);
    for (int i = 0; i < RATES; i++) {
        double sum = 100 * ((double)walks->counted[i] / (double)walks->truth - 1), mean = walks->error[i] / walks->count;
        bool sum_ok = !limited || fabs(sum) <= walks_limit, mean_ok = !limited || mean <= walk_limit;
        printf("  %5ld %+5.1f%%%c| %5.1f%%%c|", walks->counted[i], sum, sum_ok ? ' ' : '!', mean, mean_ok ? ' ' : '!');
        ok = ok && sum_ok && mean_ok;
    }
    if (limited) {
        printf(" at most %g%%, mean %g%%", walks_limit, walk_limit);
    }
    printf("\n");
    return ok;
}

static void add_walk(struct walks *to, const struct recording *recording, const uint32_t counted[RATES]) {
    to->count++;
    to->truth += recording->truth;
    for (int i = 0; i < RATES; i++) {
        to->counted[i] += (long)counted[i];
        to->error[i] += fabs(100 * ((double)counted[i] / (double)recording->truth - 1));
    }
}

/* A line for each person; "mean" is the mean absolute error of the walks. */
static bool print_short_walks(const char *folder) {
    static struct recording recording;
    struct dirent **names = NULL;
    struct walks person = {0}, all = {0}, fold[FOLDS] = {0};
    int count = list_recordings(folder, &names);
    printf("| short walks  | walks |  true |          25 Hz |   mean |          50 Hz |   mean |       recorded |   mean |\n");
    printf("|--------------|------:|------:|---------------:|-------:|---------------:|-------:|---------------:|-------:|\n");
    for (int i = 0; i < count; i++) {
        char who[32];
        uint32_t counted[RATES];
        size_t length = strcspn(names[i]->d_name, "-");
        read_recording(folder, names[i]->d_name, &recording);
        if (recording.truth <= 0) {
            fail("no true steps", names[i]->d_name);
        }
        for (int j = 0; j < RATES; j++) {
            counted[j] = play(&recording, rates[j]);
        }
        add_walk(&person, &recording, counted);
        add_walk(&all, &recording, counted);
        add_walk(&fold[fold_of(names[i]->d_name)], &recording, counted);
        if (i == count - 1 || strncmp(names[i]->d_name, names[i + 1]->d_name, length + 1) != 0) {
            snprintf(who, sizeof who, "%.*s", (int)length, names[i]->d_name);
            print_walks(who, &person, false);
            person = (struct walks){0};
        }
    }
    free_names(names, count);
    bool ok = true;
    for (int i = 0; i < FOLDS; i++) {
        ok = (fold[i].count == 0 || print_walks(folds[i].name, &fold[i], true)) && ok;
    }
    return print_walks("all", &all, true) && ok;
}

/* --- A day at the chest --- */

static const struct casale_count *careful_count(const char *name) {
    for (size_t i = 0; i < sizeof casale_counts / sizeof casale_counts[0]; i++) {
        size_t length = strlen(casale_counts[i].name);
        if (strncmp(name, casale_counts[i].name, length) == 0 && strcmp(name + length, ".csv.gz") == 0) {
            return &casale_counts[i];
        }
    }
    fail("no careful count of it in casale_counts.h", name);
    return NULL;
}

/* Computer work may count so many an hour. */
static const double computer_limit = 10;

/* Whether the count is known to a tenth: then the pin's is compared with the best, else with the whole range. */
static bool known(const struct casale_count *careful) {
    return (careful->high - careful->best) * 10 <= careful->best && (careful->best - careful->low) * 10 <= careful->best;
}

enum { DAY_RATES = 2 };

static const int day_rates[DAY_RATES] = {25, 0};

struct piece {
    double seconds;
    struct casale_count careful;
    long counted[DAY_RATES];
};

static void add_piece(struct piece *to, const struct piece *piece) {
    to->seconds += piece->seconds;
    to->careful.low += piece->careful.low;
    to->careful.best += piece->careful.best;
    to->careful.high += piece->careful.high;
    for (int i = 0; i < DAY_RATES; i++) {
        to->counted[i] += piece->counted[i];
    }
}

static bool print_piece(const char *name, const struct piece *piece, bool limited) {
    const struct casale_count *careful = &piece->careful;
    bool ok = true;
    printf("| %-14s | %5.0f | %4d | %4d | %4d |", name, piece->seconds, careful->low, careful->best, careful->high);
    for (int i = 0; i < DAY_RATES; i++) {
        long counted = piece->counted[i];
        bool below = counted < careful->low, above = counted > careful->high;
        if (careful->best > 0 && known(careful)) {
            double error = 100 * ((double)counted / careful->best - 1);
            printf(" %5ld %+6.1f%%%c |", counted, error, fabs(error) <= 10 ? ' ' : '!');
            ok = ok && fabs(error) <= 10;
        } else {
            printf(" %5ld %-8s |", counted, below ? "below!" : above ? "above!" : "within");
            ok = ok && !below && !above;
        }
    }
    printf("%s\n", limited ? " limit" : "");
    return ok;
}

/* A piece is cut out of a day, often amid walking: two seconds without movement let the filter have all of it. */
static void rest_after(struct recording *recording) {
    int last = recording->count - 1;
    for (int i = 1; i <= 100 && recording->count < LONGEST; i++) {
        recording->time_ns[recording->count] = recording->time_ns[last] + i * INT64_C(20000000);
        memcpy(recording->axis[recording->count], recording->axis[last], sizeof recording->axis[last]);
        recording->count++;
    }
}

static struct piece play_piece(const char *folder, const char *name) {
    static struct recording recording;
    struct piece piece = {.careful = *careful_count(name)};
    read_recording(folder, name, &recording);
    piece.seconds = (double)(recording.time_ns[recording.count - 1] - recording.time_ns[0]) / 1e9;
    rest_after(&recording);
    for (int i = 0; i < DAY_RATES; i++) {
        piece.counted[i] = (long)play(&recording, day_rates[i]);
    }
    return piece;
}

/* Whether at most computer_limit steps an hour were counted where nobody walks. */
static bool print_an_hour(const struct piece *all) {
    bool ok = true;
    printf("| %-14s |       |      |      |      |", "  an hour");
    for (int i = 0; i < DAY_RATES; i++) {
        double hourly = (double)all->counted[i] * 3600 / all->seconds;
        printf(" %5.1f%c         |", hourly, hourly <= computer_limit ? ' ' : '!');
        ok = ok && hourly <= computer_limit;
    }
    printf(" at most %g\n", computer_limit);
    return ok;
}

/* The recordings of one activity, their sum, and the sums of those whose count is known to a tenth. The limit is on these, or
   on all if none is known so well. */
static bool print_activity(const char *folder, struct dirent **names, int count, const char *mark, const char *name) {
    struct piece all = {0}, sure = {0}, fold[FOLDS] = {0};
    for (int i = 0; i < count; i++) {
        if (strstr(names[i]->d_name, mark) == NULL) {
            continue;
        }
        char who[32];
        struct piece piece = play_piece(folder, names[i]->d_name);
        snprintf(who, sizeof who, "%.*s", (int)(strstr(names[i]->d_name, mark) - names[i]->d_name) + 3, names[i]->d_name);
        print_piece(who, &piece, false);
        add_piece(&all, &piece);
        if (known(&piece.careful)) {
            add_piece(&sure, &piece);
            add_piece(&fold[fold_of(names[i]->d_name)], &piece);
        }
    }
    if (all.seconds > 0 && all.careful.best == 0) {
        print_piece(name, &all, false);
        return print_an_hour(&all);
    }
    for (int i = 0; i < FOLDS; i++) {
        if (fold[i].seconds > 0) {
            print_piece(folds[i].name, &fold[i], false);
        }
    }
    bool some = sure.seconds > 0 && sure.seconds < all.seconds, ok = print_piece(name, &all, !some);
    return some ? print_piece("  of them sure", &sure, true) : ok;
}

static bool print_day(const char *folder) {
    static const struct {
        const char *mark, *name;
    } activities[] = {
        {"_L1_", "computer"}, {"_L4_", "walking"}, {"_L5_", "stairs"}, {"_L6_", "walk and talk"}, {"_L7_", "talk"},
    };
    struct dirent **names = NULL;
    int count = list_recordings(folder, &names);
    printf("where low and high are within a tenth of best, ! is an error of more than that, else a count outside of them\n");
    printf("| at the chest   |     s |  low | best | high |          25 Hz |       recorded |\n");
    printf("|----------------|------:|-----:|-----:|-----:|---------------:|---------------:|\n");
    bool ok = true;
    for (size_t i = 0; i < sizeof activities / sizeof activities[0]; i++) {
        ok = print_activity(folder, names, count, activities[i].mark, activities[i].name) && ok;
    }
    free_names(names, count);
    return ok;
}

/* --- Hours of what is no walking --- */

enum { HOUR_S = 3600, FASTEST = 50, SEEDS = 8 };

/* A generator of our own, so that every machine prints the same table: xorshift64*. */
struct chance {
    uint64_t state;
};

static struct chance chance_of(uint64_t seed) {
    return (struct chance){(seed + 1) * UINT64_C(0x9E3779B97F4A7C15)};
}

static double between(struct chance *chance, double low, double high) {
    chance->state ^= chance->state >> 12;
    chance->state ^= chance->state << 25;
    chance->state ^= chance->state >> 27;
    uint64_t bits = (chance->state * UINT64_C(0x2545F4914F6CDD1D)) >> 11;
    return low + (high - low) * (double)bits / 9007199254740992.0;
}

static double normal(struct chance *chance) {
    double u = between(chance, 1e-12, 1), v = between(chance, 0, 1);
    return sqrt(-2 * log(u)) * cos(2 * pi * v);
}

/* An hour of acceleration in mg, gravity included. */
struct hour {
    int rate;
    double axis[HOUR_S * FASTEST][3];
};

static void any_direction(struct chance *chance, double to[3]) {
    double turn = between(chance, 0, 2 * pi), up = between(chance, -1, 1), out = sqrt(1 - up * up);
    to[0] = out * cos(turn);
    to[1] = out * sin(turn);
    to[2] = up;
}

/* A pin that hangs somehow, whose sensor has `noise_mg` of white noise on each axis, and that turns by about
   `drift` radians in an hour. */
static void hang(struct hour *hour, struct chance chance, double noise_mg, double drift) {
    double turn = between(&chance, 0, 2 * pi), tilt = acos(between(&chance, -1, 1));
    double change = drift / sqrt(HOUR_S * hour->rate);
    for (int i = 0; i < HOUR_S * hour->rate; i++) {
        double *axis = hour->axis[i];
        turn += change * normal(&chance);
        tilt += change * normal(&chance);
        axis[0] = 1000 * sin(tilt) * cos(turn) + noise_mg * normal(&chance);
        axis[1] = 1000 * sin(tilt) * sin(turn) + noise_mg * normal(&chance);
        axis[2] = 1000 * cos(tilt) + noise_mg * normal(&chance);
    }
}

/* A movement along one direction; shape(p) for p from 0 to 1 is its course. */
static void move(struct hour *hour, double begin_s, double length_s, const double direction[3], double mg,
                 double (*shape)(double)) {
    for (int i = (int)ceil(begin_s * hour->rate); i < HOUR_S * hour->rate; i++) {
        double part = ((double)i / hour->rate - begin_s) / length_s;
        if (part >= 1) {
            return;
        }
        for (int j = 0; j < 3; j++) {
            hour->axis[i][j] += direction[j] * mg * shape(part);
        }
    }
}

static double knock(double part) { return 1.5 * sin(2 * pi * part) * (1 - part); }
static double push(double part) { return sin(pi * part); }
static double there_and_back(double part) { return sin(2 * pi * part); }
static double nod(double part) { return part < 0.3 ? 0.5 - 0.5 * cos(2 * pi * part / 0.3) : 0; }

/* Keys: 2 to 6 a second, each interval off by 15 to 50%, of 50 to 300 mg, for 1 to 15 s, with pauses to think. */
static double type(struct hour *hour, struct chance *chance, double now) {
    double direction[3], end = now + between(chance, 1, 15);
    double interval = 1 / between(chance, 2, 6), uneven = between(chance, 0.15, 0.5);
    any_direction(chance, direction);
    while (now < end) {
        double key[3];
        for (int i = 0; i < 3; i++) {
            key[i] = direction[i] + 0.3 * normal(chance);
        }
        move(hour, now, between(chance, 0.06, 0.12), key, between(chance, 50, 300), knock);
        now += fmax(0.08, interval * (1 + uneven * normal(chance)));
        now += between(chance, 0, 1) < 0.06 ? between(chance, 0.3, 1.3) : 0;
    }
    return now;
}

/* One to five movements of 0.3 to 1.5 s with up to 1 g, half a second apart at most. */
static double gesture(struct hour *hour, struct chance *chance, double now) {
    int count = 1 + (int)between(chance, 0, 5);
    for (int i = 0; i < count; i++) {
        double direction[3], length = between(chance, 0.3, 1.5);
        any_direction(chance, direction);
        move(hour, now, length, direction, between(chance, 100, 1000), between(chance, 0, 1) < 0.5 ? push : there_and_back);
        now += length + between(chance, 0, 0.5);
    }
    return now;
}

/* Ten to sixty seconds of a strict rhythm that is none of walking: a leg that jiggles, 3.8 to 6.5 times a second, or
   swaying and nodding, 0.25 to 0.85 times, with 50 to 300 mg. */
static double rhythm(struct hour *hour, struct chance *chance, double now) {
    double direction[3], end = now + between(chance, 10, 60), mg = between(chance, 50, 300);
    bool fast = between(chance, 0, 1) < 0.5;
    double frequency = fast ? between(chance, 3.8, 6.5) : between(chance, 0.25, 0.85);
    double (*shape)(double) = !fast && between(chance, 0, 1) < 0.5 ? nod : there_and_back;
    any_direction(chance, direction);
    for (; now < end; now += 1 / frequency) {
        move(hour, now, 1 / frequency, direction, mg, shape);
    }
    return now;
}

static void at_rest(struct hour *hour, uint64_t seed) { hang(hour, chance_of(seed), 4, 0.5); }
static void noise(struct hour *hour, uint64_t seed) { hang(hour, chance_of(seed), 40, 0); }

static void fidget(struct hour *hour, uint64_t seed, double rhythms) {
    struct chance chance = chance_of(seed + 1000);
    hang(hour, chance_of(seed), 4, 0.5);
    for (double now = 0; now < HOUR_S; now += -6 * log(between(&chance, 1e-9, 1))) {
        double what = between(&chance, 0, 1);
        if (what < rhythms) {
            now = rhythm(hour, &chance, now);
        } else {
            now = what < 0.55 ? type(hour, &chance, now) : gesture(hour, &chance, now);
        }
    }
}

static void type_and_gesture(struct hour *hour, uint64_t seed) { fidget(hour, seed, 0); }
static void also_in_rhythm(struct hour *hour, uint64_t seed) { fidget(hour, seed, 0.05); }

static uint32_t play_hour(const struct hour *hour) {
    struct steps steps;
    uint32_t count = 0;
    steps_init(&steps);
    for (int i = 0; i < HOUR_S * hour->rate; i++) {
        count += feed(&steps, (int64_t)i * 1000000000 / hour->rate, hour->axis[i]);
    }
    return count;
}

static bool print_hours(void) {
    static const struct {
        const char *name;
        void (*make)(struct hour *hour, uint64_t seed);
        uint32_t limit;
    } kinds[] = {
        {"at rest, sensor noise of 4 mg", at_rest, 0},
        {"white noise of 40 mg", noise, 5},
        {"typing and gestures", type_and_gesture, 20},
        {"the same, some of it in rhythm", also_in_rhythm, 20},
    };
    static struct hour hour;
    bool ok = true;
    printf("| false steps in an hour           |    25 Hz, %d seeds |    50 Hz, %d seeds |\n", SEEDS, SEEDS);
    printf("|----------------------------------|-------------------|-------------------|\n");
    for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
        printf("| %-32s |", kinds[i].name);
        for (hour.rate = 25; hour.rate <= FASTEST; hour.rate += 25) {
            for (uint64_t seed = 1; seed <= SEEDS; seed++) {
                kinds[i].make(&hour, seed);
                uint32_t counted = play_hour(&hour);
                ok = ok && counted <= kinds[i].limit;
                printf(" %u%s", (unsigned)counted, counted <= kinds[i].limit ? "" : "!");
            }
            printf("  |");
        }
        printf(" each at most %u\n", (unsigned)kinds[i].limit);
    }
    return ok;
}

/* Sets path to the folder of that name in `data`, and says whether it is there. */
static bool there(const char *data, const char *name, char path[1024]) {
    struct stat about;
    snprintf(path, 1024, "%s/%s", data, name);
    return stat(path, &about) == 0;
}

int main(int count, char **arguments) {
    const char *data = count > 1 ? arguments[1] : "no folder";
    char path[1024];
    bool ok = true, all = true;
    if (there(data, "oxford", path)) {
        ok = print_recordings(path);
        printf("\n");
        print_bouts(path);
    } else {
        all = false;
        printf("no recordings in %s/oxford: get the validation files of Oxford-step-counter (Salvi and others, EMBC 2018; CC BY\n"
               "4.0) from the Oxford University Research Archive, or say with STEPS_DATA=DIR in which folder oxford is\n", data);
    }
    printf("\n");
    if (there(data, "voisard", path)) {
        ok = print_short_walks(path) && ok;
    } else {
        all = false;
        printf("no recordings in %s/voisard: the short walks are NOT MEASURED\n", data);
    }
    printf("\n");
    if (there(data, "casale", path)) {
        ok = print_day(path) && ok;
    } else {
        all = false;
        printf("no recordings in %s/casale: stairs, and walking with somebody, are NOT MEASURED\n", data);
    }
    printf("\n");
    ok = print_hours() && ok;
    if (!ok) {
        printf("\na limit is missed, see the marks (!)\n");
    } else if (all) {
        printf("\nevery limit is held\n");
    } else {
        printf("\nthe limits on false steps are held; of those on walks, some or all were NOT MEASURED\n");
    }
    return ok ? 0 : 1;
}
