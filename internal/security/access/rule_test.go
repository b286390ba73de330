package access_test

import (
	"log/slog"
	"maps"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	accessv1 "pinfold/proto/pinfold/access/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

// callable are the RPCs that not only gateways may call, each with who may. A new one needs a line here, and a thought.
var callable = map[string]string{
	"gateway.v1.GatewayService/GetGames":             "ANYONE",
	"gateway.v1.GatewayService/BeginPairing":         "ANYONE",
	"gateway.v1.GatewayService/PairPin":              "ANYONE",
	"gateway.v1.GatewayService/BeginSession":         "ANYONE",
	"gateway.v1.GatewayService/OpenSession":          "ANYONE",
	"gateway.v1.GatewayService/RenewSession":         "ANYONE",
	"gateway.v1.GatewayService/ListSessions":         "SESSION",
	"gateway.v1.GatewayService/EndSession":           "SESSION",
	"gateway.v1.GatewayService/ReportLost":           "SESSION",
	"gateway.v1.GatewayService/RegisterSoftwarePin":  "ANYONE",
	"gateway.v1.GatewayService/Deliver":              "SESSION",
	"gateway.v1.GatewayService/ChooseBackground":     "WEARER",
	"gateway.v1.GatewayService/ListFriends":          "WEARER",
	"gateway.v1.GatewayService/GetFriendship":        "SESSION",
	"gateway.v1.GatewayService/GetOutcomes":          "ANYONE",
	"gateway.v1.GatewayService/GetAwards":            "WEARER",
	"gateway.v1.GatewayService/GetTotals":            "ANYONE",
	"gateway.v1.GatewayService/ListLeaderboard":      "SESSION SUPPORT AUDIT",
	"gateway.v1.GatewayService/GetStanding":          "WEARER",
	"gateway.v1.GatewayService/GetDay":               "WEARER",
	"gateway.v1.GatewayService/ListDays":             "WEARER",
	"gateway.v1.GatewayService/ListStepsLeaderboard": "SESSION SUPPORT AUDIT",
	"gateway.v1.GatewayService/GetStepsStanding":     "WEARER",
	"gateway.v1.GatewayService/GetFace":              "WEARER",
	"gateway.v1.GatewayService/WatchFace":            "WEARER",
	"gateway.v1.OperatorService/RegisterPins":        "REGISTER",
	"gateway.v1.OperatorService/MakePinCode":         "REGISTER",
	"gateway.v1.OperatorService/MakePairingCode":     "SUPPORT",
	"gateway.v1.OperatorService/RetirePin":           "SUPPORT",
	"gateway.v1.OperatorService/EndSessions":         "SUPPORT",
	"gateway.v1.OperatorService/RevokeFriendship":    "DIRECT",
	"gateway.v1.OperatorService/RevokeAward":         "DIRECT",
	"gateway.v1.OperatorService/EraseWearer":         "DIRECT",
	"gateway.v1.OperatorService/GetRules":            "DIRECT SUPPORT AUDIT",
	"gateway.v1.OperatorService/AdoptRules":          "DIRECT",
	"gateway.v1.OperatorService/CorrectTime":         "DIRECT",
	"gateway.v1.GatewayService/GetMyCard":            "SESSION",
	"gateway.v1.GatewayService/SetCard":              "SESSION",
	"gateway.v1.GatewayService/GetCard":              "FRIEND",
	"gateway.v1.GatewayService/ExportFriends":        "SESSION",
	"gateway.v1.GatewayService/GetPair":              "SESSION",
	"gateway.v1.GatewayService/Unfriend":             "SESSION",
	"gateway.v1.GatewayService/Block":                "SESSION",
	"gateway.v1.GatewayService/Unblock":              "SESSION",
	"gateway.v1.GatewayService/ListBlocked":          "SESSION",
	"gateway.v1.GatewayService/ListActs":             "SESSION",
	"gateway.v1.GatewayService/RefuseAct":            "SESSION",
	"gateway.v1.GatewayService/ExportMe":             "SESSION",
	"gateway.v1.GatewayService/EraseMe":              "SESSION",
	"gateway.v1.OperatorService/GetState":            "SUPPORT AUDIT DIRECT",
	"gateway.v1.OperatorService/FindWearer":          "SUPPORT AUDIT",
	"gateway.v1.OperatorService/GetTimeline":         "SUPPORT AUDIT",
	"gateway.v1.OperatorService/FinishGames":         "DIRECT",
	"gateway.v1.OverviewService/GetOverview":         "ORGANISER",
	"gateway.v1.ResultService/GetLifecycle":          "SUPPORT AUDIT DIRECT",
	"gateway.v1.ResultService/StartAudit":            "AUDIT",
	"gateway.v1.ResultService/GetAudit":              "AUDIT",
	"gateway.v1.AuditService/GetCheckpoint":          "ANYONE",
	"gateway.v1.AuditService/ListCheckpoints":        "ANYONE",
	"gateway.v1.AuditService/ListCheckpointKeys":     "ANYONE",
	"gateway.v1.AuditService/ProveInclusion":         "ANYONE",
	"gateway.v1.AuditService/ProveConsistency":       "ANYONE",
	"gateway.v1.AuditService/GetCertificate":         "WEARER AUDIT",
	"gateway.v1.AuditService/Export":                 "AUDIT",
	"gateway.v1.WallService/WatchWall":               "ANYONE",
	"gateway.v1.WallService/ListConsents":            "AUDIT",
	"gateway.v1.QRService/PreviewTap":                "SESSION",
	"gateway.v1.QRService/ListTapRequests":           "SESSION",
	"gateway.v1.AccountService/InspectCode":          "ANYONE",
	"gateway.v1.AccountService/BeginRedemption":      "ANYONE",
	"gateway.v1.AccountService/Redeem":               "ANYONE",
	"gateway.v1.AccountService/CreateCode":           "SESSION",
	"gateway.v1.AccountService/GetAccount":           "SESSION",
	"gateway.v1.EmailService/GetEmail":               "SESSION",
	"gateway.v1.EmailService/SetEmail":               "SESSION",
	"gateway.v1.EmailService/ConfirmEmail":           "SESSION",
	"gateway.v1.EmailService/EmailLink":              "ANYONE",
	"gateway.v1.MoveService/MoveAccount":             "ANYONE",
	"gateway.v1.InvitationService/CreateInvitations": "REGISTER",
	"gateway.v1.InvitationService/FindInvitations":   "SUPPORT",
	"gateway.v1.InvitationService/ReissueInvitation": "SUPPORT",
	"gateway.v1.InvitationService/RevokeInvitation":  "SUPPORT",
	"gateway.v1.InvitationService/GetMyInvitation":   "SESSION",

	"gateway.v1.ImportService/MatchInvitations":  "REGISTER",
	"gateway.v1.ImportService/CheckInvitations":  "REGISTER",
	"gateway.v1.ImportService/UpdateInvitations": "REGISTER",
	"gateway.v1.ReportService/BuildReport":       "AUDIT DIRECT",
	"gateway.v1.BrandService/GetLook":            "ANYONE",
	"gateway.v1.UpdateService/WatchUpdates":      "SESSION",
	"gateway.v1.NoteService/SetNote":             "SESSION",
	"gateway.v1.TradingService/ListEditions":     "ANYONE",
	"gateway.v1.TradingService/GetHoldings":      "SESSION",
	"gateway.v1.TradingService/ListSpares":       "SESSION",
	"gateway.v1.TradingService/OpenPack":         "SESSION",
	"gateway.v1.TradingService/VisitPlace":       "SESSION",
	"gateway.v1.TradingService/MakeOffer":        "SESSION",
	"gateway.v1.TradingService/AnswerOffer":      "SESSION",
	"gateway.v1.ParticipantService/WearCopy":     "SESSION",
	"gateway.v1.ParticipantService/MarkForTrade": "SESSION",
	"gateway.v1.ParticipantService/AllowTrading": "SESSION SUPPORT",
	"gateway.v1.ScanService/SaveScan":            "SESSION",
	"gateway.v1.ScanService/DismissScan":         "SESSION",
	"gateway.v1.ScanService/ListScans":           "SESSION",

	"gateway.v1.ParticipantService/GetWornPicture": "SESSION",

	"gateway.v1.CollectionService/GetDesign":  "SESSION",
	"gateway.v1.CollectionService/SetDesign":  "SESSION",
	"gateway.v1.CollectionService/GetAlbum":   "SESSION",
	"gateway.v1.CollectionService/DrawPin":    "SESSION",
	"gateway.v1.CollectionService/ListParts":  "ANYONE",
	"gateway.v1.DeskService/ListRevokedCodes": "SUPPORT",
	"gateway.v1.NameService/GetNames":         "SUPPORT AUDIT",

	"gateway.v1.StaffService/InspectStaffLink": "ANYONE",
	"gateway.v1.StaffService/EnrolStaff":       "ANYONE",
	"gateway.v1.StaffService/RenewStaffToken":  "ANYONE",
	"gateway.v1.StaffService/SignOutStaff":     "REGISTER SUPPORT AUDIT DIRECT",
	"gateway.v1.StaffService/ListStaff":        "ORGANISER",
	"gateway.v1.StaffService/CreateStaffLink":  "ORGANISER",
	"gateway.v1.StaffService/RevokeStaff":      "ORGANISER",

	"gateway.v1.BadgeService/ResolveBadge":     "SESSION",
	"gateway.v1.BadgeService/ClaimBadge":       "SESSION",
	"gateway.v1.BadgeService/CreateMyBadge":    "SESSION",
	"gateway.v1.BadgeService/DisableMyBadge":   "SESSION",
	"gateway.v1.BadgeService/ListMyBadges":     "SESSION",
	"gateway.v1.BadgeService/CreateBadges":     "REGISTER",
	"gateway.v1.BadgeService/ListBadgeHolders": "SUPPORT",
	"gateway.v1.BadgeService/FindBadges":       "SUPPORT",
	"gateway.v1.BadgeService/IssueBadge":       "SUPPORT",
	"gateway.v1.BadgeService/DisableBadge":     "SUPPORT",

	"gateway.v1.ModerationService/FindAccounts":    "SUPPORT",
	"gateway.v1.ModerationService/GetModeration":   "SUPPORT",
	"gateway.v1.ModerationService/RestrictAccount": "SUPPORT",
	"gateway.v1.ModerationService/FileComplaint":   "SESSION",
	"gateway.v1.ModerationService/ListComplaints":  "SUPPORT",
	"gateway.v1.ModerationService/CloseComplaint":  "SUPPORT",

	"gateway.v1.DirectoryService/FindList":   "REGISTER",
	"gateway.v1.DirectoryService/SaveList":   "REGISTER",
	"gateway.v1.DirectoryService/CheckLinks": "REGISTER",
	"gateway.v1.DirectoryService/StoreLinks": "REGISTER",
	"gateway.v1.DirectoryService/ShareMail":  "REGISTER",

	"gateway.v1.DirectoryService/ExportLinks": "ORGANISER",
	"gateway.v1.BrandingService/GetBranding":  "ORGANISER",
	"gateway.v1.BrandingService/SaveBranding": "ORGANISER",
	"gateway.v1.TeamService/PreviewTeams":     "ORGANISER",
	"gateway.v1.GuestService/ListGuests":      "ORGANISER",
	"gateway.v1.GuestService/ListGuestLists":  "ORGANISER",
	"gateway.v1.GuestService/DeleteGuestList": "ORGANISER",
	"gateway.v1.GuestService/ImportGuests":    "ORGANISER",
	"gateway.v1.GuestService/AddGuest":        "ORGANISER",
	"gateway.v1.GuestService/EditGuest":       "ORGANISER",
	"gateway.v1.GuestService/ChangeGuests":    "ORGANISER",
	"gateway.v1.GuestService/PrintGuests":     "ORGANISER",
	"gateway.v1.PosterService/GetPoster":      "ORGANISER",
	"gateway.v1.PosterService/SetPoster":      "ORGANISER",

	"gateway.v1.OrganiserService/ListAnnouncements":    "ORGANISER",
	"gateway.v1.OrganiserService/PostAnnouncement":     "ORGANISER",
	"gateway.v1.OrganiserService/WithdrawAnnouncement": "ORGANISER",
	"gateway.v1.OrganiserService/GetTrading":           "ORGANISER",
	"gateway.v1.OrganiserService/SaveTrading":          "ORGANISER",
	"gateway.v1.OrganiserService/CorrectName":          "SUPPORT",
	"gateway.v1.OrganiserService/DeleteGuests":         "ORGANISER",
	"gateway.v1.OrganiserService/UndoImport":           "ORGANISER",
	"gateway.v1.OrganiserService/MailAnnouncement":     "ORGANISER",

	"gateway.v1.MailService/GetMailSetup":     "ORGANISER",
	"gateway.v1.MailService/SaveMailServer":   "ORGANISER",
	"gateway.v1.MailService/SaveMailMessages": "ORGANISER",
	"gateway.v1.MailService/PreviewMail":      "ORGANISER",
	"gateway.v1.MailService/CountRecipients":  "ORGANISER",
	"gateway.v1.MailService/StartMailing":     "ORGANISER",
	"gateway.v1.MailService/GetMailing":       "ORGANISER",
	"gateway.v1.MailService/PauseMailing":     "ORGANISER",
	"gateway.v1.MailService/ResumeMailing":    "ORGANISER",
	"gateway.v1.MailService/SendTestMail":     "ORGANISER",

	"gateway.v1.AttendeeMailService/GetAttendeeMail":    "ORGANISER DIRECT",
	"gateway.v1.AttendeeMailService/ResumeAttendeeMail": "ORGANISER",

	"gateway.v1.RulesService/GetRulesForm":          "ORGANISER",
	"gateway.v1.RulesService/ListDrawnCollectibles": "ORGANISER",
	"gateway.v1.RulesService/ChangeRules":           "ORGANISER",
}

// TestEveryMethodHasARule walks all services that this program knows, those of a server's own among them.
func TestEveryMethodHasARule(t *testing.T) {
	server := serve.New(slog.New(slog.DiscardHandler), nil)
	gatewayv1.RegisterGatewayServiceServer(server, gatewayv1.UnimplementedGatewayServiceServer{})
	gatewayv1.RegisterOperatorServiceServer(server, gatewayv1.UnimplementedOperatorServiceServer{})
	gatewayv1.RegisterQRServiceServer(server, gatewayv1.UnimplementedQRServiceServer{})
	gatewayv1.RegisterAccountServiceServer(server, gatewayv1.UnimplementedAccountServiceServer{})
	gatewayv1.RegisterAttendeeMailServiceServer(server, gatewayv1.UnimplementedAttendeeMailServiceServer{})
	gatewayv1.RegisterEmailServiceServer(server, gatewayv1.UnimplementedEmailServiceServer{})
	gatewayv1.RegisterMoveServiceServer(server, gatewayv1.UnimplementedMoveServiceServer{})
	gatewayv1.RegisterParticipantServiceServer(server, gatewayv1.UnimplementedParticipantServiceServer{})
	gatewayv1.RegisterTradingServiceServer(server, gatewayv1.UnimplementedTradingServiceServer{})
	gatewayv1.RegisterScanServiceServer(server, gatewayv1.UnimplementedScanServiceServer{})
	gatewayv1.RegisterNoteServiceServer(server, gatewayv1.UnimplementedNoteServiceServer{})
	gatewayv1.RegisterBrandServiceServer(server, gatewayv1.UnimplementedBrandServiceServer{})
	gatewayv1.RegisterAuditServiceServer(server, gatewayv1.UnimplementedAuditServiceServer{})
	gatewayv1.RegisterWallServiceServer(server, gatewayv1.UnimplementedWallServiceServer{})
	tapv1.RegisterTapServiceServer(server, tapv1.UnimplementedTapServiceServer{})
	rewardsv1.RegisterRewardsServiceServer(server, rewardsv1.UnimplementedRewardsServiceServer{})
	rewardsv1.RegisterOwnershipServiceServer(server, rewardsv1.UnimplementedOwnershipServiceServer{})
	stepsv1.RegisterStepsServiceServer(server, stepsv1.UnimplementedStepsServiceServer{})
	methods := map[string]bool{}
	for service, info := range server.GetServiceInfo() {
		for _, m := range info.Methods {
			methods["/"+service+"/"+m.Name] = true
		}
	}
	protoregistry.GlobalFiles.RangeFiles(func(f protoreflect.FileDescriptor) bool {
		if strings.HasPrefix(string(f.Package()), "opentelemetry.") { // which this program calls, and never serves
			return true
		}
		for i := range f.Services().Len() {
			service := f.Services().Get(i)
			for j := range service.Methods().Len() {
				methods["/"+string(service.FullName())+"/"+string(service.Methods().Get(j).Name())] = true
			}
		}
		return true
	})
	left := maps.Clone(callable)
	for method := range methods {
		rules, err := access.RulesOf(method)
		if err != nil {
			t.Error(err)
			continue
		}
		var names []string
		for _, r := range rules {
			names = append(names, strings.TrimPrefix(r.String(), "RULE_"))
		}
		short := strings.TrimPrefix(method, "/pinfold.")
		want, ok := callable[short]
		delete(left, short)
		switch {
		case ok:
		case strings.HasPrefix(method, "/grpc."):
			want = "ANYONE"
		default:
			want = "GATEWAY"
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("%s: got %s, want %s", method, got, want)
		}
	}
	for method := range left {
		t.Errorf("%s: there is none", method)
	}
	if len(methods) < 40 {
		t.Errorf("only %d methods", len(methods))
	}
}

func TestRulesOfNoMethod(t *testing.T) {
	for _, tt := range []struct{ method, want string }{
		{"", `method "": want /package.Service/Method`},
		{"/", `method "/": want /package.Service/Method`},
		{"pinfold.tap.v1.TapService/Settle", `method "pinfold.tap.v1.TapService/Settle": want /package.Service/Method`},
		{"/pinfold.tap.v1/TapService.Settle", `method "/pinfold.tap.v1/TapService.Settle": want /package.Service/Method`},
		{"/pinfold.tap.v1.TapService/Settle/", `method "/pinfold.tap.v1.TapService/Settle/": want /package.Service/Method`},
		{"//pinfold.tap.v1.TapService/Settle", `method "//pinfold.tap.v1.TapService/Settle": want /package.Service/Method`},
		{"/pinfold.tap.v1.TapService/Unsettle", `method "/pinfold.tap.v1.TapService/Unsettle": proto: not found`},
		{"/pinfold.tap.v1.SettleRequest/seq", `method "/pinfold.tap.v1.SettleRequest/seq": not a method`},
		{"/" + long + "/" + long, `method "/` + long[1:80] + `"...: proto: not found`},
	} {
		rules, err := access.RulesOf(tt.method)
		if err == nil || strings.ReplaceAll(err.Error(), "\u00a0", " ") != tt.want || rules != nil {
			t.Errorf("%q: got %v, %v, want %s", tt.method, rules, err, tt.want)
		}
	}
}

func TestRulesThatMakeNoSense(t *testing.T) {
	const (
		anyone, wearer, support, audit = accessv1.Rule_RULE_ANYONE, accessv1.Rule_RULE_WEARER, accessv1.Rule_RULE_SUPPORT, accessv1.Rule_RULE_AUDIT
		none, unknown                  = accessv1.Rule_RULE_UNSPECIFIED, accessv1.Rule(99)
	)
	for _, tt := range []struct {
		rules []accessv1.Rule
		want  string
	}{
		{nil, "no access rule is declared"},
		{[]accessv1.Rule{none}, "access rule RULE_UNSPECIFIED is invalid"},
		{[]accessv1.Rule{unknown}, "access rule 99 is invalid"},
		{[]accessv1.Rule{support, unknown}, "access rule 99 is invalid"},
		{[]accessv1.Rule{support, anyone}, "access rule RULE_ANYONE follows another rule: only operator roles can be added to a rule"},
		{[]accessv1.Rule{anyone, support}, "access rule RULE_SUPPORT follows RULE_ANYONE, which already allows every caller"},
		{[]accessv1.Rule{support, audit, support}, "access rule RULE_SUPPORT is declared twice"},
	} {
		if err := access.CheckRules(tt.rules...); err == nil || err.Error() != tt.want {
			t.Errorf("%v: got %v, want %s", tt.rules, err, tt.want)
		}
	}
	for _, rules := range [][]accessv1.Rule{{anyone}, {wearer}, {support}, {support, audit}, {wearer, audit}} {
		if err := access.CheckRules(rules...); err != nil {
			t.Errorf("%v: %v", rules, err)
		}
	}
}

// TestMeets: a role counts for itself alone.
func TestMeets(t *testing.T) {
	for _, has := range access.Roles() {
		o := access.Operator{Roles: []access.Role{has}}
		for i := range accessv1.Rule_name {
			if got, want := o.Meets([]accessv1.Rule{accessv1.Rule(i)}), i == int32(has); got != want {
				t.Errorf("%v meets %v: got %t", has, accessv1.Rule(i), got)
			}
		}
	}
	both := []accessv1.Rule{accessv1.Rule(access.Support), accessv1.Rule(access.Audit)}
	for _, tt := range []struct {
		roles []access.Role
		want  bool
	}{
		{nil, false},
		{[]access.Role{access.Register, access.Direct}, false},
		{[]access.Role{access.Direct, access.Audit}, true},
	} {
		if got := (access.Operator{Roles: tt.roles}).Meets(both); got != tt.want {
			t.Errorf("%v: got %t", tt.roles, got)
		}
	}
}

func TestRoleText(t *testing.T) {
	want := []string{"register", "support", "audit", "direct"}
	for i, r := range access.Roles() {
		if r.String() != want[i] {
			t.Errorf("got %v, want %s", r, want[i])
		}
		if got, err := access.ParseRole(want[i]); err != nil || got != r {
			t.Errorf("%s: got %v, %v", want[i], got, err)
		}
	}
	for _, text := range []string{"", "wearer", "gateway", "Audit", "unspecified", long} {
		if r, err := access.ParseRole(text); err == nil || slices.Contains(access.Roles(), r) || len(err.Error()) > 200 {
			t.Errorf("%q: got %v, %v, want an error", text, r, err)
		}
	}
}
