// Builds and parses the names of the tasks that the designer generates.
//
// A history, a statistic or a finding identifies a task only by its path, so the name must say to
// which block the task belongs, and what it does there. A name has these pieces, in this order:
//
//   ID            the block, or `request`; alone, it names the block's call or a custom task
//   _correctionN  optional: the form in which the requester corrects after the block's branch N
//   -PART         optional: the job of the task, with a number if it is in NUMBERED_PARTS
//   -TAIL         optional: a task that belongs to that part
//
// For example, `review-won2` stores that branch 2 of `review` has won, and
// `review_correction1-result` stores the answer to the form of its branch 1.
//
// Stored definitions and open runs contain these names, so a name never changes. The engine reads
// them in workflow/definition/read/designer_name.c. The tests of both parsers share the cases in
// tests/workflow/definition/designer_names.txt, to which every new part adds a row.

export const PLAIN_PARTS = [
  // A block, with its call and its branches.
  ...(['block', 'attempt', 'missed', 'result', 'race', 'switch', 'exit', 'undo'] as const),
  // A request, or an item of a loop.
  ...(['open', 'skip', 'outcome', 'final'] as const),
  // The blocks that repeat after "Send back".
  ...(['stage', 'round', 'undo-round', 'back', 'returned', 'clear', 'save-again'] as const),
  // Recipients and notices.
  ...(['people', 'recipients', 'mails', 'mail'] as const),
  ...(['notice', 'notify', 'notified', 'unnotified'] as const),
  // The record.
  ...(['record-save', 'record-binding'] as const),
];

/** The number is that of a branch, or the position of a `rival`. A `branch` is written `ID-N`. */
export const NUMBERED_PARTS = [
  'branch',
  'on',
  'won',
  'correction',
  'record-restore',
  'rival',
] as const;

type PlainPart = (typeof PLAIN_PARTS)[number];
type NumberedPart = (typeof NUMBERED_PARTS)[number];

export interface TaskName {
  id: string;
  /** The branch to whose correction form the task belongs. */
  form?: number;
  part?: PlainPart | NumberedPart;
  number?: number;
  /** `restore` restores the record before a correction, and `record-index` updates attributes. */
  tail?: 'restore' | 'record-index' | 'restore-record-index';
}

/** Occurs in the ID of every correction form, and in no ID of a block. */
export const FORM_MARK = '_correction';

/** Returns the ID of a correction form, which names its tasks as the ID of a block does. */
export const formId = (id: string, branch: number) => `${id}${FORM_MARK}${branch}`;

const spelling = (part: string) => (part === 'branch' ? '' : part);

export function partName(id: string, part: PlainPart): string;
export function partName(id: string, part: NumberedPart, number: number): string;
export function partName(id: string, part: string, number?: number): string {
  return `${id}-${spelling(part)}${number ?? ''}`;
}

export const withTail = (name: string, tail: NonNullable<TaskName['tail']>) => `${name}-${tail}`;

// The ID of a custom task can contain hyphens, so the ID is the shortest prefix that fits.
const NAME = new RegExp(
  `^(.*?)(?:${FORM_MARK}(\\d+))?` +
    `(?:-(${PLAIN_PARTS.join('|')})|-(${NUMBERED_PARTS.map(spelling).join('|')})(\\d+))?` +
    '(?:-(record-index|restore(?:-record-index)?))?(?:\\[\\d+\\])*$',
  's',
);

/** Ignores loop items, as in `pay-block[3]`. A name of any other form is an ID alone. */
export function parseName(name: string): TaskName {
  const [, id = name, form, plain, numbered, number, tail] = NAME.exec(name) ?? [];
  return {
    id,
    form: form === undefined ? undefined : Number(form),
    part: (numbered === '' ? 'branch' : (numbered ?? plain)) as TaskName['part'],
    number: number === undefined ? undefined : Number(number),
    tail: tail as TaskName['tail'],
  };
}

/** Returns the ID in the name if the task is one of these parts of the block itself. */
export function idOfPart(name: string, ...parts: TaskName['part'][]): string | undefined {
  const { id, form, part, tail } = parseName(name);
  return form === undefined && tail === undefined && parts.includes(part) ? id : undefined;
}

/** Reports whether the task follows a "Send back", in or around its form. */
export const isOfCorrection = ({ form, part }: TaskName) =>
  form !== undefined || part === 'correction';

/** Reports whether the task saves, restores, binds or indexes the record. */
export const keepsRecord = ({ part, tail }: TaskName) =>
  tail === 'record-index' ||
  part === 'record-save' ||
  part === 'record-binding' ||
  part === 'record-restore';
