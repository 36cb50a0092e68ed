import { stringifyJson } from '../../lib/json';
import { CodeBlock } from '../../ui';

/** Shows what the handler of a running step has reported. */
export function StepProgress({ progress, log }: { progress?: unknown; log?: string }) {
  return (
    <>
      {progress !== undefined && <CodeBlock label="Progress" text={stringifyJson(progress)} />}
      {log && <CodeBlock label="Log" text={log} />}
    </>
  );
}
