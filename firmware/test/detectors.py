"""Counts the steps of recordings with three methods that share nothing with core/steps.c, as input to the model-labelled counts.

Usage: detectors.py FOLDER, which holds oxford, voisard and casale as steps_table.c says. Needs numpy and scipy.
"""
import glob
import gzip
import os
import sys

import numpy as np
from scipy import signal

RATE = 50.0  # samples a second, after resampling
GRAVITY = 9.80665  # m/s2 in one g


def read(path):
    """The acceleration in g on three axes, RATE samples a second, and the true steps."""
    with gzip.open(path, "rt") as file:
        rows = np.loadtxt(file, delimiter=",")
    rows = rows[np.argsort(rows[:, 0], kind="stable")]
    rows = rows[np.r_[True, np.diff(rows[:, 0]) > 0]]
    time = rows[:, 0] / 1e9
    at = np.arange(time[0], time[-1], 1 / RATE)
    return np.stack([np.interp(at, time, rows[:, i]) for i in (1, 2, 3)], 1) / GRAVITY, int(rows[-1, 5])


def passed(wave, kind, hz):
    return signal.sosfiltfilt(signal.butter(2, hz, kind, fs=RATE, output="sos"), wave)


def level(wave, seconds):
    """The root mean square over so many seconds."""
    size = int(seconds * RATE)
    return np.sqrt(np.convolve(wave**2, np.ones(size) / size, "same"))


def magnitude(axes):
    return np.linalg.norm(axes, axis=1)


def vertical(axes):
    """The acceleration along gravity, which is what is left below 0.25 Hz."""
    gravity = np.stack([passed(axes[:, i], "low", 0.25) for i in range(3)], 1)
    return (axes * gravity).sum(1) / np.linalg.norm(gravity, axis=1) - 1


def cadence(wave):
    """Steps a second at each sample: the likeliest way through the spectra of 5 s windows, 1.2 to 2.7 Hz."""
    size, hop, points = int(5 * RATE), int(0.5 * RATE), 4096
    window = signal.windows.hann(size)
    padded = np.pad(wave, size // 2)
    begins = np.arange(0, len(wave), hop)
    pieces = np.array([padded[i : i + size] for i in begins])
    pieces = (pieces - pieces.mean(1)[:, None]) * window
    spectra = np.abs(np.fft.rfft(pieces, points)) / (window.sum() / 2)
    hz = np.fft.rfftfreq(points, 1 / RATE)
    bins = np.where((hz >= 1.2) & (hz <= 2.7))[0][::2]
    score = np.log(spectra[:, bins] + 0.5 * spectra[:, 2 * bins] + 1e-3)
    hz = hz[bins]
    cost = 30 * np.abs(np.log(hz[:, None] / hz))
    best, back = score[0], []
    for row in score[1:]:
        ways = best - cost
        back.append(ways.argmax(1))
        best = ways.max(1) + row
    path = [best.argmax()]
    for row in back[::-1]:
        path.append(row[path[-1]])
    return np.interp(np.arange(len(wave)), begins, hz[path[::-1]])


def peaks(axes):
    """A: peaks of the magnitude, 0.6 of a step of the cadence apart, in runs of three or more."""
    wave = passed(magnitude(axes), "band", [0.8, 3.2])
    pace, strength = cadence(magnitude(axes) - 1), level(wave, 3)
    found = signal.find_peaks(wave)[0]
    found = [i for i in found if strength[i] > 0.035 and wave[i] > 0.45 * strength[i]]
    taken = []
    for i in sorted(found, key=lambda i: -wave[i]):
        if all(abs(i - j) > 0.6 * RATE / pace[i] for j in taken):
            taken.append(i)
    taken = np.array(sorted(taken))
    runs = np.split(taken, np.where(np.diff(taken) > 1.1 * RATE)[0] + 1)
    return sum(len(run) for run in runs if len(run) >= 3)


def time_walked(axes):
    """B: the cadence over the time in which the magnitude moves by 50 mg or more."""
    moving = level(passed(magnitude(axes), "band", [0.8, 5]), 1) > 0.05
    return (cadence(magnitude(axes) - 1) * moving).sum() / RATE


def turns(axes):
    """C: the turns of the phase of the vertical acceleration, near the cadence, where it has 50 mg or more."""
    wave = vertical(axes)
    phase = 2 * np.pi * np.cumsum(cadence(wave)) / RATE
    shifted = wave * np.exp(-1j * phase)
    shifted = passed(shifted.real, "low", 0.45) + 1j * passed(shifted.imag, "low", 0.45)
    turned = np.diff(np.unwrap(np.angle(shifted * np.exp(1j * phase))) / (2 * np.pi), prepend=0)
    return (np.clip(turned, 0, 0.08) * (2 * np.abs(shifted) > 0.05)).sum()


def main(folder):
    for name in ("oxford", "voisard", "casale"):
        counts = []
        for path in sorted(glob.glob(os.path.join(folder, name, "*.csv.gz"))):
            axes, truth = read(path)
            counts.append([truth, peaks(axes), time_walked(axes), turns(axes)])
            print("%-34s true %4d  A %4d  B %4.0f  C %4.0f" % (os.path.basename(path)[:-7], *counts[-1]))
        counts = np.array(counts)
        if len(counts) and counts[:, 0].all():
            error = 100 * (counts[:, 1:] / counts[:, :1] - 1)
            print("%-34s mean absolute error in percent: A %.1f  B %.1f  C %.1f" % (name, *np.abs(error).mean(0)))
            error = 100 * (counts[:, 1:].sum(0) / counts[:, 0].sum() - 1)
            print("%-34s error of the sum in percent:    A %+.1f  B %+.1f  C %+.1f" % (name, *error))


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(sys.argv[1])
