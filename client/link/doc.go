// Package link implements the phone's side of the protocol between a hardware pin and its phone.
//
// [NewPhone] wraps a connection to a pin, and the methods of [Phone] send requests over it. The messages are defined in the protobuf
// package pinfold.pin.v1. The pin's side is implemented in firmware/core/phone.c. [AppendFrame], [Reader] and [Decoder] implement the
// framing, which the pin's other links also use.
//
// This package performs no authentication. Any phone that the pin serves can fetch the pin's statements, and erase them by acknowledging
// them. Over a radio, a pin serves only the phones that its wearer approved with the button. See docs/reference/phone-link.md#security.
package link
