"""A Python worker with the real OpenTelemetry SDK. It runs in build/tools/otel.

The first attempt of each step fails. A step waits while the file named by `hold` exists.
"""
import os
import time

from opentelemetry import propagate
from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace import _sampling_experimental as sampling
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from pawl import StepError, Worker

ratio = os.environ.get('RATIO')
provider = TracerProvider(sampler=ratio and sampling.composite_sampler(
    sampling.composable_traceid_ratio_based(float(ratio))))
provider.add_span_processor(SimpleSpanProcessor(OTLPSpanExporter()))
tracer = provider.get_tracer('worker')
worker = Worker(concurrency=32)


@worker.step('traced')
def traced(step):
    parent = propagate.extract({'traceparent': step.traceparent})
    with tracer.start_as_current_span('handle', parent, attributes={'attempt': step.attempt}):
        while step.attempt > 1 and os.path.exists(step.input.get('hold') or ''):
            time.sleep(0.05)
    if step.attempt == 1:
        raise StepError('not yet', type='communication', status=503)
    return step.input


worker.run()
