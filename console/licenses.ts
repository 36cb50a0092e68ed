import { readdirSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Plugin } from 'vite';

/** Returns the folder of the npm package that a module of the bundle comes from. */
function packageFolder(moduleId: string): string | undefined {
  // Vite and its bundler add their own helpers as virtual modules.
  const [, tool] = /^(vite|rolldown)\//.exec(moduleId.replace('\0', '')) ?? [];
  if (tool) return `node_modules/${tool}`;
  return /^.*\/node_modules\/(@[^/]+\/)?[^/]+/.exec(moduleId.replace('\0', ''))?.[0];
}

function notice(folder: string): string {
  const { name, version, license } = JSON.parse(readFileSync(`${folder}/package.json`, 'utf8')) as {
    name: string;
    version: string;
    license: string;
  };
  const file = readdirSync(folder).find((entry) => /^licen[cs]e/i.test(entry));
  if (!file) throw new Error(`${name} is bundled, but has no licence file`);
  // Vite's file goes on with the dependencies of the build tool, which are not bundled.
  const [text = ''] = readFileSync(`${folder}/${file}`, 'utf8').split('# Licenses of bundled');
  return `==== ${name} ${version} (${license}) ====\n\n${text.trim()}\n`;
}

/** Writes third-party-licenses.txt, with the licence of each package that the bundle contains. */
export const licenses: Plugin = {
  name: 'licenses',
  generateBundle(_, bundle) {
    const folders = Object.values(bundle)
      .flatMap((output) =>
        output.type === 'chunk'
          ? output.moduleIds
          : output.originalFileNames.map((name) => resolve(name)),
      )
      .flatMap((id) => packageFolder(id) ?? []);
    const notices = [...new Set(folders)].map(notice).sort();
    this.emitFile({
      type: 'asset',
      fileName: 'third-party-licenses.txt',
      source: ['The pawl console contains the following software.\n', ...notices].join('\n'),
    });
  },
};
