package main

import (
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/compiler/protogen"
)

// audience is a section of the index.
type audience struct {
	title    string
	intro    string
	services []string // without the suffix Service, most important first
	pinLink  bool     // the section lists the page of pin messages
	notes    string
}

var audiences = []audience{
	{
		title: "Attendee apps",
		intro: `An app needs only the first four services. Join with ~AccountService.BeginRedemption~ and ~Redeem~, and stay signed in with
			~GatewayService.GetGames~ and ~RenewSession~. Set a name with ~GetMyCard~ and ~SetCard~. Meet someone with ~QRService.PreviewTap~
			and ~GatewayService.Deliver~. Receive requests, friends and awards from ~UpdateService.WatchUpdates~. docs/guides/apps.md shows
			each call. The other services add optional features.`,
		services: []string{"Account", "Gateway", "QR", "Update", "Collection", "Trading", "Participant", "Note", "Scan", "Badge", "Email", "Move", "Brand"},
		notes:    "Apps can also call ~ModerationService.FileComplaint~ and ~AuditService.GetCertificate~.",
	},
	{
		title: "Pins and phones",
		intro: `To carry a hardware pin's statements, a phone needs only ~GatewayService~. It signs in with ~BeginPairing~ and ~PairPin~,
			or later with ~BeginSession~ and ~OpenSession~. It then uploads with ~Deliver~, and passes each face from ~WatchFace~ to the pin.
			docs/reference/phone-link.md gives the steps.`,
		pinLink: true,
	},
	{
		title: "Organisers",
		services: []string{
			"Overview", "Staff", "Rules", "Branding", "Team", "Guest", "Import", "Directory", "Poster", "Organiser", "Mail", "AttendeeMail", "Result", "Report",
		},
		notes: `~BrandingService~ changes the event's look, and ~BrandService~ lets anyone read it.

			~MailService~ sets up the mail server and sends invitations and reminders to guests.

			~EmailService~ is for an attendee, who chooses their own address and what is sent to it.

			~AttendeeMailService~ lets an organiser monitor and resume the mail that attendees have chosen.`,
	},
	{
		title:    "Help desk and operators",
		services: []string{"Operator", "Invitation", "Moderation", "Desk", "Name"},
		notes:    "A desk also signs in with ~StaffService~, and issues badges with ~BadgeService~.",
	},
	{title: "Audit and wall", services: []string{"Audit", "Wall"}},
}

// backticks turns the ~ of an audience's text into the backticks that a raw string cannot contain.
var backticks = strings.NewReplacer("~", "`")

func (r *reference) writeIndex() {
	p := r.newPage(indexPage, "API reference")
	summary, conventions, _ := strings.Cut(packageComment(r.plugin.FilesByPath[mainFile]), "\n\n")
	p.text(summary + " For example requests and responses, see docs/reference/api-examples.md. " +
		"Terms such as pin, wearer and half are defined in docs/glossary.md.")
	p.audiences()

	p.heading(2, "Conventions")
	p.text(conventions)
	p.text("The " + p.link("reason codes", reasonsPage, "") + " explain why a call failed or a statement was refused.")

	p.heading(2, "Callers")
	p.text("Each method allows one or more of the kinds of caller in this table. Operator roles are independent: no role includes the " +
		"permissions of another role. An operator who is allowed to call a method can call it for any wearer.")
	p.table("Rule", "Caller")
	for _, v := range r.rules.Values[1:] {
		p.row(code(v.Desc.Name()), p.cell(p.required(v.Desc, v.Comments.Leading)))
	}
	p.deprecations()
}

// audiences writes one section per audience, and records an error unless each service is in exactly one.
func (p *page) audiences() {
	left := slices.Clone(p.services)
	for _, a := range audiences {
		p.heading(2, a.title)
		p.text(backticks.Replace(a.intro))
		p.table("Page", "Contents")
		for _, name := range a.services {
			name += "Service"
			i := slices.IndexFunc(left, func(s *protogen.Service) bool { return string(s.Desc.Name()) == name })
			if i < 0 {
				p.errs = append(p.errs, fmt.Errorf("tools/apidoc/index.go: %s does not exist or is listed twice", name))
				continue
			}
			s := left[i]
			p.row(p.link(name, servicePage(s), ""), p.cell(markName(s.Desc, firstSentence(s.Comments.Leading))+"."))
			left = slices.Delete(left, i, i+1)
		}
		if a.pinLink {
			p.row(p.link("Pin messages", linkPage, ""), "The messages between a phone and a hardware pin.")
		}
		p.text(backticks.Replace(a.notes))
	}
	for _, s := range left {
		p.errs = append(p.errs, fmt.Errorf("%s has no audience: add it to tools/apidoc/index.go", s.Desc.FullName()))
	}
}

// deprecations lists the deprecated methods. The comment of each must end with a paragraph that names its replacement.
func (p *page) deprecations() {
	p.heading(2, "Deprecated calls")
	p.text("These calls keep working, but new programs should use their replacements.")
	p.table("Method", "Replacement")
	for _, s := range p.services {
		for _, m := range s.Methods {
			_, replacement, explained := strings.Cut(string(m.Comments.Leading), "\n Deprecated: ")
			if explained != isDeprecated(m) {
				p.errs = append(p.errs, fmt.Errorf(`%s needs both the option deprecated and a paragraph "Deprecated: Use ..."`, m.Desc.FullName()))
			} else if explained {
				name := string(m.Desc.Name())
				p.row(p.link(string(s.Desc.Name())+"."+name, servicePage(s), name), p.cell(replacement))
			}
		}
	}
}
