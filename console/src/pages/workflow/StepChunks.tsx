import { useEffect, useState } from 'react';
import type { Schemas } from '../../api/client';
import { urlOf } from '../../api/request';
import { parseJson } from '../../lib/json';
import { Card, CodeBlock } from '../../ui';
import type { RunPath } from './live';
import { STREAM_EVENTS, type Streams, withEvent } from './streams';

const RECONNECT_MS = 5000;

/** A hidden tab gives up its connection, because a browser has just six for all tabs. */
function useStreams({ namespace, run }: RunPath): Streams {
  const [streams, setStreams] = useState<Streams>(new Map());

  useEffect(() => {
    const url = urlOf('/v1/namespaces/{namespace}/runs/{run}/follow', { path: { namespace, run } });
    let source: EventSource | undefined;
    let timer: ReturnType<typeof setTimeout> | undefined;

    const take = ({ data }: MessageEvent<string>) =>
      setStreams((known) => withEvent(known, parseJson(data) as Schemas['FollowEvent']));
    const close = () => {
      clearTimeout(timer);
      source?.close();
    };

    // A new source gets each running attempt from its start.
    const connect = () => {
      close();
      setStreams(new Map());
      if (document.hidden) return;

      source = new EventSource(url);
      for (const name of STREAM_EVENTS) source.addEventListener(name, take);
      source.addEventListener('result', close);
      source.onerror = () => {
        if (source?.readyState === EventSource.CLOSED) timer = setTimeout(connect, RECONNECT_MS);
      };
    };

    connect();
    document.addEventListener('visibilitychange', connect);
    return () => {
      document.removeEventListener('visibilitychange', connect);
      close();
    };
  }, [namespace, run]);

  return streams;
}

/** Shows what the running steps stream. It holds a connection, so render it only while one runs. */
export function StepChunks({ path }: { path: RunPath }) {
  return [...useStreams(path)].map(([key, { name, text }]) => (
    <Card key={key} title={`Output of ${name}`}>
      <CodeBlock isLive label={`Output of ${name}`} text={text} />
    </Card>
  ));
}
