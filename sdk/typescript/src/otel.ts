/** The entry point `pawl-sdk/otel`. It needs the package `@opentelemetry/api`. */
import {
  context,
  isSpanContextValid,
  type Span,
  SpanKind,
  SpanStatusCode,
  trace,
  type Tracer,
  type TracerProvider,
} from '@opentelemetry/api';

import type { Call, ClientMiddleware } from './caller.js';
import { messageOf, nameOf, PawlError, StepError } from './errors.js';
import { VERSION } from './version.js';
import type { Middleware, Step } from './worker/step.js';

export interface TracingOptions {
  /** Default: the global provider. */
  tracerProvider?: TracerProvider;
}

function errorType(error: unknown): string {
  if (error instanceof StepError) return error.type;
  return error instanceof PawlError ? error.code : nameOf(error);
}

async function record(span: Span, next: () => Promise<unknown>): Promise<unknown> {
  try {
    return await next();
  } catch (error) {
    span.setAttribute('error.type', errorType(error));
    span.setStatus({ code: SpanStatusCode.ERROR, message: messageOf(error) });
    span.recordException((error as Error | undefined)?.stack ? (error as Error) : messageOf(error));
    throw error;
  } finally {
    span.end();
  }
}

function traceStep(tracer: Tracer, step: Step, next: () => Promise<unknown>): Promise<unknown> {
  const [, traceId = '', spanId = '', flags = '0'] = step.traceparent?.split('-') ?? [];
  const attempt = { traceId, spanId, traceFlags: parseInt(flags, 16), isRemote: true };
  const attributes = {
    'pawl.namespace': step.namespace,
    'pawl.workflow.id': step.workflowId,
    'pawl.run': step.run,
    'pawl.step.type': step.type,
    'pawl.attempt': step.attempt,
  };
  const parent = trace.setSpanContext(context.active(), attempt);
  const options = { kind: SpanKind.CONSUMER, attributes };
  return tracer.startActiveSpan(`execute ${step.type}`, options, parent, (span) =>
    record(span, next),
  );
}

function traceCall(tracer: Tracer, call: Call, next: () => Promise<unknown>): Promise<unknown> {
  const attributes = { 'pawl.namespace': call.namespace, 'pawl.operation': call.operation };
  const options = { kind: SpanKind.CLIENT, attributes };
  return tracer.startActiveSpan(`pawl ${call.operation}`, options, (span) => {
    const own = span.spanContext();
    const hasOne = Object.keys(call.headers).some((name) => name.toLowerCase() === 'traceparent');
    if (!hasOne && isSpanContextValid(own)) {
      call.headers.traceparent = `00-${own.traceId}-${own.spanId}-0${own.traceFlags & 1}`;
    }
    return record(span, next);
  });
}

/**
 * Returns middleware for a worker or a client. Each step runs in a span under the span of its
 * attempt in the trace of the run. Each call runs in a span, which it sends as its `traceparent`.
 */
export function tracing(options: TracingOptions = {}): Middleware & ClientMiddleware {
  const tracer = (options.tracerProvider ?? trace).getTracer('pawl', VERSION);
  const middleware = (subject: Step | Call, next: () => Promise<unknown>): Promise<unknown> =>
    'operation' in subject ? traceCall(tracer, subject, next) : traceStep(tracer, subject, next);
  return middleware as Middleware & ClientMiddleware;
}
