#!/bin/sh
# Runs two orders through the worker, on a temporary cluster. Usage: sh test_order.sh WORKER
set -eu
[ -n "${PAWL_TEST_CONNECTION:-}" ] || exec pawl dev pawl.yaml --no-workers -- sh "$0" "$@"
export PAWL_CONNECTION="$PAWL_TEST_CONNECTION"

log=$(mktemp)
"$1" 2>"$log" &
worker=$!
trap 'kill $worker 2>/dev/null || true; cat "$log"; rm "$log"' EXIT

echo 'An order ships.'
pawl wf start order -i '{"item": "book", "amount": 20, "address": "1 Main St"}' --wait |
    grep '{"shippedTo":"1 Main St"}'

echo 'The bank has seen only one key, so it has charged once.'
[ "$(grep '^bank:' "$log" | sort -u | wc -l)" -eq 1 ]

echo 'Shipping needs an address.'
pawl wf start order -i '{"item": "book", "amount": 20}' --wait 2>&1 | grep 'no address'

echo 'The worker stops cleanly.'
kill "$worker"
wait "$worker"
worker=
