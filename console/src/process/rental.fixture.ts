// A process for the tests of the pages that show one after its deployment.
import {
  answer,
  back,
  every,
  field,
  first,
  later,
  mail,
  person,
  processOf,
  request,
  service,
  signal,
  stop,
} from '../designer/model/models/kit';
import type { Process } from '../designer/model/process';
import { write } from '../designer/model/write';

export function rental({ sendsBack = false } = {}): Process {
  const fields = [
    field('email', 'email', { label: 'Email' }),
    field('length', 'integer', { label: 'Days' }),
    field('rate', 'money', { label: 'Daily rate' }),
    field('total', 'money', { label: 'Total', formula: 'length * rate' }),
    { ...later('billed', 'money'), label: 'Invoiced' },
  ];
  const manager = person(
    'manager',
    { groups: ['managers'] },
    answer('Approve'),
    answer('Reject', stop('Rejected')),
    every('3 days', mail('reminder', 'Please decide', { mayRepeat: true })),
  );
  if (sendsBack) manager.branches.push(answer('Send back', back('manager', 'length')));

  const action = request(sendsBack ? 'rentals' : 'orders', { total: '{request.total}' });
  const blocks = [
    { ...manager, title: 'Site manager' },
    { ...service('order', { action }), title: 'Place the order' },
    { ...first('invoice', signal('invoiced', { billed: 'invoice.amount' })), title: 'Invoice' },
  ];
  return {
    ...processOf(fields, blocks, 'Rented'),
    request: { title: 'Crane for {request.length} days', sees: fields.map(({ key }) => key) },
  };
}

export const definitionOf = (process: Process, namespace = 'test', version = '1.0.0') =>
  write(process, { document: { dsl: '1.0.3', namespace, name: 'rental', version } });
