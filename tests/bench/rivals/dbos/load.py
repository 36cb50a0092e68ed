"""Keeps three-step DBOS workflows open, each on a thread, and prints their rate and latency.

Usage: load.py DATABASE_URL CONCURRENCY SECONDS < DOCUMENTS
"""

import itertools
import json
import os
import sys
import threading
import time
import traceback

from dbos import DBOS

WARM_UP_SECONDS = 3
url, concurrency, seconds = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
documents = itertools.cycle(json.load(sys.stdin))
latencies = []
DBOS(config={'name': 'bench', 'system_database_url': url})


@DBOS.step()
def advance(data):
    return data | {'stage': data['stage'] + 1}


@DBOS.workflow()
def steps(data):
    return advance(advance(advance(data)))


def repeat():
    try:
        for document in documents:
            begin = time.monotonic()
            assert steps(document['data']) == document['data'] | {'stage': 3}
            latencies.append(time.monotonic() - begin)
    except Exception:
        traceback.print_exc()
        os._exit(1)


DBOS.launch()
for _ in range(concurrency):
    threading.Thread(target=repeat, daemon=True).start()
time.sleep(WARM_UP_SECONDS)
first, start, cpu = len(latencies), time.monotonic(), time.process_time()
time.sleep(seconds)
counted = sorted(latencies[first:])
print(json.dumps({
    'steps_per_s': round(3 * len(counted) / (time.monotonic() - start)),
    'p50_ms': round(1000 * counted[len(counted) // 2], 1),
    'p99_ms': round(1000 * counted[len(counted) * 99 // 100], 1),
    'application_us_per_step': round(1e6 * (time.process_time() - cpu) / (3 * len(counted))),
}), flush=True)
os._exit(0)
