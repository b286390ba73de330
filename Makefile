# `make help` lists the targets. docs/development.md explains the test tiers and what each target needs.

# The released commits, oldest first. `make compat` compares with each, and `make bench` with the last.
RELEASES := 46bf94d 5f59c00 c08d237 571d9c1 7c49fcf
RELEASED := $(lastword $(RELEASES))

SEED ?= 1
export PINFOLD_TEST_SEED = $(SEED)
export RAPID_SEED = $(SEED)

# LOG_FORMAT=2 or 3 selects the format of the logs that system tests create. Without it, each command uses its default.
ifdef LOG_FORMAT
export PINFOLD_LOG_FORMAT = $(LOG_FORMAT)
endif

SEEDS ?= 2000
PHONE_SEEDS ?= 20
SCHEDULES ?= 20000
KILLS ?= 36
FUZZTIME ?= 20s
PACKAGES ?= ./...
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
ROWS ?= 20000
BENCH_ROUNDS ?= 5
APPS ?= 0
COPIES ?= 153
ONLY ?=
DISRUPTIONS ?=
PROFILES ?=
HOUR_TIMES ?= 10s,1m,10m,1h
HOUR_PAGES ?= /,/wall
SOAK ?= 2h
HOSTILE ?= 5s
RUNS ?= 100
LINT_TAGS ?= long
FUZZ_BUDGET ?=
GUEST_SEEDS ?= 12
SCAN_ROUNDS ?= 300
PARTS ?=
WEARERS ?= 20000
DAY ?= 0s
FAULT ?=

CORES := $(shell getconf _NPROCESSORS_ONLN)
TOOLS := go tool -modfile=tools/go.mod
# The + passes --jobs on to the firmware's make.
FIRMWARE := +$(MAKE) -C firmware
# Use this instead of `go test -run`: it fails if the pattern matches no test.
RUN := tools/run-tests
# Flags for the tests that CI runs. `make lint` runs vet, and link-cache reuses the target's unchanged test binaries.
QUICK = -vet=off -exec '"$(CURDIR)/tools/in-memory"' -toolexec '"$(CURDIR)/tools/link-cache" "$(shell go env GOCACHE)/pinfold-$@"'

.PHONY: $(shell sed -n 's/^\([a-z0-9-]*\):.*/\1/p' Makefile)

##@ Everyday

ALL = $(patsubst pinfold%,.%,$(shell go list -e -find ./...))
# `make test` runs the JOURNEYS of cmd/test/e2e and all packages outside SYSTEM. `make system-test` runs the rest.
SYSTEM := ./cmd/% ./crowd/% ./deploy%
JOURNEYS := ^TestDemo$$|^TestAttendeeJourney$$|^TestFinish$$

# Uncached, because Go's test cache sees neither the seed nor the programs that tests build.
# Many tests wait for I/O, so more run at once than there are cores. The slowest packages are named first, so that they start first.
# The processes are small and short-lived, so less garbage collection saves time.
TIER = GOGC=400 go test $(QUICK) -count 1 -timeout 10m -p $$(($(CORES) * 3)) -parallel $$(($(CORES) * 2))

test: ## Run the package tests and a few whole journeys
	@$(TIER) -skip '^TestDocuments$$' ./internal/storage/... ./internal/vault ./audit ./services/gateway/... $(filter-out $(SYSTEM),$(ALL))
	GOGC=400 $(RUN) '$(JOURNEYS)' $(QUICK) -parallel $$(($(CORES) * 2)) ./cmd/test/e2e

system-test: ## Run the other tests of commands, whole servers and simulations
	@$(TIER) -skip '$(JOURNEYS)' ./cmd/test/e2e ./cmd/test/fault ./cmd/test/compat ./deploy $(filter $(SYSTEM),$(ALL))

docs-test: ## Run the commands in the docs and compare their output
	GOGC=400 $(RUN) TestDocuments $(QUICK) -parallel $$(($(CORES) * 2)) -timeout 10m ./docs

