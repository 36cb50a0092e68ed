import { useContext, useMemo, useState } from 'react';
import { Link } from 'react-router';
import type { Schemas } from '../api/client';
import { useVersions } from '../api/definitions';
import { refresh } from '../api/queries';
import { request } from '../api/request';
import { stringAt } from '../diagram/graph';
import { useChange } from '../forms/useChange';
import { plural } from '../lib/format';
import { useDebounced } from '../lib/hooks';
import { compareVersions } from '../lib/versions';
import { Findings, findingsOf } from '../pages/definitions/Findings';
import { StartDialog } from '../pages/definitions/StartDialog';
import { definitionLink } from '../shell/links';
import { useDenial } from '../shell/session';
import { Badge, Button, Dialog, ErrorState, Field, Input, Loading, Notice } from '../ui';
import { EditingContext } from './blocks/context';
import { Endings } from './blocks/Endings';
import { Prerequisites } from './blocks/Prerequisites';
import { useDesigner } from './context';
import { isDeployedAs } from './edit/deployed';
import DefinitionDiff from './DefinitionDiff';
import { sourceOf, useDeployed } from './deployed';
import { applyChanges, type Change } from './edit/changes';
import { encodeLike } from './edit/encoding';
import { EditError, type Source } from './edit/source';
import { titleIn } from './names';
import { TYPING_PAUSE_MS, type Problem } from './useLint';
import { overwriteWarning, proposeVersion } from './versions';

const PROBLEMS_MAX = 5;
const VERSION_PATH = ['document', 'version'];
const VERSION = /^\d+\.\d+\.\d+(?:[-+][\w.+-]+)?$/;

interface DeployProps {
  namespace: string;
  name: string;
  /** The draft with its own line ends. */
  file: string;
  basedOn?: string;
  problems: Problem[];
  /** Why the linter does not allow a deployment yet. */
  obstacle?: string;
  onDeployed: (basedOn: string) => void;
  onClose: () => void;
}

function versionChanges(source: Source, version: string): Change[] {
  return stringAt(source.value, VERSION_PATH) === version
    ? []
    : [{ op: 'set', path: VERSION_PATH, value: version }];
}

function withVersion(source: Source, version: string): { text?: string; problem?: string } {
  if (!VERSION.test(version)) return { problem: 'Enter a semantic version, such as 1.2.0.' };
  try {
    return { text: applyChanges(source, versionChanges(source, version)).text };
  } catch (error) {
    if (error instanceof EditError) return { problem: error.message };
    throw error;
  }
}

function Deployed(
  props: Pick<DeployProps, 'namespace' | 'name' | 'onClose'> & {
    version: string;
    isNew: boolean;
    findings: string[];
  },
) {
  const { namespace, name, version, onClose } = props;
  const [isStarting, setStarting] = useState(false);
  const denial = useDenial('start', namespace);
  const hasEndings = useContext(EditingContext) !== undefined && !props.isNew;
  if (isStarting)
    return <StartDialog namespace={namespace} name={name} version={version} onClose={onClose} />;
  const footer = (
    <>
      <Link className="button" to={definitionLink(namespace, name, version)}>
        View the definition
      </Link>
      <Button
        variant="primary"
        icon="play"
        disabledReason={denial}
        onClick={() => setStarting(true)}
      >
        Start a workflow
      </Button>
    </>
  );
  return (
    <Dialog title={`Deploy ${name}`} wide={hasEndings} onClose={onClose} footer={footer}>
      <Notice tone="success" role="status">
        {props.isNew
          ? `Deployed ${name} ${version} to the namespace ${namespace}.`
          : `This draft is already deployed as ${name} ${version}.`}
      </Notice>
      <Findings findings={props.findings} />
      {hasEndings && <Endings onLeave={onClose} />}
    </Dialog>
  );
}

