import { expect, test } from 'vitest';
import { findingsOf, verdictsOf } from '../../../test/support/engine';
import { inTextBody } from './escaping';

test.each([
  ['<name>', '&lt;&amp;&quot;', '</name>'],
  ['kind=user&name=', '%3C%26%22', ''],
  ['{"name": ', '"<&\\""', '}'],
  ['{"name": "Dear ', '<&\\"', '"}'],
  ['Dear ', '<&"', ''],
])('a field that is picked after %s stays data', (before, sent, after) => {
  const jq = inTextBody({ path: '.name' }, before);
  const body = `${before}\${ ${jq} }${after}`;
  const definition = {
    document: { dsl: '1.0.3', namespace: 'default', name: 'send', version: '1.0.0' },
    do: [{ send: { call: 'api.company', with: { method: 'put', path: '/name', body } } }],
  };
  const steps = { send: { with: { body: before + sent + after }, output: {} } };
  const scenarios = { only: { input: { name: '<&"' }, steps } };

  expect(verdictsOf([{ definition, scenarios }])[0]?.failures).toEqual([]);
  expect(findingsOf([definition]).map(({ reason }) => reason)).not.toContain('unescaped-text');
});