demo: ## Run all services and a small crowd in one process
	go run ./cmd/pinfold demo

help: ## List the targets
	@echo 'Usage: make TARGET [VARIABLE=value]. SEED=n changes the seed of randomised tests, and LOG_FORMAT=2 or 3 the log format.'
	@awk -F ':.*## ' '/^##@/ { print "\n" substr($$0, 5) } /^[a-z0-9-]+:.*## / { printf "  %-16s %s\n", $$1, $$2 }' Makefile

generate: ## Lint the .proto files, and generate their Go code, the JavaScript types of messages and text, and the API and CLI references
	$(TOOLS) buf lint
	$(TOOLS) buf generate
	PINFOLD_UPDATE_DOCS=1 $(RUN) 'TestReference|TestWordTypes' ./cmd/internal/cli ./web

lint: ## Lint every Go module, tests included (LINT_TAGS)
	set -e; linter=$$($(TOOLS) -n golangci-lint); for module in . bench deploy/kubernetes tools; do \
		(cd $$module && "$$linter" run --build-tags $(LINT_TAGS) ./...); \
	done

# Without optimisation, the TypeScript compiler builds in about half the time.
TSGO := go run -modfile=tools/web.mod -gcflags='github.com/microsoft/typescript-go/...=-N -l' github.com/microsoft/typescript-go/cmd/tsgo

web-lint: ## Type-check the JavaScript
	$(TSGO) --allowJs --checkJs --strict --noUnusedLocals --noEmit --target es2024 --lib es2024,dom,dom.iterable $$(find web -name '*.js' -not -path 'web/tests/*') web/words/modules.d.ts

