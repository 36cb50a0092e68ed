/** Generates the definition of a function. The Python SDK generates the same one. */

export type Json = Record<string, unknown>;

/** An item of `uses`, as the definition records it. */
export interface Use {
  kind: 'step' | 'signal' | 'human' | 'child';
  name: string;
  type?: string;
  retries?: number | undefined;
  timeoutMs?: number | undefined;
  arguments?: Json | undefined;
  compensate?: Use | undefined;
  compensateUnknown?: true | undefined;
  atMostOnce?: true | undefined;
  form?: Json | undefined;
  exceptStarter?: true | undefined;
  workflow?: string;
  version?: string;
  wait?: boolean;
}

interface Target {
  namespace: string;
  /** The type of the code step. */
  code: string;
}

export const RESERVED =
  /^(pawl-.*|all|commit|compensate|continue|end|exit|fail|race|return|sleep)$/;

const PROTOCOL = 1;
const IS_ENTRY = '(.received?.time? // false)';
const POSITION = '{sequence, fence, source}';
const OUTCOME = '{completed: $context.completed, error: $context.error, value: .}';
const PAUSE = { pawl: { onFault: 'pause' } };

const members = (...keys: string[]): Json =>
  Object.fromEntries(keys.map((key) => [key, `\${ .${key} }`]));

function retry(count: number | undefined, when?: string): Json | undefined {
  if (count === undefined) return undefined;
  const backoff = { exponential: { factor: 2, maxDelay: 'PT1M' } };
  return { when, delay: 'PT0.5S', backoff, limit: { attempt: { count } } };
}

function call(use: Use): Json {
  const { atMostOnce, timeoutMs: milliseconds, compensate: other } = use;
  const compensate = other && {
    call: other.type,
    with: other.arguments ?? { input: '${ $input }', output: '${ $output }' },
    retry: retry(other.retries),
  };
  const compensateOn = use.compensateUnknown && ['completed', 'unknown'];
  return {
    call: use.type,
    with: use.arguments,
    timeout: milliseconds === undefined ? undefined : { after: { milliseconds } },
    metadata: (atMostOnce ?? compensate) && { pawl: { atMostOnce, compensate, compensateOn } },
  };
}

/** Returns a step or a child. If the function does not catch its error, `pawl-catch` fails. */
function fallible(use: Use, { namespace, code }: Target, isNested: boolean): Json {
  const { name } = use;
  const ask = {
    'pawl-catch': {
      call: code,
      with: { context: `\${ $context + {completed: "${name}", error: $error} }`, time: '${ now }' },
      export: {
        as: `if ${IS_ENTRY} then ${POSITION} + {caught: true} else $context + {error: $error} end`,
      },
    },
  };
  const then = isNested ? undefined : 'pawl-next';
  const completed = `$context + {completed: "${name}"}`;
  const exported = { as: `if $context.caught then $context | ${POSITION} else ${completed} end` };
  // Where a retry of the incident must not repeat the work, it only asks the function again.
  const askOnly = { try: [ask], catch: { when: 'false' }, metadata: PAUSE };
  if (use.kind === 'child') {
    const workflow = { namespace, name: use.workflow, version: use.version };
    return {
      try: [{ [name]: { run: { workflow, await: use.wait } } }],
      catch: { do: [{ [name]: askOnly }], then },
      export: exported,
    };
  }
  const unknown = { [name]: { ...askOnly, if: '$error.status == 408', then: 'exit' } };
  const transient = '.status == 408 or .status == 429 or .status >= 500';
  return {
    try: [{ [name]: call(use) }],
    catch: {
      do: use.atMostOnce ? [unknown, ask] : [ask],
      then,
      retry: retry(use.retries, transient),
    },
    metadata: PAUSE,
    export: exported,
  };
}

function wait({ kind, type, form, exceptStarter }: Use): Json {
  if (kind === 'signal') {
    return { listen: { to: { one: { with: { type } } } }, metadata: { pawl: { since: 'run' } } };
  }
  const given = members('title', 'users', 'groups', 'except', 'show');
  if (exceptStarter) given.except = '${ .except + [$workflow.startedBy] }';
  return { call: 'pawl.human', with: { ...given, form } };
}

