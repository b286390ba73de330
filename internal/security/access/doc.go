// Package access implements the credentials and access rules of the API. See docs/reference/authentication.md.
//
//   - [RulesOf] returns who may call an RPC.
//   - [Token] is the access token of a wearer's session, and [Operator] describes an operator token.
//   - [StaffLink] enrols a staff member's browser, which signs a [StaffProof] to get a [StaffToken].
//   - [Ticket] is the encrypted challenge for pairing a pin or opening a session.
//   - [Renewal] requests a new access token, and [Consent] approves an account action. An app signs both, and its [AppKey] verifies them.
//   - [Folder] reads the directory of [Secrets] that all gateways of one Games share.
//
// The package never uses the network, and callers pass in the current time. A rejected credential is reported as an [*Error].
package access
