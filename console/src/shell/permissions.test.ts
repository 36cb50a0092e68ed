import { expect, test } from 'vitest';
import { allows, hasOnlyInbox, namedNamespaces } from './permissions';

const permissions = ['shop/read', 'team-*/control', 'bank/serve:a/read'];

test.each([
  ['read', 'shop', true],
  ['read', 'shops', false],
  ['observe', 'shop', true],
  ['observe', 'team-a', false],
  ['control', 'shop', false],
  ['control', 'team-a', true],
  ['read', 'bank', false],
  ['admin', 'shop', false],
] as const)('%s in %s: %s', (verb, namespace, allowed) => {
  expect(allows(permissions, verb, namespace)).toBe(allowed);
});

test('admin allows everything', () => expect(allows(['admin'], 'deploy', 'any')).toBe(true));

test.each([
  [['shop/work', '*/work', 'shop/start'], true],
  [['shop/work', 'bank/read'], false],
  [['admin'], false],
  [['shop/start'], false],
])('%j has only the inbox: %s', (own, expected) => expect(hasOnlyInbox(own)).toBe(expected));

test('wildcards name no namespace', () => {
  expect(namedNamespaces([...permissions, 'admin'])).toEqual(['shop', 'bank']);
});
