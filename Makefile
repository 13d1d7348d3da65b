# Everything that one does with this repository. Longer work is done by the scripts in .ci/.

# For `make run` and `make watch`: options of `hashslot serve`, such as ARGS="--no-open --port 9000".
ARGS ?=
# For `make test`: the areas to test, such as PARTS="lessons docs"; if empty, the core.
# For `make bench`: what to measure, such as PARTS="clients groups"; everything if it is empty.
# For `make conformance`: what to check, such as PARTS="replay fuzz"; if empty, all that has not passed.
PARTS ?=
# For `make clients`: further clients, such as CLIENTS='"Jedis 6=java -cp jedis.jar:. Steady"'.
CLIENTS ?=

# The folder into which cargo installs programs.
BIN = $(or $(CARGO_INSTALL_ROOT),$(CARGO_HOME),$(HOME)/.cargo)/bin

.PHONY: help run watch build quick-install install test conformance app site translations pictures package bench clients soak fuzz fmt lint

help: ## List these targets
	@grep -E '^[a-z-]+:.*##' Makefile | sed -E 's/:[^#]*## /\t/' | expand -t 15

run: ## Open the lab in the browser, and build it meanwhile
	@.ci/setup build
	@[ -e target/quick-site/index.html ] || echo "The front page opens in about a minute, and shows the progress of the rest."
	cargo run --package xtask -- run $(ARGS)

watch: ## The same, and update the page whenever a lesson, a style sheet or its code changes
	@.ci/setup build
	cargo run --package xtask -- watch $(ARGS)

build: app ## Build the page and the program, without starting it
	cargo build --bin hashslot

# It reuses what `make run` and `make test` have compiled. `cargo install` would not, because it
# selects other features of the libraries.
quick-install: ## Install a less optimised program, with the page of `make run`, in a few minutes
	@.ci/setup build
	cargo xtask site --quick
	HASHSLOT_SITE="$(CURDIR)/target/quick-site" cargo build --bin hashslot
	mkdir -p "$(BIN)"
	install "$${CARGO_TARGET_DIR:-target}/debug/hashslot" "$(BIN)"

install: app ## Install the optimised program, with its page, into cargo's bin folder
	cargo install --locked --force --path cli

test: ## Run the tests of the core, which need only Rust; PARTS selects areas
	.ci/tests $(PARTS)

conformance: ## Check against real clusters in real time, and try the packages; needs an idle machine
	.ci/conformance $(PARTS)

# The small web app, which the program embeds.
app:
	.ci/setup build
	cargo xtask site

site: app ## Write the lab, the answers and the lessons to read as static files to target/site
	cargo xtask pages

translations: ## Update the PO files from the English source, and list what is missing, stale or wrong
	cargo run --quiet --bin translations

pictures: build ## Retake the pictures of the README, the docs and the course page
	.ci/setup test
	npm install --silent --no-fund --no-audit --ignore-scripts --save-exact \
	    --prefix .tools/pictures playwright-core@1.66.1 sharp@0.35.6
	node .ci/pictures/main.mjs

package: ## Write the packages to target/packages, and try each
	.ci/setup containers
	.ci/docker .ci/package

bench: app ## Measure speed and size, into target/bench.json
	cargo run --release -p hashslot-tests --features tools --bin bench -- $(PARTS)

clients: ## Take client libraries through the drill, and write the table of docs/test-clients.md
	.ci/setup conformance
	cargo run -p hashslot-tests --features tools --bin clients -- $(CLIENTS)

soak: ## Run all tiers with many more seeds, calls, trials and scripts; takes hours
	HASHSLOT_SEEDS=10000 HASHSLOT_CALLS=1000000 HASHSLOT_SCRIPTS=1000 .ci/tests
	HASHSLOT_SEEDS=10000 HASHSLOT_CALLS=1000000 HASHSLOT_SCRIPTS=1000 .ci/tests e2e
	HASHSLOT_SEEDS=10000 HASHSLOT_CALLS=1000000 HASHSLOT_SCRIPTS=1000 HASHSLOT_TRIALS=40 \
	    .ci/conformance servers
	.ci/fuzz 600

fuzz: ## Feed random bytes to the RESP input, commands, dumps, the interface, record files, guides and the doctor, ten minutes each
	.ci/fuzz 600

fmt: ## Format all code
	cargo fmt --all

lint: ## Check format, style and types of all code, and the licences of the dependencies
	.ci/setup lint
	.ci/lint
