// The linter's findings in terms of blocks. The linter advises a change of the YAML, for which the
// inspector has a control. Each sentence is built from the finding's reason and values.
import { inputsOf } from '../model/formula';
import { isNumeric, REQUEST, type Field } from '../model/process';
import { blockAt } from '../model/read';
import { isRequired } from '../model/record';
import { idOfPart, partName } from '../model/taskNames';
import { fieldAt } from '../model/tree';
import type { Problem } from '../useLint';
import type { Design } from './context';

/** The linter only warns of these, but no process of blocks can mean them. */
export const FORBIDDEN = new Set([
  'commit-in-round',
  'covered-branch',
  'discarded-item-results',
  'excluded-starter',
  'missing-scheduled-input',
  'no-starter',
  'racing-export',
  'unfilled-field',
  'unreachable-block',
  'write-in-round',
]);

/** The linter cannot follow every condition, so the analyst may accept these errors. */
export const DOUBTFUL = new Set(['racing-export', 'repeated-compensation', 'unfilled-field']);

/** What replaces the finding's sentence, and its block. An undefined block is the start. */
interface Advice {
  message?: string;
  block?: string;
}

/** Each reason has only some of these; the reference of reasons lists them. */
type Values = Record<
  'answer' | 'blocker' | 'construct' | 'field' | 'next' | 'otherAnswer' | 'path' | 'step' | 'task',
  string
> & { position: number; earlierPosition: number; isExit: boolean };

const SENTENCES: Partial<Record<string, string>> = {
  'accumulating-compensations':
    'A run can keep 1,024 undos. If the list can be longer, make the items of its loop final.',
  'commit-before-reversal':
    'Its items become final before a later block reverses them, which a cancelled request skips.',
  'commit-in-round':
    'Its items cannot be final, because the request can be sent back to before them.',
  'deadline-without-exit':
    'The same happens after its deadline as after an answer. Choose under "Then" how it ends.',
  'excluded-starter': 'The task is for the requester, who may not answer it.',
  'late-reminder': 'The first reminder comes too late. Remind sooner, or extend the deadline.',
  'no-starter': 'A scheduled run has no requester who could answer or correct it.',
  'no-timeout': 'It may wait forever. Add a deadline.',
  'repeated-compensation':
    'It does the same as the undo of an earlier block, so a cancelled request would do it twice.',
  'write-in-round':
    'It runs again after "Send back". Add an undo, allow it to repeat, or send back to a later ' +
    'block with fewer corrections.',
};

const withColumns = (fields: Field[]): Field[] =>
  fields.flatMap((field) => [field, ...withColumns(field.columns ?? [])]);

function coveredRow({ field, position, earlierPosition }: Values, { process }: Design): Advice {
  const found = withColumns(process.fields).find(({ key, table }) => key === field && table);
  if (!found) return {};

  // The first branch of a table tests for missing inputs.
  const [row, earlier] = [position - 1, earlierPosition - 1];
  const message = `${found.label}: Row ${row} never applies, because row ${earlier} covers it.`;
  return { block: undefined, message };
}

function labelAt(path: string, { records }: Design): string {
  const ref = path.replace('$context.', '');
  return (fieldAt(records, ref) ?? fieldAt(records, `${ref}.answer`))?.label ?? path;
}

/** Testing a total for emptiness would skip its payment, so an optional amount gets other advice. */
function unfilled(path: string, design: Design): Advice {
  const ref = path.replace('$context.', '');
  const fields = design.records.get(ref.split('.')[0] ?? '') ?? [];
  const sources = new Set(fields.filter((field) => field === fieldAt(design.records, ref)));
  for (const source of sources)
    for (const field of fields)
      if (inputsOf(source, fields).includes(field.key)) sources.add(field);

  const optional = [...sources]
    .filter((field) => isNumeric(field) && !isRequired(field) && !field.emptyIsZero)
    .map(({ label }) => label);
  const remedy =
    optional.length > 0
      ? `Check "Count it as 0 while it is empty" for ${optional.join(', ')}, or fill it earlier.`
      : 'Fill it earlier, or test that it is not empty.';
  return { message: `${labelAt(path, design)} may be empty here. ${remedy}` };
}

/** The finding is at the event, but the setting belongs to a loop around it. */
function concurrentEvent(pointer: string, { places }: Design): Advice {
  const has = (id: string) => {
    const block = places.get(id)?.block;
    return block?.kind === 'each' && (block.atATime ?? 1) > 1;
  };
  const block = blockAt(pointer, { has });
  return block ? { block, message: 'Items that wait for an event must run one at a time.' } : {};
}

function neverReached({ isExit, blocker }: Values, { places }: Design): Advice {
  if (!isExit) return { message: 'It never runs, because every path before it ends or goes back.' };

  const slot = places.get(idOfPart(blocker, 'block', 'stage') ?? blocker)?.slot;
  const branch = slot && places.get(slot.block ?? '')?.block.branches[slot.branch];
  const name = branch?.label ? `"${branch.label}"` : 'one of its branches';
  return { message: `The exit of ${name} is never reached.` };
}

export function adviceFor(problem: Problem, design: Design): Advice {
  const { reason = '', task = '' } = problem;
  const values = problem.values as Values;
  switch (reason) {
    case 'blocked-task':
      return values.blocker === partName(REQUEST, 'branch', 0)
        ? { message: 'No request reaches the end.' }
        : {};
    case 'covered-branch':
      return coveredRow(values, design);
    case 'discarded-item-results': {
      const name = labelAt(values.field, design);
      return { message: `Editing ${name} after its loop would discard the results of its items.` };
    }
    case 'equivalent-answers':
      return {
        message:
          `The same happens after "${values.otherAnswer}" as after "${values.answer}". ` +
          'Choose under "Then" how one of them ends.',
      };
    case 'missing-scheduled-input': {
      const label = design.process.fields.find(({ key }) => key === values.field)?.label;
      const name = label ?? values.field;
      return { message: `A scheduled run has no start form, so ${name} must be filled in later.` };
    }
    case 'not-in-concurrent-loop':
      return values.construct === 'listen' ? concurrentEvent(task, design) : {};
    case 'racing-export':
      return {
        message: `One branch changes ${labelAt(values.path, design)} while another one uses it.`,
      };
    case 'unfilled-field':
      return unfilled(values.field, design);
    case 'unreachable-block':
      return neverReached(values, design);
    default:
      return { message: SENTENCES[reason] };
  }
}
