import { expect, test } from 'vitest';
import { transcriptOf } from './messages';

const read = (messages: unknown) => transcriptOf({ variables: { messages } }, [])?.messages;

test('other data with the name messages is no conversation', () => {
  for (const messages of [undefined, 'a', [], [null], [{ role: 'clerk' }], { role: 'user' }])
    expect(read(messages)).toBeUndefined();
  const own = { event: 'step-completed', type: 'model.train', value: { message: 'ok' } } as const;
  expect(transcriptOf({}, [own])).toBeUndefined();
});

test('results find their calls although IDs repeat, and a stray result stays visible', () => {
  const asks = { role: 'assistant', tool_calls: [{ id: 'a' }, { id: 'a' }] };
  const reply = (content: string, id = 'a') => ({ role: 'tool', tool_call_id: id, content });
  const messages = read([asks, reply(''), reply('2'), asks, reply('3'), reply('4', 'b')]);
  expect(messages?.map(({ text, calls }) => text || calls.map(({ result }) => result))).toEqual([
    ['', '2'],
    ['3', undefined],
    '4',
  ]);
});

test('content of any shape becomes text', () => {
  const contents = [null, { a: 1n }, [{ type: 'text', text: 'See' }, { type: 'image_url' }, 7]];
  const messages = read(contents.map((content) => ({ role: 'user', content, tool_calls: 1 })));
  expect(messages?.map(({ text }) => text)).toEqual(['', '{"a":1}', 'See\n[image_url]\n7']);
});
