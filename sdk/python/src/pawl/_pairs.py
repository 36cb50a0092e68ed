"""A report and the next poll in one request to the route `calls`. There is no I/O here.

A worker that runs one quick step after another spends most of its time on the two requests of each
step. It therefore holds back the poll until the step has finished, and sends both as a pair:

    poll -> step 1;  (report 1, poll) -> step 2;  (report 2, poll) -> nothing;  poll

A pair never decides what an error means. A part without a valid answer counts as a lost response,
and the ordinary request that follows meets the error again.
"""

import contextlib
from typing import Any

from pawl._gateways import Request
from pawl._responses import STREAM_TYPE, Form
from pawl._values import parse

QUICK_STEP_SECONDS = 0.002
QUICK_STEPS_MIN = 8  # in a row, so that a worker with slow handlers delays no poll
REPORT_BYTES_MAX = 32 << 10
# The report is acknowledged only with the whole response, so a proxy may buffer it.
POLL_WAIT_SECONDS = 0.05
PAUSE_SECONDS = 60.0  # without pairs, after a poll has failed
POLL_HEADERS = {"Pawl-Large-Values": "true"}  # the worker fetches an input that a poll omits

_REPORT, _POLL = range(2)
_CALL = b'{"method":"POST","path":"workers/%b/%b","body":%b}'


class Pair:
    def __init__(self, worker_path: str, report: bytes, poll: bytes) -> None:
        # The URL names the namespace, by which a proxy may choose the cluster.
        namespace_path, _, worker = worker_path.rpartition("/workers/")
        body = b'{"calls":[%b,%b]}' % (
            _CALL % (worker.encode(), b"reports", b'{"reports":[%b]}' % report),
            _CALL % (worker.encode(), b"poll", poll),
        )
        headers = {"Accept": STREAM_TYPE, "Accept-Encoding": "identity"} | POLL_HEADERS
        self.request = Request("POST", f"{namespace_path}/calls", body, headers, lambda _: False)
        self._response = bytearray()

    def wants_more_after(self, chunk: bytes) -> bool:
        self._response += chunk
        return True

    def answers(self, report_form: Form, poll_form: Form) -> tuple[Any, Any]:
        """Return the answers to the report and to the poll. Either is None if it has failed."""
        forms, found = {_REPORT: report_form, _POLL: poll_form}, {}
        for text in filter(None, self._response.split(b"\n")):
            with contextlib.suppress(ValueError, RecursionError, LookupError, TypeError):
                line = parse(text)
                index, body = line["index"], line["body"]
                if line["status"] == 200 and isinstance(body, dict) and forms[index](body):
                    found[index] = body

        return found.get(_REPORT), found.get(_POLL)
