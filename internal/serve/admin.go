package serve

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/pprof"
	"net/url"
	"strconv"
	"strings"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"golang.org/x/sync/errgroup"

	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
)

const (
	// maxAdminBody is the largest body of a request to the admin listener, in bytes: addresses whose names a profile wants.
	maxAdminBody = 64 << 10
	// maxProfile is how long a profile may be taken, in seconds.
	maxProfile = 60
	// maxScrapes is how many may read the metrics at once.
	maxScrapes = 4
)

// Admin shows an operator the services of one process: their metrics, whether they serve, and where their folds stand.
// A service is shown while its Run goes on; what it shows is in no registry but Admin's own. A nil Admin is switched off:
// it shows nothing.
type Admin struct {
	listener net.Listener // nil = none
	metrics  net.Listener // for other hosts; nil = none
	logger   *slog.Logger
	expected []string // the names of the process's services
	registry *prometheus.Registry
	head     logEnd

	mu      sync.RWMutex // held for reading while a service is looked at
	shown   map[string]*shown
	ended   map[string]string // why services have ended for good
	process []func() []string // see AddReasons
	storage func() []string   // see ShowStorage
}

// shown is a running service.
type shown struct {
	log     eventlog.Log
	runner  *fold.Runner
	server  *Server
	view    string // path of the view's file
	numbers func() map[string]uint64
	reasons func() []string
	stalled func() bool
	rebuild rebuild
}

// OpenAdmin opens the admin listener, on a loopback address, of a process that is to run the services of these names. An
// empty address is none: the Admin is then nil.
func OpenAdmin(address string, logger *slog.Logger, services ...string) (*Admin, error) {
	return OpenAdminAndMetrics(address, "", logger, services...)
}

// OpenAdminAndMetrics opens the admin listener, and one on any address for the probes and the Prometheus of other hosts: it
// serves the metrics, and whether the process lives and is ready, and nothing else. An empty address is none; without any,
// the Admin is nil.
func OpenAdminAndMetrics(address, metrics string, logger *slog.Logger, services ...string) (*Admin, error) {
	if address == "" && metrics == "" {
		return nil, nil
	}
	a := &Admin{logger: logger, expected: services, registry: prometheus.NewRegistry(), shown: map[string]*shown{}, ended: map[string]string{}}
	a.registry.MustRegister(collectors.NewGoCollector(), collectors.NewBuildInfoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}), foldMetrics{a})
	var err error
	if address != "" {
		if a.listener, err = Listen(address); err != nil {
			return nil, fmt.Errorf("admin: %w", err)
		}
	}
	if metrics != "" {
		if a.metrics, err = net.Listen("tcp", metrics); err != nil {
			a.Close()
			return nil, fmt.Errorf("metrics: %w", err)
		}
	}
	return a, nil
}

// Address returns where the Admin listens, host:port, or "" where it does not.
func (a *Admin) Address() string {
	if a == nil {
		return ""
	}
	return addressOf(a.listener)
}

// MetricsAddress returns where the Admin listens for other hosts, host:port, or "" where it does not.
func (a *Admin) MetricsAddress() string {
	if a == nil {
		return ""
	}
	return addressOf(a.metrics)
}

func addressOf(l net.Listener) string {
	if l == nil {
		return ""
	}
	return l.Addr().String()
}

// Close closes the listeners of an Admin that is not to Run.
func (a *Admin) Close() {
	if a == nil {
		return
	}
	for _, l := range []net.Listener{a.listener, a.metrics} {
		if l != nil {
			_ = l.Close() // Run has closed it, or nobody came
		}
	}
}

