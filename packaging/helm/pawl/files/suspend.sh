#!/usr/bin/env bash
# Suspends the retention of each NAMESPACE=AGE of ARCHIVE_AFTER. The cluster may still be starting.
set -u
read -ra pairs <<<"$ARCHIVE_AFTER"

while true; do
    status=0
    for pair in "${pairs[@]}"; do
        pawl retention suspend -n "${pair%=*}" || status=1
    done

    ((status != 0)) || exit 0
    sleep 2
done
