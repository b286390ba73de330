// Package access says who may do what: the rule of each RPC, access tokens of wearers' sessions and of operators, tickets
// for those who pair a pin or open a session, what an app signs for it, and the folder of secrets that the gateways of one
// Games share. See docs/reference/authentication.md.
//
// Nothing here has state, reads a clock or meets the network: who calls hands in the time. What is refused is an [*Error].
package access
