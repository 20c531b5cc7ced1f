# `make help` lists the commands. Each one first installs what it needs and is missing; `make setup` does only
# that.

# This must work with macOS's make 3.81, which ignores .SHELLFLAGS.
SHELL := bash -eu -o pipefail
.DEFAULT_GOAL := help
MAKEFLAGS += --no-print-directory

# Use the tools that web/setup.sh installs.
CARGO_HOME ?= $(HOME)/.cargo
SHARE := $(or $(XDG_DATA_HOME),$(HOME)/.local/share)/tabraft
export PATH := $(SHARE)/bin:$(CARGO_HOME)/bin:$(PATH)

PORT ?= 8080
WASM := --target wasm32-unknown-unknown
MODULES := -p ui -p worker -p simulation --bins
# The tests of these crates need a browser.
WEB := browser storage worker tab ui

BROWSER_TESTS := cargo test --test browser
MAIN_CASES := TABRAFT_DIST="$(CURDIR)/target/page" $(BROWSER_TESTS) -- --main
RELEASE_CASES := TABRAFT_DIST="$(CURDIR)/dist" $(BROWSER_TESTS) --
# What runs beside the cases may bury their report.
OR_REASONS := || { cat target/browser-failures.txt; exit 1; }

# $(call stage,name,command) runs a command, and prints how long it took and the time since the start.
START := $(shell date +%s)
minutes = $$(( ($(1)) / 60 )) min $$(( ($(1)) % 60 )) s
stage = @echo "== $(1)"; { $(2); } || exit; \
  echo "== $(1): took $(call minutes,SECONDS)  [$(call minutes,$$(date +%s) - $(START))]"

# $(call both,first,second,niceness) runs two commands at once, and fails if one fails. Without a niceness, the second gets
# only what the first leaves of the processor. Unlike `&`, a pipe lets Ctrl-C end both.
both = { $(1); } >&2 | nice -n $(or $(3),19) $(2)

# $(call compile,serve) installs these tools and compiles the page for development. The last crates keep only one core busy,
# so the other builds wasm-bindgen, if that is necessary. Errors in the code are left to Trunk, so that they appear once.
define compile
	@web/setup.sh $(1) --no-wasm-bindgen
	@$(call both,cargo build $(WASM) $(MODULES) 2>&1 | grep --line-buffered Compiling || true,web/setup.sh serve)
endef

# Trunk's hook compiles these too. But it can't start while another Cargo command makes a development build.
RELEASE_MODULES := cargo build --quiet --release $(WASM) $(MODULES)

# Packages what `make build` has built.
TOOL := cargo run --quiet --bin tabraft-release --
BUILT_TOOL := "$(or $(CARGO_TARGET_DIR),target)/debug/tabraft-release"

.PHONY: help
help: ## List these commands
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "make %-13s %s\n", $$1, $$2 }' Makefile

.PHONY: setup
setup: ## Install all tools that are missing: Trunk, wasm-bindgen, browsers, etcd and others
	@web/setup.sh test-all

.PHONY: setup-rust setup-build setup-browsers
setup-rust:
	@web/setup.sh rust
setup-build:
	@web/setup.sh build
setup-browsers:
	@web/setup.sh browsers

.PHONY: serve
serve: ## Build the page, serve it on http://127.0.0.1:8080 and rebuild on changes (PORT=9000, PROFILE=release)
	@if (exec 3<>/dev/tcp/127.0.0.1/$(PORT)) 2>/dev/null; then \
	  echo "Port $(PORT) is taken. Choose another one: make serve PORT=$$(( $(PORT) + 1 ))"; exit 1; fi
	@echo "== http://127.0.0.1:$(PORT) once it is built; Ctrl-C ends it"
	$(if $(PROFILE),@web/setup.sh serve,$(call compile,serve))
	@$(if $(PROFILE),TRUNK_BUILD_CARGO_PROFILE=$(PROFILE)) trunk serve --port $(PORT) --dist target/page

.PHONY: build
build: setup-build ## Put a release build into dist/, for any static file server
	@trunk build --release
	@echo "== dist/ is ready: $$(du -sh dist | cut -f1)"

.PHONY: package
package: build ## Make a package of the program `tabraft` that includes the page: target/package/tabraft-<version>.tar.gz
	@$(TOOL) package target/package

# The file is in the repository, so that every build has it without this tool. A test fails if it lacks a crate.
.PHONY: licences
licences: ## Renew the crates' licence notices in www/licences.txt, after a change of dependencies
	@web/setup.sh licences
	@cargo about generate --workspace --locked --fail --config web/licences/about.toml web/licences/notices.hbs | tr -d '\r' >www/licences.txt

.PHONY: test
test: test-native ## Test that tabraft works: native tests, planted bugs, and the main cases in Chromium
	$(call stage,main browser tests,$(MAIN_CASES))
	@echo "== make test passed"

# Also builds the page for development, and the example.
.PHONY: test-native test-page
test-native:
	$(call stage,tools and page,$(MAKE) test-page)
	$(call stage,native tests and planted bugs,cargo test)
