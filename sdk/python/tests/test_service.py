"""Middleware, tracing, log fields, failure details, and a worker on the application's loop."""
import asyncio
import contextvars
import logging
import os
import signal

import pytest
from opentelemetry import trace
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter

import pawl
from pawl import AsyncClient, PawlError, StepError, Worker, WorkflowFailed
from pawl._problems import problem


@pytest.fixture(params=["def", "async def"])
def serve(request, deploy):
    """Registers a function as the handler of the definition `work`, in both ways."""
    def serve(worker, function):
        async def coroutine(step):
            await asyncio.sleep(0)
            return function(step)
        worker.step("work")(function if request.param == "def" else coroutine)
        deploy("work")
        return worker
    return serve


def test_middleware(client, serve):
    worker, tenant = Worker(concurrency=1), contextvars.ContextVar("tenant", default=None)

    @worker.use
    def observe(step):
        assert tenant.get() is None
        tenant.set(step.workflow_id)
        yield

    @worker.use
    def translate(step):
        if step.input == "cached":
            return "from the cache"
        step.input = step.input.upper()
        try:
            yield
        except KeyError as error:
            raise StepError("unknown", type="https://example.com/unknown") from error

    with serve(worker, lambda step: [{"A": 1}[step.input], tenant.get()]):
        assert client.execute("work", "a", id="one") == [1, "one"]
        assert client.execute("work", "cached") == "from the cache"
        with pytest.raises(WorkflowFailed) as failure:
            client.execute("work", "b")
        with pytest.raises(RuntimeError, match="running worker"):
            worker.use(observe)
    assert failure.value.problem["detail"] == "unknown"


def test_middleware_must_be_a_generator_function():
    async def asynchronous(step):
        yield

    for wrong in (asynchronous, lambda step, call_next: call_next()):
        with pytest.raises(TypeError, match="yields once"):
            Worker().use(wrong)


def test_tracing(client, serve):
    exporter, provider = InMemorySpanExporter(), TracerProvider()
    provider.add_span_processor(SimpleSpanProcessor(exporter))
    tracer, worker, parents, sent = provider.get_tracer("test"), Worker(), [], []

    def work(step):
        parents.append(step.traceparent)
        with tracer.start_as_current_span("inside"):
            raise StepError("declined", type="https://example.com/declined")

    def note(call):
        sent.append(call.headers["traceparent"])
        yield

    serve(worker, work).use(pawl.otel.tracing(provider))
    client.use(pawl.otel.tracing(provider))
    client.use(note)
    with worker, tracer.start_as_current_span("caller"):
        workflow = client.start("work", id="one")
        with pytest.raises(WorkflowFailed):
            workflow.result()
    spans = {span.name: span for span in exporter.get_finished_spans()}

    step, start = spans["execute work"], spans["pawl start"]
    assert parents == [f"00-{workflow.run.replace('-', '')}-{step.parent.span_id:016x}-01"]
    assert spans["inside"].parent.span_id == step.context.span_id
    assert (step.kind, step.status.status_code) == (trace.SpanKind.CONSUMER, trace.StatusCode.ERROR)
    assert dict(step.attributes) == {
        "pawl.namespace": client.namespace, "pawl.workflow.id": "one", "pawl.run": workflow.run,
        "pawl.step.type": "work", "pawl.attempt": 1, "error.type": "https://example.com/declined"}
    assert (start.kind, start.parent) == (trace.SpanKind.CLIENT, spans["caller"].context)
    assert f"{start.context.span_id:016x}" in sent[0]
    assert spans["pawl result"].attributes["error.type"] == "WORKFLOW_FAILED"
    client.start("work", traceparent=parents[0])
    assert sent[-1] == parents[0]


