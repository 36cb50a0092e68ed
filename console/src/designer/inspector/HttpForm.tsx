// The fields of `call: http`, and of a request to a named service.
import { stringAt, valueAt, type Members, type Path } from '../../diagram/graph';
import { isObject } from '../../lib/json';
import { useDesigner } from '../context';
import { MapField } from '../controls/collections';
import type { DataField } from '../data/available';
import { textPath } from '../data/marks';
import { setValue, uniqueName, type Action } from '../edit/actions';
import { applyToValue, type Change } from '../edit/changes';
import { setMethod } from '../edit/repetition';
import { EditError } from '../edit/source';
import { inTextBody } from './escaping';
import { ChoiceField, TextField, ValueField, type CallProps } from './fields';

const METHODS = ['get', 'post', 'put', 'patch', 'delete', 'head'];
const SECRETS = ['use', 'secrets'];

interface Scheme {
  label: string;
  texts: Record<string, Path>;
  /** The label, path and first name of its secret. */
  secret: [string, Path, string];
  policy: Members;
}

const SCHEMES: Record<string, Scheme> = {
  bearer: {
    label: 'Bearer token',
    texts: {},
    secret: ['Secret with the token', ['token'], 'token'],
    policy: {},
  },
  basic: {
    label: 'User name and password',
    texts: { 'User name': ['username'] },
    secret: ['Secret with the password', ['password'], 'password'],
    policy: { username: 'user' },
  },
  oauth2: {
    label: 'OAuth 2.0',
    texts: { Authority: ['authority'], 'Client ID': ['client', 'id'] },
    secret: ['Secret of the client', ['client', 'secret'], 'client-secret'],
    policy: {
      authority: 'https://login.example.com',
      grant: 'client_credentials',
      client: { id: 'client' },
    },
  },
};

function secretsOf(document: unknown): string[] {
  return [valueAt(document, SECRETS)].flat().filter((name) => typeof name === 'string');
}

const secretAt = (document: unknown, path: Path) =>
  /^\$\{ *\$secrets\.([\w-]+) *\}$/.exec(stringAt(document, path) ?? '')?.[1];

/** Refers to a secret at `path`, and declares it: in place of `unused`, if that is declared. */
function referTo(document: unknown, path: Path, name: string, unused = ''): Change[] {
  if (!/^[a-z][\w-]*$/i.test(name))
    throw new EditError('Enter the name of a secret: letters, digits, "-" and "_".');
  const names = secretsOf(document);
  const reference: Change = { op: 'set', path, value: `\${ $secrets.${name} }` };
  if (names.includes(name)) return [reference];
  if (names.length === 0) return [reference, { op: 'set', path: SECRETS, value: [name] }];
  return names.includes(unused)
    ? [reference, { op: 'set', path: [...SECRETS, names.indexOf(unused)], value: name }]
    : [reference, { op: 'insert', path: SECRETS, index: names.length, value: name }];
}

function SchemeFields({ base, scheme }: { base: Path; scheme: Scheme }) {
  const { value, text } = useDesigner().source;
  const path = [...base, ...scheme.secret[1]];
  const name = secretAt(value, path) ?? '';
  // The name occurs only in its declaration and here.
  const isOwn = text.match(new RegExp(`(?<![\\w-])${name}(?![\\w:-])`, 'g'))?.length === 2;
  return (
    <>
      {Object.entries(scheme.texts).map(([label, member]) => (
        <ValueField key={label} label={label} base={base} path={member} isRequired place="task" />
      ))}
      <TextField
        label={scheme.secret[0]}
        value={name}
        suggestions={secretsOf(value)}
        hint="Enter the secret's name. Only the connector has its value."
        toAction={(next) => ({ changes: referTo(value, path, next.trim(), isOwn ? name : '') })}
      />
    </>
  );
}

