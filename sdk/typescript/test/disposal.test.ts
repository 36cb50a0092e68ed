import { expect, test, vi } from 'vitest';

import { Client, Worker } from '../dist/index.js';
import { startDevCluster } from '../dist/testing.js';

test('the end of a block stops a worker, and then its cluster', async () => {
  let served: Promise<void>;
  let url: string;
  {
    await using cluster = await startDevCluster();
    await using worker = new Worker(cluster);
    worker.step('any', () => null);
    [served, url] = [worker.run(), cluster.url];
    await vi.waitUntil(() => worker.state === 'serving', 60_000);
  }

  await served;
  await expect(fetch(url)).rejects.toThrow('fetch failed');
});

test('the end of a block closes a client', () => {
  using close = vi.spyOn(Client.prototype, 'close');
  {
    using client = new Client({ url: 'http://a.example', token: 't' });
    expect(client.close).not.toHaveBeenCalled();
  }

  expect(close).toHaveBeenCalledOnce();
});
