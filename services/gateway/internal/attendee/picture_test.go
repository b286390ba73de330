package attendee_test

import (
	"bytes"
	"fmt"
	"io"
	"math"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	"pinfold/art/enamel"
	"pinfold/art/picture"
	"pinfold/art/wearable"
	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/testkit/eventtest"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	"pinfold/services/gateway/internal/apitest"
	"pinfold/services/gateway/internal/core/profile"
)

func pinPicture(d *cardv1.Design, uploaded []byte, serial string) []byte {
	return picture.Encode(wearable.Pin(profile.DesignFromProto(d), uploaded, serial))
}

func (c collector) defaultPicture() []byte {
	return pinPicture(profile.DesignToProto(enamel.Default(c.ID())), nil, "")
}

func (c collector) design(parts cardv1.Design_builder) *cardv1.Design {
	c.T.Helper()
	own, err := c.SetDesign(c.T.Context(), parts.Build())
	eventtest.NoError(c.T, err)
	return own.GetDesign()
}

// wantPicture checks the wearer's picture, with and without its id.
func wantPicture(a eventtest.Trader, what string, minSeq uint64, want []byte) {
	a.T.Helper()
	id := picture.ID(want)
	got, err := a.WornPicture(a.T.Context(), []byte("an id of another length"), minSeq)
	if err != nil || !bytes.Equal(got.GetId(), id[:]) || !bytes.Equal(got.GetPicture(), want) {
		a.T.Fatalf("%s: got the picture %x, %v, want %x", what, got.GetId(), err, id)
	}
	got, err = a.WornPicture(a.T.Context(), id[:], minSeq)
	if err != nil || !bytes.Equal(got.GetId(), id[:]) || len(got.GetPicture()) > 0 {
		a.T.Fatalf("%s, with its id: got %x and %d bytes, %v, want only the id", what, got.GetId(), len(got.GetPicture()), err)
	}
}

// pictureAfter makes a change and waits for a new version of the topic at the first gateway. The second gateway must then return the
// picture that change returned.
func (f *fair) pictureAfter(c collector, what, topic string, change func() []byte) {
	c.T.Helper()
	await := c.WatchTopics(topic)
	before := await(topic, func(u *gatewayv1.Update) bool { return u.GetVersions()[topic] != "" }).GetVersions()[topic]
	want := change()
	update := await(what, func(u *gatewayv1.Update) bool { return u.GetVersions()[topic] != before })
	wantPicture(c.At(f.at[1].Gateway), what, update.GetSeq(), want)
}

// upload saves a picture as a branding item, and returns it as stored.
func (f *fair) upload(t *testing.T, item string) []byte {
	t.Helper()
	file := eventtest.NoisePNG(t, 240)
	eventtest.MustSaveBranding(t, f.at[0].FullOrganiser(t), eventtest.BrandingRequest{Item: item}, file)
	stored, err := brand.Item(item).Convert(t.Context(), bytes.NewReader(file), false)
	eventtest.NoError(t, err)
	return stored.Content
}

