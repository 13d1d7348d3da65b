# shellcheck shell=bash
# Sourced by .ci/tests and .ci/conformance: runs the phases, and prints the report at the end.

# The tests append a line to this file for each skip and each retry.
HASHSLOT_REPORT="$(mktemp)"
export HASHSLOT_REPORT
trap 'rm -f "$HASHSLOT_REPORT"' EXIT
phases=()
failures=0

# minutes SECONDS
minutes() {
    printf '%d:%02d' $(($1 / 60)) $(($1 % 60))
}

# phase NAME COMMAND...: a failure is recorded, and the next phase still runs.
phase() {
    local begun=$SECONDS result=ok
    printf '\n[%s] %s\n' "$(minutes $SECONDS)" "$1"
    "${@:2}" || { result=FAILED; failures=$((failures + 1)); }
    phases+=("$(printf '%-6s %6s  %s' "$result" "$(minutes $((SECONDS - begun)))" "$1")")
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
    printf '%s\n' "${phases[@]}"
    echo "total  $(printf '%6s' "$(minutes $SECONDS)")"
    for kind in "$@"; do count "$kind"; done
    [ "$failures" = 0 ]
}
