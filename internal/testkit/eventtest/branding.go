package eventtest

import (
	"bytes"
	"image"
	"image/png"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"testing"

	"pinfold/client"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// BrandingRequest describes a change to one item of the branding.
type BrandingRequest = gatewayv1.SaveBrandingRequest_builder

// SaveBranding uploads an item in parts.
func SaveBranding(t *testing.T, o *client.Operator, req BrandingRequest, data []byte) (*gatewayv1.SaveBrandingResponse, error) {
	t.Helper()
	stream, err := gatewayv1.NewBrandingServiceClient(o).SaveBranding(t.Context())
	NoError(t, err)
	_ = stream.Send(req.Build()) // CloseAndRecv returns the error
	for part := range slices.Chunk(data, 64<<10) {
		_ = stream.Send(BrandingRequest{Data: part}.Build())
	}
	return stream.CloseAndRecv()
}

// MustSaveBranding is like SaveBranding, but fails the test on an error.
func MustSaveBranding(t *testing.T, o *client.Operator, req BrandingRequest, data []byte) *gatewayv1.SaveBrandingResponse {
	t.Helper()
	response, err := SaveBranding(t, o, req, data)
	NoError(t, err)
	return response
}

// ServedBrand returns what phones get.
func ServedBrand(t *testing.T, address string) string {
	t.Helper()
	response, err := http.Get("http://" + address + "/web/brand.json")
	NoError(t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	NoError(t, err)
	return string(body)
}

// NoisePNG returns an image that does not compress, and so needs several records.
func NoisePNG(t *testing.T, side int) []byte {
	t.Helper()
	img := image.NewGray(image.Rect(0, 0, side, side))
	_, _ = rand.NewChaCha8([32]byte{}).Read(img.Pix) // never fails
	var b bytes.Buffer
	NoError(t, png.Encode(&b, img))
	return b.Bytes()
}
