# shellcheck shell=bash
# Sourced by .ci/tests and .ci/conformance: runs the phases, and prints the report at the end.

# Each phase, skip and retry appends a line to this file, and each test its duration.
HASHSLOT_REPORT="$(mktemp)"
export HASHSLOT_REPORT
trap 'rm -f "$HASHSLOT_REPORT"' EXIT

# minutes SECONDS
minutes() {
    printf '%d:%02d' $(($1 / 60)) $(($1 % 60))
}

# phase NAME COMMAND...: a failure is recorded, and the next phase still runs.
phase() {
    local begun=$SECONDS result=ok
    printf '\n[%s] %s\n' "$(minutes $SECONDS)" "$1"
    "${@:2}" || result=FAILED
    printf 'phase %-6s %6s  %s\n' "$result" "$(minutes $((SECONDS - begun)))" "$1" >>"$HASHSLOT_REPORT"
}

# count KIND: prints the number of skips or retries, and each of them.
count() {
    echo "$1: $(grep -c "^$1 " "$HASHSLOT_REPORT" || true)"
    sed -n "s/^$1 /  /p" "$HASHSLOT_REPORT" | sort
}

# report KIND...: fails if a phase failed.
report() {
    local kind
    echo
    sed -n 's/^phase //p' "$HASHSLOT_REPORT"
    echo "total  $(printf '%6s' "$(minutes $SECONDS)")"
    for kind in "$@"; do count "$kind"; done
    ! grep -q '^phase FAILED' "$HASHSLOT_REPORT"
}
