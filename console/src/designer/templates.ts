// The tasks that the palette offers, as they are first inserted.
import { stringAt, valueAt, type Kind, type Members, type Task } from '../diagram/graph';
import { capitalize } from '../lib/format';
import { dateOf, momentFrom, momentText } from './data/moments';
import { isServiceRequest, resourceOf, resourceOfType, type Resource } from './data/resources';
import { FIELD_TYPES, objectSchema } from './data/schemas';
import { isApproval, isOutcome } from './edit/waiting';

export interface Template {
  id: string;
  label: string;
  hint: string;
  kind: Kind;
  role?: 'human' | 'mail';
  name: string;
  body: Members;
}

export const STANDARD_ERRORS = 'https://serverlessworkflow.io/spec/1.0.0/errors/';

function template(label: string, kind: Kind, name: string, hint: string, body: Members): Template {
  return { id: label, label, kind, name, hint, body };
}

export type TemplateGroups = Record<string, Template[]>;

export const REQUEST = ['document', 'metadata', 'pawl', 'request'];
export const EXAMPLE_GROUP = 'example-group';

/** The values with which new tasks start and that cannot stay: by key, with their names. */
const PLACEHOLDERS: [key: RegExp, value: RegExp, name: string][] = [
  [/^groups$/, /^example-group$/, 'group'],
  [/^to$/, /^recipient@example\.com$/, 'recipient'],
  [/^subject$/, /^Subject($|\$)/, 'subject'],
  [/^text$/, /^Text($|\$)/, 'text'],
  [/^(endpoint|uri)$/, /^https:\/\/example\.com\/|\/example-path/, 'URL'],
  [/^authority$/, /^https:\/\/login\.example\.com$/, 'authority'],
  [/^sql$/, /^select 1$/, 'statement'],
  [/^content$/, /^Question$/, 'message'],
  [/^call$/, /^step\.type$/, 'step type'],
  [/^call$/, /^api\.example$/, 'service'],
  [/^path$/, /^\/example-path/, 'path'],
  [/^type$/, /^event\.type$/, 'event type'],
  [/^command$/, /^echo hello$/, 'command'],
  [/^name$/, /^example-workflow$/, 'definition'],
  [/^(enum|title)$/, /^Option 1$/, 'option'],
];

export const placeholderOf = (key: string, text: string) =>
  PLACEHOLDERS.find(([keys, value]) => keys.test(key) && value.test(text))?.[2];

export const NOT_THE_STARTER = ['${ $workflow.startedBy }'];

const RESOURCES: Record<Resource, Template> = {
  mail: template('Mail', 'call', 'mail', 'Send a mail', {
    with: { to: ['recipient@example.com'], subject: 'Subject', text: 'Text' },
    metadata: { pawl: { atMostOnce: false } },
  }),
  sql: template('SQL', 'call', 'query', 'Read or change a database', {
    with: { statements: [{ sql: 'select 1' }] },
  }),
  model: template('Model', 'call', 'ask', 'Ask a language model', {
    with: {
      messages: [
        { role: 'system', content: 'Answer briefly.' },
        { role: 'user', content: 'Question' },
      ],
    },
  }),
};

/** Calls the first of the step types that is such a resource. */
function resourceTemplate(resource: Resource, stepTypes: readonly string[]): Template {
  const call = stepTypes.find((type) => resourceOfType(type) === resource) ?? `${resource}.main`;
  const role = resource === 'mail' ? resource : undefined;
  const hint = `${RESOURCES[resource].hint} with ${call}`;
  return { ...RESOURCES[resource], role, hint, body: { call, ...RESOURCES[resource].body } };
}

const isService = (type: string) => /^api\.[\w-]+$/.test(type);

/** Calls the first of the step types that is a named service. */
function serviceTemplate(stepTypes: readonly string[]): Template {
  return template('Service', 'call', 'request', 'Send a request to a named service', {
    call: stepTypes.find(isService) ?? 'api.example',
    with: { method: 'get', path: '/example-path' },
  });
}

/** The calls that can undo a task, by kind. Each starts with the task's own server. */
export function undoCalls(body: Members, stepTypes: readonly string[]): Record<string, Members> {
  const types = [stringAt(body, ['call']) ?? '', ...stepTypes];
  const endpoint = valueAt(body, ['with', 'endpoint']);
  const origin = /^https?:\/\/[\w.:-]+(?=\/|$)/.exec(
    stringAt(endpoint, ['uri']) ?? stringAt(endpoint, []) ?? '',
  )?.[0];
  const uri = `${origin ?? 'https://example.com'}/example-path`;
  const authentication = origin && valueAt(endpoint, ['authentication']);
  const mail = resourceTemplate('mail', types).body;
  return {
    service: {
      call: isServiceRequest(body) ? body.call : 'api.example',
      with: { method: 'delete', path: '/example-path' },
    },
    http: {
      call: 'http',
      with: { method: 'delete', endpoint: authentication ? { uri, authentication } : uri },
    },
    mail: { call: mail.call, with: mail.with },
    sql: resourceTemplate('sql', types).body,
    step: { call: 'step.type' },
  };
}

export function tomorrow(): string {
  return `${new Date(Date.now() + 86_400_000).toISOString().slice(0, 13)}:00:00Z`;
}