function Authentication({ endpoint }: { endpoint: Path }) {
  const { value } = useDesigner().source;
  const path = [...endpoint, 'authentication'];
  const shared = stringAt(value, [...path, 'use']);
  const kind = Object.keys(valueAt(value, path) ?? {})[0] ?? '';
  const scheme = Object.hasOwn(SCHEMES, kind) ? SCHEMES[kind] : undefined;
  const choose = (chosen: string): Action => {
    const uri = valueAt(value, [...endpoint, 'uri']) ?? valueAt(value, endpoint) ?? '';
    const next = SCHEMES[chosen];
    if (chosen === '') return setValue(endpoint, uri);
    if (!next)
      return setValue(endpoint, { uri, authentication: { use: chosen.slice('use:'.length) } });
    // Another service's secret must not be sent to this one by default.
    const name = uniqueName(
      next.secret[2],
      secretsOf(value).map((name) => ({ name })),
    );
    const secret = applyToValue(next.policy, { op: 'set', path: next.secret[1], value: '' });
    const { changes } = setValue(endpoint, { uri, authentication: { [chosen]: secret } });
    return { changes: [...changes, ...referTo(value, [...path, chosen, ...next.secret[1]], name)] };
  };
  return (
    <>
      <ChoiceField
        label="Authentication"
        value={shared === undefined ? kind : `use:${shared}`}
        options={[
          ['', 'None'],
          ...Object.entries(SCHEMES).map(([key, { label }]) => [key, label] as const),
          ...Object.keys(valueAt(value, ['use', 'authentications']) ?? {}).map(
            (name) => [`use:${name}`, `Shared: ${name}`] as const,
          ),
        ]}
        toAction={choose}
      />
      {scheme && secretAt(value, [...path, kind, ...scheme.secret[1]]) ? (
        <SchemeFields base={[...path, kind]} scheme={scheme} />
      ) : (
        kind !== '' &&
        shared === undefined && (
          <ValueField label="Credentials" base={path} path={[kind]} type="yaml" isRequired />
        )
      )}
    </>
  );
}

/**
 * A field at the start supplies the address; any other is data, which must not alter the URL. An
 * empty segment would address another resource, so only a field in the query can be optional.
 */
function inUrl(field: DataField, before: string): string {
  if (before === '') return field.path;
  return `${before.replace(/\$\{[^}]*\}/g, '').includes('?') ? textPath(field) : field.path} | @uri`;
}

export function HttpForm({ task: { path, body }, place = 'task' }: CallProps) {
  const { value } = useDesigner().source;
  const base = [...path, 'with'];
  // The resource of a named service has its address and login, and decides what may be repeated.
  const isNamed = body.call !== 'http';
  const method =
    stringAt(body, ['with', 'method'])?.replace(/^\w+$/, (word) => word.toLowerCase()) ?? '';
  const extra = (isNamed ? [] : secretsOf(value)).map((name) => ({
    path: `$secrets.${name}`,
    group: 'Secrets',
    label: name,
    name,
    type: 'string',
    changes: [],
  }));
  const isText = stringAt(body, ['with', 'body'])?.startsWith('${') === false;
  const map = { base, place, picking: { extra, marks: true } } as const;
  return (
    <>
      <ChoiceField
        label="Method"
        value={method}
        options={METHODS.map((each) => [each, each.toUpperCase()])}
        toAction={(chosen) =>
          place === 'task' && !isNamed
            ? setMethod(value, path, chosen)
            : setValue([...base, 'method'], chosen)
        }
      />
      {isNamed ? (
        <ValueField
          label="Path"
          base={base}
          path={['path']}
          place={place}
          picking={{ toExpression: inUrl, types: ['string', 'number', 'boolean'] }}
        />
      ) : (
        <ValueField
          label="URL"
          base={base}
          path={isObject(valueAt(body, ['with', 'endpoint'])) ? ['endpoint', 'uri'] : ['endpoint']}
          type="url"
          isRequired
          place={place}
          picking={{ toExpression: inUrl, types: ['string', 'number', 'boolean'] }}
        />
      )}
      <MapField {...map} label="Query" path={['query']} entries="text" />
      <MapField {...map} label="Headers" path={['headers']} entries="text" />
      {(!['get', 'head'].includes(method) || valueAt(body, ['with', 'body']) !== undefined) &&
        (isText ? (
          <ValueField
            {...map}
            label="Body"
            path={['body']}
            type="prose"
            picking={{ extra, toExpression: inTextBody }}
          />
        ) : (
          <MapField {...map} label="Body" path={['body']} />
        ))}
      {!isNamed && <Authentication endpoint={[...base, 'endpoint']} />}
    </>
  );
}