// AddReasons adds what the process itself has to say against it, beside its services: see API.Reasons. It is shown whether
// they serve or not.
func (a *Admin) AddReasons(reasons func() []string) {
	if a == nil {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.process = append(a.process, reasons)
}

// ShowStorage makes the process not ready while problems returns any. They explain why its disk accepts no writes.
func (a *Admin) ShowStorage(problems func() []string) {
	if a == nil {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.storage = problems
}

// show shows a running service until leave is called, which returns once nobody looks at the service any more.
// The metrics that every service has get its name as a label.
func (a *Admin) show(name string, s *shown, each, own []prometheus.Collector) (leave func(), err error) {
	if a == nil {
		return func() {}, nil
	}
	unregister, err := a.register(name, each, own)
	if err != nil {
		return nil, fmt.Errorf("register metrics for %s: %w", name, err)
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.shown[name] = s
	delete(a.ended, name)
	return func() {
		unregister()
		a.mu.Lock()
		defer a.mu.Unlock()
		delete(a.shown, name)
	}, nil
}

// Stopped notes why a service has ended, where that is an error. The process may outlive it, to say so.
func (a *Admin) Stopped(name string, err error) {
	if a == nil || err == nil {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.ended[name] = stopReason(err)
}

// stopReason names what ended a service.
func stopReason(err error) string {
	if _, ok := errors.AsType[*fold.DivergedError](err); ok {
		return "diverged"
	}
	if _, ok := errors.AsType[*fold.MisfitError](err); ok {
		return "misfit"
	}
	if _, ok := errors.AsType[*eventlog.DecodeError](err); ok {
		return "unknown_fact"
	}
	if _, ok := errors.AsType[*view.DamagedError](err); ok {
		return "damaged"
	}
	return "other"
}

// register registers the metrics that every service has, which get its name as a label, and those of its own.
func (a *Admin) register(name string, each, own []prometheus.Collector) (unregister func(), err error) {
	named := prometheus.WrapRegistererWith(prometheus.Labels{"service": name}, a.registry)
	var undo []func() bool
	unregister = func() {
		for _, f := range undo {
			f()
		}
	}
	add := func(r prometheus.Registerer, list []prometheus.Collector) {
		for _, c := range list {
			if err != nil {
				return
			}
			if err = r.Register(c); err == nil {
				undo = append(undo, func() bool { return r.Unregister(c) })
			}
		}
	}
	add(named, each)
	add(a.registry, own)
	if err != nil {
		unregister()
	}
	return unregister, err
}

// Run serves until the context ends, and then lets the requests in progress come to their end. A nil Admin returns at once.
func (a *Admin) Run(ctx context.Context) error {
	if a == nil {
		return nil
	}
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return a.serve(ctx, "admin", a.listener, a.handler()) })
	group.Go(func() error { return a.serve(ctx, "metrics", a.metrics, a.publicHandler()) })
	return group.Wait()
}

func (a *Admin) serve(ctx context.Context, name string, l net.Listener, handler http.Handler) error {
	if l == nil {
		return nil
	}
	server := newHTTP(handler, a.logger)
	server.BaseContext = func(net.Listener) context.Context { return ctx } // so that a profile that is being taken ends too
	if err := runHTTP(ctx, server, l); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// handler is that of the admin listener, which only who works on this machine may ask.
func (a *Admin) handler() http.Handler {
	mux := a.probes(func(reason string) string { return reason })
	mux.HandleFunc("GET /healthz", alive)
	mux.HandleFunc("GET /status", a.status)
	mux.Handle("GET /digest", alone(http.HandlerFunc(a.digest)))
	// Without pprof.Cmdline: a command line may hold the password of a NATS user.
	profiles := http.NewServeMux()
	profiles.HandleFunc("GET /debug/pprof/", pprof.Index)
	profiles.HandleFunc("GET /debug/pprof/profile", pprof.Profile)
	profiles.HandleFunc("GET /debug/pprof/trace", pprof.Trace)
	profiles.HandleFunc("GET /debug/pprof/symbol", pprof.Symbol)
	profiles.HandleFunc("POST /debug/pprof/symbol", pprof.Symbol)
	mux.Handle("/debug/pprof/", alone(brief(profiles)))
	return onlyLocal(http.MaxBytesHandler(mux, maxAdminBody))
}

// publicHandler is that of the listener for other hosts.
func (a *Admin) publicHandler() http.Handler { return notFromPages(a.probes(WithoutPaths)) }

// probes answers what machines ask again and again. show returns a reason as the listener's callers may see it.
func (a *Admin) probes(show func(reason string) string) *http.ServeMux {
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", promhttp.HandlerFor(a.registry, promhttp.HandlerOpts{
		ErrorHandling: promhttp.ContinueOnError, ErrorLog: slog.NewLogLogger(a.logger.Handler(), slog.LevelWarn), MaxRequestsInFlight: maxScrapes,
	}))
	mux.HandleFunc("GET /livez", alive)
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, r *http.Request) { a.readyz(w, r, show) })
	return mux
}

