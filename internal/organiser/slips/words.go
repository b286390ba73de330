package slips

// words is the section "slips" of a language's catalogue.
type words struct {
	Title, Print              string // shown only on screen
	Anonymous, Ticket, Action string
	Private, Warning          string
	MovableWarning            string // replaces Warning
}
