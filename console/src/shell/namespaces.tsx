import { useState } from 'react';
import { Navigate, useNavigate } from 'react-router';
import { useVersions } from '../api/definitions';
import { readPreference } from '../lib/store';
import { Button, Dialog, Field, Input, Loading, Select } from '../ui';
import { pageLink } from './links';
import { allows, namedNamespaces } from './permissions';
import { useNamespace, useSession } from './session';

/** Namespaces are not registered: the known ones have a definition or are named in a permission. */
function useKnownNamespaces(): { names: string[]; isLoading: boolean } {
  const { permissions } = useSession();
  const { data, isLoading } = useVersions('-', undefined, allows(permissions, 'observe', '*'));
  const deployed = data?.map(({ namespace }) => namespace) ?? [];
  return { names: [...new Set([...deployed, ...namedNamespaces(permissions)])].sort(), isLoading };
}

export function NamespaceRedirect() {
  const { names, isLoading } = useKnownNamespaces();
  const { permissions } = useSession();
  if (isLoading) return <Loading />;
  const last = readPreference('namespace');
  // `pawl dev` always has a sample in "default", so another namespace is of more interest.
  const first = names.find((name) => name !== 'default') ?? 'default';
  const isUsable =
    last && (names.length ? names.includes(last) : allows(permissions, 'observe', last));
  return <Navigate replace to={pageLink(isUsable ? last : first, '')} />;
}

export function NamespaceSwitch({ page }: { page: string }) {
  const namespace = useNamespace();
  const { names } = useKnownNamespaces();
  const navigate = useNavigate();
  const [typed, setTyped] = useState<string>();
  const open = (name: string) => {
    setTyped(undefined);
    void navigate(pageLink(name, page));
  };
  return (
    <>
      <label className="row namespace">
        <span className="muted">Namespace</span>
        <Select
          value={namespace}
          onChange={({ target }) => (target.value ? open(target.value) : setTyped(''))}
        >
          {[...new Set([namespace, ...names])].sort().map((name) => (
            <option key={name} value={name}>
              {name}
            </option>
          ))}
          <option value="">Other…</option>
        </Select>
      </label>
      {typed !== undefined && (
        <Dialog
          title="Open a namespace"
          onClose={() => setTyped(undefined)}
          onSubmit={() => open(typed)}
          footer={
            <Button type="submit" variant="primary">
              Open
            </Button>
          }
        >
          <Field label="Name" hint="A namespace exists once a definition is deployed to it.">
            <Input
              required
              pattern="[A-Za-z0-9][A-Za-z0-9\-]*"
              maxLength={63}
              value={typed}
              onChange={(event) => setTyped(event.target.value)}
            />
          </Field>
        </Dialog>
      )}
    </>
  );
}
