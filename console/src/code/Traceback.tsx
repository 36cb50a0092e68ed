import { capitalize } from '../lib/format';
import { CodeBlock } from '../ui';

/** Shows the first line of a message as text, and further lines as they were written. */
export function Traceback({ message }: { message: string }) {
  const [summary = '', ...rest] = message.split('\n');
  const trace = rest.join('\n').replace(/^\n+/, '');
  return (
    <>
      {capitalize(summary)}
      {trace && <CodeBlock label="Traceback" text={trace} />}
    </>
  );
}
