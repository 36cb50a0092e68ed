// A member that a release adds to a class must not collide with one that a program has added.
import { expect, test } from 'vitest';

import { problemOf, rejectionOf } from '../dist/functions/errors.js';
import * as functions from '../dist/functions.js';
import * as index from '../dist/index.js';
import * as testing from '../dist/testing.js';

/** The getters of release 0.6.0. Never add to them: give a new one a setter, as `derive` does. */
const RELEASED = ['Sandbox.elapsedMs', 'Sandbox.now', 'Worker.error', 'Worker.state'];

function* readOnlyMembers(prototype: object | null): Generator<string> {
  if (!prototype) return;
  for (const [name, member] of Object.entries(Object.getOwnPropertyDescriptors(prototype))) {
    if (!member.set && !member.writable) yield `${prototype.constructor.name}.${name}`;
  }
  yield* readOnlyMembers(Object.getPrototypeOf(prototype));
}

test('no exported class has a further member that cannot be assigned', () => {
  const exported = [index, testing].flatMap((each) => Object.values(each));
  const found = exported.flatMap((each) => [...readOnlyMembers(each?.prototype)]);
  expect([...new Set(found)].sort()).toEqual(RELEASED);
});

test('pawl-sdk/functions has the exports of pawl-sdk', () => {
  expect({ ...functions }).toEqual({ ...index });
});

const problem = { detail: 'no funds', data: { balance: 1 } };

test.each([
  new index.WorkflowFailedError('failed', { code: 'FAILED', response: { error: problem } }),
  new index.StepFailedError('charge', problem),
])('a framework can assign the data and the summary of a $name', (error) => {
  expect([error.data, error.summary]).toEqual([{ balance: 1 }, 'no funds']);
  expect(Object.keys(error)).not.toContain('data');

  Object.assign(error, { data: null, summary: 'own' });
  expect({ ...error }).toMatchObject({ data: null, summary: 'own' });
});

test('assigned members are not sent', () => {
  const own = { data: 'card 4111', summary: 'card 4111' };
  const failed = Object.assign(new index.StepFailedError('charge', problem), own);
  const raised = Object.assign(new index.StepError('no funds'), own);
  expect(JSON.stringify([problemOf(failed), rejectionOf(failed), problemOf(raised)])).not.toContain(
    '4111',
  );
});