/** Returns the heading of a task's form. */
export function labelOf(task: Task): string {
  const { kind, body } = task;
  const resource = resourceOf(body);
  if (resource) return RESOURCES[resource].label;
  if (body.call === 'http') return 'HTTP';
  if (isServiceRequest(body)) return 'Service';
  if (body.call === 'pawl.human') return isApproval(task) ? 'Approval' : 'Form';
  if (isOutcome(task)) return 'Outcome';
  if (dateOf(task)) return 'Date';
  return kind === 'do' ? 'Group' : kind === 'for' ? 'For each' : capitalize(kind);
}

const builtIn = (namespace: string, stepTypes: readonly string[]): TemplateGroups => ({
  People: [
    {
      ...template('Form', 'call', 'form', 'Ask a person to do something or to enter data', {
        call: 'pawl.human',
        with: { title: 'Complete this task', groups: [EXAMPLE_GROUP] },
        timeout: { after: 'P7D' },
      }),
      role: 'human',
    },
    resourceTemplate('mail', stepTypes),
  ],
  Systems: [
    serviceTemplate(stepTypes),
    resourceTemplate('sql', stepTypes),
    template('Call', 'call', 'step', 'Dispatch a step to a worker', { call: 'step.type' }),
    template('Listen', 'listen', 'event', 'Wait for an event or a signal', {
      listen: {
        to: {
          one: {
            with: { type: 'event.type' },
            correlate: { key: { from: '.data.workflowId', expect: '${ $workflow.workflowId }' } },
          },
        },
      },
      timeout: { after: 'P1D' },
    }),
  ],
  Flow: [
    template('Switch', 'switch', 'choice', 'Choose the next task by conditions', {
      switch: [{ default: { then: 'continue' } }],
    }),
    template('For each', 'for', 'loop', 'Run tasks for each item of a list', {
      for: { each: 'item', in: '.items' },
      do: [],
    }),
    template('Fork', 'fork', 'parallel', 'Run branches concurrently', { fork: { branches: [] } }),
    template('Group', 'do', 'group', 'Run a list of tasks as one task', { do: [] }),
    template('Wait', 'wait', 'pause', 'Wait for a duration', { wait: 'PT1M' }),
    template('Wait until', 'wait', 'until', 'Wait until a date and time', { wait: tomorrow() }),
    template('Outcome', 'set', 'outcome', 'End the run with a result', {
      set: { outcome: 'Done' },
      then: 'end',
    }),
  ],
  Data: [
    template('Set', 'set', 'value', 'Build a value from expressions', { set: { value: '${ . }' } }),
    template('Date', 'set', 'date', 'Calculate a date in days, working days or months', {
      set: { date: momentText(momentFrom('now'), 'day') },
      output: { schema: { document: objectSchema({ date: FIELD_TYPES.Date }) } },
    }),
  ],
  Advanced: [
    template('Shell', 'run', 'command', 'Run a shell command', {
      run: { shell: { command: 'echo hello' } },
      metadata: { pawl: { atMostOnce: true } },
    }),
    template('Workflow', 'run', 'child', 'Run a child workflow', {
      run: { workflow: { namespace, name: 'example-workflow', version: 'latest' } },
    }),
    template('Attributes', 'call', 'mark', 'Change the search attributes of the run', {
      call: 'pawl.attributes',
      with: { stage: 'started' },
    }),
    template('Try', 'try', 'attempt', 'Retry tasks or handle their errors', { try: [], catch: {} }),
    template('Raise', 'raise', 'fail', 'Fail with an error', {
      raise: { error: { type: `${STANDARD_ERRORS}runtime`, status: 500 } },
    }),
    template('Compensate', 'compensate', 'compensate', 'Reverse the completed steps', {
      call: 'pawl.compensate',
    }),
    template('Commit', 'call', 'commit', 'Discard the compensations of final work', {
      call: 'pawl.commit',
    }),
    template('Reply', 'call', 'reply', 'Answer the last signal', { call: 'pawl.reply' }),
    template('Emit', 'emit', 'publish', 'Publish an event', {
      emit: { event: { with: { type: 'event.type' } } },
    }),
  ],
});

/** A worker serves these too, but they need arguments that a plain call does not have. */
const CONNECTOR_TYPES = [
  'http',
  'openapi',
  'shell',
  'script',
  'container',
  'grpc',
  'asyncapi',
  'a2a',
  'mcp',
];

function stepTemplates(stepTypes: readonly string[]): Template[] {
  return stepTypes
    .filter((type) => !CONNECTOR_TYPES.includes(type) && !resourceOfType(type))
    .map((type) => ({
      id: `step:${type}`,
      label: type,
      hint: 'A connected worker serves this step',
      kind: 'call',
      name: /(\w[\w-]*)(?::.*)?$/.exec(type)?.[1] ?? 'step',
      body: { call: type },
    }));
}

export const WORKERS_GROUP = 'Live workers';

export function templateGroups(namespace: string, stepTypes: readonly string[]): TemplateGroups {
  const resources = stepTypes.flatMap((type) => {
    const resource = resourceOfType(type);
    // The first mail server and the first database are Mail and SQL.
    const isOffered =
      resource !== 'model' && type === stepTypes.find((each) => resourceOfType(each) === resource);
    return resource && !isOffered
      ? { ...resourceTemplate(resource, [type]), id: `step:${type}`, label: type }
      : [];
  });
  const { Advanced = [], ...common } = builtIn(namespace, stepTypes);
  return {
    ...common,
    ...(resources.length > 0 && { Resources: resources }),
    [WORKERS_GROUP]: stepTemplates(stepTypes),
    Advanced,
  };
}
