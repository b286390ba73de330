// Package admincmd implements the commands that operators run: admin, status, rules, certs, vault and checkpoint-keys.
package admincmd

import "pinfold/cmd/internal/cli/cmdutil"

// Command is "pinfold admin".
type Command struct {
	cmdutil.EventFlag

	Secrets   adminSecretsCommand   `cmd:"" group:"Secrets and operator tokens:" help:"Create the secrets directory that all gateways share, or rotate the keys in that directory."`
	Token     adminTokenCommand     `cmd:"" group:"Secrets and operator tokens:" help:"Create an operator token. Requires the private key that signs operator tokens (--key)."`
	StaffLink adminStaffLinkCommand `cmd:"" group:"Secrets and operator tokens:" help:"Create a one-time link that signs an organiser's browser in to the board, with every role, until it is revoked. The link can be used for 7 days."`
	DeskLink  adminDeskLinkCommand  `cmd:"" group:"Secrets and operator tokens:" help:"Create a link that signs a help desk in to the board, with the roles 'support' and 'register'."`
	Deny      adminDenyCommand      `cmd:"" group:"Secrets and operator tokens:" help:"Revoke a help desk or an operator token, and void the unused codes that it issued. If the server is running, also list the codes that were used."`
	Invite    adminInviteCommand    `cmd:"" group:"Pins and wearers:" help:"Invite the attendees of a list, and write their links and printable slips to a directory. Importing again adds newcomers and corrects details. Requires the 'register' role."`
	Send      adminSendCommand      `cmd:"" group:"Pins and wearers:" help:"Email the invitations of an import directory through your SMTP server. Running it again mails only those who have not had their link. Requires the 'register' role."`
	Badges    adminBadgesCommand    `cmd:"" group:"Pins and wearers:" help:"Write printable name badges and buttons for everyone who is invited, and badges.csv for NFC tags. Running it again keeps every link. Requires the 'register' and 'support' roles."`
	Reissue   adminReissueCommand   `cmd:"" group:"Pins and wearers:" help:"Print a new link for an invitation. If the attendee has already joined, the link recovers their account. Requires the 'support' role."`
	Register  adminRegisterCommand  `cmd:"" group:"Pins and wearers:" help:"Register the pins listed in a file. Pins that are already registered are skipped. Requires the 'register' role."`
	Code      adminCodeCommand      `cmd:"" group:"Pins and wearers:" help:"Issue a one-time code that lets an attendee join with a phone or recover an account. A code for joining requires the 'register' role. A code for recovery requires the 'support' role."`

	Retire       adminRetireCommand       `cmd:"" group:"Pins and wearers:" help:"Permanently disable a pin, and sign out the apps that logged in with that pin. Requires the 'support' role."`
	Replace      adminReplaceCommand      `cmd:"" group:"Pins and wearers:" help:"Permanently disable a wearer's pin, and issue a one-time code for pairing a new pin. Requires the 'support' role."`
	EndSessions  adminEndSessionsCommand  `cmd:"" group:"Pins and wearers:" help:"Sign a wearer out of every app. Requires the 'support' role."`
	Erase        adminEraseCommand        `cmd:"" group:"Pins and wearers:" help:"Erase a wearer's account at their request. Use this command if the wearer cannot erase the account in an app. Requires the 'direct' role."`
	Revoke       adminRevokeCommand       `cmd:"" group:"Pins and wearers:" help:"Permanently revoke a friendship, an award, an invitation or a badge. Invitations and badges require the 'support' role, and the others the 'direct' role."`
	Hide         adminHideCommand         `cmd:"" group:"Moderation:" help:"Remove a wearer's name from the wall, the leaderboards and every other public place. Friends still see the card. Requires the 'support' role."`
	Suspend      adminSuspendCommand      `cmd:"" group:"Moderation:" help:"Hide a wearer, also from friends, and stop them from making new friends and trading. They can still export and erase their data. Requires the 'support' role."`
	Lift         adminLiftCommand         `cmd:"" group:"Moderation:" help:"Undo 'admin hide' or 'admin suspend'. Requires the 'support' role."`
	Restrictions adminRestrictionsCommand `cmd:"" group:"Moderation:" help:"List the hidden and suspended accounts. Requires the 'support' role."`
	Complaints   adminComplaintsCommand   `cmd:"" group:"Moderation:" help:"List the complaints that attendees filed about each other, oldest first, or close one. Requires the 'support' role."`

	Rules       adminRulesCommand       `cmd:"" group:"Rules and schedule:" help:"Show or replace the current rules. Showing them requires the 'support', 'audit' or 'direct' role. Replacing them requires the 'direct' role."`
	CorrectTime adminCorrectTimeCommand `cmd:"" group:"Rules and schedule:" help:"Correct the current time that the log records. Use this command if a server's clock was wrong and the gateway wrote that time to the log. Requires the 'direct' role."`
	WindDown    adminWindDownCommand    `cmd:"" group:"Rules and schedule:" help:"Close the Games now. Later, run this command with --finish to end all sessions and destroy all contact cards and invitations. Requires the 'direct' role."`
	Report      adminReportCommand      `cmd:"" group:"Results and lookups:" help:"Create the event report: one self-contained page with charts, and CSV files. Requires the 'audit' or 'direct' role."`
	Lists       adminListsCommand       `cmd:"" group:"Results and lookups:" help:"Show the named lists that 'admin invite' and the API have imported, or delete one. Requires the organiser permission."`
	Teams       adminTeamsCommand       `cmd:"" group:"Results and lookups:" help:"Preview a team list: its columns, each team's members, and the organisations that nearly match a team. Changes nothing. Requires the organiser permission."`
	Outcomes    adminOutcomesCommand    `cmd:"" group:"Results and lookups:" help:"Count the uploaded tap records (halves) by outcome, such as matched or expired. Requires an operator token with any role."`
	Leaderboard adminLeaderboardCommand `cmd:"" group:"Results and lookups:" help:"Rank wearers by number of friends, or by steps taken on one day. Requires the 'support' or 'audit' role. The 'support' role also sees names, and who must not be announced."`
	Consents    adminConsentsCommand    `cmd:"" group:"Results and lookups:" help:"Export the list of wearers who agreed to have their names shown on the wall. 'pinfold wall film' reads this list. Requires the 'audit' role."`
	Find        adminFindCommand        `cmd:"" group:"Results and lookups:" help:"Look up a pin or wearer, and show the wearer's pins, sessions and friend count. Requires the 'support' or 'audit' role. The 'support' role can also search public names, and invitations by name, email address or ticket reference."`
	Timeline    adminTimelineCommand    `cmd:"" group:"Results and lookups:" help:"Show a wearer's history of taps, awards, steps and pins. Requires the 'support' or 'audit' role."`
}
