#!/usr/bin/env bash
# Mocks cargo and the scripts of .ci for conformance_parts.rs. TESTS lists the conformance tests;
# FAIL and SKIP each name one of them.
case "$*" in
*"conformance -- --list") for name in $TESTS; do echo "$name: test"; done ;;
# The lines of the script match each of its filters.
*--list) sed 's/$/: test/' .ci/conformance ;;
*--exact*)
    for name in "$@"; do
        [[ $name != *::* ]] || echo "ran $name"
        [ "$name" != "${SKIP:-}" ] || echo "skipped $name" >>"$HASHSLOT_REPORT"
        [ "$name" != "${FAIL:-}" ] || exit 1
    done
    ;;
esac
