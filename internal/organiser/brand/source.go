package brand

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"maps"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/platform/destination"
	"pinfold/internal/platform/job"
	"pinfold/internal/platform/retry"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// pollInterval is how often a running gateway looks for changed files.
const pollInterval = 2 * time.Second

// Event is everything that the pages show of an event. It is immutable.
type Event struct {
	Look
	Collectibles []fact.Sport      // in the order of the rules
	Pictures     map[string][]byte // square JPEGs by collectible id, for those that have one
	Teams        []Team            // in the organiser's order

	EditionPictures map[uint32][]byte // square JPEGs by the id of a trading pin's edition, for those that have one

	teams teamIndex
}

// FromRules returns the Event of rules without a branding directory.
func FromRules(r fact.Rules) *Event { return &Event{Look: Look{Name: r.Name}, Collectibles: r.Sports} }

func (e *Event) follows(r fact.Rules) bool {
	return e.Name == r.Name && slices.Equal(e.Collectibles, r.Sports)
}

// Source follows the rules in force, a branding directory and the saved items. It is safe for concurrent use.
type Source struct {
	dir    string
	rules  func() (fact.Rules, error)
	store  Store // nil = none
	logger *slog.Logger

	revision    atomic.Uint64 // of the store, as current has it
	description atomic.Pointer[gatewayv1.GetBrandingResponse]
	current     atomic.Pointer[Event]
	problems    atomic.Pointer[[]string]
	doubts      atomic.Pointer[[]string] // about a team list that is in use

	mu       sync.Mutex      // serialises refreshes
	assets   map[role]asset  // of the files that are not overridden
	files    map[role]string // the names of all files
	saved    map[role]Saved
	warnings []string
}

// NewSource returns a Source for a directory, which may be "" for none. It reads nothing yet.
func NewSource(dir string, rules func() (fact.Rules, error), logger *slog.Logger) *Source {
	s := &Source{dir: dir, rules: rules, logger: logger}
	s.current.Store(&Event{})
	s.description.Store(&gatewayv1.GetBrandingResponse{})
	s.problems.Store(new([]string))
	s.doubts.Store(new([]string))
	return s
}

// Look returns the current look.
func (s *Source) Look() Look { return s.Event().Look }

// Event returns the current Event. It returns the same pointer until the rules, the files or the saved items change.
func (s *Source) Event() *Event {
	s.update()
	return s.current.Load()
}

// update refreshes the Source if the rules or the saved items have changed.
func (s *Source) update() {
	if !s.outdated() {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.outdated() { // of the callers that notice a change together, only the first does the work
		_ = s.refresh() // Run and Reasons report the errors.
	}
}

func (s *Source) outdated() bool {
	r, err := s.rules()
	return err == nil && (!s.current.Load().follows(r) || s.storeRevision() != s.revision.Load())
}

// Reasons returns one line for each file that cannot be used, and for each doubt about the team list.
func (s *Source) Reasons() []string { return slices.Concat(*s.problems.Load(), *s.doubts.Load()) }

// Run refreshes the Source and logs each new error once, until the context ends.
func (s *Source) Run(ctx context.Context) error {
	var logged []string
	for s.dir != "" && retry.Sleep(ctx, pollInterval) {
		job.Begin(ctx)
		_ = s.Refresh()
		job.Report(ctx, nil) // Reasons reports the errors
		problems := *s.problems.Load()
		for _, problem := range problems {
			if !slices.Contains(logged, problem) {
				s.logger.Error("a branding file cannot be used; fix it before the next restart", "error", problem)
			}
		}
		logged = problems
	}
	return nil
}

// Refresh reads the rules and the files that changed, and logs new warnings. It returns the errors of all files that cannot be used.
// Such a file keeps its last valid content, and the other files still take effect. Only Reasons reports an image that needs too much
// memory, because earlier releases accepted it and the event must still start. The same applies to a directory that hangs.
func (s *Source) Refresh() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.refresh()
}