test-page:
	$(call compile,test)
	@trunk build --dist target/page
	@trunk build --config web/example

# Installing and building a release often keep only one core busy, and browsers often wait. So each of them has other work beside it.
# Beside browsers, that work may get no processor for minutes, and so must have no time limits.
.PHONY: test-ci
test-ci: ## Test what each change must pass: also lints, and the quick cases of a release build in all browsers
	$(call stage,tools; meanwhile lints,web/setup.sh serve --no-wasm-bindgen && \
	  $(call both,web/setup.sh test-all --no-wasm-bindgen && $(MAKE) lint-page lint-crates,web/setup.sh serve,0))
	@# Otherwise the program's build script would read the old page while Trunk replaces it.
	@rm -rf dist target/browser-failures.txt
	$(call stage,release build and unit tests in Chromium; meanwhile native tests, \
	  $(call both,$(RELEASE_MODULES) && trunk build --release && $(MAKE) test-wasm,$(MAKE) START=$(START) test-native test-programs,2))
	$(call stage,the other lints,$(MAKE) lint-rest)
	$(call stage,main browser tests,$(MAIN_CASES))
	$(call stage,browser tests of the release,$(RELEASE_CASES) --quick $(OR_REASONS))
	@echo "== make test-ci passed"

.PHONY: test-all
test-all: test-ci ## Test everything: also all other browser cases, more simulated runs and the installation
	$(call stage,more simulated runs,SEEDS=5000 PAPER_SEEDS=5000 SAVING_SEEDS=5000 ALL_CUTS=1 ARCHIVE_SEEDS=10000 HOST_SEEDS=3000 TAB_SEEDS=10000 ACCOUNT_SEEDS=2000 cargo test --test account --test archive --test host --test tab --test sim --test core --test way_back)
	@cargo test --no-run --test install
	$(call stage,package,$(BUILT_TOOL) package target/package)
	$(call stage,slow browser tests; meanwhile the installation, \
	  $(call both,$(RELEASE_CASES) --slow,$(MAKE) test-builds) $(OR_REASONS))
	$(call stage,the installed programs,cargo test --test install -- --skip builds)
	@echo "== make test-all passed"

# Compiles what later stages run. With another profile or without a test, Cargo would compile the core again.
.PHONY: test-programs
test-programs:
	@cargo build --profile test --test browser --bin tabraft-release

.PHONY: test-builds
test-builds:
	@cargo test --test install -- builds

# The test runner comes with wasm-bindgen-cli and reads web/webdriver.json. The profile is that of the page, whose crates
# are then there already. The simulated cluster's unit tests run natively.
.PHONY: test-wasm
test-wasm:
	@export CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUNNER=wasm-bindgen-test-runner \
	  WASM_BINDGEN_TEST_WEBDRIVER_JSON="$(CURDIR)/web/webdriver.json" \
	  CHROMEDRIVER="$${CHROMEDRIVER:-$$(command -v chromedriver)}" WASM_BINDGEN_TEST_TIMEOUT=120; \
	  cargo test --profile dev $(addprefix -p ,$(WEB)) $(WASM); \
	  cargo test --profile dev -p simulation --test replay $(WASM)

