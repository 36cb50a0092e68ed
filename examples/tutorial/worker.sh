#!/bin/sh
# Serves every step type of the tutorial: the result of a step is its input.
input=$(cat)
if [ "$PAWL_TYPE" = ship ] && [ "$(printf %s "$input" | pawl expr .address)" = null ]; then
    echo 'the order has no address' >&2
    exit 65 # invalid input: the step is not retried
fi
echo "$PAWL_WORKFLOW_ID: $PAWL_TYPE $input" >&2
printf '%s\n' "$input"
