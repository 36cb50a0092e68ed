// Builds dist/ unless it is current. npm runs this for a path or git dependency without installing
// the tools first, so it installs them itself.
import { execFileSync } from 'node:child_process';
import { readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import process from 'node:process';
import { fileURLToPath, URL } from 'node:url';

process.chdir(fileURLToPath(new URL('.', import.meta.url)));

const DOCUMENT = '../../docs/reference/openapi.json';
const modified = (path) => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
const isStale = (target, sources) => sources.some((path) => modified(path) > modified(target));
// Standard output belongs to npm, which may be printing JSON.
const run = (program, ...words) => execFileSync(program, words, { stdio: ['ignore', 2, 2] });

if (isStale('node_modules/.package-lock.json', ['package-lock.json'])) {
  const quiet = ['--no-audit', '--no-fund', '--loglevel=error'];
  run('npm', 'ci', '--prefix=.', '--no-global', '--include=dev', '--ignore-scripts', ...quiet);
}
if (isStale('src/openapi.ts', [DOCUMENT])) {
  const optionalDefaults = '--default-non-nullable=false';
  run('node_modules/.bin/openapi-typescript', DOCUMENT, optionalDefaults, '-o', 'src/openapi.ts');
}
const sources = readdirSync('src').map((name) => `src/${name}`);
if (isStale('dist/.built', ['tsconfig.json', ...sources])) {
  rmSync('dist', { recursive: true, force: true });
  run('node_modules/.bin/tsc');
  writeFileSync('dist/.built', '');
}
