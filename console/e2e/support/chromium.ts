import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';

const onPath = (process.env.PATH ?? '')
  .split(delimiter)
  .flatMap((folder) => ['chromium', 'chromium-browser'].map((name) => join(folder, name)))
  .find((path) => existsSync(path));

/** The system's Chromium, so that Playwright downloads no browser. */
export const launchOptions = {
  executablePath: process.env.PAWL_CHROMIUM ?? onPath,
  args: ['--disable-gpu', '--disable-quic'],
};
