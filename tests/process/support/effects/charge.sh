#!/usr/bin/env bash
# Charges the order at the URL on standard input, and ends as the bank's status dictates. The SDKs'
# drivers do the same in the step type ledger.post.
set -eu

fail() {
    echo "$1"
    exit 1
}

read -r input || true
[[ $input =~ http://([0-9.]+):([0-9]+)([^\"]+) ]]
exec 4<>"/dev/tcp/${BASH_REMATCH[1]}/${BASH_REMATCH[2]}"
printf 'POST %s HTTP/1.1\r\nIdempotency-Key: %s\r\n\r\n' "${BASH_REMATCH[3]}" \
    "$PAWL_IDEMPOTENCY_KEY" >&4
read -r _ status _ <&4

case $status in
201) echo '{}' ;;
202) echo 'not JSON' ;;
203) fail '{"effect": "done"}' ;;
402) fail '{"status": 402, "effect": "none", "final": true}' ;;
403) fail '{"status": 403, "effect": "none", "retryable": true}' ;;
409) fail '{"status": 409, "effect": "unknown", "retryable": true}' ;;
599) kill -KILL $$ ;;
*) fail '{"id": 17}' ;;
esac