// TestPictureOfDesign uses an event without trading.
func TestPictureOfDesign(t *testing.T) {
	t.Parallel()
	f := &fair{at: startTwo(t)}
	const id = "keynote" // has no built-in art, so its picture depends on its name
	backgroundPicture := func(name string, uploaded []byte) []byte {
		return picture.Encode(wearable.Background(id, name, uploaded))
	}
	f.at[0].ChangeRules(t, func(r *fact.Rules) {
		r.FriendsPerBackground, r.Sports = 1, r.Sports[:1]
		r.Sports[0].ID, r.Sports[0].English = id, "Keynote"
	})
	ann := f.join(t, 0, nil)
	f.join(t, 0, nil, ann)
	seq, _ := f.at[0].LogEnd(t)
	_, err := ann.Awards(t.Context(), seq)
	eventtest.NoError(t, err)
	wantPicture(ann.Trader, "the default design", seq, ann.defaultPicture())

	f.pictureAfter(ann, "a chosen background", "face", func() []byte {
		_, err := f.at[0].API.ChooseBackground(t.Context(), gatewayv1.ChooseBackgroundRequest_builder{Wearer: ann.ID(), Background: id}.Build())
		eventtest.NoError(t, err)
		return backgroundPicture("Keynote", nil)
	})
	f.pictureAfter(ann, "a renamed background", "brand", func() []byte {
		f.at[0].ChangeRules(t, func(r *fact.Rules) { r.Sports[0].English = "Opening talk" })
		return backgroundPicture("Opening talk", nil)
	})
	f.pictureAfter(ann, "the default design, once saved", "design", func() []byte {
		return pinPicture(ann.design(cardv1.Design_builder{}), nil, "")
	})
	var fox *cardv1.Design
	f.pictureAfter(ann, "a design's background", "design", func() []byte {
		fox = ann.design(cardv1.Design_builder{Motif: "fox", Background: id})
		return backgroundPicture("Opening talk", nil)
	})
	f.pictureAfter(ann, "the organiser's picture", "brand", func() []byte {
		return backgroundPicture("Opening talk", f.upload(t, "picture/"+id))
	})
	f.pictureAfter(ann, "a revoked background", "design", func() []byte {
		_, err := f.at[0].OperatorWith(t, "direct").RevokeBackground(t.Context(), ann.Wearer(), id, logv1.Revocation_REVOCATION_ERROR)
		eventtest.NoError(t, err)
		fox.SetBackground("")
		return pinPicture(fox, nil, "")
	})

	own := pinPicture(fox, nil, "")
	wantPicture(ann.Trader, "a sequence that a restore has lost", math.MaxUint64, own)
	if !bytes.Equal(pictureOverHTTP(t, f.at[0], ann.person), own) {
		t.Error("a browser gets another picture")
	}
	f.at[0].SetCard(t, ann.person, cardv1.Card_builder{Ghost: true})
	_, err = f.at[0].OperatorWith(t, "support").Restrict(t.Context(), ann.Wearer(), gatewayv1.Restriction_RESTRICTION_SUSPENDED)
	eventtest.NoError(t, err)
	wantPicture(ann.Trader, "a suspended ghost", 0, own)
}

func pictureOverHTTP(t *testing.T, g *apitest.Gateway, p *eventtest.Person) []byte {
	t.Helper()
	url := "http://" + g.At.HTTP + gatewayv1.ParticipantService_GetWornPicture_FullMethodName
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, url, strings.NewReader(`{"minSeq": "1"}`))
	eventtest.NoError(t, err)
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Authorization", "Bearer "+g.AccessToken(t, p, eventtest.Games, g.Now().Add(time.Minute)))
	response, err := http.DefaultClient.Do(request)
	eventtest.NoError(t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	eventtest.NoError(t, err)
	var worn gatewayv1.GetWornPictureResponse
	eventtest.NoError(t, protojson.Unmarshal(body, &worn))
	return worn.GetPicture()
}

func TestPictureOfTradingPin(t *testing.T) {
	t.Parallel()
	f := &fair{at: startTwo(t)}
	setup := f.board(t).SavePaced(100, eventtest.AddPlaces(0, "Common"), eventtest.AddPlaces(40, "Rare"))
	common, rare := setup.GetEditions().GetPlaces()[0], setup.GetEditions().GetPlaces()[1]
	if slices.Contains(enamel.Metals(), rare.GetDesign().GetMetal()) {
		t.Fatalf("got %v, want a finish that only trading pins have", rare)
	}
	ben := f.join(t, 0, setup.GetSigns()[1])
	ann := f.join(t, 0, setup.GetSigns()[0], ben)
	second := ann.Visit(setup.GetSigns()[1])

	f.pictureAfter(ann, "a common pin", "holdings", func() []byte {
		ann.wear(ann.pin)
		return pinPicture(common.GetDesign(), nil, "#1")
	})
	f.pictureAfter(ann, "the organiser's picture", "brand", func() []byte {
		return pinPicture(common.GetDesign(), f.upload(t, fmt.Sprint("edition/", common.GetId())), "#1")
	})
	f.pictureAfter(ann, "a rare pin", "holdings", func() []byte {
		ann.wear(second)
		return pinPicture(rare.GetDesign(), nil, "2/40")
	})
	f.pictureAfter(ann, "a lower limit", "editions", func() []byte {
		f.board(t).SavePaced(100, func(e *gatewayv1.Editions) { e.GetPlaces()[1].SetLimit(30) })
		return pinPicture(rare.GetDesign(), nil, "2/30")
	})
	offer := ann.Offer(ben.Trader, second, 0)
	f.pictureAfter(ann, "traded away", "holdings", func() []byte {
		eventtest.NoError(t, ben.Answer(offer, true))
		return ann.defaultPicture()
	})
	ben.wear(second)
	f.pictureAfter(ben, "while trading is off", "editions", func() []byte {
		f.board(t).SavePaced(100, func(e *gatewayv1.Editions) { e.SetOn(false) })
		return pinPicture(rare.GetDesign(), nil, "2/30")
	})
}