shell-lint: ## Lint the CI and tool scripts
	shellcheck --external-sources .ci/* tools/check-api tools/fuzz tools/go-image tools/image-files tools/in-memory tools/link-cache tools/run-tests

python-lint: ## Lint the Python examples, and check the type hints of friend.py
	pyflakes3 examples/python
	mypy --strict --no-warn-return-any --ignore-missing-imports --follow-imports skip --cache-dir /dev/null examples/python/friend.py

compat: ## Check the protobuf and Go APIs against every release
	go -C tools test ./...
	set -e; for release in $(RELEASES); do tools/check-api $$release; done

# Browser tests often wait for a control to settle or for a page's timer, so more run at once than there are cores.
BROWSER = $(QUICK) -tags browser -timeout 30m -parallel $$(($(CORES) * 2 + 1))

# Whole packages run, so that no new test is left out. companion-test-long runs TestCompanionFaults, and firefox-test runs TestEngines.
browser-test: ## Test the pages in Chromium, and the main journey with WebKit
	GOGC=400 go test -v -count 1 -skip '^TestCompanionFaults$$|^TestEngines$$' $(BROWSER) -p 2 ./cmd/test/browser ./web ./internal/testkit/browsertest
	$(RUN) TestBrowserStorage $(QUICK) -tags browser ./cmd/test/compat
	$(RUN) TestWearableMatchesApp $(QUICK) -tags browser ./art/enamel

app-guide-test: ## Follow the app guide outside the checkout: a Go and a Python program become friends
	$(RUN) TestAppGuide $(QUICK) -tags long -timeout 10m ./cmd/test/e2e

servers-test: ## Test behind nginx and Caddy, ACME against Pebble, and cosigning against litewitness
	$(RUN) 'TestProxy|TestACME|TestWitness' $(QUICK) -tags servers,browser -timeout 10m -parallel $$(($(CORES) * 2)) ./cmd/test/browser ./cmd/test/e2e

# These packages start no goroutines.
SEQUENTIAL := . ./art ./art/enamel ./art/internal/raster ./art/picture ./art/wearable \
	./firmware/test/% ./internal/domain/fact ./internal/domain/kv \
	./internal/domain/ranking ./internal/domain/roster ./internal/domain/rules ./internal/domain/statement ./internal/input/table \
	./internal/input/text ./internal/input/typed ./internal/organiser/attendees% ./internal/organiser/letter \
	./internal/organiser/report ./internal/organiser/rulesfile ./internal/organiser/sheets ./internal/organiser/slips ./internal/organiser/surname \
	./internal/proof/evidence ./internal/proof/merkle ./internal/social/badge ./internal/social/card ./internal/testkit/qrtest \
	./proto/% ./services/gateway ./services/rewards ./services/steps ./services/tap
# These run programs or compute for long. race-all covers them and SYSTEM.
WHOLE := ./audit ./crowd ./docs ./examples/% ./internal/organiser/brand

race: ## Test the concurrent library packages and the gateway's handlers with the race detector
	GOGC=400 GORACE=atexit_sleep_ms=0 go test $(QUICK) -race -count 1 -timeout 30m -p $$(($(CORES) + 1)) \
		./services/gateway/internal/... $(filter-out $(SYSTEM) $(WHOLE) $(SEQUENTIAL),$(ALL))

##@ Long tests

release: ## Run CI and a short run of each kind of long check, within 80 minutes (STEPS, RESUME=1)
	.ci/release $(if $(RESUME),--resume) $(STEPS)

soak: ## Run the soak tests, long fuzzing and full benchmarks; takes many hours (STEPS, RESUME=1)
	.ci/soak $(if $(RESUME),--resume) $(STEPS)

SLOW_BROWSER := TestOwnEvent|TestBoardTwoGateways|TestCompanionKeepsake|TestCompanionRecovery|TestCompanionLayoutShift|TestCompanionConditions|TestCompanionLargeText|TestCompanionFilteringProxy|TestBoardTrading|TestDeskFollowsACopy|TestBrowserRarePins

browser-test-slow: ## Run only the slowest tests of browser-test
	$(RUN) '$(SLOW_BROWSER)' $(BROWSER) ./cmd/test/browser

firefox-test: ## Test the browser drivers, and the main journey between Chromium and Firefox
	go test -tags browser -count 1 ./internal/testkit/browsertest
	$(RUN) TestCompanionEngines -tags browser ./cmd/test/browser -engine firefox

companion-test-long: ## Inject random faults into the companion (PHONE_SEEDS), count its requests in an idle minute, lay it out in every language, meet the Go client, and play paced events
	$(RUN) 'TestCompanionFaults|TestIdleMinute|TestEveryLanguageLayout|TestCompanionMeetsGoClient|TestPacedEvents' -tags browser,long -timeout 60m ./cmd/test/browser -fault-seeds $(PHONE_SEEDS)

keepsake-test: build/pinfold-c08d237 build/pinfold-571d9c1 ## Upgrade browsers that ran the last releases without keepsakes and without saved scans
	$(RUN) TestKeepsakeOfReleasedPage -tags browser,long ./cmd/test/browser -released $(CURDIR)/build/pinfold-c08d237
	$(RUN) TestWaitingOfReleasedPage -tags browser,long ./cmd/test/browser -released $(CURDIR)/build/pinfold-571d9c1

organiser-test: ## Render slips, badges and emails in many scripts, kill imports and mailings, read the largest attendee list, and report from a cluster
	go test -tags browser -count 1 ./internal/organiser/slips ./internal/organiser/sheets ./internal/organiser/letter
	$(RUN) 'TestKilledWhileWriting|TestLargestExport|TestRefusalIsCheap|TestReportInCluster' -tags long -timeout 20m ./cmd/internal/cli/invitecmd ./internal/input/table ./cmd/test/e2e
	$(RUN) TestGuestModel -timeout 20m ./cmd/test/fault -guest-seeds $(GUEST_SEEDS)

servers-test-long: ## Mail 250 guests through OpenSMTPD, and hold an idle stream through nginx for longer than its read timeout
	$(RUN) TestOpenSMTPD -tags long -timeout 10m ./cmd/test/e2e
	$(RUN) TestIdleStreamThroughNginx -tags servers,browser,long -timeout 10m ./cmd/test/browser

race-all: ## Run both tiers with the race detector (PACKAGES)
	go test -race -count 1 -timeout 60m $(PACKAGES)

fuzz: ## Run each Go fuzz target (FUZZTIME, PACKAGES, FUZZ_BUDGET in seconds for all)
	nice tools/fuzz -b '$(FUZZ_BUDGET)' $(FUZZTIME) $(PACKAGES)

scan-fuzz: ## Fuzz the QR decoder (SCAN_ROUNDS)
	$(RUN) TestScan/fuzz -tags browser ./web -scan-rounds $(SCAN_ROUNDS)

simulate: simulate-system simulate-shards ## Run the next two targets

simulate-system: ## Simulate faults in the fold runner (SCHEDULES) and the whole system (SEEDS)
	$(RUN) 'TestSchedules|TestLossySchedules|TestMutations' -timeout 30m ./internal/storage/fold -schedules $(SCHEDULES)
	$(RUN) 'TestSame|TestMutations|TestWorlds' -timeout 60m ./crowd/world -seeds $(SEEDS)

simulate-shards: ## Simulate faults in sharded logs (SEEDS)
	$(RUN) 'TestCells|TestMutations' -timeout 30m ./crowd/cells -seeds $(SEEDS)

crash: ## Kill (KILLS) and freeze real processes during the conference, then audit the log
	$(RUN) TestCrash -tags long -timeout 30m ./cmd/test/fault -kills $(KILLS)

flips: ## Corrupt each data file (FLIPS times) and start the server on it
	$(RUN) TestFlips -tags long -timeout 120m ./cmd/test/fault -flips $(FLIPS)

awake: ## Fail the nodes of a NATS cluster in turn and print how long writes stall (ROUNDS, LOSSES, PARTS)
	$(RUN) TestAwake -tags long -timeout 120m ./cmd/test/fault -rounds $(ROUNDS) -losses "$(LOSSES)" $(if $(PARTS),-parts "$(PARTS)")

power-cuts: ## Cut each kind of batch at every position on a real store, then restart and audit
	$(RUN) TestPowerCuts -tags long -timeout 15m ./cmd/test/fault

restore: ## Back up with missing disks, and restore a lost log and a lost cluster
	$(RUN) 'TestBackup|TestRestore' -tags long -timeout 15m ./cmd/test/fault

upgrade: build/pinfold-571d9c1 build/pinfold-7c49fcf ## Do rolling upgrades under load: to a build with a new fact type, and from the last releases without trading and without pacing
	$(RUN) TestUpgrade -tags long -timeout 10m ./cmd/test/fault -before-trading $(CURDIR)/$< -before-pacing $(CURDIR)/build/pinfold-7c49fcf

attack: ## Run each known attack on a local gateway (ATTACK) while two people tap
	$(RUN) TestAttack -tags long -timeout 30m ./cmd/test/fault -attack $(ATTACK)

examples: ## Run the Go, Python, curl and browser examples
	$(RUN) TestDay -tags long -timeout 10m ./cmd/test/e2e

replay: ## Replay the conference, restart, replay it again and rebuild the views
	$(RUN) TestConferenceTwice -tags long -timeout 10m ./cmd/test/e2e

conference: ## Replay the conference with late, repeated and reordered deliveries, for four seeds
	$(RUN) TestRealConference -tags long -timeout 30m ./cmd/test/fault

audit-large: ## Verify an archive far larger than the audit's memory (FACTS)
	$(RUN) TestLargeLog -tags long -timeout 60m ./audit -facts $(FACTS)

alerts: ## Test the Prometheus alerts and the dashboard
	$(RUN) TestAlerts -tags long ./deploy/prometheus

##@ Measurements

BENCH = go build -o build/pinfold ./cmd/pinfold && go -C bench build -o ../build/bench . && build/bench -only "$(ONLY)" -disruptions "$(DISRUPTIONS)" -profiles "$(PROFILES)" -json build/bench.json

build/pinfold-%:
	mkdir -p build
	set -e; source=$$(mktemp -d); trap 'rm -rf "$$source"' EXIT; \
		git archive $* | tar -x -C "$$source"; go -C "$$source" build -o "$(CURDIR)/$@" ./cmd/pinfold

bench: build/pinfold-$(RELEASED) ## Measure this build, the released one and the baselines; takes hours (BENCH_ROUNDS, ONLY=path,steady, DISRUPTIONS, APPS, PROFILES=DIR)
	$(BENCH) -rounds $(BENCH_ROUNDS) -apps $(APPS) -released $<

bench-quick: ## Test the benchmarks and run each briefly, without the large logs
	go -C bench test -count 1 ./...
	$(BENCH) -quick

bench-trading: override ONLY = games-up,trading
bench-trading: override DISRUPTIONS = none
bench-trading: ## Measure a Games day without and with trading, the list of spares and a crowd at one sign (BENCH_ROUNDS, APPS, COPIES)
	$(BENCH) -rounds $(BENCH_ROUNDS) -apps $(APPS) -copies $(COPIES)

bench-connect: ## Measure the time from pressing Connect, or accepting a trade, to the result on both screens
	$(RUN) TestConnectTime -tags browser,long ./cmd/test/browser

bench-first-visit: ## Measure the first visit to an invitation link on a slow network
	$(RUN) TestFirstVisitTime -tags browser,long ./cmd/test/browser

bench-board: ## Measure opening and scrolling a board of 1,000 pins
	$(RUN) TestPinBoardSpeed -tags browser,long ./cmd/test/browser

bench-guests: ## Measure the Guests page, an import and its undo with 20,000 guests
	$(RUN) 'TestGuestsPageSpeed|TestPosterGuestsSpeed|TestUndoSpeed' -timeout 30m -tags browser,long ./cmd/test/browser

capacity: ## Measure the throughput and resources of each service (PEOPLE, WATCHES)
	$(RUN) TestCapacity -tags long -timeout 60m ./cmd/test/perf -people $(PEOPLE) -watches $(WATCHES)

opening: ## Measure registering and pairing pins over TLS (PINS)
	$(RUN) TestOpening -tags long -timeout 30m ./cmd/test/perf -pins $(PINS)

invite: ## Measure the import of an attendee list (ROWS)
	$(RUN) 'TestInvite$$|TestUpdateInvitations' -tags long -timeout 30m ./cmd/test/perf -invite-rows $(ROWS)

send: ## Measure the mailing of invitations to a local SMTP server (ROWS)
	$(RUN) 'TestSend$$' -tags long -timeout 30m ./cmd/test/perf -invite-rows $(ROWS)

guests: ## Measure the server's guest list and mailing, and taps meanwhile (ROWS)
	$(RUN) 'TestGuests$$' -tags long -timeout 30m ./cmd/test/perf -invite-rows $(ROWS)

doors: ## Have 200 people confirm an address through a mail server that allows 30 messages a minute (8 minutes)
	$(RUN) 'TestDoors$$' -tags long -timeout 30m ./cmd/test/e2e

badges: ## Measure the printing of badges (ROWS)
	$(RUN) 'TestBadges$$' -tags long -timeout 30m ./cmd/test/perf -invite-rows $(ROWS)

cards: ## Measure a page of friends under load, and a key rotation (CARDS)
	$(RUN) TestCards -tags long -timeout 30m ./cmd/test/perf -cards $(CARDS)
	$(RUN) TestThousandPins -tags long ./services/gateway/internal/attendee

watchers: ## Measure the memory and latency of watches against a bare relay (VIEWERS, TAPS per second)
	$(RUN) 'Test(Update)?Watchers$$' -tags long -timeout 60m ./cmd/test/perf -viewers $(VIEWERS) -taps $(TAPS)

announce: ## Measure an announcement to open apps (VIEWERS, TAPS)
	$(RUN) 'TestAnnouncement$$' -tags long -timeout 30m ./cmd/test/perf -viewers $(VIEWERS) -taps $(TAPS)

hour: ## Watch the demo on three screen sizes, print memory use, save pictures in build/hour (HOUR_TIMES, HOUR_PAGES)
	mkdir -p build/hour
	$(RUN) TestHour -tags browser -timeout 90m ./cmd/test/browser -hour $(CURDIR)/build/hour -hour-times $(HOUR_TIMES) -hour-pages $(HOUR_PAGES)

pictures: ## Retake the screenshots in docs/pictures
	$(RUN) 'TestReadmePictures|TestBoardJourney|TestCompanionPacedEvening' -tags browser -timeout 15m ./cmd/test/browser -pictures $(CURDIR)/docs/pictures

##@ Packages

package: ## Build Debian and Fedora packages and an archive for this processor, in build/dist
	tools/dist linux/$(shell go env GOARCH)

dist: ## Build reproducible archives, packages, SBOMs and checksums for Linux, macOS and Windows, in build/dist
	tools/dist

package-test: ## Test reproducibility, and package install, backup, upgrade and removal under systemd
	go test -v -count 1 -tags packages -timeout 20m ./deploy/package

##@ Containers

binaries: ## Build the static programs and licence notices for the images
	tools/image-files $(if $(OVERLAY),-overlay $(OVERLAY))

image: binaries ## Build the images pinfold and pinfold-nats without a registry (NATS=nats:2.15.2-alpine uses that image)
	BINARIES=prebuilt GO_IMAGE=scratch DOCKER_BUILDKIT=0 COMPOSE_DOCKER_CLI_BUILD=0 deploy/cluster compose build --quiet setup nats-1

cluster: image ## Start three NATS servers and two of each service
	deploy/cluster up

cluster-crowd: ## Play a synthetic crowd, or CONTACTS=FILE, through that cluster
	deploy/cluster pinfold crowd --output json $(if $(CONTACTS),--contacts '$(CONTACTS)')

cluster-down: ## Remove that cluster and its data
	deploy/cluster down

cluster-smoke: image ## Check the image's CAs; play a small crowd through a temporary cluster, send mail and audit the log
	$(RUN) 'TestImageRoots|TestClusterSmoke' -tags docker -timeout 10m ./cmd/test/docker

cluster-test: image ## Replay the conference through a temporary cluster, then restart each container under load
	$(RUN) 'TestCluster$$' -tags docker -timeout 15m ./cmd/test/docker

compose-test: ## Run Compose alone on a fresh copy of the sources, with a local stand-in for the Go image (COMPOSE)
	$(RUN) TestComposeUp -tags docker -timeout 30m ./deploy

kubernetes-test: image ## Check the Kubernetes manifests, and run their containers in Docker through one tap
	go -C deploy/kubernetes test -count 1 -tags docker -timeout 10m .

games: image released-image ## Play 17 days through a temporary cluster with an upgrade, failures and a restore (WEARERS, DAY for a day's least duration)
	$(RUN) TestGames -tags docker -timeout 4h ./cmd/test/docker -wearers $(WEARERS) -day $(DAY) -released $(RELEASED)

released-image: ## Build the last release's images, unless Docker has them
	set -e; source=$$(mktemp -d); trap 'rm -rf "$$source"' EXIT; \
		docker image inspect pinfold:$(RELEASED) pinfold-nats:$(RELEASED) >/dev/null 2>&1 || \
		{ git archive $(RELEASED) | tar -x -C "$$source"; $(MAKE) -C "$$source" image TAG=$(RELEASED); }

chaos: ## Inject faults into a temporary cluster under load and print each outage (FAULTS, FAULT to keep only matching ones)
	tools/clocks
	$(MAKE) image TAG=chaos OVERLAY=build/clocks/overlay.json
	$(MAKE) binaries # with the right clock
	TAG=chaos $(RUN) TestChaos -tags docker -timeout 90m ./cmd/test/docker -faults $(FAULTS) -fault '$(FAULT)'

##@ Firmware

firmware: ## Build the pin as a host process and as a QEMU image
	$(FIRMWARE) native m4

pins: ## Build the firmware, and open a page with two emulated pins beside the demo (DEMO_FLAGS)
	@for tool in gcc dpkg-source; do command -v $$tool >/dev/null || \
		{ echo "make pins: $$tool is missing: on Debian, run sudo apt-get install gcc libc6-dev dpkg-dev" >&2; exit 1; }; done
	@echo '#include <stdio.h>' | gcc -E - >/dev/null 2>&1 || \
		{ echo "make pins: the C library's headers are missing: on Debian, run sudo apt-get install libc6-dev" >&2; exit 1; }
	$(FIRMWARE) native
	go build -o build/pinfold ./cmd/pinfold
	build/pinfold demo --pins --people 60 $(DEMO_FLAGS)

firmware-test: firmware-units firmware-fuzz firmware-smoke firmware-e2e ## Run the next four targets

firmware-units: firmware ## Run the unit tests under sanitizers, the power-cut tests, and C against Go
	$(FIRMWARE) test art-test cpin-test draw-cost

firmware-fuzz: ## Fuzz C against Go (FUZZTIME)
	$(FIRMWARE) cpin-fuzz art-fuzz FUZZTIME=$(FUZZTIME)

# The last release whose firmware and bridge have no pictures.
BEFORE_PICTURES := 7c49fcf
RELEASED_BUILDS := build/released/$(BEFORE_PICTURES)
RELEASED_TESTS := TestReleasedBoardLayer|TestReleasedFirmware|TestReleasedWipe
PICTURE_TESTS := TestWornPicture/qemu|TestPictureTraffic/native|TestBluetoothPicture|TestDemoPins

firmware-smoke: firmware ## Tap under QEMU, send pictures from each phone, check the display, and run released flash, firmware and board layers
	$(FIRMWARE) $(addprefix $(RELEASED_BUILDS)/,pin board board.elf)
	$(RUN) 'TestTap$$/qemu|TestFace$$/native|$(PICTURE_TESTS)|$(RELEASED_TESTS)' -tags firmware ./firmware/e2e \
		-released-builds ../$(RELEASED_BUILDS)
	$(RUN) TestPin -tags firmware ./cmd/test/compat

firmware-e2e: firmware ## Test both boards end to end, with hostile input (HOSTILE) and killed bridges (RUNS)
	go test -tags firmware -timeout 40m -count 1 ./firmware/e2e -hostile $(HOSTILE) -runs $(RUNS)

firmware-upgrade: firmware build/pinfold-$(BEFORE_PICTURES) ## Run the firmware with a released bridge and emulator
	$(RUN) TestReleasedProgram -tags firmware ./firmware/e2e -released-program $(CURDIR)/build/pinfold-$(BEFORE_PICTURES)

firmware-picture: ## Retake docs/pictures/pin.webp from the firmware's display
	$(FIRMWARE) native
	$(RUN) TestPinPicture -tags firmware ./firmware/e2e -picture $(CURDIR)/docs/pictures/pin.webp

firmware-size: ## Check the image's size and that its build is reproducible
	$(FIRMWARE) m4 size reproducible

firmware-steps: ## Check the step counter's accuracy
	$(FIRMWARE) firmware-steps

firmware-soak: firmware ## Send hostile input on both links of each board (SOAK)
	$(RUN) Hostile -tags firmware -timeout 0 ./firmware/e2e -hostile $(SOAK)
