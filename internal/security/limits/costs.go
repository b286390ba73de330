package limits

import "time"

// cost says of which allowance a call takes.
type cost int

const (
	read    cost = iota // what a view answers
	write               // many facts or records in one call
	act                 // what a person does by hand, and the log keeps
	open                // the way to a token: who calls has none yet, and is known by address
	dear                // reads facts out of the log, signs: takes its turn
	watch               // lasts for hours
	look                // at the wall, as long: anybody may
	scan                // reveals the owner of a badge
	export              // reads the whole log
	upload              // streams one picture or list to the gateway
	email               // sends mail to an address that anyone can name
	picture             // may draw a picture for a wearable
	costs
)

// class is what callers may do of one cost.
type class struct {
	name   string
	every  time.Duration // a caller may make one more call each time this has passed,
	burst  int           // up to so many at once
	atOnce int           // calls of one caller that go on at the same time
	all    int           // those of all callers; 0 = any number
}

// classes are made for people who notice nothing, for a simulated crowd in which each session makes dozens of calls a second, and
// for a gateway with two cores, of which nobody is to have a tenth.
var classes = [costs]class{
	// An app reads some ten things when it is opened. A face, the dearest one, takes half a millisecond of a core: a caller who does
	// nothing else has a twentieth of one. Those that wait for a sequence add up to at most 1 MB.
	read: {name: "read", every: 10 * time.Millisecond, burst: 1000, atOnce: 100},
	// A phone that was away for 17 days has 8 uploads, one after another. One of a crowd makes as many calls as the log has batches,
	// some 80 a second.
	write: {name: "write", every: 10 * time.Millisecond, burst: 1000, atOnce: 20},
	// Somebody may try all 33 backgrounds, and then again. A whole day of nothing else adds 26 MB to the log.
	act: {name: "act", every: time.Second, burst: 100, atOnce: 4},
	// The hundred phones behind one address of a mobile network may all come back at once, and a venue has a hundred times as much:
	// 20,000 phones at the opening need three calls each. One takes up to 0.3 ms of a core, for signatures.
	open: {name: "open", every: 10 * time.Millisecond, burst: 2000, atOnce: 500},
	// An app may fetch a certificate for each of 33 backgrounds and 3 medals. One takes up to seconds.
	dear: {name: "expensive", every: time.Second, burst: 50, atOnce: 8},
	// A wearer has a phone, a browser and a bridge. A phone that changes its network leaves a watch behind, until the ping finds
	// nobody there. All: the 20,000 pins of the Games, and a quarter more; 45 kB each.
	watch: {name: "watch", every: time.Second, burst: 100, atOnce: 16, all: 25_000},
	// A hall has some screens, and who stands there may have the wall on a phone. All: with a hundred taps a second, a tenth of a core.
	look: {name: "look", every: time.Second, burst: 50, atOnce: 8, all: 1000},
	// A person scans a badge every few seconds, and a page retries a few dozen waiting badges once a minute.
	scan: {name: "scan", every: time.Second, burst: 200, atOnce: 50},
	// An auditor needs one, and begins again where the network breaks, of which the gateway may not know yet. It sends as fast as
	// the other end takes what comes.
	export: {name: "export", every: time.Second, burst: 20, atOnce: 2, all: 4},
	// A set-up may have 500 team pictures. The gateway converts one at a time, and the others wait.
	upload: {name: "upload", every: 100 * time.Millisecond, burst: 1000, atOnce: 8, all: 64},
	// A few people behind one address ask for a sign-in link at a time. Each request can use the organiser's mail quota.
	email: {name: "email", every: 10 * time.Second, burst: 30, atOnce: 8},
	// A phone calls once after each change of design, so this matches act. The handler limits how many pictures it draws at once.
	picture: {name: "picture", every: time.Second, burst: 100, atOnce: 4},
}

// A stream ends if its client leaves a message unread for this long. Until then it holds its place in its class. A watch can resume
// cheaply. The reader of an export may pause to process a batch.
const watchSendTimeout, exportSendTimeout = 10 * time.Second, 5 * time.Minute

// SendTimeout returns how long one send of the streaming method may block.
func SendTimeout(method string) time.Duration {
	if methods[method] == export {
		return exportSendTimeout
	}
	return watchSendTimeout
}

// of returns the class for an address that stands for so many.
func (c class) of(addresses int) class {
	c.every /= time.Duration(addresses)
	c.burst *= addresses
	c.atOnce *= addresses
	return c
}

