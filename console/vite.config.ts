import { readFileSync, writeFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import type { Plugin } from 'vite';
import { defineConfig } from 'vitest/config';
import { licenses } from './licenses.ts';

/** Writes NAME.gz next to each script and style sheet; the gateway serves it if it is there. */
const precompress: Plugin = {
  name: 'precompress',
  writeBundle({ dir = 'dist' }, bundle) {
    for (const name of Object.keys(bundle).filter((name) => /\.(js|css)$/.test(name)))
      writeFileSync(`${dir}/${name}.gz`, gzipSync(readFileSync(`${dir}/${name}`), { level: 9 }));
  },
};

export default defineConfig({
  plugins: [precompress, licenses],
  // The gateway replaces the placeholder with a new nonce in each response.
  html: { cspNonce: '__CSP_NONCE__' },
  build: {
    target: 'es2022',
    assetsInlineLimit: 0,
    reportCompressedSize: false,
    // Before compression; a browser test limits the first page to 220 kB after it.
    chunkSizeWarningLimit: 650,
    rolldownOptions: {
      // TanStack Query marks its modules with "use client", which only a server renderer reads.
      onwarn: (warning, warn) => warning.code === 'MODULE_LEVEL_DIRECTIVE' || warn(warning),
    },
  },
  server: { fs: { allow: ['.', '../examples/patterns'] } },
  // Some tests start programs, for which the default of 5 s is too short on a loaded machine.
  test: {
    include: ['{src,test}/**/*.test.{ts,tsx}'],
    setupFiles: 'vitest.setup.ts',
    testTimeout: 120_000,
  },
});
