import { expect, test, vi } from 'vitest';

import { plain, type Step, step, Worker, workflow } from '../dist/index.js';
import { testNamespace } from '../dist/testing.js';

class Greeter {
  constructor(readonly greeting: string) {}

  greet(name: string, { attempt }: Step): string {
    return `${this.greeting} ${name} ${attempt}`;
  }
}

test('a step is a plain function, or a method that each worker binds', async () => {
  const space = await testNamespace();
  const shout = step(
    'shout',
    plain((text: string) => text.toUpperCase()),
  );
  const greet = step<string, string>('greet');
  const welcome = workflow('welcome', '1.0.0', async (_, name: string) => greet(await shout(name)));

  for (const greeter of [new Greeter('hello'), new Greeter('salut')]) {
    const worker = new Worker({ ...space, workflows: [welcome], steps: [shout] });
    worker.step(greet, plain(greeter.greet.bind(greeter)));
    const running = worker.run();
    try {
      await vi.waitFor(() => expect(worker.state).toBe('serving'), { timeout: 100_000 });
      const handle = await space.client.start(welcome, { input: 'Ada' });
      expect(await handle.result()).toBe(`${greeter.greeting} ADA 1`);
    } finally {
      await Promise.all([worker.stop(), running]);
    }
  }
});
