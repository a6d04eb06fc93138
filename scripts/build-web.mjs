/**
 * Builds the web interface from `src/io/web` into `dist/ui`. File names change with their content, and each file is
 * compressed in advance, so that the server only has to send bytes.
 *
 * The build is skipped if its sources are unchanged, because most changes in this repository do not affect them.
 */

import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { brotliCompressSync, constants, gzipSync } from 'node:zlib';
import { root } from './prepare.mjs';

const source = path.join(root, 'src/io/web');
/** The other folders from which the web interface imports files. */
const imported = ['commands', 'io/service/api', 'io/base/lib/text', 'io/base/lib/graph'].map(
  (each) => path.join(root, 'src', each),
);
/** Where the server expects the files. */
export const webFolder = path.join(root, 'dist/ui');
const stamp = path.join(webFolder, '.built-from');

/** Smaller files gain nothing. */
const COMPRESSED_MIN_BYTES = 512;

/** The entry point and the Alerts view, which a visit shows first. */
const FIRST_ROWS = /[\\/]web[\\/](?:main|views[\\/]alerts[\\/]alerts)\.tsx$/;

/**
 * Puts the libraries, the frame and the shared modules that every visit loads into one file. The bundler would otherwise split them
 * into several small files, which compress worse. The list of alerts shares the named files of `list/` with its actions, its
 * counts by label, and the page of an incident.
 */
const SHARED_CHUNK = {
  debugName: 'shared',
  name: (id, modules) => (isImportedBy(FIRST_ROWS, id, modules) ? 'shared' : null),
  test: /node_modules|[\\/]web[\\/](?:core|components)[\\/]|[\\/](?:list[\\/](?:data|details|facets|needs|rows)\.ts|web[\\/]app\.tsx)$/,
};

/**
 * Keeps the shared modules that the Alerts view needs after its first rows out of the helpers. A single such module among the
 * helpers would make every visit load all helpers.
 */
const COMMON_CHUNK = {
  debugName: 'common',
  name: (id, modules) =>
    isImportedBy(/(?:after-rows\.ts|nobody-banner\.tsx)$/, id, modules) ? 'common' : null,
  test: /[\\/]web[\\/](?:core|components|views[\\/]alerts[\\/]actions)[\\/]|[\\/]lib[\\/](?:text|graph)[\\/]/,
  minShareCount: 2,
};

/**
 * Puts the small helpers that several views load on demand into one file. Each helper would otherwise cost a request,
 * and its file name would be listed in the first load. `core/diff.ts` and `alert-title.ts` stay out, because they import
 * much code that few visits need.
 */
const HELPERS_CHUNK = {
  name: 'helpers',
  test: /[\\/]web[\\/](?:core[\\/](?!diff).*|components[\\/](?!.*alert-title).*|views[\\/]definitions[\\/]\w+)\.ts$|[\\/]components[\\/](?:name-link|options)\.tsx$|[\\/]lib[\\/]graph[\\/]/,
  minShareCount: 2,
};

/** Whether a file that matches `importers` imports the module `id` at once and not on demand, directly or through other modules. */
function isImportedBy(importers, id, modules) {
  const reached = new Set([id]);
  // This loop also visits the importers that it adds.
  for (const each of reached) {
    if (importers.test(each)) return true;
    for (const importer of modules.getModuleInfo(each)?.importers ?? []) reached.add(importer);
  }
  return false;
}

/**
 * Returns the scripts that the browser fetches together with a file that is loaded on demand. The file that asks for them
 * must list their names, so the first load asks for none. The browser finds them one round trip later.
 */
function preloadsOf(_file, scripts, { hostId, hostType }) {
  return hostType === 'js' && /\b(?:shared|alerts)-/.test(hostId) ? [] : scripts;
}

/** Resolves once `dist/ui` is what the sources say. */
export async function buildWeb() {
  const wanted = hashOfSources();
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === wanted) return;
  // With another value, such as a test runner's, vite writes development code with this machine's paths.
  process.env.NODE_ENV = 'production';
  const { build } = await import('vite');
  await build({
    configFile: false,
    root: source,
    // Relative, so that the pages work below any prefix.
    base: './',
    logLevel: 'warn',
    oxc: { jsx: { runtime: 'automatic', importSource: 'preact' } },
    build: {
      outDir: webFolder,
      emptyOutDir: true,
      target: 'es2022',
      // The first with `light-dark`: for older ones each colour would be written twice.
      cssTarget: ['chrome123', 'firefox120', 'safari17.5'],
      // The policy of the page allows no data: URL.
      assetsInlineLimit: 0,
      modulePreload: { polyfill: false, resolveDependencies: preloadsOf },
      reportCompressedSize: false,
      rolldownOptions: {
        output: { codeSplitting: { groups: [SHARED_CHUNK, COMMON_CHUNK, HELPERS_CHUNK] } },
      },
    },
  });
  writeDocumentOfRoot();
  for (const file of filesIn(webFolder)) compress(file);
  writeFileSync(stamp, wanted);
}

/** The same document for `/`, from where the files are one folder further down than from `/ui/`. */
function writeDocumentOfRoot() {
  const html = readFileSync(path.join(webFolder, 'index.html'), 'utf8');
  const moved = html.replaceAll('"./assets/', '"./ui/assets/').replaceAll('"../', '"./');
  writeFileSync(path.join(webFolder, 'root.html'), moved);
}

function compress(file) {
  const bytes = readFileSync(file);
  if (bytes.length < COMPRESSED_MIN_BYTES) return;
  const quality = { [constants.BROTLI_PARAM_QUALITY]: constants.BROTLI_MAX_QUALITY };
  writeFileSync(`${file}.br`, brotliCompressSync(bytes, { params: quality }));
  writeFileSync(`${file}.gz`, gzipSync(bytes, { level: constants.Z_BEST_COMPRESSION }));
  // The package stays small: a node unpacks the plain form when it starts.
  if (path.extname(file) !== '.html') rmSync(file);
}

function hashOfSources() {
  // Another version of Node.js compresses to other bytes, and a release must be reproducible.
  const hash = createHash('sha256').update(process.version);
  const settings = [import.meta.filename, path.join(root, 'package-lock.json')];
  for (const file of [...[source, ...imported].flatMap(filesIn), ...settings]) {
    hash.update(`${path.relative(root, file)}\0`).update(readFileSync(file));
  }
  return hash.digest('hex');
}

function filesIn(folder) {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && !entry.name.startsWith('.'))
    .map((entry) => path.join(entry.parentPath, entry.name))
    .toSorted();
}
