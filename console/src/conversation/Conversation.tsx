import { useState } from 'react';
import { capitalize, plural } from '../lib/format';
import { tryParseJson, valueAt } from '../lib/json';
import { Badge, Button, Facts, Notice } from '../ui';
import './conversation.css';
import type { ToolCall, Transcript } from './messages';

const PAGE_MESSAGES = 100;
const PREVIEW_CHARACTERS = 1000;

/** Renders no Markdown: a link or an image from a model could carry the run's data elsewhere. */
function Text({ text, className = '' }: { text: string; className?: string }) {
  const [isExpanded, setExpanded] = useState(false);
  const isCut = !isExpanded && text.length > PREVIEW_CHARACTERS;
  return (
    <div className={`message-text ${className}`}>
      {isCut ? `${text.slice(0, PREVIEW_CHARACTERS)}… ` : text}
      {isCut && (
        <Button small onClick={() => setExpanded(true)}>
          Show all
        </Button>
      )}
    </div>
  );
}

function Call({ call, isComplete }: { call: ToolCall; isComplete: boolean }) {
  const { name, result } = call;
  const hasError = Boolean(valueAt(tryParseJson(result ?? '').value, 'error'));
  return (
    <div className="tool-call" role="group" aria-label={`Call of ${name}`}>
      <div className="row">
        <strong className="mono wrap">{name}</strong>
        {hasError && <Badge tone="danger">Error</Badge>}
        {isComplete && result === undefined && <Badge>No result yet</Badge>}
      </div>
      <Facts
        items={[
          ['Arguments', <Text className="mono" text={call.arguments} />],
          ['Result', result && <Text className="mono" text={result} />],
        ]}
      />
    </div>
  );
}

export function Conversation({ messages, isComplete }: Transcript) {
  const [count, setCount] = useState(PAGE_MESSAGES);
  const first = Math.max(0, messages.length - count);
  return (
    <div className="panel-scroll stack" tabIndex={0}>
      {!isComplete && (
        <Notice>
          These are only the model’s answers, because the run’s data has no list of messages. The
          history has the results of the tools.
        </Notice>
      )}
      {first > 0 && (
        <div>
          <Button small onClick={() => setCount(count + PAGE_MESSAGES)}>
            Show {plural(Math.min(first, PAGE_MESSAGES), 'earlier message')}
          </Button>
        </div>
      )}
      <ol className="conversation" aria-label="Messages">
        {messages.slice(first).map(({ role, text, calls }, index) => (
          <li key={first + index} data-role={role}>
            <h3 className="small muted">{capitalize(role)}</h3>
            {text && <Text text={text} />}
            {calls.map((call, at) => (
              <Call key={at} call={call} isComplete={isComplete} />
            ))}
          </li>
        ))}
      </ol>
    </div>
  );
}
