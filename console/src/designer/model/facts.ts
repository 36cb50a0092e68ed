// What pawl knows about every request. Blocks read it from the run, so no form can change it.
import { isAsked, REQUEST, type Field, type Process } from './process';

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
const ADDRESS: Field = {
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
export const LINK: Field = {
  key: 'request.link',
  name: 'link',
  label: 'Link to the request',
  type: 'text',
};

export const REQUEST_OUTCOME: Field = {
  key: 'request.outcome',
  name: 'outcome',
  label: 'Outcome',
  type: 'text',
  later: true,
  source: `$context.${REQUEST}.outcome`,
};

export function factsOf({ fields, request, schedule, origin = '' }: Process): Field[] {
  const page = JSON.stringify(`${origin}/inbox?view=requests&namespace=`);
  const link = { ...LINK, source: `(${page} + ${NAMESPACE} + "&request=" + $workflow.id)` };
  const facts = [
    ...(schedule ? [] : [REQUESTER]),
    REFERENCE,
    ...(request ? [ADDRESS, link] : []),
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

/** Returns the fields of the start form. */
export const startFields = (process: Process): Field[] => [
  ...process.fields.filter(isAsked),
  ...(process.request && usesFact(process, ADDRESS) ? [ADDRESS_INPUT] : []),
];