func alive(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "alive") }

// onlyLocal refuses what a web page made a browser on this machine ask, also one whose name was made to point here.
func onlyLocal(next http.Handler) http.Handler {
	next = notFromPages(next)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !toLoopback(r) {
			http.Error(w, "this endpoint is available only from localhost", http.StatusForbidden)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// notFromPages refuses what a web page made a browser ask. Only this listener's own pages may, those of the profiles.
func notFromPages(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		from := otherPage(r)
		if page := r.Referer(); from == "" && page != "" {
			if u, err := url.Parse(page); err != nil || u.Host != r.Host { // older browsers say no more than this
				from = fmt.Sprintf("Referer %.80q", page)
			}
		}
		if from != "" {
			http.Error(w, from+": requests from web pages are not allowed", http.StatusForbidden)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// alone answers one request at a time, since each costs much, and asks the others to come again.
func alone(next http.Handler) http.Handler {
	var busy sync.Mutex
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !busy.TryLock() {
			w.Header().Set("Retry-After", "1")
			http.Error(w, "another request to this endpoint is in progress: try again", http.StatusTooManyRequests)
			return
		}
		defer busy.Unlock()
		next.ServeHTTP(w, r)
	})
}

// brief refuses profiles that take longer than maxProfile.
func brief(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if text := r.URL.Query().Get("seconds"); text != "" {
			if n, err := strconv.ParseFloat(text, 64); err != nil || !(n > 0 && n <= maxProfile) { // NaN is neither
				http.Error(w, fmt.Sprintf("seconds %.80q: want more than 0, and at most %d", text, maxProfile), http.StatusBadRequest)
				return
			}
		}
		next.ServeHTTP(w, r)
	})
}

// readyz answers 503 while no service of the process serves or its writes have stopped, and otherwise 200. Both list all problems.
// With "?for=reads", stopped writes are only listed, so that a load balancer keeps the gateways during an outage of the log.
func (a *Admin) readyz(w http.ResponseWriter, r *http.Request, show func(reason string) string) {
	purpose := r.URL.Query().Get("for")
	if purpose != "" && purpose != "reads" {
		http.Error(w, fmt.Sprintf("for %.80q: want reads", purpose), http.StatusBadRequest)
		return
	}
	status := a.Status()
	serving, reasons := 0, status.Reasons
	for _, s := range status.Services {
		if s.Serving {
			serving++
		} else {
			reasons = append(reasons, s.Name+" is not serving")
		}
		for _, r := range s.Reasons {
			reasons = append(reasons, s.Name+": "+r)
		}
	}
	for i, reason := range reasons {
		reasons[i] = show(reason)
	}
	text := strings.Join(reasons, "; ")
	switch {
	case serving == 0, status.WritesStopped && purpose != "reads":
		http.Error(w, "not ready: "+text, http.StatusServiceUnavailable)
	case text != "":
		fmt.Fprintln(w, "ready, but: "+text)
	default:
		fmt.Fprintln(w, "ready")
	}
}

// serving reports whether the service serves. The caller holds a.mu.
func (a *Admin) serving(name string) bool {
	s := a.shown[name]
	return s != nil && s.server.ready.Load()
}

func (a *Admin) status(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(a.Status()) // the client has gone: there is nobody to tell
}

// digest answers with the Digests.
func (a *Admin) digest(w http.ResponseWriter, _ *http.Request) {
	digests, err := a.Digests()
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(digests) // the client has gone: there is nobody to tell
}
