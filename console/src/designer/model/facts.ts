// What pawl knows about every request. Blocks read it from the run, so no form can change it.
import { isAsked, REQUEST, type Block, type Field, type Process } from './process';

const NAMESPACE = '$workflow.definition.document.namespace';

/** The cluster fills this part of the start form if the requester's credential has an address. */
export const ADDRESS_INPUT: Field = {
  key: 'requester_email',
  label: 'Your email address',
  type: 'email',
};

export const REQUESTER: Field = {
  key: 'requester.name',
  name: 'requester',
  label: 'Requester',
  type: 'person',
  source: '$workflow.startedBy',
};
export const ADDRESS: Field = {
  key: 'requester.email',
  name: 'requesterEmail',
  label: 'Requester’s address',
  type: 'email',
  source: `$workflow.input.${ADDRESS_INPUT.key}`,
};
const REFERENCE: Field = {
  key: 'request.reference',
  name: 'reference',
  label: 'Reference',
  type: 'text',
  source: '$workflow.id',
};
const LINK: Field = {
  key: 'request.link',
  name: 'link',
  label: 'Link to the request',
  type: 'text',
};
export const TASK_LINK: Field = {
  key: 'request.task',
  name: 'taskLink',
  label: 'Link to the reader’s task',
  type: 'text',
};
export const LINKS = [LINK, TASK_LINK];

export const REQUEST_OUTCOME: Field = {
  key: 'request.outcome',
  name: 'outcome',
  label: 'Outcome',
  type: 'text',
  later: true,
  source: `$context.${REQUEST}.outcome`,
};

export function factsOf({ fields, request, schedule, origin = '' }: Process): Field[] {
  const link = (field: Field, view: string) => {
    const page = JSON.stringify(`${origin}/inbox?view=${view}&namespace=`);
    return { ...field, source: `(${page} + ${NAMESPACE} + "&request=" + $workflow.id)` };
  };
  const facts = [
    ...(schedule ? [] : [REQUESTER]),
    REFERENCE,
    ...(request ? [ADDRESS, link(LINK, 'requests')] : []),
    link(TASK_LINK, 'task'),
    REQUEST_OUTCOME,
  ];

  // Texts name fields by their labels, so the labels must differ.
  return facts.map((fact) => {
    const isTaken = fields.some(({ label }) => label.toLowerCase() === fact.label.toLowerCase());
    return isTaken ? { ...fact, label: `${fact.label} (pawl)` } : fact;
  });
}

export const usesFact = ({ blocks, outcome }: Process, { key }: Field) =>
  JSON.stringify([blocks, outcome]).includes(`${REQUEST}.${key}`);

const notifies = (block: Block): boolean =>
  (block.kind === 'ask' && block.notify !== undefined) ||
  block.branches.some(({ blocks }) => blocks.some(notifies));

export const hasLinks = (process: Process) =>
  LINKS.some((link) => usesFact(process, link)) || process.blocks.some(notifies);

/** Returns the fields of the start form. */
export const startFields = (process: Process): Field[] => [
  ...process.fields.filter(isAsked),
  ...(process.request && usesFact(process, ADDRESS) ? [ADDRESS_INPUT] : []),
];
