package typed_test

import (
	"strings"
	"testing"
	"time"

	"pinfold/internal/input/typed"
)

func TestInteger(t *testing.T) {
	for in, want := range map[string]string{
		"0600": "600", "089": "89", "000": "0", "-010": "-10", " 600\r": "600", "６００": "600", "20,000": "20000", "20\u202f000": "20000",
		"0x10": "0x10", "1_000": "1_000", "1,5": "1,5", "0,600": "0,600", "1.000": "1.000",
	} {
		if got := typed.Integer(in); got != want {
			t.Errorf("%q: got %q, want %q", in, got, want)
		}
	}
}

func TestID(t *testing.T) {
	for _, in := range []string{"4834A7E6", "48:34:a7:e6", " 4834\u00a0a7e6\n", "\u202d4834–a7e6\u202c", "４８３４ａ７ｅ６"} {
		if got := typed.ID(in); got != "4834a7e6" {
			t.Errorf("%q: got %q", in, got)
		}
	}
}

func TestDuration(t *testing.T) {
	for in, want := range map[string]string{
		"14d": "336h0m0s", "1d12h": "36h0m0s", "1.5 Days": "36h0m0s", "2w": "336h0m0s", "1 hour, 30 min": "1h30m0s", "24H": "24h0m0s", "250ms": "250ms", "0": "0s",
		"": "", "14": "", "1M": "", "1 month": "", "1d5ms": "", "1,5h": "", "-2d": "", "999999d": "",
	} {
		if d, err := typed.Duration(in); (err != nil) != (want == "") || err == nil && d.String() != want {
			t.Errorf("%q: got %v, %v, want %q", in, d, err, want)
		}
	}
}

func TestTimes(t *testing.T) {
	for _, tt := range []struct{ zone, in, start, end string }{
		{"Asia/Tokyo", "2026-12-25", "2026-12-24T15:00", "2026-12-25T15:00"},
		{"Asia/Tokyo", "2026/1/2 9:30", "2026-01-02T00:30", ""},
		{"Asia/Tokyo", "Dec 25, 2026 9pm", "2026-12-25T12:00", ""},
		{"Asia/Tokyo", "2026-12-25T09:00+01:00", "2026-12-25T08:00", ""},
		{"Asia/Tokyo", "2026-12-25 09:00:00 UTC", "2026-12-25T09:00", ""},
		{"Europe/Paris", "2026-10-25", "2026-10-24T22:00", "2026-10-25T23:00"},     // 25 hours
		{"America/Santiago", "2022-09-11", "2022-09-11T04:00", "2022-09-12T03:00"}, // no midnight
	} {
		zone, err := typed.Zone(tt.zone)
		if err != nil {
			t.Fatal(err)
		}
		if tt.end == "" {
			tt.end = tt.start
		}
		const layout = "2006-01-02T15:04"
		start, err := typed.Start(tt.in, zone)
		end, _ := typed.End(tt.in, zone)
		if start.UTC().Format(layout) != tt.start || end.UTC().Format(layout) != tt.end {
			t.Errorf("%+v: got %v to %v, %v", tt, start.UTC(), end.UTC(), err)
		}
	}
	paris, _ := typed.Zone("Europe/Paris")
	for in, want := range map[string]string{
		"01/02/2027": "year first", "2026-02-30": "year first", "2026-12-25 09:00 CST": "year first",
		"2026-10-25 02:30": "clocks change", "2026-03-29 02:30": "clocks change",
	} {
		if got, err := typed.Start(in, paris); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, %v, want %q", in, got, err, want)
		}
	}
	now := time.Date(2026, 12, 27, 0, 0, 0, 0, paris)
	for _, in := range []string{"2d", "2026-12-25"} {
		if got, err := typed.Since(in, now); !got.Equal(now.AddDate(0, 0, -2)) {
			t.Errorf("since %q: got %v, %v", in, got, err)
		}
	}
}

func TestZone(t *testing.T) {
	for _, name := range []string{"Europe/Lisbon", "America/New_York", "America/Port-au-Prince", "Antarctica/McMurdo", "UTC", "Etc/GMT+3", "US/Pacific"} {
		for _, in := range []string{name, strings.ToLower(name), strings.ToUpper(name), strings.ReplaceAll(name, "_", " ")} {
			if zone, err := typed.Zone(in); err != nil || zone.String() != name {
				t.Errorf("%q: got %v, %v", in, zone, err)
			}
		}
	}
	for _, in := range []string{"", "local", "Europe/Atlantis"} {
		if zone, err := typed.Zone(in); err == nil {
			t.Errorf("%q: got %v", in, zone)
		}
	}
}

func FuzzValues(f *testing.F) {
	for _, seed := range []string{"0600", "1d12h", "2026-12-25 9:00", "europe/lisbon"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, s string) {
		if want, err := time.ParseDuration(s); err == nil {
			if got, err := typed.Duration(s); got != want || err != nil {
				t.Errorf("%q: got %v, %v, want %v", s, got, err, want)
			}
		}
		_, _ = typed.Since(typed.Integer(s), time.Unix(0, 0))
		_, _ = typed.Zone(s)
		_, _ = typed.Place(s)
		_ = typed.ID(s)
	})
}
