# The README's two commands are `go run ./cmd/pinfold demo` and `make test`. The rest is for those who change things.

TOOLS := go tool -modfile=tools/go.mod
SEED ?= 0
SEEDS ?= 2000
KILLS ?= 36
FUZZTIME ?= 20s
FACTS ?= 5000000
FLIPS ?= 100
PEOPLE ?= 2000
WATCHES ?= 2000
ATTACK ?= 10s
FAULTS ?= 40
ROUNDS ?= 1
LOSSES ?= killed,frozen,cut off,late
PINS ?= 20000
VIEWERS ?= 10000
TAPS ?= 1000
CARDS ?= 20000
BENCH_ROUNDS ?= 5
ONLY ?=
PROFILES ?=
HOUR_TIMES ?= 10s,1m,10m,1h
HOUR_PAGES ?= /,/wall

.PHONY: test generate lint race race-all fuzz simulate crash awake flips conference audit-large bench bench-quick capacity browser-test web-lint attack opening cards watchers pictures hour release demo examples restore alerts upgrade \
	image cluster cluster-crowd cluster-down cluster-test package package-test dist chaos binaries \
	firmware firmware-test firmware-units firmware-e2e firmware-size firmware-steps firmware-soak

test: ## everything that is quick
	go test -timeout 10m ./...

generate: ## the Go code of the .proto files
	$(TOOLS) buf lint
	$(TOOLS) buf generate

lint: ## go vet and a short list of linters, see .golangci.yml; LINT_TAGS=long,firmware needs the packages of the firmware
	go vet -tags $(LINT_TAGS) ./...
	$(TOOLS) golangci-lint run --build-tags $(LINT_TAGS) ./...
	go -C bench vet ./...

# Without a goroutine there is no race: the cores and the leaves that they stand on have none, nor has a world of crowd/cells.
SEQUENTIAL := ./art ./crowd/cells ./firmware/test/% ./internal/card ./internal/evidence ./internal/fact ./internal/kv ./internal/merkle \
	./internal/ranking ./internal/roster ./internal/rules ./internal/statement ./proto/% ./services/gateway ./services/rewards ./services/steps ./services/tap

race: ## what is quick and has goroutines, under the race detector, but for the longest test, and for the documents, which run the same commands
	go test -race -timeout 30m -skip '^TestConferenceTwice$$' $(filter-out ./docs $(SEQUENTIAL),$(patsubst pinfold%,.%,$(shell go list ./...)))

race-all: ## everything that is quick, under the race detector
	go test -race -timeout 60m ./...

fuzz: ## each fuzz target for FUZZTIME
	@set -e; for package in $$(go list ./...); do \
		for target in $$(go test -list '^Fuzz' $$package | grep '^Fuzz' || true); do \
			echo "$$package $$target"; \
			tools/fuzz -run '^$$' -fuzz "^$$target$$" -fuzztime $(FUZZTIME) -fuzzminimizetime 10x $$package; \
		done; \
	done

simulate: ## the fold runner, then SEEDS whole worlds in virtual time, and as many of several logs, under random faults; SEED=n runs from that seed
	go test -v -run 'TestSchedules|TestMutations' -timeout 30m ./internal/fold -schedules 20000 -seed $(SEED)
	go test -v -run 'TestSame|TestMutations|TestWorlds' -timeout 60m ./crowd/world -seeds $(SEEDS) -seed $(SEED)
	go test -v -run 'TestCells|TestMutations' -timeout 30m ./crowd/cells -seeds $(SEEDS) -seed $(SEED)

crash: ## real processes, killed again and again; SEED=n kills at the same moments again
	go test -v -tags long -run TestCrash -timeout 30m ./cmd/pinfold -kills $(KILLS) -seed $(SEED)

flips: ## each file damaged FLIPS times, and the real thing started on it; SEED=n draws the same
	go test -v -tags long -run TestFlips -timeout 120m ./cmd/pinfold -flips $(FLIPS) -seed $(SEED)

awake: ## a NATS cluster of three, of which one node after another is killed, frozen, cut off and made slow, ROUNDS times; then two; prints for how long writes rested
	go test -v -tags long -run TestAwake -timeout 120m ./cmd/pinfold -rounds $(ROUNDS) -losses "$(LOSSES)"

package: ## for this machine's processor: packages for Debian and Fedora, and an archive, in build/dist
	tools/dist linux/$(shell go env GOARCH)

