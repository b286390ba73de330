package access

import (
	"crypto/rand"
	"time"
)

const (
	audienceStaff = "pinfold-staff"
	typeStaff     = "pinfold-staff"
)

// StaffToken names an enrolment. It has no roles: a gateway looks the enrolment up for every call.
type StaffToken struct {
	Member TokenID
	Ends   time.Time // in whole seconds, at most TokenLife from now
}

// SignStaff returns a staff token for these Games.
func (k TokenKeys) SignStaff(t StaffToken, games string, now time.Time) (string, error) {
	return k.signers[k.keys.current(now)].sign(map[string]any{"iss": games, "aud": audienceStaff, "jti": t.Member.String(), "exp": t.Ends.Unix()})
}

// VerifyStaff returns what a staff token says. It fails with an *Error unless one of the keys has signed the token for these Games,
// and it has not expired.
func (k TokenKeys) VerifyStaff(text, games string, now time.Time) (StaffToken, error) {
	c := k.public.open("staff token", text)
	c.mustBe("iss", games)
	c.mustBe("aud", audienceStaff)
	t := StaffToken{Ends: c.current(now), Member: parsed(c, "jti", "32 lower-case hex digits", ParseTokenID)}
	if c.err != nil {
		return StaffToken{}, c.err
	}
	return t, nil
}

// StaffProof is what an enrolled browser signs to renew its token, or to create a link. A stolen token alone can do neither.
type StaffProof struct {
	Member TokenID
	Key    Thumbprint // the caller checks that it is the member's
	Random [16]byte
	Signed time.Time
}

// ReadStaffProof verifies a compact JWS, typ pinfold-staff, of {iss: the Games, epoch, sub: the member, link, random, iat}, with the
// browser's JWK in its header. link is the secret of the link to create, or "" for a renewal. It fails with an *Error.
func ReadStaffProof(text, games string, epoch uint32, link string, now time.Time) (StaffProof, error) {
	c, by := openApp(typeStaff, text)
	c.mustBe("iss", games)
	c.mustBeOf(epoch)
	if c.text("link") != link {
		c.refuse(Elsewhere, "link", "another value", "the request's secret, or an empty string in a renewal")
	}
	p := StaffProof{Member: parsed(c, "sub", "32 lower-case hex digits", ParseTokenID), Key: by, Signed: c.signed(now)}
	if c.bytes("random", p.Random[:]); c.err != nil {
		return StaffProof{}, c.err
	}
	return p, nil
}

// StaffProof returns a new proof: see ReadStaffProof.
func (s Signer) StaffProof(games string, epoch uint32, member, link string, now time.Time) (string, error) {
	var random [16]byte
	_, _ = rand.Read(random[:]) // never fails
	return s.sign(typeStaff, map[string]any{"iss": games, "epoch": epoch, "sub": member, "link": link, "random": random[:], "iat": now.Unix()})
}
