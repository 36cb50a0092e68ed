/** The search of a list in the inbox. Its words are the parameter `q` of the URL. */

import { useEffect, useRef } from 'react';
import { useDebounced, useSearchParam } from '../lib/hooks';
import { Input } from '../ui';

const TYPING_MS = 250;

export function useSearchWords(): string | undefined {
  // A copied amount has no-break spaces.
  const words = useSearchParam('q')[0].replace(/\s/g, ' ').trim();
  return useDebounced(words, TYPING_MS) || undefined;
}

export function SearchBox({ label }: { label: string }) {
  const [words, setWords] = useSearchParam('q');
  const box = useRef<HTMLDivElement>(null);

  // The URL lags behind the keyboard, so it only replaces the text after a navigation.
  useEffect(() => {
    const input = box.current?.querySelector('input');
    if (input && input !== document.activeElement) input.value = words;
  }, [words]);
  return (
    <div ref={box} role="search">
      <Input
        type="search"
        aria-label={label}
        placeholder={label}
        maxLength={256}
        onChange={({ target }) => setWords(target.value)}
      />
    </div>
  );
}
