import { useLayoutEffect, useMemo, useRef, useState, type ReactNode } from 'react';
import { formatBytes } from '../lib/format';
import { stringifyJson } from '../lib/json';
import { Button } from './Button';
import { LargeMembers } from './LargeMembers';
import { toast } from './Toast';

async function copy(text: string): Promise<void> {
  try {
    await navigator.clipboard.writeText(text);
    toast('Copied to the clipboard');
  } catch {
    toast('The browser denied access to the clipboard. Select the text to copy it.', 'warning');
  }
}

export function CopyButton({ text, label }: { text: string; label: string }) {
  return (
    <Button
      variant="ghost"
      small
      icon="copy"
      aria-label={`Copy ${label}`}
      onClick={() => void copy(text)}
    />
  );
}

interface CodeBlockProps {
  label: string;
  text: string;
  /** Shown in place of the plain text. */
  children?: ReactNode;
  /** The text grows. Its end stays in view until the user scrolls up. */
  isLive?: boolean;
}

export function CodeBlock({ label, text, children, isLive }: CodeBlockProps) {
  const ref = useRef<HTMLPreElement>(null);
  const lastHeight = useRef(0);
  useLayoutEffect(() => {
    const box = ref.current;
    if (!isLive || !box) return;

    // Scroll positions are fractional, and heights are rounded.
    const wasAtEnd = box.scrollTop + box.clientHeight >= lastHeight.current - 2;
    if (wasAtEnd) box.scrollTop = box.scrollHeight;
    lastHeight.current = box.scrollHeight;
  }, [isLive, text]);
  return (
    <div className="code">
      <pre ref={ref} tabIndex={0} role="group" aria-label={label}>
        {children ?? text}
      </pre>
      <CopyButton text={text} label={label.toLowerCase()} />
    </div>
  );
}

const HIGHLIGHTED_CHARACTERS = 20_000;
const TOKEN = /("[^"\\]*(?:\\.[^"\\]*)*(?:":?|\\?$)|-?\d[\d.eE+-]*|true|false|null)/;

function classOf(token: string): string {
  if (token.startsWith('"')) return token.endsWith('":') ? 'code-key' : 'code-string';
  return /^[tfn]/.test(token) ? 'code-keyword' : 'code-number';
}

/** Shows a payload. A large one is shortened until the user asks for it; Copy takes all of it. */
export function JsonView({ label, value }: { label: string; value: unknown }) {
  const [showAll, setShowAll] = useState(false);
  const text = useMemo(() => stringifyJson(value, 2), [value]);
  const tokens = useMemo(
    () =>
      text
        .slice(0, HIGHLIGHTED_CHARACTERS)
        .split(TOKEN)
        .map((part, at) =>
          at % 2 ? (
            <span key={at} className={classOf(part)}>
              {part}
            </span>
          ) : (
            part
          ),
        ),
    [text],
  );
  const rest = text.slice(HIGHLIGHTED_CHARACTERS);
  return (
    <>
      <CodeBlock label={label} text={text}>
        {tokens}
        {rest && showAll && rest}
        {rest && !showAll && (
          <Button small onClick={() => setShowAll(true)}>
            Show {formatBytes(rest.length)} more
          </Button>
        )}
      </CodeBlock>
      <LargeMembers label={label} value={value} />
    </>
  );
}
