/** The conditions of a form: `if` with `const` or `enum`, and `then` or `else` for other members. */

import { isObject, stringifyJson, valueAt } from '../lib/json';

interface Effect {
  required: string[];
  /** The members whose schema is `false`. */
  hidden: string[];
}

export interface Rule {
  present: string[];
  /** By member, its allowed values as JSON. */
  tests: [name: string, allowed: string[]][];
  then: Effect;
  otherwise: Effect;
}

const entriesOf = (value: unknown) => Object.entries(isObject(value) ? value : {});
const namesOf = (value: unknown) => (Array.isArray(value) ? value.map(String) : []);

function effectOf(schema: unknown): Effect {
  const members = entriesOf(valueAt(schema, 'properties'));
  return {
    required: namesOf(valueAt(schema, 'required')),
    hidden: members.filter(([, member]) => member === false).map(([name]) => name),
  };
}

function allowedBy(schema: unknown): unknown[] | undefined {
  const [[keyword, value] = [], ...others] = entriesOf(schema);
  if (others.length > 0) return undefined;
  if (keyword === 'const') return [value];
  return keyword === 'enum' && Array.isArray(value) ? value : undefined;
}

/** Any other condition is left to the cluster, so its fields stay visible. */
function ruleOf(schema: unknown): Rule[] {
  const condition = valueAt(schema, 'if');
  const isKnown = entriesOf(condition).every(([key]) => ['required', 'properties'].includes(key));
  const tests: Rule['tests'] = [];
  for (const [name, member] of entriesOf(valueAt(condition, 'properties'))) {
    const allowed = allowedBy(member);
    if (!allowed) return [];
    tests.push([name, allowed.map((value) => stringifyJson(value))]);
  }
  if (!isObject(condition) || !isKnown) return [];

  const [then, otherwise] = [effectOf(valueAt(schema, 'then')), effectOf(valueAt(schema, 'else'))];
  return [{ present: namesOf(condition.required), tests, then, otherwise }];
}

export function rulesOf(schema: Record<string, unknown>): Rule[] {
  const parts: unknown[] = Array.isArray(schema.allOf) ? schema.allOf : [];
  return [schema, ...parts].flatMap(ruleOf);
}

function holds({ present, tests }: Rule, value: Record<string, unknown>): boolean {
  return (
    present.every((name) => valueAt(value, name) !== undefined) &&
    tests.every(([name, allowed]) => {
      const member = valueAt(value, name);
      return member === undefined || allowed.includes(stringifyJson(member));
    })
  );
}

/** Returns what the rules require and hide, and the value without its hidden members. */
export function applyRules(rules: Rule[] = [], given: unknown) {
  let value = isObject(given) ? given : {};
  // A member that is dropped can decide another rule. Each round drops at least one.
  for (;;) {
    const effects = rules.map((rule) => (holds(rule, value) ? rule.then : rule.otherwise));
    const hidden = effects.flatMap((effect) => effect.hidden);
    const kept = Object.entries(value).filter(([name]) => !hidden.includes(name));
    if (kept.length === Object.keys(value).length)
      return { value, hidden, required: effects.flatMap((effect) => effect.required) };
    value = Object.fromEntries(kept);
  }
}
