package client

import (
	"context"
	"regexp"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
)

// TradeRefusalOf returns why a trading command was refused, such as DAILY_LIMIT. A refused command has changed nothing. The result is
// TRADE_REFUSAL_UNSPECIFIED for nil and for any other error, including those with reason CLOSED or SUSPENDED.
func TradeRefusalOf(err error) logv1.TradeRefusal {
	return logv1.TradeRefusal(logv1.TradeRefusal_value["TRADE_REFUSAL_"+asError(err).telling["refusal"]])
}

// TradeWaitOf returns a refusal that ends with time, and the remaining time. The refusal is JUST_DECLINED, OFFERS_PAUSED or YOUNG_SESSION,
// which [TradeRefusalOf] cannot report. It is empty for nil and for any other error.
func TradeWaitOf(err error) (refusal string, wait time.Duration) {
	metadata := asError(err).telling
	if wait, _ = time.ParseDuration(metadata["wait_ms"] + "ms"); wait <= 0 {
		return "", 0
	}
	return metadata["refusal"], wait
}

// Editions returns the event's series and places of trading pins. A gateway from before trading counts as one with trading off.
func (g *Gateway) Editions(ctx context.Context) (*gatewayv1.Editions, error) {
	return tradingRead(gatewayv1.NewTradingServiceClient(g.conn).ListEditions(ctx, &gatewayv1.ListEditionsRequest{}))
}

// Holdings returns the wearer's packs, trading pins and open offers. They are empty if trading was never turned on.
func (s *Session) Holdings(ctx context.Context, minSeq uint64) (*rewardsv1.Holdings, error) {
	return tradingRead(s.trading().GetHoldings(ctx, gatewayv1.GetHoldingsRequest_builder{MinSeq: minSeq}.Build()))
}

// Spares returns friends who have a spare that the wearer lacks. Those who also lack one of the wearer's spares come first.
func (s *Session) Spares(ctx context.Context, minSeq uint64) ([]*rewardsv1.Spares, error) {
	r, err := tradingRead(s.trading().ListSpares(ctx, gatewayv1.ListSparesRequest_builder{MinSeq: minSeq}.Build()))
	return r.GetFriends(), err
}

// SparesWith compares the wearer's trading pins with one friend's. It returns nil if the friend is in ghost mode.
func (s *Session) SparesWith(ctx context.Context, friend WearerID, minSeq uint64) (*rewardsv1.Spares, error) {
	r, err := tradingRead(s.trading().ListSpares(ctx, gatewayv1.ListSparesRequest_builder{Friend: friend.String(), MinSeq: minSeq}.Build()))
	if len(r.GetFriends()) == 0 {
		return nil, err
	}
	return r.GetFriends()[0], nil
}

// OpenPack opens a pack and returns its pins. Pass the next_pack of [Session.Holdings]. A repeated call returns the same pins, until the
// wearer opens another pack.
func (s *Session) OpenPack(ctx context.Context, pack uint32) ([]*logv1.Copy, error) {
	r, err := tradingCommand(s.trading().OpenPack(ctx, gatewayv1.OpenPackRequest_builder{Pack: pack}.Build()))
	return r.GetCopies(), err
}

var placePattern = regexp.MustCompile(`(?i)#place=([a-z0-9-]+)`)

// VisitPlace collects a place's pin. The sign is the link in its QR code, or the code in that link. A repeated call returns the
// same copy. The copy's number is 0 if none was left.
func (s *Session) VisitPlace(ctx context.Context, sign string) (*gatewayv1.VisitPlaceResponse, error) {
	return s.visitPlace(ctx, sign, 0)
}

// VisitPlaceAt is like [Session.VisitPlace] for a sign that was scanned earlier, by this machine's clock. For 48 hours, and until the
// grace period ends, the visit counts for the day of the scan.
func (s *Session) VisitPlaceAt(ctx context.Context, sign string, scanned time.Time) (*gatewayv1.VisitPlaceResponse, error) {
	if _, err := s.fresh(ctx); err != nil { // a resumed session has yet to learn the gateway's time
		return nil, callError(err)
	}
	s.mu.Lock()
	scanned = scanned.Add(s.ahead)
	s.mu.Unlock()
	return s.visitPlace(ctx, sign, scanned.UnixMilli())
}

