package pictures

import (
	"bytes"
	"sync/atomic"
	"time"

	"golang.org/x/sync/singleflight"

	"pinfold/art/picture"
	"pinfold/internal/security/limits"
	"pinfold/internal/serve"
	"pinfold/services/gateway/internal/core/recent"
)

const (
	// cachedIDs allows a different picture for each open stream. The ids take a few megabytes.
	cachedIDs = 25_000
	// cachedPictures covers the backgrounds, which many wearers share. The pictures take at most 12 MB.
	cachedPictures = 128
	// pendingPerWorker limits the wait for a picture to a few seconds.
	pendingPerWorker = 32
	retryDelay       = 10 * time.Second
)

// Cache draws each picture once, and only a few pictures at a time. It is safe for concurrent use.
type Cache struct {
	draw     func(Content) []byte
	ids      *recent.Cache[contentKey, [8]byte]
	pictures *recent.Cache[contentKey, []byte]

	flights singleflight.Group
	workers chan struct{} // holds a token for each picture that is being drawn
	pending atomic.Int32  // pictures that are queued or being drawn
}

// NewCache returns a Cache that makes at most the given number of concurrent calls to draw.
func NewCache(draw func(Content) []byte, workers int) *Cache {
	return &Cache{
		draw:     draw,
		ids:      recent.New[contentKey, [8]byte](cachedIDs),
		pictures: recent.New[contentKey, []byte](cachedPictures),
		workers:  make(chan struct{}, workers),
	}
}

// Get returns a picture's id, and also the picture unless that id is knownID. The caller must not modify the picture. Get fails with
// RATE_LIMITED if it has to draw and the queue is full.
func (c *Cache) Get(content Content, knownID []byte) (id [8]byte, encoded []byte, err error) {
	key := content.key()
	if id, ok := c.ids.Get(key); ok && bytes.Equal(id[:], knownID) {
		return id, nil, nil
	}
	shared, err, _ := c.flights.Do(string(key[:]), func() (any, error) { return c.load(key, content) })
	if err != nil {
		return id, nil, err
	}
	encoded, _ = shared.([]byte)
	id = picture.ID(encoded)
	c.ids.Put(key, id)
	if bytes.Equal(id[:], knownID) {
		return id, nil, nil
	}
	return id, encoded, nil
}

// load cannot be cancelled, because other callers may share its result.
func (c *Cache) load(key contentKey, content Content) ([]byte, error) {
	if encoded, ok := c.pictures.Get(key); ok {
		return encoded, nil
	}
	pending := int(c.pending.Add(1))
	defer c.pending.Add(-1)
	if limit := pendingPerWorker * cap(c.workers); pending > limit {
		return nil, serve.OverLimit(&limits.Over{Bound: "pictures waiting to be drawn", Most: limit, Wait: retryDelay})
	}
	c.workers <- struct{}{}
	defer func() { <-c.workers }()
	encoded := c.draw(content)
	c.pictures.Put(key, encoded)
	return encoded, nil
}
