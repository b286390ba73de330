package vault

// Restored is the result of [Restore]. It counts the backup's records by what happened to them. The fields with Lost in their name count
// the records that could not be decrypted, usually because their daily key no longer exists.
type Restored struct {
	// Cards is the number of restored cards. They stay hidden until their owners set them again.
	Cards int `json:"cards"`
	// Sessions is the number of restored sessions.
	Sessions int `json:"sessions"`
	// Lost is the number of cards that were not restored because their daily key no longer exists.
	Lost int `json:"cards_lost"`
	// LeftOut is the number of records that were deliberately not restored. Either the log or the withdrawals list shows that they were
	// removed, or their wearer does not appear in the restored log.
	LeftOut int `json:"left_out"`

	// Notes is the number of restored notes.
	Notes int `json:"notes"`
	// NotesLost is the number of notes that were not restored because their daily key no longer exists.
	NotesLost int `json:"notes_lost"`

	// Invitations is the number of restored invitations.
	Invitations int `json:"invitations"`
	// InvitationsLost is the number of invitations that were not restored because their daily key no longer exists. Their join codes still
	// work.
	InvitationsLost int `json:"invitations_lost"`

	// Designs is the number of restored enamel pin designs.
	Designs int `json:"designs"`
	// DesignsLost is the number of designs that were not restored because their daily key no longer exists.
	DesignsLost int `json:"designs_lost"`

	// Badges is the number of restored badges that are enabled.
	Badges int `json:"badges"`
	// BadgesDisabled is the number of restored badges that are disabled.
	BadgesDisabled int `json:"badges_disabled"`

	// Restrictions is the number of accounts that are hidden or suspended after the restore.
	Restrictions int `json:"restrictions"`
	// Complaints is the number of restored open complaints.
	Complaints int `json:"complaints"`
	// ComplaintsLost is the number of complaints that were not restored because their daily key no longer exists.
	ComplaintsLost int `json:"complaints_lost"`

	// Codes is the number of unused one-time codes that still work after the restore.
	Codes int `json:"codes"`
	// CodesSpent is the number of one-time codes that were spent after the backup. Each works only for the pin that spent it.
	CodesSpent int `json:"codes_spent"`
	// CodesVoid is the number of one-time codes that no longer work after the restore. It counts only codes that were unused in the backup
	// or were spent after the backup.
	CodesVoid int `json:"codes_void"`
	// CodesNotStored is true if the backup comes from a release that did not back up one-time codes. Every unused code is then lost.
	CodesNotStored bool `json:"codes_not_stored"`
}
