package access_test

import (
	"testing"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
)

func signer(from byte) access.Signer { return access.NewSigner([32]byte(seed(from).Seed())) }

var lost = access.Consent{Session: session, Act: access.ReportLost, Target: pin.String()}

func consent(t testing.TB, by access.Signer, c access.Consent, at time.Time) string {
	t.Helper()
	text, err := by.Consent(games, epoch, c, at)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// TestSigner: what an app signs passes for what it is.
func TestSigner(t *testing.T) {
	app := signer(appSeed)
	key, err := access.ParseAppKey([]byte(app.JWK()))
	if err != nil || key.Thumbprint() != thumbprint(public(appSeed)) {
		t.Fatalf("got %v, %v", key.Thumbprint(), err)
	}
	one := access.NewTicket(access.Opening, games, epoch, pin, fact.WearerID{}, key.Thumbprint(), now)
	open, err := app.Open(games, one.Challenge())
	if err != nil || one.CheckOpen(open) != nil {
		t.Errorf("open: %v, %v", err, one.CheckOpen(open))
	}
	renewal, err := app.Renew(games, epoch, session, now)
	if err != nil {
		t.Fatal(err)
	}
	got, err := access.ReadRenewal(renewal, games, epoch, now, func(fact.SessionID) (access.Thumbprint, error) { return key.Thumbprint(), nil })
	if err != nil || got.Session != session || !got.Signed.Equal(now) {
		t.Errorf("renew: got %+v, %v", got, err)
	}
	if err := lost.Check(consent(t, app, lost, now), games, epoch, key.Thumbprint(), now); err != nil {
		t.Errorf("consent: %v", err)
	}
}

// TestConsent: a consent is good for one act of one session, for some minutes.
func TestConsent(t *testing.T) {
	app, good := thumbprint(public(appSeed)), consent(t, signer(appSeed), lost, now)
	for name, tt := range map[string]struct {
		want  access.Consent
		text  string
		epoch uint32
		at    time.Time
		cause access.Cause
		says  string
	}{
		"another act":     {access.Consent{Session: session, Act: access.PairAnother, Target: lost.Target}, good, epoch, now, access.Elsewhere, `pinfold-consent: act is "lost", want "pair"`},
		"another pin":     {access.Consent{Session: session, Act: lost.Act, Target: "0000000000000000"}, good, epoch, now, access.Elsewhere, `pinfold-consent: target is "` + lost.Target + `", want "0000000000000000"`},
		"another session": {access.Consent{Act: lost.Act, Target: lost.Target}, good, epoch, now, access.Elsewhere, `pinfold-consent: sid is "` + session.String() + `", want ...`},
		"another app":     {lost, consent(t, signer(otherAppSeed), lost, now), epoch, now, access.Elsewhere, "pinfold-consent: jwk is the key ..."},
		"another epoch":   {lost, good, epoch + 1, now, access.Elsewhere, "pinfold-consent: epoch is 3, want 4"},
		"too old":         {lost, good, epoch, now.Add(access.ClockTolerance + time.Second), access.ClockWrong, "pinfold-consent: iat is ..."},
		"a renewal":       {lost, mustRenew(t), epoch, now, access.Elsewhere, `pinfold-consent: typ is "pinfold-renew", want "pinfold-consent"`},
	} {
		t.Run(name, func(t *testing.T) {
			refused(t, tt.want.Check(tt.text, games, tt.epoch, app, tt.at), tt.cause, tt.says)
		})
	}
}

func mustRenew(t testing.TB) string {
	t.Helper()
	text, err := signer(appSeed).Renew(games, epoch, session, now)
	if err != nil {
		t.Fatal(err)
	}
	return text
}
