"""Waits until the disk has recovered from the benchmark's own clean-up.

A virtual machine can return freed memory to its host in batches, and its disk stands still during
each. After gigabytes of page cache have been dropped, that can delay any program's sync by 100 ms
every two seconds, for 20 seconds. A client would report that as a pause of the cluster.
"""

import os
import tempfile
import time
from pathlib import Path

SLOW_SYNC_SECONDS = 0.015
CALM_SECONDS = 5
WAIT_SECONDS_PER_GB = 10
INTERVAL_SECONDS = 0.005


def await_calm_disk(directory: Path, freed_gb: float) -> None:
    """Returns once no sync has been slow for a while, or the clean-up cannot be the cause."""
    calm_since = time.monotonic()
    deadline = calm_since + WAIT_SECONDS_PER_GB * freed_gb

    with tempfile.TemporaryFile(dir=directory) as file:
        while (begin := time.monotonic()) < min(calm_since + CALM_SECONDS, deadline):
            os.pwrite(file.fileno(), b'x', 0)
            os.fdatasync(file.fileno())
            if (end := time.monotonic()) - begin > SLOW_SYNC_SECONDS:
                calm_since = end
            time.sleep(INTERVAL_SECONDS)
