#!/bin/sh
# A worker for steps of the type "greet". It needs curl, jq, PAWL_URL and PAWL_TOKEN.
worker=$PAWL_URL/v1/namespaces/default/workers/$(cat /proc/sys/kernel/random/uuid)
sequence=0
post() { curl -fsS -m 8 -H "Authorization: Bearer $PAWL_TOKEN" --json @- "$worker/$1"; }
trap 'stopping=1' INT TERM

until [ "$stopping" ]; do
    sequence=$((sequence + 1))
    response=$(jq -n --argjson sequence "$sequence" \
        '{$sequence, types: ["greet"], slots: 1, waitMs: 2000, program: "greeter"}' |
        post poll) || { sleep 1; continue; }
    # The work: this filter turns each step's input into its output.
    reports=$(printf %s "$response" | jq -c '{reports: [.steps[] | {fence, run, step,
        outcome: "completed", output: {greeting: "Hello, \(.input.name)!"}}]}')
    # The next poll lists no held fences, so every report needs its result first.
    until [ "$reports" = '{"reports":[]}' ] || printf %s "$reports" | post reports |
        jq -en 'all(input.results[]; .retryable | not)' >/dev/null 2>&1; do sleep 1; done
done
echo "{\"sequence\": $((sequence + 1)), \"started\": []}" | post leave