.PHONY: lint lint-page lint-native lint-crates lint-rest
lint: lint-page lint-native ## Check the format, run clippy, build the library's docs, and run ESLint, tsc and the tests of scripts
lint-page:
	@web/setup.sh lint
	@NODE_PATH="$(SHARE)/@eslint/js/node_modules" "$(SHARE)/eslint/node_modules/.bin/eslint" --config web/eslint.config.cjs www web tests
	@"$(SHARE)/typescript/node_modules/.bin/tsc" --project web
	@node --test --test-reporter=spec tests/scripts/*.test.mjs
lint-native: lint-crates lint-rest
# Editors check the same crates and targets.
lint-crates: setup-rust
	@cargo clippy --workspace --all-targets -- -D warnings
lint-rest: setup-rust
	@cargo fmt --all --check
	@cargo clippy --workspace --test browser --test install -- -D warnings
	@cargo clippy -p protobuf-build --all-features -- -D warnings
	@RUSTDOCFLAGS="-D warnings" cargo doc --no-deps -p tabraft

.PHONY: fmt
fmt: setup-rust ## Format the code
	@cargo fmt --all

.PHONY: sim
sim: setup-rust ## Simulate clusters with faults until you press Enter (SEEDS=100000: that many runs, SEED=17: one)
	@cargo test --quiet --test sim -- --on

.PHONY: sim-mutants
sim-mutants: setup-rust ## Plant one bug at a time and check that the simulated clusters find it
	@cargo test --quiet --test mutants

.PHONY: puzzles
puzzles: setup-rust ## Play random games of each puzzle, and search all short ones (PUZZLE_GAMES=10000, PUZZLE_DEPTH=7)
	@PUZZLE_GAMES=$${PUZZLE_GAMES:-10000} PUZZLE_DEPTH=$${PUZZLE_DEPTH:-7} cargo test --profile measure -p simulation --lib puzzle -- --nocapture

.PHONY: animation
animation: setup-browsers build ## Make the README's animation and the manual's pictures from the real page; needs Linux
	@web/setup.sh pictures
	@$(BROWSER_TESTS) -- chromium/animation chromium/pictures_

.PHONY: nemesis
nemesis: setup-browsers build ## Inject random faults in a browser for an hour, then check linearizability (NEMESIS_SECONDS, NEMESIS_SEED)
	@NEMESIS_SECONDS=$${NEMESIS_SECONDS:-3600} CASE_SECONDS=$$(( $${NEMESIS_SECONDS:-3600} + 900 )) \
	  $(BROWSER_TESTS) -- nemesis

# A seed often waits, so more of them run at once than other cases do.
.PHONY: monkey
monkey: ## Press buttons at random in real tabs, and check what the page says (MONKEY_SEEDS=200, MONKEY_SEED=17: one)
	@[ -n "$${TABRAFT_DIST:-}" ] || $(MAKE) setup-browsers build
	@MONKEY_SEEDS=$(or $(MONKEY_SEEDS),$(if $(MONKEY_SEED),1,200)) $(BROWSER_TESTS) -- --jobs 4 monkey

# The images are mounted in a namespace of their own, so that none stays mounted even after Ctrl-C.
.PHONY: power-cuts
power-cuts: ## Cut the power under Chromium and Firefox, and check that no write is lost; needs Linux and root (CUTS=30)
	@[ "$$(uname -s) $$(id -u)" = "Linux 0" ] || { echo "make power-cuts needs Linux and root, because it mounts disk images."; exit 1; }
	@{ command -v mkfs.ext4 && losetup --find && unshare --mount true; } >/dev/null || \
	  { echo "make power-cuts needs mkfs.ext4, a free loop device and the right to mount it."; exit 1; }
	@[ -n "$${TABRAFT_DIST:-}" ] || $(MAKE) setup-browsers build
	@CUTS=$${CUTS:-30} CASE_SECONDS=$$(( $${CUTS:-30} * 120 + 900 )) unshare --mount $(BROWSER_TESTS) -- power_cuts

.PHONY: room-nemesis
room-nemesis: setup-browsers build ## Kill, freeze and cut off five browsers of a room and its server for ten minutes (ROOM_SECONDS, ROOM_SEED)
	@cargo build --quiet
	@ROOM_SECONDS=$${ROOM_SECONDS:-600} CASE_SECONDS=$$(( $${ROOM_SECONDS:-600} + 900 )) $(BROWSER_TESTS) -- room_faults

# These flags make stable Rust produce what libFuzzer needs. The inputs that a fuzzer finds stay in
# target/fuzz/<target>. After a failure, it prints the input's file name: copy that file to
# tests/fuzz/corpus/<target>.
FUZZ_TARGETS := wal snapshot envelope backup parameters repeat history trace
FUZZ_HOST = $(shell rustc -vV | sed -n 's/^host: //p')
FUZZ_FLAGS := --cfg fuzzing -Ccodegen-units=1 -Cpasses=sancov-module \
  $(addprefix -Cllvm-args=-sanitizer-coverage-,level=4 inline-8bit-counters pc-table trace-compares)
FUZZ_DIR := $(or $(CARGO_TARGET_DIR),$(CURDIR)/target)/fuzz
.PHONY: fuzz
fuzz: setup-rust ## Fuzz everything that reads bytes from outside (FUZZ_SECONDS=60 per target, FUZZ_TARGETS=wal)
	@cd tests/fuzz && RUSTFLAGS="$(FUZZ_FLAGS)" cargo build --release --target $(FUZZ_HOST) --target-dir $(FUZZ_DIR)
	@for target in $(FUZZ_TARGETS); do \
	  mkdir -p $(FUZZ_DIR)/$$target; \
	  echo "== $$target"; \
	  $(FUZZ_DIR)/$(FUZZ_HOST)/release/$$target -max_total_time=$${FUZZ_SECONDS:-60} -max_len=4096 \
	    -print_final_stats=1 -verbosity=0 -artifact_prefix=$(FUZZ_DIR)/$$target- \
	    $(FUZZ_DIR)/$$target tests/fuzz/corpus/$$target; \
	done

# Optimized like a release, but faster to build. The etcd client must be fast, because it is part of the
# measurement.
.PHONY: bench
bench: ## Measure tabraft, the limit of the browser and etcd (QUICK=1, PARTS="limit failover", PARTS=grid)
	@web/setup.sh bench
	@[ -n "$${TABRAFT_DIST:-}" ] || $(MAKE) build
	@trunk build --dist target/page
	@TABRAFT_DIST="$${TABRAFT_DIST:-$(CURDIR)/dist}" cargo run --profile measure -p tabraft-bench -- $(if $(QUICK),--quick) $(PARTS)

.PHONY: bench-core
bench-core: setup-rust ## Measure the parts of the core natively
	@cargo bench -p tabraft-bench-core
