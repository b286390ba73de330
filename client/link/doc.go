// Package link is the link between a pin and its phone: the frames on the wire, which the pin's other links use too, and
// the phone's side of the protocol. The messages are pinfold.pin.v1; the pin's side is firmware/core/phone.c.
//
// Nobody logs in on this link: whoever holds it may fetch what the pin signed, and acknowledge it, which erases it
// (docs/reference/phone-link.md#security).
package link
