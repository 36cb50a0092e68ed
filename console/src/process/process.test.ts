import { describe, expect, test } from 'vitest';
import { buildGraph } from '../diagram/graph';
import { fieldsOf } from '../forms/schema';
import { processChanges } from './comparison';
import { isGenerated, startsBlock, titleOf, withSubject, withTitles } from './names';
import { eventSchema, recordSchema } from './record';
import { definitionOf, rental } from '../../test/fixtures/rental';
import * as kit from '../../test/support/kit';

describe.each([{ format: 1 as const }, {}])('a design with %o', (format) => {
  const document = definitionOf({ ...rental({ sendsBack: true }), ...format });
  const pointers = [...buildGraph(document).tasks.keys()];
  const pointerOf = (name: string) => pointers.find((each) => each.endsWith(`/${name}`)) ?? '';

  test('every task is named by its block', () => {
    const titles = pointers.map((pointer) => titleOf(document, pointer).split(':')[0]);
    expect(new Set(titles)).toEqual(
      new Set(['Start', 'Site manager', 'reminder', 'Place the order', 'Invoice', 'End']),
    );
    expect(withTitles(document, `failed at ${pointerOf('order')}[2].`)).toBe(
      'failed at “Place the order, item 3”.',
    );
    expect(withTitles(document, '/do/1/request-0/try/.../order')).toBe('“Place the order”');
    expect(isGenerated(document, pointerOf('manager-result'))).toBe(true);
    expect(isGenerated(document, pointerOf('manager'))).toBe(false);
  });

  test('the subject of a message is the task in its field', () => {
    const pointer = pointerOf('order');
    const message = `${pointer} is missing`;
    expect(withSubject(document, message, pointer)).toBe('“Place the order” is missing');
    expect(withSubject(document, message, pointerOf('order-block'))).toBe(message);
    expect(withSubject(undefined, message, pointer)).toBe(message);
  });

  test('a move offers each block once', () => {
    const targets = pointers.filter((pointer) => startsBlock(document, pointer));
    expect(targets).toEqual(
      ['manager-stage', 'reminder-block', 'order-block', 'invoice-block'].map(pointerOf),
    );
  });

  test('an event asks for its fields, and an edit for none that follows it', () => {
    expect(fieldsOf(eventSchema(document, pointerOf('invoice-on0')))).toMatchObject([
      {
        name: 'invoice',
        required: true,
        fields: [{ name: 'amount', label: 'Invoiced', required: true }],
      },
    ]);
    expect(fieldsOf(recordSchema(document)).map(({ name }) => name)).toEqual([
      'email',
      'length',
      'rate',
      ...('format' in format ? ['total'] : []),
      'billed',
    ]);
  });
});

test('other definitions keep the names of their tasks', () => {
  expect(titleOf({ do: [] }, '/do/0/request-open[1]')).toBe('request-open[1]');
});

test('each edit is one change', () => {
  const [before, after] = [rental(), rental({ sendsBack: true })];
  expect(processChanges(before, rental())).toEqual([]);

  after.fields.pop();
  after.blocks.push(...after.blocks.splice(0, 1));
  expect(processChanges(before, after)).toEqual([
    { change: 'removed', subject: 'Field Invoiced', parts: [] },
    { change: 'changed', subject: 'Site manager', parts: ['“Send back” added'] },
    {
      change: 'changed',
      subject: 'Place the order',
      parts: [expect.stringMatching(/^path: .+ → .+/)],
    },
    { change: 'moved', subject: 'Site manager', parts: [] },
  ]);
});

test('a changed limit has its old and its new amount', () => {
  const design = (limit: number) =>
    kit.processOf(
      [kit.field('total', 'money')],
      [kit.choice('check', kit.when(`total > ${limit}`, kit.stop('Too much')))],
      'Paid',
    );
  const [part] = processChanges(design(900), design(500)).flatMap(({ parts }) => parts);
  expect(part).toBe(
    'branch 1 changed (condition: total is above 900.00 EUR → total is above 500.00 EUR)',
  );
});