func (s *Session) visitPlace(ctx context.Context, sign string, scannedMs int64) (*gatewayv1.VisitPlaceResponse, error) {
	code := unescapeLink(withoutInvisible(sign))
	if match := placePattern.FindStringSubmatch(code); match != nil {
		code = match[1]
	} else if strings.ContainsAny(code, "#/") { // not quoted, because it may be an invitation
		return nil, &Error{Reason: gatewayv1.Reason_REASON_MALFORMED, Detail: "the link is not from a place's sign: scan the sign"}
	}
	return tradingCommand(s.trading().VisitPlace(ctx, gatewayv1.VisitPlaceRequest_builder{Code: code, ScannedMs: scannedMs}.Build()))
}

// MakeOffer offers one of the wearer's copies to a friend, for any copy of the wanted edition, or as a gift if wanted is 0. A repeated call
// returns the same offer while that offer is open.
func (s *Session) MakeOffer(ctx context.Context, friend WearerID, own *logv1.Copy, wanted uint32) (*rewardsv1.TradeOffer, error) {
	return s.MakeOfferOnce(ctx, "", friend, own, wanted)
}

// MakeOfferOnce is like [Session.MakeOffer], but a repeated call returns the same offer even after the friend has answered. Use a new
// random requestID of at most 64 bytes for each offer. Earlier gateways ignore it.
func (s *Session) MakeOfferOnce(ctx context.Context, requestID string, friend WearerID, own *logv1.Copy, wanted uint32) (*rewardsv1.TradeOffer, error) {
	req := gatewayv1.MakeOfferRequest_builder{Friend: friend.String(), Copy: own, Wanted: wanted, RequestId: requestID}
	return tradingCommand(s.trading().MakeOffer(ctx, req.Build()))
}

// AllowTrading lets a younger session of the wearer trade every pin, instead of only common spares.
func (s *Session) AllowTrading(ctx context.Context, session string) error {
	_, err := gatewayv1.NewParticipantServiceClient(s).AllowTrading(ctx, gatewayv1.AllowTradingRequest_builder{Session: session}.Build())
	return callError(err)
}

// AcceptOffer accepts the offer with this id, and returns it with the copy that the wearer gave in return. It is safe to repeat.
func (s *Session) AcceptOffer(ctx context.Context, offer uint64) (*rewardsv1.TradeOffer, error) {
	return tradingCommand(s.trading().AnswerOffer(ctx, gatewayv1.AnswerOfferRequest_builder{Offer: offer, Accept: true}.Build()))
}

// EndOffer declines an offer to the wearer, or withdraws one from the wearer. It is safe to repeat. If the offer was accepted first, the
// refusal is OFFER_ENDED.
func (s *Session) EndOffer(ctx context.Context, offer uint64) error {
	_, err := tradingCommand(s.trading().AnswerOffer(ctx, gatewayv1.AnswerOfferRequest_builder{Offer: offer}.Build()))
	return err
}

// DrawEdition renders an edition's trading pin as SVG. [Gateway.Editions] lists the editions.
func (s *Session) DrawEdition(ctx context.Context, edition uint32) (svg string, err error) {
	return s.draw(ctx, gatewayv1.DrawPinRequest_builder{Edition: edition})
}

func (s *Session) trading() gatewayv1.TradingServiceClient {
	return gatewayv1.NewTradingServiceClient(s)
}

// tradingRead returns an empty response if the gateway is from before trading.
func tradingRead[M any](response *M, err error) (*M, error) {
	if status.Code(err) == codes.Unimplemented {
		return new(M), nil
	}
	return response, callError(err)
}

// tradingCommand returns the refusal OFF if the gateway is from before trading.
func tradingCommand[M any](response *M, err error) (*M, error) {
	if status.Code(err) == codes.Unimplemented {
		return nil, &Error{
			Reason: gatewayv1.Reason_REASON_TRADE_REFUSED, Detail: "trading: the gateway does not support it: ask the operator to upgrade",
			status: err, telling: map[string]string{"refusal": "OFF"},
		}
	}
	return response, callError(err)
}