const (
	gateway  = "/pinfold.gateway.v1.GatewayService/"
	operator = "/pinfold.gateway.v1.OperatorService/"
	audit    = "/pinfold.gateway.v1.AuditService/"
	wall     = "/pinfold.gateway.v1.WallService/"
	qr       = "/pinfold.gateway.v1.QRService/"
	accounts = "/pinfold.gateway.v1.AccountService/"
	notes    = "/pinfold.gateway.v1.NoteService/"
	scans    = "/pinfold.gateway.v1.ScanService/"
	invites  = "/pinfold.gateway.v1.InvitationService/"
	imports  = "/pinfold.gateway.v1.ImportService/"
	badges   = "/pinfold.gateway.v1.BadgeService/"
	designs  = "/pinfold.gateway.v1.CollectionService/"
	guests   = "/pinfold.gateway.v1.GuestService/"
	links    = "/pinfold.gateway.v1.DirectoryService/"
	mail     = "/pinfold.gateway.v1.MailService/"
	rules    = "/pinfold.gateway.v1.RulesService/"
	staff    = "/pinfold.gateway.v1.StaffService/"
	emails   = "/pinfold.gateway.v1.EmailService/"
	trading  = "/pinfold.gateway.v1.TradingService/"
	moderate = "/pinfold.gateway.v1.ModerationService/"
)

