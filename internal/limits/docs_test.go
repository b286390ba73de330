package limits

import (
	"fmt"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// TestDocument: docs/operations.md states the limits that there are.
func TestDocument(t *testing.T) {
	text, err := os.ReadFile("../../docs/operations.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, table := range []string{boundsTable(), callsTable()} {
		if !strings.Contains(string(text), "\n\n"+table+"\n") {
			t.Errorf("docs/operations.md does not have this table, by itself:\n%s", table)
		}
	}
}

func boundsTable() string {
	s := "| what | at most |\n|---|---|\n"
	row := func(what string, most ...any) {
		s += "| " + what + " | "
		for _, part := range most {
			switch part := part.(type) {
			case int:
				s += grouped(part)
			case time.Duration:
				s += spoken(part)
			case string:
				s += part
			}
		}
		s += " |\n"
	}
	row("connections of a process, on all its listeners", maxConnections, "; fewer where it may not have so many files open: an eighth of those, and at least ", reservedFiles, ", are kept for other things")
	row("of these, new ones that have not done their handshake", "a quarter")
	row("of these, from one address", maxOfAddress, ", and an eighth; from a venue's any number")
	row("a handshake", Handshake)
	row("a connection that no call uses", Idle)
	row("a connection whose other end does not answer", pingAfter+pingTimeout)
	row("a write that the other end does not take", slowestWrite)
	row("calls over one connection at the same time", maxStreams)
	row("requests that are on their way at the same time", maxRequests)
	row("calls over one connection that are given up before their request is there", resets.burst, " in a row, and then ", perSecond(resets.every), " a second")
	row("headers of a request", MaxHeaders>>10, " KiB")
	row("a request", MaxRequest>>10, " KiB")
	row("an answer", MaxAnswer>>20, " MiB")
	row("statements that wait for the log", WaitingStatements)
	row("pairings and sessions begun for one pin, whoever asks", begun, " in ", begunWithin)
	row("bad signatures, proofs and tokens of one caller, and renewals of sessions that are not there", tries.burst, " in a row, and then ", perSecond(tries.every), " a second")
	row("unknown one-time codes of one caller; valid codes still work", tries.burst, " in a row, and then ", perSecond(tries.every), " a second")
	return s
}

func callsTable() string {
	s := "| calls | of one caller in a row | and then a second | at the same time | of all callers at the same time |\n|---|---|---|---|---|\n"
	for cost, class := range classes {
		var names []string
		for method, c := range methods {
			name := path.Base(method)
			if strings.HasPrefix(method, "/grpc.") {
				name = path.Ext(path.Dir(method))[1:] + "/" + name
			}
			if int(c) == cost && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
		slices.Sort(names)
		if int(read) == cost {
			names = []string{"all that are not below"}
		}
		all := "any number"
		if class.all > 0 {
			all = grouped(class.all)
		}
		if int(dear) == cost {
			all = fmt.Sprintf("%d, and %d of one caller; %d wait for up to %s", dearAtOnce, dearOfCaller, dearWaiting, spoken(dearPatience))
		}
		s += fmt.Sprintf("| %s: %s | %s | %s | %s | %s |\n", class.name, strings.Join(names, ", "),
			grouped(class.burst), grouped(perSecond(class.every)), grouped(class.atOnce), all)
	}
	return s
}

func perSecond(every time.Duration) int { return int(time.Second / every) }

// grouped returns a number as documents have it: 25,000.
func grouped(n int) string {
	text := strconv.Itoa(n)
	if len(text) > 3 {
		return grouped(n/1000) + "," + text[len(text)-3:]
	}
	return text
}

func spoken(d time.Duration) string {
	if d%time.Minute == 0 {
		return strconv.Itoa(int(d.Minutes())) + " min"
	}
	return strconv.Itoa(int(d.Seconds())) + " s"
}