dist: ## for Linux, macOS and Windows: archives, packages, SBOMs and checksums, in build/dist
	tools/dist

package-test: ## what is given out made twice, to the same bytes; a package installed, used, upgraded and removed on a system of its own; the manifests for Kubernetes. Needs root, and Debian's rpm, man-db and zip
	go test -v -count 1 -tags packages -timeout 20m ./deploy/package
	go -C deploy/kubernetes test -v -count 1 .

examples: ## a day, and the life of a card, in Go, in Python, with curl, and the day in a browser; needs Debian's python3-cryptography, curl, openssl and chromium
	go test -v -tags long -run 'TestDay' -timeout 10m ./cmd/pinfold

conference: ## real contacts with real phones: late, repeated, out of order
	go test -v -tags long -run TestRealConference -timeout 30m ./cmd/pinfold

audit-large: ## an archive far larger than the audit's memory; FACTS=n, SEED=n makes the same again
	go test -v -tags long -run TestLargeLog -timeout 60m ./audit -facts $(FACTS) -seed $(SEED)

BENCH = go build -o build/pinfold ./cmd/pinfold && go -C bench build -o ../build/bench . && build/bench -only "$(ONLY)" -profiles "$(PROFILES)" -json build/bench.json

bench: ## all of docs/performance.md, beside PostgreSQL, Redis and what the machine can, in an hour; ONLY=path,steady measures these, PROFILES=DIR takes profiles; needs Debian's postgresql and redis-server
	$(BENCH) -rounds $(BENCH_ROUNDS)

bench-quick: ## the same but for large logs, each once and for a moment: what falls short says "missed"
	go -C bench test ./...
	$(BENCH) -quick

browser-test: ## the pages in a browser; needs Debian's chromium
	go test -tags browser -timeout 10m -count 1 ./web
	go test -tags browser -timeout 10m -count 1 -run 'TestBrowser|TestCompanion|TestAccessible|TestKeyboard|TestAway|TestBoard' ./cmd/pinfold

pictures: ## the README's, in docs/pictures; needs Debian's chromium
	go test -v -tags browser -timeout 15m -count 1 -run TestReadmePictures ./cmd/pinfold -pictures $(CURDIR)/docs/pictures

hour: ## an hour of the demo watched on screens of three sizes: pictures at HOUR_TIMES in build/hour, and what each tab needs
	mkdir -p build/hour
	go test -v -tags browser -timeout 90m -count 1 -run TestHour ./cmd/pinfold -hour $(CURDIR)/build/hour -hour-times $(HOUR_TIMES) -hour-pages $(HOUR_PAGES)

web-lint: ## the types of the pages' JavaScript, by TypeScript's compiler, which takes minutes to build once
	go tool -modfile=tools/web.mod tsgo --allowJs --checkJs --strict --noEmit --target es2024 --lib es2024,dom,dom.iterable $$(find web -name '*.js')

capacity: ## what one process of each service does, holds and needs: docs/operations.md; PEOPLE=n, WATCHES=n
	go test -v -tags long -run TestCapacity -timeout 60m ./cmd/pinfold -people $(PEOPLE) -watches $(WATCHES)

upgrade: ## real processes replaced one by one by a version that knows one fact more, while people meet; SEED=n the same again
	go test -v -tags long -run TestUpgrade -timeout 10m ./cmd/pinfold -seed $(SEED)

alerts: ## what watches a cluster: alerts, their tests, and the dashboard; promtool comes with Debian's package prometheus, which is fetched where it is not there
	go test -v -tags long -run TestAlerts ./deploy/prometheus

opening: ## PINS registered and paired through TLS, as on the morning of the opening; prints time and memory
	go test -v -tags long -run TestOpening -timeout 30m ./cmd/pinfold -pins $(PINS)

restore: ## the disk of a log dies, and a cluster is lost: both come back from backups, and nothing that was withdrawn does; prints how long it took
	go test -v -tags long -run 'TestRestore' -timeout 15m ./cmd/pinfold

cards: ## CARDS wearers with cards: prints what a page of friends takes while halves come in, and a turn of the keys
	go test -v -count 1 -tags long -run TestCards -timeout 30m ./cmd/pinfold -cards $(CARDS)

watchers: ## VIEWERS faces watched in each of four ways, beside a relay that does nothing: prints what a watch takes of memory, and how long a friendship is on its way to both faces at TAPS a second
	go test -v -count 1 -tags long -run 'TestWatchers$$' -timeout 60m ./cmd/pinfold -viewers $(VIEWERS) -taps $(TAPS)

