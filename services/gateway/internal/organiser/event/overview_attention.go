package event

import (
	"time"

	"pinfold/internal/organiser/mailing"
	"pinfold/internal/platform/destination"
	"pinfold/internal/platform/job"
	"pinfold/internal/vault/complaintstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// oldBackup is an hour more than the longest interval between scheduled backups.
const oldBackup = 25 * time.Hour

type problems []*gatewayv1.Attention

func (p *problems) add(code string, applies bool, count int) {
	if applies {
		*p = append(*p, gatewayv1.Attention_builder{Code: code, Count: uint32(count)}.Build())
	}
}

func (p *problems) flag(code string, applies bool) { p.add(code, applies, 0) }
func (p *problems) count(code string, n int)       { p.add(code, n > 0, n) }

// attention lists the problems that matter at the event's stage, most urgent first.
func (h *Handler) attention(s state) []*gatewayv1.Attention {
	var p problems
	clock := h.Timekeeper.Check()
	stage, now, verdict := s.lifecycle.GetStage(), clock.Reached, s.audit.GetResult().GetVerdict()
	p.flag("clock_jumped", clock.Jumped)
	if h.LowSpace != nil {
		free, low := h.LowSpace()
		p.add("disk_low", low, int(free>>20))
	}
	for _, problem := range h.Vault.Failing() {
		p.flag(string(problem), problem != job.Clock || !clock.Jumped)
	}
	p.flag("key_copy_survives", s.lifecycle.GetKeyCopySurvives())
	p.flag("finish_interrupted", stage == gatewayv1.Stage_STAGE_FINISH_INTERRUPTED)
	p.flag("finish_due", !clock.Jumped && stage == gatewayv1.Stage_STAGE_CLOSED && int64(now) >= s.lifecycle.GetFinishAdvisedMs())
	p.flag("audit_failed", s.audit.GetState() == gatewayv1.AuditState_AUDIT_STATE_FAILED || s.audit.GetState() == gatewayv1.AuditState_AUDIT_STATE_INTERRUPTED)
	p.flag("audit_broken", verdict == "broken")
	p.flag("audit_suspect", verdict == "suspect")
	if code := h.Mail.Attention(); code != "" {
		p.flag(code, true)
	}
	p.count("reports", complaintstore.Count(h.Vault))
	if s.joinable() {
		p.flag("local_links", h.Guests.URL == "" || len(mailing.LocalLinks(h.Guests.URL)) > 0)
		p.flag("qr_taps_off", !s.qrTaps)
		p.flag("poster_paused", s.posterPaused)
		p.flag("poster_full", s.poster && s.posterPlaces == 0)
		p.flag("walk_ins_full", (h.GuestPins > 0 || s.poster) && s.walkInPlaces == 0)
		p.add("walk_ins_short", s.walkInPlaces > 0 && s.walkInPlaces < s.posterPlaces, s.walkInPlaces)
	}
	p.flag("mail_paused", s.mailPaused)
	if s.joinable() {
		p.count("mail_refused", s.refused)
		p.count("mail_failed", s.failed)
		p.count("links_held", s.held)
		p.count("links_missing", s.missing)
		p.count("teams_empty", s.emptyTeams)
	}
	last, failed := h.Vault.LastBackup(), destination.BackupJob.Status(h.Vault.Keys).Error != ""
	if p.flag("backup_failed", failed); !failed && stage <= gatewayv1.Stage_STAGE_CLOSED {
		p.flag("no_backup", last == 0)
		p.flag("backup_old", last != 0 && now > last.Add(oldBackup))
	}
	p.flag("key_copy_failed", destination.KeyCopyJob.Status(h.Vault.Keys).Error != "" && !s.lifecycle.GetKeyCopySurvives())
	return p
}
