import { defineConfig } from '@playwright/test';
import { launchOptions } from './e2e/support/chromium';

export default defineConfig({
  testDir: 'e2e',
  outputDir: '../build/console-results',
  // One browser and one cluster serve all tests.
  workers: 1,
  forbidOnly: true,
  reporter: 'list',
  // Timeouts only end a test that is stuck; they must allow for a heavily loaded machine.
  timeout: 300_000,
  expect: { timeout: 45_000 },
  use: {
    viewport: { width: 1280, height: 800 },
    actionTimeout: 45_000,
    screenshot: 'only-on-failure',
    contextOptions: { reducedMotion: 'reduce' },
    launchOptions,
  },
  projects: [
    { name: 'tests', testMatch: '*.spec.ts' },
    { name: 'bench', testMatch: '*.bench.ts' },
    { name: 'screenshots', testMatch: 'screenshots.ts' },
  ],
});
