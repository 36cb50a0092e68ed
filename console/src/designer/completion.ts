// Completes keys and values in the YAML from the schema of definitions. The line being typed is
// rarely valid YAML, so the position in the document is read from the indentation.
import { autocompletion, type Completion, type CompletionSource } from '@codemirror/autocomplete';
import type { Extension } from '@codemirror/state';
import { stringAt, valueAt, type Members } from '../diagram/graph';
import { isObject } from '../lib/json';

const ITEM = 0;
type Step = string | typeof ITEM;

/** Returns the keys and list items around the end of `before`, outermost first. */
function enclosing(before: string): Step[] {
  const steps: Step[] = [];
  let column = Infinity;
  let isInItem = false;
  for (const [at, line] of before.split('\n').reverse().entries()) {
    const [, indent = '', dash = '', key] =
      /^( *)(- +)?(?:['"]?([^\s'"#{[][^'":]*)['"]?:)?/.exec(line) ?? [];
    const keyColumn = indent.length + dash.length;
    // A list may be indented as far as its key.
    const encloses = keyColumn < column || (isInItem && keyColumn === column && !dash);
    if (at === 0) column = keyColumn;
    if (at > 0 && key !== undefined && encloses) {
      steps.unshift(key);
      [column, isInItem] = [keyColumn, false];
    }
    if (dash && keyColumn <= column) {
      steps.unshift(ITEM);
      [column, isInItem] = [indent.length, true];
    }
  }
  return steps;
}

/** Returns a schema together with those that it refers to or is composed of. */
function variants(root: unknown, schema: unknown): Members[] {
  if (!isObject(schema)) return [];
  const target = stringAt(schema, ['$ref'])?.split('/').slice(1);
  const parts = [target && valueAt(root, target), schema.anyOf, schema.oneOf].flat();
  return [schema, ...parts.flatMap((part) => variants(root, part))];
}

function schemasAt(root: unknown, steps: Step[]): Members[] {
  const child = (schema: Members, step: Step) =>
    step === ITEM
      ? schema.items
      : (valueAt(schema, ['properties', step]) ?? schema.additionalProperties);
  return steps.reduce(
    (schemas, step) => schemas.flatMap((schema) => variants(root, child(schema, step))),
    variants(root, root),
  );
}

export interface Vocabulary {
  schema: unknown;
  stepTypes: readonly string[];
  /** The values of `then` at the cursor. */
  targets: readonly string[];
}

/** Returns the completions for the word that ends `before`. */
export function completions(
  before: string,
  { schema, stepTypes, targets }: Vocabulary,
): Completion[] {
  const line = before.slice(before.lastIndexOf('\n') + 1);
  if (/^ *(?:- +)?\w*$/.test(line)) {
    const keys = schemasAt(schema, enclosing(before)).flatMap(({ properties }) =>
      Object.keys(properties ?? {}),
    );
    return [...new Set(keys)].map((label) => ({ label, apply: `${label}: `, type: 'property' }));
  }
  const key = /(\w+): +[\w.-]*$/.exec(line)?.[1];
  if (key === undefined) return [];
  const choices = schemasAt(schema, [...enclosing(before), key]).flatMap(
    (each) => each.enum ?? each.const ?? [],
  );
  const values = key === 'call' ? stepTypes : key === 'then' ? targets : choices;
  return values.flatMap((label) => (typeof label === 'string' ? { label, type: 'constant' } : []));
}

export function completion(vocabulary: () => Vocabulary): Extension {
  const source: CompletionSource = (context) => {
    const word = context.matchBefore(/[\w.-]*/);
    if (!word || (word.text === '' && !context.explicit)) return null;
    const options = completions(context.state.sliceDoc(0, context.pos), vocabulary());
    return { from: word.from, options, validFor: /^[\w.-]+$/ };
  };
  return autocompletion({ override: [source], icons: false });
}
