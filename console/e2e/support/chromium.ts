import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';

const folders = (process.env.PATH ?? '').split(delimiter);
// The full browser also renders its own windows and toolbars for each test.
const onPath = ['chromium-headless-shell', 'chromium', 'chromium-browser']
  .flatMap((name) => folders.map((folder) => join(folder, name)))
  .find((path) => existsSync(path));

/** The system's Chromium, so that Playwright downloads no browser. */
export const launchOptions = {
  executablePath: process.env.PAWL_CHROMIUM ?? onPath,
  args: ['--disable-gpu', '--disable-quic'],
};
