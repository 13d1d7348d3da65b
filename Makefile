# Everything that one does with this repository. Longer work is done by the scripts in .ci/.

# For `make run`: what to hand to `hashslot serve`, such as ARGS="--no-open --port 9000".
ARGS ?=
# For `make bench`: what to measure, such as PARTS="clients groups"; everything if it is empty.
PARTS ?=

# For `make clients`: further clients, such as CLIENTS='"Jedis 6=java -cp jedis.jar:. Steady"'.
CLIENTS ?=

.PHONY: help run build test site package bench clients soak fuzz fmt lint

help: ## What can be made
	@grep -E '^[a-z]+:.*##' Makefile | sed -E 's/:[^#]*## /\t/' | expand -t 8

run: build ## Build the lab, serve it, and open it in the browser
	cargo run -p hashslot -- serve $(ARGS)

build: ## Build the lab and the program, without starting it
	.ci/lab
	cargo build -p hashslot

test: ## Run all tests, in a real browser, against a real server and in containers too
	.ci/tests

site: ## Write the lab as static files to target/site
	.ci/setup build
	.ci/site

package: ## Make what people install into target/packages, and try each
	.ci/setup test
	.ci/docker .ci/package

bench: site ## Measure speed and size, into target/bench.json
	cargo run --release -p hashslot-tests --features tools --bin bench -- $(PARTS)

clients: ## Watch client libraries in ten situations, and write the table of docs/clients.md
	.ci/setup judges
	cargo run -p hashslot-tests --features tools --bin clients -- $(CLIENTS)

soak: ## Run the seeded tests with ten times as many seeds, more beside the real server, and the fuzzer
	HASHSLOT_SEEDS=10000 HASHSLOT_TRIALS=40 HASHSLOT_CALLS=1000000 HASHSLOT_SCRIPTS=1000 \
	    cargo test --release -p hashslot-tests
	.ci/fuzz 600

fuzz: ## Feed random bytes to the RESP input, commands, dumps, the interface and record files, ten minutes each
	.ci/fuzz 600

fmt: ## Format all code
	cargo fmt --all

lint: ## Check format, style and types of all code
	.ci/setup test
	.ci/lint
