package fact

// Half is one pin's record of a tap. It states that Pin met Peer, and which nonces the two pins exchanged. Package statement converts a
// Half to and from the 72 bytes that the pin signs.
type Half struct {
	Pin       PinID     // the pin that signs this half
	Peer      PinID     // the other pin of the tap
	Nonce     Nonce     // the nonce that Pin generated for this tap
	PeerNonce Nonce     // the nonce that Peer generated for this tap
	Counter   Counter   // Pin's statement counter when it signed this half
	Time      UnixMilli // the time of the tap by Pin's clock, or 0 if that clock was never set
	RSSI      int8      // the received signal strength in dBm, or 0 if it was not measured
	Link      Link      // the medium over which the two pins communicated
}

// StepReport is a pin's statement of the steps that it counted in 1 to 32 consecutive 15-minute slots.
type StepReport struct {
	Pin       PinID    // the pin that counted the steps and signs this report
	Counter   Counter  // Pin's statement counter when it signed this report
	FirstSlot Slot     // the slot to which Steps[0] belongs
	Steps     []uint16 // the step count of each slot, starting at FirstSlot
}

// Proof is a statement that shows possession of a pin. The pin signs it only after its button is pressed. A gateway requires a proof to
// pair the pin with a wearer or to open a session.
type Proof struct {
	Pin       PinID     // the pin that signs this proof
	Challenge Challenge // the hash that binds the proof to one pairing or session
	Time      UnixMilli // the time of signing by the pin's clock, or 0 if that clock was never set
}
