// Middleware, tracing and the test helpers.
import http from 'node:http';
import { createRequire } from 'node:module';

import { context, SpanKind, type SpanContext, SpanStatusCode, trace } from '@opentelemetry/api';
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';
import * as sdk from '@opentelemetry/sdk-trace';
import { expect, onTestFinished, test, vi } from 'vitest';

import { logFields, PawlError, StepError, Worker, WorkflowFailedError } from '../dist/index.js';
import { moveDefinition } from '../dist/node/move.js';
import { tracing } from '../dist/otel.js';
import { testNamespace } from '../dist/testing.js';

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

const logger = { warn: () => undefined };
const definition = (name: string, task: string) =>
  `{document: {dsl: '1.0.3', namespace: shop, name: ${name}, version: '1.0.0',
    metadata: {pawl: {defaults: standard}}}, do: [a: ${task}]}`;

function serve(worker: Worker): void {
  const running = worker.run({ signal: new AbortController().signal });
  onTestFinished(() => worker.stop().then(() => running));
}

test('two namespaces hold different definitions under one name', async () => {
  const outputs = [1, 2].map(async (value) => {
    const { client, deploy } = await testNamespace();
    const child = "{run: {workflow: {namespace: shop, name: child, version: '1.0.0'}}}";
    await deploy(definition('child', `{set: {value: ${value}, namespace: shop}}`));
    await deploy(definition('parent', child));
    return client.execute('parent');
  });
  expect(await Promise.all(outputs)).toEqual([1, 2].map((value) => ({ value, namespace: 'shop' })));
});

// HERE marks a namespace that moves, and `shop` one that stays.
test.each([
  `
# document: {namespace: shop}
document:
  title: One, {two}
  tags: {namespace: shop}

  namespace: 'HERE' # it's here
do:
  - child:
      run:
        workflow:
          input:
            namespace: shop
          namespace: HERE
  - other: {run: {workflow: {namespace: elsewhere}}}
  - flow:
      run: { workflow: { input: {a: '\${ .a } #1'}, # a comment
        namespace: HERE } }
  - data:
      set:
        workflow: {namespace: shop}
        document:
          namespace: shop`,
  '{"do":[{"a":{"run":{"workflow":{"namespace":"HERE"}}}}],"document":{"namespace":"HERE"}}',
  '\uFEFFdocument:\r\n  namespace: HERE\r\n',
  "---\ndocument: {dsl: '1.0.3', namespace: HERE}",
])('definition %# moves', (text) => {
  const moved = moveDefinition(text.replaceAll('HERE', 'shop'), 'test-1');
  expect(moved).toBe(text.replaceAll('HERE', 'test-1'));
});

test('middleware changes the input and the error, in a worker with an agent', async () => {
  const namespace = await testNamespace();
  await namespace.deploy(definition('half', '{call: half}'));
  const agent = new http.Agent({ keepAlive: true });
  const worker = new Worker({ ...namespace, agent, logger });
  worker.use((step, next) =>
    next({ ...step, input: Number(step.input) }).catch((error: Error) => {
      throw new StepError(error.message, { type: 'validation' });
    }),
  );
  worker.step<number>('half', ({ input, signal }) => {
    if (input % 2) throw new Error('odd');
    return [input / 2, signal.aborted, logFields().stepType];
  });
  serve(worker);
  expect(await namespace.client.execute('half', { input: '8' })).toEqual([4, false, 'half']);
  await expect(namespace.client.execute('half', { input: '7' })).rejects.toMatchObject({
    problem: { type: expect.stringMatching(/validation$/), detail: 'odd' },
  });
  expect(Object.keys({ ...agent.sockets, ...agent.freeSockets })).toHaveLength(1);
  expect(logFields()).toEqual({});
});

test('a step has a span under its attempt, and a call sends its own', async () => {
  const exporter = new sdk.InMemorySpanExporter();
  const spanProcessors = [new sdk.SimpleSpanProcessor({ exporter })];
  trace.setGlobalTracerProvider(new sdk.TracerProvider({ spanProcessors }));
  context.setGlobalContextManager(new AsyncLocalStorageContextManager());
  const header = (span?: SpanContext) => `00-${span?.traceId}-${span?.spanId}-01`;
  const finished = (name: string) => exporter.getFinishedSpans().find((span) => span.name === name);

  const namespace = await testNamespace();
  await namespace.deploy(definition('pay', '{call: charge}'));
  const worker = new Worker({ ...namespace, logger }).use(tracing());
  worker.step('charge', ({ traceparent: title }) => {
    const current = header(trace.getActiveSpan()?.spanContext());
    throw new StepError(current, { type: 'validation', title });
  });
  serve(worker);
  const sent: unknown[] = [];
  const client = namespace.client.use(tracing()).use((call, next) => {
    sent.push(call.headers.traceparent);
    return next();
  });
  const caller = trace.getTracer('test').startSpan('caller');
  const { problem, response } = await context
    .with(trace.setSpan(context.active(), caller), () => client.execute('pay', { id: 'order' }))
    .catch((error) => error);

  const [step, call] = [finished('execute charge'), finished('pawl execute')];
  expect(problem.detail).toBe(header(step?.spanContext()));
  expect(problem.title).toBe(
    `00-${step?.spanContext().traceId}-${step?.parentSpanContext?.spanId}-01`,
  );
  expect(step).toMatchObject({
    kind: SpanKind.CONSUMER,
    status: { code: SpanStatusCode.ERROR },
    events: [{ name: 'exception' }],
    instrumentationScope: { name: 'pawl' },
    attributes: {
      'pawl.namespace': namespace.namespace,
      'pawl.workflow.id': 'order',
      'pawl.run': response.run,
      'pawl.step.type': 'charge',
      'pawl.attempt': 1,
      'error.type': 'validation',
    },
  });
  expect(call).toMatchObject({
    kind: SpanKind.CLIENT,
    parentSpanContext: caller.spanContext(),
    attributes: { 'pawl.operation': 'execute', 'pawl.namespace': namespace.namespace },
  });
  const traceparent = header(caller.spanContext());
  await expect(client.start('missing', { traceparent })).rejects.toThrow('NOT_FOUND');
  expect([sent[0], sent.at(-1)]).toEqual([header(call?.spanContext()), traceparent]);
  expect(finished('pawl start')?.attributes['error.type']).toBe('NOT_FOUND');
});

test('the errors of the CommonJS build are instances of the classes of the ES module', () => {
  const common = createRequire(import.meta.url)('../dist/cjs/index.js');
  class Declined extends StepError {}
  expect(common.StepError).not.toBe(StepError);
  expect(new common.StepError('no')).toBeInstanceOf(StepError);
  expect(new common.StepError('no')).not.toBeInstanceOf(Declined);
  expect(new common.WorkflowFailedError('no', { code: 'A' })).toBeInstanceOf(PawlError);
  expect(new common.PawlError('no', { code: 'A' })).not.toBeInstanceOf(WorkflowFailedError);
});
