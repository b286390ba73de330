package clock

import (
	"context"
	"fmt"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/roster"
	"pinfold/internal/storage/view"
	"pinfold/internal/vault/settingstore"
	"pinfold/services/gateway"
)

// Trust says whether scheduled work may follow the gateway's clock.
type Trust struct {
	// Jumped is true if the clock is over a day from the log's time, or the log has followed such a clock without an operator's confirmation.
	Jumped bool
	// Reached is the clock's time. After a jump, it is the earliest time that may be right.
	Reached fact.UnixMilli
}

// Compare judges a clock by the log's time alone.
func Compare(now, log fact.UnixMilli) Trust {
	if farAhead(now, log) || farAhead(log, now) {
		return Trust{Jumped: true, Reached: min(now, log)}
	}
	return Trust{Reached: now}
}

func farAhead(t, of fact.UnixMilli) bool { return t > of.Add(maxJump) }

// Check decides whether the clock is trusted. It reads the clock itself, so it notices a jump before the next tick of Run.
func (k *Keeper) Check() Trust {
	now := k.Now()
	log, _ := k.readLog() // if the view has failed, the zero time makes everything wait
	if before, _ := k.readMark(); log.jumpedFrom(before) {
		return Trust{Jumped: true, Reached: min(now, before.time)}
	}
	return Compare(now, log.time)
}

// Reasons reports a clock that is not trusted, for /readyz.
func (k *Keeper) Reasons() []string {
	log, err := k.readLog()
	if err != nil || k.Runner.Progress().Seq < k.Start || !k.Check().Jumped {
		return nil
	}
	if before, _ := k.readMark(); log.jumpedFrom(before) {
		log = before
	}
	return []string{fmt.Sprintf("the system clock showed %v after the log's time was %v, so scheduled mail and announcements wait: "+
		"if the clock is wrong, fix it; if it is right, confirm it on the board's Overview or run "+correctTime, k.Now(), log.time)}
}

// logTime is the log's time, with the sequence of the latest correction.
type logTime struct {
	time      fact.UnixMilli
	corrected fact.Seq
}

func (l logTime) jumpedFrom(before logTime) bool {
	return before.time != 0 && l.corrected == before.corrected && farAhead(l.time, before.time)
}

func (k *Keeper) readLog() (l logTime, err error) {
	err = k.Runner.Query(func(_ fact.Seq, r view.Reader) error {
		l = logTime{roster.Now(r), gateway.LastCorrection(r)}
		return nil
	})
	return l, err
}

const (
	// markSetting holds the last logTime at which a clock was far ahead, as two decimal numbers. The log follows such a clock after an
	// hour. Only this mark then shows the jump to other gateways, and after a restart or a restore.
	markSetting = "clock-jump"
	// markLife is how long a mark stays if the log does not jump. Another gateway's clock may still be ahead, and then renews it.
	markLife = 5 * Interval
)

// readMark returns the zero logTime if the mark is missing or corrupt.
func (k *Keeper) readMark() (mark logTime, version uint64) {
	if k.Vault == nil {
		return logTime{}, 0
	}
	s, _ := settingstore.Get(k.Vault, markSetting)
	if _, err := fmt.Sscan(string(s.Value), &mark.time, &mark.corrected); err != nil {
		return logTime{}, s.Version
	}
	return mark, s.Version
}

// updateMark renews the mark while the clock is far ahead, and removes it once it is obsolete.
func (k *Keeper) updateMark(ctx context.Context, now fact.UnixMilli, log logTime) error {
	mark, version := k.readMark()
	ahead := farAhead(now, log.time)
	obsolete := mark.time != 0 && log.time > mark.time.Add(markLife)
	if k.Vault == nil || mark == log || log.jumpedFrom(mark) || !ahead && !obsolete {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, Interval/12) // leave time for the write to the log
	defer cancel()
	_, err := settingstore.Put(ctx, k.Vault, settingstore.Setting{
		Name: markSetting, Version: version, Saved: ahead, Value: fmt.Appendf(nil, "%d %d", log.time, log.corrected), At: log.time,
	})
	return err
}
