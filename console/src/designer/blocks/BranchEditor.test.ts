import { expect, test } from 'vitest';
import { answer, person, processOf } from '../model/models/kit';
import { placesOf } from '../model/tree';
import { backExit } from './BranchEditor';

test.each([
  [true, { kind: 'back', to: 'first', correct: [] }],
  [false, { kind: 'back', to: 'proposal' }],
])('Send back reaches someone who can correct; there is a requester: %s', (isRequest, expected) => {
  const forms = ['screening', 'proposal'].map((id) => person(id));
  const approvals = ['first', 'second'].map((id) => person(id, {}, answer('Yes')));
  const place = placesOf(processOf([], [...forms, ...approvals], 'Done')).get('second');

  expect(place && backExit(place, [], isRequest)).toEqual(expected);
});
