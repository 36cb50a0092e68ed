// A process as an analyst sees it: one record, and a tree of blocks. The tree is never stored.
// `read` derives it from a definition, and `write` turns it into one.

/** `RECORD.KEY`, where the record is `request` or the ID of a loop. */
export type Ref = string;

/** Text in which `{RECORD.KEY}` stands for the current value of a field. */
export type Template = string;

export const REQUEST = 'request';

export const FIELD_TYPES = {
  text: 'Text',
  paragraph: 'Long text',
  email: 'Email address',
  integer: 'Whole number',
  number: 'Number',
  money: 'Money',
  date: 'Date',
  time: 'Time of day',
  boolean: 'Yes or no',
  choice: 'Choice',
  choices: 'Several choices',
  person: 'Person',
  file: 'File',
  list: 'List',
};
export type FieldType = keyof typeof FIELD_TYPES;

/** The first row whose cells all match decides. There is one cell for each input. */
export interface Table {
  inputs: string[];
  rows: { cells: string[]; value: string }[];
  otherwise: string;
}

export interface Field {
  /** Stays the same when the label changes. */
  key: string;
  /** Its name for services and databases, if that name was not free as a key. */
  name?: string;
  label: string;
  type: FieldType;
  currency?: string;
  options?: string[];
  /** The options are the values in a column of one of the request's lists. */
  optionsFrom?: { list: string; column: string };
  /** The record of each item of a list. */
  columns?: Field[];
  /** The start form does not ask for it. */
  later?: boolean;
  optional?: boolean;
  /** Formulas, comparisons and calls read an empty number as 0. */
  emptyIsZero?: boolean;
  help?: string;
  /** Bounds a number, the length of a text, or the number of items. */
  min?: number;
  max?: number;
  /** A form asks for it only while another field of that form has this value. */
  askIf?: { key: string; value: string };
  /** A form accepts it only in this relation to another field of its record. */
  compare?: { is: Relation; key: string };
  /** A form accepts a new date only in this relation to the current one. */
  today?: Relation;
  /** Operators can find a request by it. */
  searchable?: boolean;
  formula?: string;
  table?: Table;
  /** Only from `recordsOf`: the outcomes that loops can give to the items of this list. */
  outcomes?: Template[];
  /** Only from `recordsOf`: the expression for a value that is not stored under its key. */
  source?: string;
}

export type Relation = '=' | '!=' | '<' | '<=' | '>' | '>=';
export type Comparison = Relation | 'has' | 'empty' | 'filled';

export interface Test {
  field: Ref;
  is: Comparison;
  value: Template;
}

export interface Condition {
  any?: boolean;
  tests: Test[];
}

export interface Time {
  amount: number;
  unit: 'minutes' | 'hours' | 'days' | 'working days';
  /** Counts from 09:00 on this date instead of from now. A negative amount is before it. */
  from?: Ref;
  /** A time of day that replaces 09:00. */
  at?: Ref;
}

/**
 * Stop undoes the request or item and ends it. Finish and Expire end it and keep its effects. An
 * item no longer counts after Stop and Expire.
 */
export type Exit =
  | { kind: 'stop' | 'finish' | 'expire'; outcome: Template; endsRequest?: boolean }
  /** Restores the fields except `keeps`, and the requester corrects `correct`. Then `to` runs. */
  | {
      kind: 'back';
      to: string;
      correct?: string[];
      keeps?: string[];
      /** How the request ends without a correction, if the analyst has chosen that. */
      ifGivenUp?: 'stop' | 'finish' | 'expire';
      ifLate?: 'stop' | 'finish' | 'expire';
      /** Of an error exit: the person who corrects the request sees the service's reason. */
      explains?: boolean;
    };

/** By the key of a field in the block's own record, where its value is in a result. */
export type Results = Record<string, string>;

export type Trigger =
  | { on: 'body' }
  | { on: 'case'; when: Condition }
  | { on: 'otherwise' }
  | { on: 'answer'; needsReason?: boolean; refuses?: boolean }
  | { on: 'error'; status?: number }
  | { on: 'time'; time: Time }
  | { on: 'signal'; signal: string; results?: Results }
  | { on: 'reminder'; time: Time };

/** An exit belongs to a branch, so no block can follow one. */
export type Branch = Trigger & { label: string; blocks: Block[]; exit?: Exit };

export type Action = { call: string } & (
  | {
      type: 'service';
      method: string;
      path: Template;
      values: Record<string, Template>;
      multipart?: boolean;
      /** The response is stored as a file. */
      download?: boolean;
    }
  | { type: 'worker'; values: Record<string, Template> }
  | { type: 'sql'; sql: string; parameters: Template[] }
  | {
      type: 'mail';
      to: Template;
      groups?: Template[];
      /** The cluster finds the addresses of the groups, and of the people in `to`. */
      findsPeople?: boolean;
      subject: Template;
      text: Template;
      table?: Ref;
      attachments?: Ref[];
    }
);

