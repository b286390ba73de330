package vault

// Restored counts what a restore did with the records of a backup. A record is lost if its daily key no longer exists.
type Restored struct {
	Cards    int `json:"cards"`      // restored cards, which stay hidden until their owners set them again
	Sessions int `json:"sessions"`   // restored sessions
	Lost     int `json:"cards_lost"` // cards whose key no longer exists
	LeftOut  int `json:"left_out"`   // records that the log or the withdrawals list forbids, or whose wearer the log does not know

	Notes     int `json:"notes"`      // restored notes
	NotesLost int `json:"notes_lost"` // notes whose key no longer exists

	Invitations     int `json:"invitations"`      // restored invitations
	InvitationsLost int `json:"invitations_lost"` // invitations whose key no longer exists; their codes still work

	Designs     int `json:"designs"`      // restored pin designs
	DesignsLost int `json:"designs_lost"` // designs whose key no longer exists

	Badges         int `json:"badges"`          // restored badges that are enabled
	BadgesDisabled int `json:"badges_disabled"` // restored badges that are disabled

	Restrictions   int `json:"restrictions"`    // accounts that are hidden or suspended
	Complaints     int `json:"complaints"`      // restored open complaints
	ComplaintsLost int `json:"complaints_lost"` // complaints whose key no longer exists

	Codes      int `json:"codes"`       // unused one-time codes that still work
	CodesSpent int `json:"codes_spent"` // codes spent since the backup, which work only for the key that spent them
	CodesVoid  int `json:"codes_void"`  // codes that were unused at the backup or spent since, and no longer work
	// CodesNotStored is true if the release that made the backup stored no codes. Every unused code is then lost.
	CodesNotStored bool `json:"codes_not_stored"`
}
