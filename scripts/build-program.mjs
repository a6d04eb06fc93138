/**
 * Builds the program in two forms, both with source maps. It does not check types; `npm run check` does.
 * - `dist/io/bundle` is the form that users run. It combines many modules and their packages in a few files, because
 *   Node takes longer to find and link a thousand modules than to run them. The folder is as deep as the folders in
 *   `src/io`, so that relative paths to files of the package work in both forms.
 * - The other form has one file for each file of src. `npm test` loads it, and benchmarks run it so that their profiles
 *   name modules.
 */

import { readdirSync } from 'node:fs';
import path from 'node:path';
import { codeSplitting } from './bundle-chunks.mjs';
import { COMPACT_TEXT } from './bundle-text.mjs';
import { root } from './prepare.mjs';

const src = path.join(root, 'src');
const dist = path.join(root, 'dist');

/** What runs as a process or a thread of its own; src/io/cli/programs.ts has their places. */
const PROGRAMS = [
  'main',
  'config-thread',
  'history-thread',
  'packing-thread',
  'backup-process',
  'chaos/guard',
];

/** These read files beside their own: native code, the programs of threads, and the messages of etcd. */
const WITH_OWN_FILES = ['etcd3', 'level', 'pino'];
/** These are large and loaded on use; in the bundle they would take the package over 5 MB. */
const LOADED_ON_USE = [
  '@aws-sdk/credential-providers',
  '@smithy/core',
  '@smithy/signature-v4',
  'nodemailer',
  'undici',
];
/** This one is loaded on use with `require`, which the bundler cannot follow. */
const REQUIRED_ON_USE = ['string-width'];
export const UNBUNDLED = [...WITH_OWN_FILES, ...LOADED_ON_USE, ...REQUIRED_ON_USE];

/** To Node.js this package offers CommonJS, from which the bundler cannot remove the unused operators. */
const ES_MODULES = [
  { find: /^rxjs$/, replacement: path.join(root, 'node_modules/rxjs/dist/esm/index.js') },
];

export async function buildProgram() {
  const programs = PROGRAMS.map((name) => [name, path.join(src, `io/cli/${name}.ts`)]);
  const ssr = { noExternal: true, external: UNBUNDLED };
  // Source maps have the comments; those with a licence stay.
  const comments = { legal: true, annotation: false, jsdoc: false };
  await bundle(programs, path.join(dist, 'io/bundle'), ssr, {
    comments,
    codeSplitting: codeSplitting(),
    plugins: COMPACT_TEXT,
  });
  await bundle(modules(), dist, { external: true }, { preserveModules: true });
}

function modules() {
  return readdirSync(src, { recursive: true })
    .filter((name) => name.endsWith('.ts') && !name.startsWith(path.join('io/web')))
    .map((name) => [name.slice(0, -'.ts'.length), path.join(src, name)]);
}

async function bundle(inputs, outDir, ssr, output = {}) {
  const { build } = await import('vite');
  await build({
    configFile: false,
    root,
    logLevel: 'warn',
    publicDir: false,
    ssr,
    resolve: { alias: output.preserveModules ? [] : ES_MODULES },
    build: {
      ssr: true,
      outDir,
      emptyOutDir: false,
      target: 'node26',
      minify: false,
      sourcemap: true,
      rolldownOptions: {
        input: Object.fromEntries(inputs),
        preserveEntrySignatures: output.preserveModules ? 'strict' : 'allow-extension',
        // Constants stay where they are declared: tests change some of them, to make other builds.
        optimization: { inlineConst: false },
        // Source maps say where the code comes from.
        experimental: { attachDebugInfo: 'none' },
        treeshake: output.preserveModules !== true,
        output: {
          minify: false,
          entryFileNames: '[name].js',
          chunkFileNames: '[name].js',
          preserveModulesRoot: src,
          ...output,
        },
      },
    },
  });
}