export interface Ask {
  kind: 'ask';
  subject: Template;
  groups: Template[];
  users: Template[];
  /** The task is for the person who made the request. */
  requester?: boolean;
  /** Who may not answer: `requester`, or the IDs of earlier blocks. */
  except: string[];
  show: Ref[];
  /** The fields that the analyst has taken out of `show`. */
  hides?: Ref[];
  /** The step type of the mail server by which the candidates are notified. */
  notify?: string;
  /** The keys of the fields that the person can change. */
  fields: string[];
}

export interface Step {
  kind: 'step';
  action: Action;
  results: Results;
  undo?: Action;
  /** It may run again without an undo when the request is sent back. */
  mayRepeat?: boolean;
  /** It does not matter whether it has run, so an interrupted call needs no operator. */
  harmless?: boolean;
  /** It runs once the request has an outcome, whichever that is. */
  closing?: boolean;
}

export interface Each {
  kind: 'each';
  /** The key of a list in the block's own record. */
  list: string;
  atATime?: number;
  /** A later Stop does not undo a finished item. */
  final?: boolean;
  /** It also runs for the items that an earlier loop has stopped. */
  withStopped?: boolean;
  /** Once this holds, the remaining items are stopped. */
  until?: Condition;
}

type Settings =
  | Ask
  | Step
  | Each
  | { kind: 'set'; values: Record<string, Template> }
  | { kind: 'choice' | 'parallel' | 'wait' | 'group' | 'custom' };

export type Block = Settings & {
  /** The name of its task, which stays the same when the title changes. */
  id: string;
  title: string;
  branches: Branch[];
  /** The task as someone has written it by hand. It is written back unchanged. */
  custom?: Record<string, unknown>;
};

export interface Schedule {
  every: 'hour' | 'day' | 'working day' | 'week' | 'month' | 'year';
  /** `HH:MM`; an hourly schedule uses only the minutes. */
  at: string;
  /** Of the week, from 0 for Sunday, or of the month, up to 28. */
  day: number;
  /** Of a yearly schedule, from 1 for January. */
  month?: number;
}

/** A finding that the analyst can accept. Its text is not part of its identity. */
export interface Doubt {
  /** The ID of its block, or empty. */
  id: string;
  topic: string;
  /** The other blocks and the fields that it concerns. */
  about: string[];
  text: string;
}

export interface Process {
  /** Missing for the current format. `adopt` converts the old one. */
  format?: 1;
  /** Forms have their formulas, and a request records how it ended. Any edit sets this. */
  detailed?: boolean;
  /**
   * Optional fields have the mark `?`, so the engine stops for any other missing value, as in a
   * block that was written in YAML. Any edit sets this.
   */
  marked?: boolean;
  fields: Field[];
  blocks: Block[];
  /** The outcome of a request that reaches the end. */
  outcome: Template;
  zone: string;
  /** Offers the start form to employees. They see the fields with the keys in `sees`. */
  request?: {
    title: Template;
    sees: string[];
    hidesDecisions?: boolean;
    showsHolders?: boolean;
    /** `true` cancels the run, so no closing step follows. Only stored designs have that. */
    mayWithdraw?: boolean | 'exit';
    /** The ID of the block at whose start withdrawal ends. */
    withdrawUntil?: string;
  };
  /** The address of the console, for links. */
  origin?: string;
  schedule?: Schedule;
  accepted?: Doubt[];
}

/** The answer of a block that took none of its exits, and the outcome of such an item. */
export const DONE = 'Done';
/** The outcome of an item whose loop has ended early. */
export const NOT_NEEDED = 'Not needed';
/** The outcomes of a correction that the requester does not submit. */
export const GIVEN_UP = 'Withdrawn';
export const NOT_CORRECTED = 'Not corrected in time';

/** Has the kind of the exit that has ended a request, or `end`. No field has such a key. */
export const ENDED_BY = 'ended_by';

export const isComputed = ({ formula, table }: Field) =>
  formula !== undefined || table !== undefined;
export const isAsked = (field: Field) => !field.later && !isComputed(field);
export const isNumeric = ({ type }: Field) => ['integer', 'number', 'money'].includes(type);
export const isOrdered = (field: Field) =>
  isNumeric(field) || ['date', 'time'].includes(field.type);
export const isScalar = ({ type }: Field) => !['list', 'file', 'choices'].includes(type);

/** Reports whether the action is known to change nothing. A worker's step can do anything. */
export const isRead = (action: Action) =>
  (action.type === 'service' && action.method === 'get') ||
  (action.type === 'sql' && /^\s*select\b/i.test(action.sql));

/** Reports whether nobody has to find out if an attempt of the step has taken effect. */
export const isHarmless = (step: Step) => step.harmless === true || isRead(step.action);

export const isDownload = (action: Action) => action.type === 'service' && action.download === true;

/** The answers of a correction form. They are part of the stored format. */
export const SUBMIT_AGAIN = 'Submit again';
export const GIVE_UP = 'Give up';