/** The draft gets the new version only after the cluster has accepted it. */
export function DeployDialog({
  namespace,
  name,
  file,
  basedOn,
  problems,
  obstacle,
  onDeployed,
  onClose,
}: DeployProps) {
  const { source, attempt } = useDesigner();
  const process = useContext(EditingContext)?.process;
  const own = stringAt(source.value, VERSION_PATH) ?? '';
  const [typed, setTyped] = useState<string>();
  const versions = useVersions(namespace, name);
  const deployed = versions.data?.map((each) => each.version) ?? [];
  const [highest] = deployed;
  const base = useDeployed(namespace, highest && name, highest);
  const same = useDeployed(namespace, deployed.includes(own) ? name : undefined, own);
  const version = typed?.trim() ?? proposeVersion(own, deployed);
  const candidate = useMemo(() => withVersion(source, version), [source, version]);
  const compared = useDebounced(candidate.text, TYPING_PAUSE_MS);

  const deploy = useChange({
    mutationFn: async (text: string) =>
      (await request('POST', '/v1/namespaces/{namespace}/definitions', {
        path: { namespace },
        yaml: encodeLike(file, text),
      })) as Schemas['Deployment'],
    // After an unknown outcome, the same version is sent again instead of the one after it.
    onMutate: () => setTyped(version),
    onSuccess(deployment) {
      attempt(() => ({ changes: versionChanges(source, deployment.version) }));
      onDeployed(`${namespace}/${name}@${deployment.version}`);
      void refresh();
    },
  });

  const isUnchanged = same.data !== undefined && isDeployedAs(source.value, same.data.definition);
  if (deploy.data ?? isUnchanged) {
    const worded = problems.map(({ place, message }) => `${place}: ${message}`);
    // Blocks have no lines, and their analyst may have accepted every finding.
    const replacing = process || worded.length > 0 ? worded : undefined;
    return (
      <Deployed
        namespace={namespace}
        name={name}
        version={deploy.data?.version ?? own}
        isNew={deploy.isSuccess}
        findings={deploy.data ? findingsOf(deploy.data, replacing) : worded}
        onClose={onClose}
      />
    );
  }
  const problem =
    deployed.includes(version) && deploy.variables !== candidate.text
      ? `Version ${version} is already deployed and cannot change.`
      : candidate.problem;
  const isLoading = !versions.isFetchedAfterMount || same.isLoading;
  const isOlder = highest !== undefined && compareVersions(version, highest) < 0;
  const warning = isOlder ? undefined : overwriteWarning(`${namespace}/${name}`, highest, basedOn);
  const readError = versions.error ?? base.error;

  // An analyst knows a process by its title, and does not choose its name.
  const [title, deployedTitle] = [titleIn(source.value), titleIn(base.data?.definition)];
  const isRetitled = process !== undefined && base.data !== undefined && title !== deployedTitle;
  const isOwn = basedOn?.startsWith(`${namespace}/${name}@`) ?? false;
  const taken =
    isRetitled && !isOwn
      ? `The process "${deployedTitle}" already has the name ${name}. Rename this one.`
      : undefined;
  const hindrance =
    isLoading || base.isLoading ? 'Loading the versions.' : (taken ?? problem ?? obstacle);
  const footer = (
    <>
      {problems.length > 0 && (
        <Badge tone="warning">{plural(problems.length, 'open problem')}</Badge>
      )}
      <Button onClick={onClose}>Cancel</Button>
      <Button type="submit" variant="primary" busy={deploy.isPending} disabledReason={hindrance}>
        Deploy {version}
      </Button>
    </>
  );
  return (
    <Dialog
      title={`Deploy ${name}`}
      wide={highest !== undefined || process !== undefined}
      onClose={onClose}
      onSubmit={() => candidate.text !== undefined && !hindrance && deploy.mutate(candidate.text)}
      footer={footer}
    >
      {deploy.error && (
        <ErrorState error={deploy.error} title="The deployment failed. Your draft is unchanged." />
      )}
      {taken && <ErrorState error={taken} />}
      {isRetitled && isOwn && (
        <Notice tone="warning" title={`This replaces "${deployedTitle}"`}>
          To keep both processes, choose Make a copy in the File menu, and deploy the copy.
        </Notice>
      )}
      {warning && !taken && (
        <Notice tone="warning" title={`This may revert changes of ${highest}`}>
          {warning}
        </Notice>
      )}
      {problems.length > 0 && (
        <Notice tone="warning" title={`The draft has ${plural(problems.length, 'problem')}`}>
          {problems.slice(0, PROBLEMS_MAX).map(({ place, message }, index) => (
            <p key={index}>
              {place}: {message}
            </p>
          ))}
        </Notice>
      )}
      {process && <Prerequisites process={process} namespace={namespace} />}
      <Field
        label="Version"
        error={problem}
        hint={
          isOlder
            ? `New workflows will still use the newer version ${highest}.`
            : `It is deployed to the namespace ${namespace} and cannot change afterwards.`
        }
      >
        <Input
          className="version-input"
          value={typed ?? version}
          onChange={(event) => setTyped(event.target.value)}
        />
      </Field>
      {process && <Endings onLeave={onClose} />}
      {(isLoading || base.isLoading) && <Loading />}
      {readError && (
        <ErrorState error={readError} title="Cannot compare with the deployed versions" />
      )}
      {versions.data?.length === 0 && <p className="muted">This is the first version of {name}.</p>}
      {base.data && compared !== undefined && (
        <>
          <h3>Changes since {highest}</h3>
          <DefinitionDiff from={sourceOf(base.data)} to={compared} />
        </>
      )}
    </Dialog>
  );
}