func (s *Source) refresh() error {
	r, err := s.rules()
	if err != nil {
		return err
	}
	if revision := s.storeRevision(); revision != s.revision.Load() {
		s.readSaved()
		defer s.revision.Store(revision)
	}
	errs := s.readFiles(r.Sports)
	var problems []string
	for _, err := range errs {
		problems = append(problems, err.Error())
	}
	s.problems.Store(&problems)

	e := FromRules(r)
	e.Accent, e.Logo, e.Pictures = string(s.content(accentRole)), s.content(logoRole), map[string][]byte{}
	e.LogoHasName = e.Logo != nil && string(s.content(logoNameRole)) == "true"
	for _, c := range r.Sports {
		if picture := s.content(role(c.ID)); picture != nil {
			e.Pictures[c.ID] = picture
		}
	}
	e.Teams = s.teamsInEffect(s.assets[teamsRole])
	for i, team := range e.Teams {
		e.Teams[i].Picture = s.content(teamPictureRole + role(team.ID))
	}
	e.EditionPictures = s.editionPictures()
	e.Links = decodeLinks(s.content(linksRole))
	s.description.Store(s.describe(e))
	old := s.current.Load()
	if !old.follows(r) || old.Accent != e.Accent || !bytes.Equal(old.Logo, e.Logo) || old.LogoHasName != e.LogoHasName ||
		!maps.EqualFunc(old.Pictures, e.Pictures, bytes.Equal) || !slices.EqualFunc(old.Teams, e.Teams, Team.equal) ||
		!maps.EqualFunc(old.EditionPictures, e.EditionPictures, bytes.Equal) || !slices.Equal(old.Links, e.Links) {
		e.teams = indexTeams(e.Teams)
		s.current.Store(e)
	}
	return errors.Join(slices.DeleteFunc(errs, func(err error) bool {
		return errors.As(err, new(costError)) || errors.As(err, new(toleratedError)) || errors.Is(err, destination.ErrHung)
	})...)
}

// Load is Refresh for a program's start. It ignores errors in team files, because earlier releases ignored files with those names.
// Reasons still reports them.
func (s *Source) Load() error {
	err := s.Refresh()
	if joined, ok := err.(interface{ Unwrap() []error }); ok { // Refresh joins the errors of the files
		return errors.Join(slices.DeleteFunc(joined.Unwrap(), func(err error) bool { return errors.As(err, new(teamFileError)) })...)
	}
	return err
}

func (s *Source) readFiles(collectibles []fact.Sport) (errs []error) {
	if s.dir == "" || len(collectibles) == 0 { // A gateway has no rules until it has read the start of its log.
		return nil
	}
	var listing Listing
	if err := destination.Call(context.Background(), filepath.Clean(s.dir), func(context.Context) (err error) {
		listing, err = List(s.dir)
		return err
	}); err != nil {
		return []error{err}
	}
	files, warnings := listing.assign(collectibles)
	assets, names := make(map[role]asset, len(files)), make(map[role]string, len(files))
	update := func(files map[role]entry) {
		for _, r := range slices.Sorted(maps.Keys(files)) {
			if names[r] = files[r].Name(); s.saved[r].Overrides {
				warnings = append(warnings, overridden(files[r]))
				continue
			}
			assets[r] = s.assets[r].updated(r, files[r])
			if err := assets[r].err; err != nil && r.isForTeams() {
				errs = append(errs, teamFileError{err})
			} else if err != nil {
				errs = append(errs, err)
			}
		}
	}
	update(files)
	if listing.teamErr != nil {
		return append(errs, teamFileError{listing.teamErr})
	}
	files, more := listing.assignTeamPictures(s.teamsInEffect(assets[teamsRole]))
	update(files)
	doubts := teamDoubts(assets[teamsRole])
	s.doubts.Store(&doubts)
	warnings = slices.Concat(warnings, more, doubts)
	for _, warning := range warnings {
		if !slices.Contains(s.warnings, warning) {
			s.logger.Warn(warning)
		}
	}
	s.assets, s.files, s.warnings = assets, names, warnings
	return errs
}
