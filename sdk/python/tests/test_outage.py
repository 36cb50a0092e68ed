"""A worker with a function starts and stops while the cluster is unreachable."""
import asyncio
import socket
import subprocess
import sys
import threading

import httpx
import pytest

import pawl

SERVICE = """
import asyncio, signal, sys, pawl

@pawl.function("echo", "1.0.0")
async def echo(ctx, value):
    return value

worker = pawl.Worker(sys.argv[1], token="unused", workflows=[echo], start_timeout=0.01)

async def lifespan():
    async with worker:
        print(worker.state)
    print(worker.state)

    asyncio.get_running_loop().call_soon(signal.raise_signal, signal.SIGTERM)
    await worker.run_async()
    print(worker.state)

asyncio.run(lifespan())
"""


@pawl.function("echo", "1.0.0")
async def echo(ctx, value):
    return value


class Outage(httpx.HTTPTransport):
    """Holds all requests until `end` is set."""

    def __init__(self):
        super().__init__()
        self.end = threading.Event()

    def handle_request(self, request):
        self.end.wait()
        return super().handle_request(request)

    def worker(self, **options):
        return pawl.Worker(workflows=[echo], http_client=httpx.Client(transport=self), **options)


def test_the_deployment_continues_in_the_background(client, wait_until):
    outage = Outage()
    with outage.worker(start_timeout=0) as worker:
        assert worker.state == "starting"
        outage.end.set()
        wait_until(lambda: worker.state == "serving")
        assert client.execute(echo, 7) == 7


def test_a_rejection_fails_the_start_or_else_the_worker(client, wait_until):
    outage, states = Outage(), []
    with pytest.raises(pawl.PawlError, match="UNAUTHENTICATED"):
        with outage.worker(start_timeout=0, token="wrong") as worker:
            outage.end.set()
            wait_until(lambda: worker.error)
            states.append(worker.state)

    with pytest.raises(pawl.PawlError, match="UNAUTHENTICATED"):
        with outage.worker(start_timeout=600, token="wrong") as worker:
            states.append(worker.state)
    assert states == ["failed"]


def test_without_the_option_the_start_waits_and_names_it(monkeypatch, caplog, wait_until):
    def unreachable(*_arguments, **_options):
        raise pawl.PawlError("no gateway answers", code="UNAVAILABLE", retryable=True)

    monkeypatch.setattr("pawl._function.registry.Registry.deploy", unreachable)
    worker = pawl.Worker("http://unused.invalid", token="unused", workflows=[echo])

    async def main():
        start = asyncio.create_task(worker.__aenter__())
        await asyncio.to_thread(wait_until, lambda: "pass start_timeout" in caplog.text)
        assert (start.done(), worker.state, worker.error.code) == (False, "starting", "UNAVAILABLE")

    asyncio.run(main())  # cancels the start
    wait_until(lambda: worker.state == "stopped")


def test_a_process_exits_while_its_requests_have_no_answer():
    with socket.create_server(("127.0.0.1", 0)) as silent:
        words = [sys.executable, "-c", SERVICE, f"http://127.0.0.1:{silent.getsockname()[1]}"]
        done = subprocess.run(words, env={"PYTHONPATH": f"{pawl.__path__[0]}/.."}, text=True,
                              capture_output=True, timeout=200, check=True)

    assert done.stdout.split() == ["starting", "stopped", "stopped"]
