package updates

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"sync"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/organiser/brand"
	"pinfold/services/gateway/internal/core/watch"
)

// digest identifies content. It depends on nothing else, so all gateways compute the same versions.
type digest watch.Digest

// versionLength is the length of a digest's text.
const versionLength = 16

func digestOf(content []byte) digest {
	sum := sha256.Sum256(content)
	return digest(sum[:])
}

func messageDigest(m proto.Message) digest {
	content, _ := proto.MarshalOptions{Deterministic: true}.Marshal(m) // sending the message reports any error
	return digestOf(content)
}

func (d digest) String() string { return base64.RawURLEncoding.EncodeToString(d[:]) }

// brandVersion caches the digest of the branding, which includes all pictures.
type brandVersion struct {
	mu     sync.Mutex
	event  *brand.Event
	digest digest
}

func (b *brandVersion) of(event *brand.Event) (digest, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if event != b.event {
		content, err := json.Marshal(event)
		if err != nil {
			return digest{}, err
		}
		b.event, b.digest = event, digestOf(content)
	}
	return b.digest, nil
}