// methods says what each call costs. One that is missing is dear.
var methods = map[string]cost{
	gateway + "GetGames":             read,
	gateway + "ListSessions":         read,
	gateway + "ListFriends":          read,
	gateway + "GetFriendship":        read,
	gateway + "GetOutcomes":          read,
	gateway + "GetAwards":            read,
	gateway + "GetTotals":            read,
	gateway + "ListLeaderboard":      read,
	gateway + "GetStanding":          read,
	gateway + "GetDay":               read,
	gateway + "ListDays":             read,
	gateway + "ListStepsLeaderboard": read,
	gateway + "GetStepsStanding":     read,
	gateway + "GetFace":              read,
	gateway + "GetMyCard":            read,
	gateway + "GetCard":              read,
	gateway + "ExportFriends":        read,
	gateway + "GetPair":              read,
	gateway + "ListBlocked":          read,
	gateway + "ListActs":             read,
	operator + "GetState":            read,
	operator + "FindWearer":          read,
	audit + "ListCheckpoints":        read,
	audit + "ListCheckpointKeys":     read,
	audit + "ProveInclusion":         read,
	audit + "ProveConsistency":       read,
	"/grpc.health.v1.Health/Check":   read,
	"/grpc.health.v1.Health/List":    read,

	gateway + "Deliver":          write,
	operator + "RegisterPins":    write,
	operator + "MakePinCode":     write,
	operator + "MakePairingCode": write,

	operator + "GetRules": read,

	"/pinfold.gateway.v1.OverviewService/GetOverview": read,
	"/pinfold.gateway.v1.ResultService/GetLifecycle":  read,
	"/pinfold.gateway.v1.ResultService/GetAudit":      read,
	"/pinfold.gateway.v1.ResultService/StartAudit":    dear,

	operator + "RetirePin":        act,
	operator + "EraseWearer":      act,
	operator + "EndSessions":      act,
	operator + "RevokeFriendship": act,
	operator + "RevokeAward":      act,
	operator + "AdoptRules":       act,
	operator + "CorrectTime":      act,

	gateway + "ChooseBackground": act,
	gateway + "EndSession":       act,
	gateway + "ReportLost":       act,
	gateway + "RefuseAct":        act,
	gateway + "SetCard":          act,
	gateway + "Unfriend":         act,
	gateway + "Block":            act,
	gateway + "Unblock":          act,
	gateway + "EraseMe":          act,

	gateway + "BeginPairing":        open,
	gateway + "PairPin":             open,
	gateway + "BeginSession":        open,
	gateway + "OpenSession":         open,
	gateway + "RenewSession":        open,
	gateway + "RegisterSoftwarePin": open,

	gateway + "ExportMe":     dear,
	operator + "FinishGames": dear,
	operator + "GetTimeline": dear,
	audit + "GetCertificate": dear,
	audit + "GetCheckpoint":  dear, // signs one that nobody has asked for yet

	"/pinfold.gateway.v1.DeskService/ListRevokedCodes": act,  // decodes every code
	"/pinfold.gateway.v1.NameService/GetNames":         scan, // decrypts up to 500 cards and invitations

	staff + "InspectStaffLink": open,
	staff + "EnrolStaff":       open,
	staff + "RenewStaffToken":  open,
	staff + "SignOutStaff":     act,
	staff + "ListStaff":        read,
	staff + "CreateStaffLink":  act,
	staff + "RevokeStaff":      act,

	qr + "PreviewTap":      read,
	qr + "ListTapRequests": read,

	accounts + "InspectCode":     open,
	accounts + "BeginRedemption": open,
	accounts + "Redeem":          open,
	accounts + "CreateCode":      act,
	accounts + "GetAccount":      read,

	"/pinfold.gateway.v1.MoveService/MoveAccount": open,

	"/pinfold.gateway.v1.OrganiserService/ListAnnouncements":    read,
	"/pinfold.gateway.v1.OrganiserService/PostAnnouncement":     act,
	"/pinfold.gateway.v1.OrganiserService/WithdrawAnnouncement": act,
	"/pinfold.gateway.v1.OrganiserService/MailAnnouncement":     act,
	"/pinfold.gateway.v1.OrganiserService/UndoImport":           act,
	"/pinfold.gateway.v1.OrganiserService/DeleteGuests":         act,
	"/pinfold.gateway.v1.OrganiserService/CorrectName":          act,
	"/pinfold.gateway.v1.OrganiserService/GetTrading":           read,
	"/pinfold.gateway.v1.OrganiserService/SaveTrading":          act,

	"/pinfold.gateway.v1.PosterService/GetPoster": read,
	"/pinfold.gateway.v1.PosterService/SetPoster": act,

	notes + "SetNote": act,

	trading + "ListEditions": read,
	trading + "GetHoldings":  read,
	trading + "ListSpares":   act, // reads every friend's pins
	trading + "OpenPack":     act,
	trading + "VisitPlace":   act,
	trading + "MakeOffer":    act,
	trading + "AnswerOffer":  act,

	"/pinfold.gateway.v1.ParticipantService/WearCopy":     act,
	"/pinfold.gateway.v1.ParticipantService/MarkForTrade": act,
	"/pinfold.gateway.v1.ParticipantService/AllowTrading": act,

	"/pinfold.gateway.v1.ParticipantService/GetWornPicture": picture,

	scans + "SaveScan":    scan,
	scans + "DismissScan": act,
	scans + "ListScans":   act,

	invites + "CreateInvitations": write,
	invites + "FindInvitations":   act, // decrypts every invitation
	invites + "ReissueInvitation": act,
	invites + "RevokeInvitation":  act,
	invites + "GetMyInvitation":   read,

	imports + "MatchInvitations":  write,
	imports + "CheckInvitations":  write,
	imports + "UpdateInvitations": write,

	guests + "ListGuests":      read,
	guests + "ListGuestLists":  read,
	guests + "DeleteGuestList": act,
	guests + "AddGuest":        act,
	guests + "EditGuest":       act,
	guests + "ChangeGuests":    act,
	guests + "ImportGuests":    export,
	guests + "PrintGuests":     export,

	links + "FindList":    read,
	links + "SaveList":    write,
	links + "CheckLinks":  write,
	links + "ExportLinks": write,
	links + "StoreLinks":  write,
	links + "ShareMail":   write,

	mail + "GetMailing":       read,
	mail + "GetMailSetup":     read,
	mail + "PreviewMail":      read,
	mail + "CountRecipients":  read,
	mail + "SaveMailServer":   act,
	mail + "SaveMailMessages": act,
	mail + "StartMailing":     act,
	mail + "PauseMailing":     act,
	mail + "ResumeMailing":    act,
	mail + "SendTestMail":     act,

	rules + "GetRulesForm":          read,
	rules + "ListDrawnCollectibles": read,
	rules + "ChangeRules":           act,

	designs + "GetDesign": read,
	designs + "ListParts": read,
	designs + "DrawPin":   read,
	designs + "SetDesign": act,
	designs + "GetAlbum":  act, // decrypts every friend's card

	emails + "GetEmail":     read,
	emails + "SetEmail":     act,
	emails + "ConfirmEmail": act,
	emails + "EmailLink":    email,

	"/pinfold.gateway.v1.AttendeeMailService/GetAttendeeMail":    read,
	"/pinfold.gateway.v1.AttendeeMailService/ResumeAttendeeMail": act,

	badges + "ResolveBadge":     scan,
	badges + "ListMyBadges":     read,
	badges + "ClaimBadge":       act,
	badges + "CreateMyBadge":    act,
	badges + "DisableMyBadge":   act,
	badges + "CreateBadges":     write,
	badges + "ListBadgeHolders": read,
	badges + "FindBadges":       read,
	badges + "IssueBadge":       act,
	badges + "DisableBadge":     act,

	moderate + "FindAccounts":    scan, // decrypts every card; searching must not use up the allowance for restricting
	moderate + "GetModeration":   read,
	moderate + "RestrictAccount": act,
	moderate + "FileComplaint":   act,
	moderate + "ListComplaints":  read, // the board polls it
	moderate + "CloseComplaint":  act,

	wall + "ListConsents": read,

	"/pinfold.gateway.v1.BrandService/GetLook": act, // anyone may call it, and the logo can be large

	"/pinfold.gateway.v1.TeamService/PreviewTeams": dear, // decrypts every invitation

	"/pinfold.gateway.v1.BrandingService/GetBranding":  read,
	"/pinfold.gateway.v1.BrandingService/SaveBranding": upload,

	wall + "WatchWall": look,

	audit + "Export": export,

	"/pinfold.gateway.v1.ReportService/BuildReport": export,

	"/pinfold.gateway.v1.UpdateService/WatchUpdates": watch,

	gateway + "WatchFace":                                            watch,
	"/grpc.health.v1.Health/Watch":                                   watch,
	"/grpc.reflection.v1.ServerReflection/ServerReflectionInfo":      watch,
	"/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo": watch,
}