def test_log_fields(client, serve, caplog):
    logger = logging.getLogger("service")
    logger.addFilter(pawl.add_log_fields)

    def work(step):
        logger.warning("working")
        raise StepError("declined")

    with serve(Worker(), work), pytest.raises(WorkflowFailed):
        client.execute("work", id="one")
    fields = [(line.name, line.workflowId, line.stepType, line.attempt) for line in caplog.records]
    assert fields == [("service", "one", "work", 1), ("pawl", "one", "work", 1)]
    assert pawl.log_fields() == {}


def test_the_detail_of_a_failure_is_bounded():
    def descend(depth):
        if depth:
            descend(depth - 1)
        try:
            raise ExceptionGroup("several", [KeyError(f"k{i}" * 999) for i in range(30)])
        except ExceptionGroup:
            raise ValueError("m" * 9999)  # noqa: B904

    with pytest.raises(ValueError) as failure:
        descend(100)
    message, *lines = problem(failure.value)["detail"].splitlines()
    assert message == "m" * 2048
    assert lines[0].startswith("Caused by: ExceptionGroup: several")
    assert [len(line) for line in lines[1:9]] == [256] * 7 + [0]
    assert [line.rpartition(" ")[2] for line in lines[10:]] == ["descend"] * 20

    cyclic = OSError("again")
    cyclic.__cause__ = cyclic
    assert "Caused by" not in problem(cyclic)["detail"]


def test_an_application_that_cancels_its_tasks(client, deploy, monkeypatch):
    deploy("work")
    worker, attempts = Worker(), []

    async def main():
        tasks = asyncio.Queue()

        @worker.step("work")
        async def work(step):
            attempts.append(step.attempt)
            tasks.put_nowait(asyncio.current_task())
            await asyncio.Event().wait()

        async def cancel_the_handler():
            task = await tasks.get()
            task.cancel()
            await asyncio.wait([task])

        monkeypatch.setattr("pawl._handlers._STOP_DELAY_MAX", 3600)
        async with AsyncClient() as own:
            async with worker:
                workflow = await own.start("work")
                await cancel_the_handler()
            assert (await workflow.show())["status"] != "faulted"

            monkeypatch.setattr("pawl._handlers._STOP_DELAY_MAX", 0)
            async with worker:
                await cancel_the_handler()
                with pytest.raises(WorkflowFailed, match="CancelledError"):
                    await workflow.result()

    asyncio.run(main())
    assert attempts == [1, 1]


def test_a_worker_that_cannot_start(client, monkeypatch, tmp_path, wait_until):
    token, worker = os.environ["PAWL_TOKEN"], Worker()
    worker.step("work")(lambda step: None)
    monkeypatch.delenv("PAWL_TOKEN")
    monkeypatch.setenv("PAWL_TOKEN_FILE", str(tmp_path / "token"))
    with pytest.raises(ValueError, match="PAWL_TOKEN_FILE") as failure:
        worker.run()
    assert (worker.state, worker.error) == ("failed", failure.value)

    (tmp_path / "token").write_text(token)
    with worker:
        wait_until(lambda: worker.state != "starting")
        assert (worker.state, worker.error) == ("serving", None)


def test_a_worker_on_the_applications_loop(client, deploy):
    deploy("work")
    worker, rejected = Worker(), Worker(token="wrong")
    rejected.step("work")(lambda step: None)

    async def main():
        loop, handlers = asyncio.get_running_loop(), signal.getsignal(signal.SIGTERM)
        has_started = asyncio.Event()

        @worker.step("work")
        async def work(step):
            has_started.set()
            while worker.state != "draining":
                await asyncio.sleep(0.01)
            return asyncio.get_running_loop() is loop

        async with AsyncClient() as own:
            async with worker:
                workflow = await own.start("work")
                await has_started.wait()
                assert (worker.state, signal.getsignal(signal.SIGTERM)) == ("serving", handlers)
            assert (worker.state, await workflow.result()) == ("stopped", True)

        with pytest.raises(PawlError, match="UNAUTHENTICATED"):
            async with rejected:
                while rejected.state != "failed":
                    await asyncio.sleep(0.01)
        assert rejected.error.code == "UNAUTHENTICATED"

    asyncio.run(main())