attack: ## what was once done to a gateway, each for ATTACK, while two people tap; prints the table
	go test -v -tags long -run TestAttack -timeout 30m ./cmd/pinfold -attack $(ATTACK)

release: web-lint race-all simulate cluster-test chaos package-test crash awake flips attack opening cards watchers restore examples conference audit-large firmware-test firmware-size firmware-steps bench capacity upgrade alerts ## the whole of what .ci/run cuts short, some three hours: before a release
	$(MAKE) fuzz FUZZTIME=60s
	$(FIRMWARE) core-test-long lives-long RUNS=100 SEED=$(SEED)
	$(MAKE) firmware-soak SOAK=15m

# A cluster in containers needs Docker Engine and docker-compose, or Compose v2, and no registry: docs/operations.md, "A cluster".
STATIC := CGO_ENABLED=0 GOOS=linux go build -trimpath -ldflags "-s -w" $(if $(OVERLAY),-overlay $(OVERLAY))

binaries:
	$(STATIC) -o build/image/pinfold ./cmd/pinfold
	$(STATIC) -o build/image/nats-server github.com/nats-io/nats-server/v2

image: binaries ## the images pinfold and pinfold-nats, from scratch; NATS=nats:2.15.2-alpine takes that for the second one
	mkdir -p build/image/data && touch build/image/data/.keep
	DOCKER_BUILDKIT=0 COMPOSE_DOCKER_CLI_BUILD=0 deploy/cluster compose build --quiet nats-1 gateway-1

cluster: image ## three NATS servers and two of each service, in containers on this machine
	deploy/cluster up

cluster-crowd: ## who met whom, through both gateways of the cluster: CONTACTS=FILE; without it a crowd is made up
	deploy/cluster pinfold crowd --output json $(if $(CONTACTS),--contacts '$(CONTACTS)')

cluster-down: ## removes the cluster, with all that it kept
	deploy/cluster down

cluster-test: image ## the conference through a cluster of its own, and once more while each container is started again
	go test -v -tags docker -run 'TestCluster$$' -timeout 15m -count 1 ./cmd/pinfold

chaos: ## FAULTS faults on a cluster in containers, while people tap; prints for how long each was noticed; SEED=n draws the same
	tools/clocks
	$(MAKE) image TAG=chaos OVERLAY=build/clocks/overlay.json
	$(MAKE) binaries # with the right clock
	TAG=chaos go test -v -tags docker -run TestChaos -timeout 90m -count 1 ./cmd/pinfold -faults $(FAULTS) -chaos-seed $(SEED)

demo: ## all services and a small crowd in one process
	go run ./cmd/pinfold demo

# The pin's firmware needs Debian packages, which `.ci/run` installs; firmware/README.md says which.
FIRMWARE := $(MAKE) -C firmware
SOAK ?= 2h
HOSTILE ?= 5s
RUNS ?= 100
LINT_TAGS ?= long

firmware: ## the pin as a process, and as an image for QEMU
	$(FIRMWARE) native m4

firmware-test: firmware-units firmware-e2e ## all tests of the pin

firmware-units: firmware ## the pin's units under sanitizers, every power cut of a day, C against Go with fuzzing for FUZZTIME
	$(FIRMWARE) test core-test art-test cpin-test cpin-fuzz FUZZTIME=$(FUZZTIME)

firmware-e2e: firmware ## pins natively and under QEMU, with bridges and a gateway, also as the README has them; hostile bytes for HOSTILE, RUNS with killed bridges on each board, SEED=n the same again
	go test -tags firmware -timeout 40m -count 1 ./firmware/e2e -hostile $(HOSTILE) -runs $(RUNS) -seed $(SEED)
	go test -tags firmware -count 1 -run 'TestDocuments/README' ./docs

firmware-size: ## what the image takes, checked against the limits, and that it is the same wherever it is built
	$(FIRMWARE) m4 size reproducible

firmware-steps: ## how well the pin counts steps, checked against the limits
	$(FIRMWARE) firmware-steps

firmware-soak: firmware ## hostile bytes on both links for SOAK, natively and then under QEMU; SEED=n the same again
	go test -v -tags firmware -timeout 0 -count 1 -run Hostile ./firmware/e2e -hostile $(SOAK) -seed $(SEED)
