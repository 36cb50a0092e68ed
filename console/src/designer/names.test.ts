import { expect, test } from 'vitest';
import { parseSource } from './edit/source';
import { copiedText, nameFor } from './names';

test('titles that differ in a letter or a digit get different, valid names', () => {
  const long = 'request '.repeat(10);
  const titles = ['Отпуск', '経費精算', 'Отпуск 2', '経費 2', 'Plan α', 'Plan β', '🚗', '🏠'];
  const names = [...titles, `${long}a`, `${long}b`].map(nameFor);

  expect(new Set(names).size).toBe(names.length);
  for (const name of names) expect(name).toMatch(/^[a-z\d]([a-z\d-]{0,61}[a-z\d])?$/);
  expect(nameFor('Congé: Demande')).toBe('conge-demande');
});

test('a copy has its own name, and starts at the first version', () => {
  const source = parseSource("document: { name: leave, title: Leave, version: '2.1.0' }\ndo: []\n");
  expect(parseSource(copiedText(source)).value).toEqual({
    document: { name: 'copy-of-leave', title: 'Copy of Leave', version: '1.0.0' },
    do: [],
  });
});