function timed(name: string, task: Json): Json {
  return {
    try: [{ [name]: { ...task, timeout: { after: { milliseconds: '${ .timeoutMs }' } } } }],
    catch: {
      errors: { with: { type: 'timeout' } },
      do: [{ 'pawl-expired': { set: '${ null }' } }],
    },
  };
}

/** A list of tasks, of which a `switch` runs the one that its input names. */
class Choices {
  readonly #then: string;
  readonly #cases: Json[] = [];
  readonly #tasks: Json[] = [];

  constructor(uses: Use[], target: Target, isNested: boolean) {
    this.#then = isNested ? 'exit' : 'pawl-code';
    for (const use of uses) {
      const { name, kind } = use;
      if (kind === 'step' || kind === 'child') {
        this.add(name, name, fallible(use, target, isNested));
      } else {
        const condition = ' and .arguments.timeoutMs != null';
        this.add(`pawl-timed-${name}`, name, timed(name, wait(use)), condition);
        this.add(name, name, wait(use));
      }
    }
    this.add('sleep', 'sleep', { wait: { milliseconds: '${ . }' } });
  }

  add(name: string, operation: string, task: Json, condition = ''): void {
    const when = `.operation? == "${operation}"${condition}`;
    this.#cases.push({ [name]: { when, then: name } });
    // The `if` keeps a move from starting an operation that the function has not chosen.
    const common = {
      if: `${when} and $context.completed == null`,
      input: { from: '.arguments' },
      export: { as: `$context + {completed: "${operation}"}` },
      then: this.#then,
    };
    this.#tasks.push({ [name]: { ...common, ...task } });
  }

  tasks(): Json[] {
    const otherwise = { 'pawl-other': { then: this.#then } };
    return [{ 'pawl-next': { switch: [...this.#cases, otherwise] } }, ...this.#tasks];
  }
}

function loop(uses: Use[], target: Target): Json[] {
  const nested = (allowed: Use[], from: string): Json => ({
    input: { from },
    do: new Choices(allowed, target, true).tasks(),
  });
  const choices = new Choices(uses, target, false);
  const withoutSignals = uses.filter(({ kind }) => kind !== 'signal');
  choices.add('pawl-return', 'return', { set: '${ . }', then: 'end' });
  choices.add('pawl-all', 'all', {
    for: { in: '.' },
    metadata: { pawl: { concurrency: 64, collect: OUTCOME } },
    do: [{ 'pawl-item': nested(withoutSignals, '$item') }],
  });
  const branches = ['first', 'second'].map((name, i) => ({
    [`pawl-${name}`]: { ...nested(uses, `.[${i}]`), output: { as: `[${i}, ${OUTCOME}]` } },
  }));
  choices.add('pawl-race', 'race', {
    fork: { compete: true, branches },
    export: { as: `$context | ${POSITION} + {completed: "race"}` },
  });
  choices.add('compensate', 'compensate', { call: 'pawl.compensate' });
  choices.add('commit', 'commit', { call: 'pawl.commit' });
  choices.add('fail', 'fail', { raise: { error: members('type', 'status', 'title', 'detail') } });
  // A code step that an operator skips keeps its input, and runs again.
  const step = {
    call: target.code,
    with: { context: '${ $context }', value: '${ . }', time: '${ now }' },
    output: { as: `if ${IS_ENTRY} then . else $input end` },
    export: { as: `if ${IS_ENTRY} then ${POSITION} else $context end` },
  };
  const moved = { set: '${ . }', then: 'pawl-code' };
  return [{ 'pawl-code': step }, ...choices.tasks(), { 'pawl-moved': moved }];
}

export function generate(
  identity: { namespace: string; name: string; version: string },
  givenUses: readonly Use[],
  givenSecrets: readonly string[],
): Json {
  const { namespace, name, version } = identity;
  const uses = [...givenUses].sort((a, b) => (a.name < b.name ? -1 : 1));
  const secrets = [...givenSecrets].sort();
  const metadata = {
    pawl: { defaults: 'safe' },
    'pawl-code': { protocol: PROTOCOL, uses, secrets },
  };
  return {
    document: { dsl: '1.0.3', namespace, name, version, metadata },
    use: secrets.length > 0 ? { secrets } : undefined,
    do: loop(uses, { namespace, code: `${name}:${version}` }),
  };
}
