/* Model-labelled step counts for the Casale chest recordings, which were published without any. */
#ifndef PINFOLD_CASALE_COUNTS_H
#define PINFOLD_CASALE_COUNTS_H

/*
 * The steps in one piece of a recording: `best` is the estimate, and `low` and `high` bound it. The activities are L1 working at a
 * computer, L4 walking, L5 stairs, L6 walking and talking, and L7 talking while standing.
 *
 * The recordings and their activity labels are by Casale, Pujol and Radeva ("Activity Recognition from a Single Chest-Mounted
 * Accelerometer", UCI; CC BY 4.0). They have no step counts. The counts below are model-labelled: a model derived them from the
 * acceleration alone, with no foot sensors or video.
 *
 * Three detectors (detectors.py), which share nothing with steps.c, counted first. A and B use the cadence of the magnitude, and C
 * estimates its own:
 * (A) peaks of the magnitude between 0.8 and 3.2 Hz, at least 0.6 of a step apart at the local cadence, in runs of three or more;
 * (B) the cadence, tracked through the spectrum of 5 s windows and integrated over the time in motion;
 * (C) phase cycles of the acceleration along gravity, within 0.45 Hz of the cadence, while it is at least 50 mg.
 * On recordings with true counts, their mean absolute errors are 1.9%, 3.6% and 1.1% on oxford, and 4.9%, 4.7% and 7.2% on voisard.
 * The errors of their totals are +1.8%, +3.4% and +1.1% on oxford, and -2.6%, +0.2% and -6.7% on voisard.
 *
 * One model then inspected plots, marked with the steps of A and C, of all of L5 and L6, parts of L7, and L4 of people 12 and 14.
 * It decided whether a step belongs in `low` or only in `high` wherever the marks differ, or two marks are about two steps apart
 * (a landing or a turn). A peak of 0.1 g before a walk begins counts at most in `high`. The same model, which had already seen the
 * marks, recounted thirteen unmarked windows of 11 to 15 s with all axes, from L5 of 04, 12 and 14 and L6 of 12. The total for 12
 * fell by one, and the others did not change.
 *
 * Recordings 02, 06, 08 and 10 show the same movements at the same times. After a shift of a few seconds, their correlation is 0.92
 * to 0.96 over a minute of L5, and 0.81 to 0.93 over seven minutes of L4. They are one walk, which the totals count four times.
 *
 * L1: nobody walks.
 * L4: `best` is C, `low` is C without weak or short runs (100 mg, eight steps), and `high` is B.
 * L5, L6: labelled by the model from the plots. In L6, recordings 02, 06, 08 and 10 have weak shifts of weight (0.8 a second, 0.1
 * to 0.2 g) that may be very slow steps or swaying. `best` includes them and `low` does not.
 * L7: `low` and `best` count the bouts that the model labelled as clearly walking. `high` is A or a little more, and A counts any
 * movement with three peaks.
 */
struct casale_count {
    const char *name;
    int low, best, high;
};

static const struct casale_count casale_counts[] = {
    {"s02_L1_0", 0, 0, 0},
    {"s04_L1_0", 0, 0, 0},
    {"s06_L1_0", 0, 0, 0},
    {"s08_L1_0", 0, 0, 0},
    {"s10_L1_0", 0, 0, 0},
    {"s12_L1_0", 0, 0, 0},
    {"s14_L1_0", 0, 0, 0},
    {"s02_L4_58545", 715, 720, 722},
    {"s04_L4_42900", 767, 776, 778},
    {"s06_L4_58540", 718, 722, 725},
    {"s08_L4_58540", 686, 691, 695},
    {"s10_L4_58460", 694, 703, 706},
    {"s12_L4_57200", 1024, 1044, 1056},
    {"s14_L4_58485", 906, 930, 934},
    {"s02_L5_90440", 45, 46, 46},
    {"s04_L5_73555", 55, 57, 58},
    {"s06_L5_90320", 49, 50, 50},
    {"s08_L5_90380", 20, 21, 22},
    {"s10_L5_90349", 31, 32, 32},
    {"s12_L5_90800", 98, 101, 106},
    {"s14_L5_91700", 87, 91, 94},
    {"s02_L6_97200", 0, 36, 40},
    {"s04_L6_84800", 0, 0, 4},
    {"s06_L6_97200", 0, 36, 40},
    {"s08_L6_98270", 0, 33, 37},
    {"s10_L6_97120", 0, 39, 43},
    {"s12_L6_98600", 31, 33, 34},
    {"s14_L6_99100", 22, 23, 23},
    {"s02_L7_104569", 38, 54, 462},
    {"s04_L7_86710", 24, 27, 61},
    {"s06_L7_104189", 68, 94, 549},
    {"s08_L7_104250", 38, 54, 373},
    {"s10_L7_104569", 38, 50, 148},
    {"s12_L7_99800", 0, 3, 77},
    {"s14_L7_100600", 10, 12, 13},
};

#endif
