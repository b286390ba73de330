package linktest

import (
	"bytes"
	"crypto/sha256"

	pinv1 "pinfold/proto/pinfold/pin/v1"
)

// WithPictures is a [NewPin] option that makes the pin accept PutPicture. The pin checks a picture's id, but does not decode it.
func WithPictures(p *Pin) { p.pictureFormat = 1 }

// transfer is a picture that the pin has partly received.
type transfer struct{ id, data []byte }

func hasID(picture, id []byte) bool {
	sum := sha256.Sum256(picture)
	return bytes.Equal(sum[:8], id)
}

// putPicture responds to a PutPicture request.
func (p *Pin) putPicture(request uint32, m *pinv1.PutPicture) {
	if !bytes.Equal(p.transfer.id, m.GetId()) {
		p.transfer = transfer{id: m.GetId()}
	}
	if int(m.GetOffset()) == len(p.transfer.data) {
		p.transfer.data = append(p.transfer.data, m.GetData()...)
	}
	if received := p.transfer.data; len(received) >= int(m.GetSize()) {
		p.transfer = transfer{}
		if len(received) == 0 || !hasID(received, m.GetId()) {
			p.Fault(request, pinv1.Fault_FAULT_MALFORMED)
			return
		}
		p.Picture = received
	}
	progress := pinv1.PictureProgress_builder{Offset: uint32(len(p.transfer.data))}
	if hasID(p.Picture, m.GetId()) {
		progress.Stored, progress.Offset = true, m.GetSize()
	}
	p.Say(pinv1.FromPin_builder{Request: request, PictureProgress: progress.Build()})
}
