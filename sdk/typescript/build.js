// Builds dist/ unless it is current. npm runs this for a path or git dependency without installing
// the tools first, so it installs them itself.
import { execFileSync } from 'node:child_process';
import { copyFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import process from 'node:process';

process.chdir(import.meta.dirname);

const DOCUMENT = '../../docs/reference/openapi.json';
const modified = (path) => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
const isStale = (target, sources) => sources.some((path) => modified(path) > modified(target));
const filesIn = (folder) =>
  readdirSync(folder, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? filesIn(`${folder}/${entry.name}`) : `${folder}/${entry.name}`,
  );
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
if (isStale('dist/.built', ['build.js', 'tsconfig.json', ...filesIn('src')])) {
  rmSync('dist', { recursive: true, force: true });
  run('node_modules/.bin/tsc');
  const { buildSync } = await import('esbuild');
  const common = { format: 'cjs', platform: 'node', target: 'node26' };

  const thread = 'dist/worker/session-thread';
  const bundled = buildSync({
    ...common,
    entryPoints: [`${thread}.js`],
    bundle: true,
    write: false,
  });
  const text = JSON.stringify(bundled.outputFiles[0].text);
  writeFileSync('dist/worker/session-source.js', `export const SESSION_SOURCE = ${text};\n`);
  for (const suffix of ['.js', '.d.ts']) rmSync(thread + suffix);

  // Node.js can `require` ES modules, but Jest needs --experimental-vm-modules for that.
  const files = filesIn('dist');
  const entryPoints = files.filter((path) => path.endsWith('.js'));
  buildSync({ ...common, entryPoints, outdir: 'dist/cjs' });
  for (const path of files.filter((each) => each.endsWith('.d.ts'))) {
    copyFileSync(path, path.replace('dist/', 'dist/cjs/'));
  }
  writeFileSync('dist/cjs/package.json', '{ "type": "commonjs" }\n');
  writeFileSync('dist/.built', '');
}
