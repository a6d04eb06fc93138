/**
 * Collects the built program and the npm packages that it loads, and lists the packages that are inside its bundles.
 */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { UNBUNDLED } from '../build-program.mjs';
import { root } from '../prepare.mjs';
import { below, file, readTree } from './archive.mjs';
import { LICENSE_FILE } from './components.mjs';
import { ReleaseError } from './tools.mjs';

/** The thread that checks passwords loads this one by its path. */
const OF_THREADS = ['bcryptjs'];
/** Packages that the web interface imports; its bundle has no source map that would name them. */
const IMPORT = /(?:from|import) '((?:@[\w.-]+\/)?\w[\w.-]*)/g;

const RUNS = /\.([cm]?js|json|proto)$/;
const UNUSED =
  /(^|\/)(node_modules|tests?|docs|examples?|benchmarks?|dist-es|dist-types|deps|\.[^/]+)\//;
/** Matches the native binary for this processor and glibc. A package ships binaries for all systems. */
const NATIVE = new RegExp(`^prebuilds/linux-${process.arch}/(?!.*musl).*\\.node$`);

/** @returns {{ tree: import('./archive.mjs').Tree, components: import('./components.mjs').Component[] }} */
export function collectProgram() {
  const own = (folder, keep) => below(folder, readTree(path.join(root, folder), keep));
  const { name, version, license, type } = manifestOf('.');
  const loaded = withDependencies([...UNBUNDLED, ...OF_THREADS]);
  const isNeeded = (each) => (RUNS.test(each) && !UNUSED.test(each)) || NATIVE.test(each);
  const tree = new Map([
    ['package.json', file(`${JSON.stringify({ name, version, license, type }, null, 2)}\n`)],
    ['dist/revision', file(readFileSync(path.join(root, 'dist/revision')))],
    ...own('dist/io/bundle', (each) => each.endsWith('.js')),
    ...own('dist/ui', (each) => !each.startsWith('.')),
    ...own('docs/img'),
    ...own('docs/schema', (each) => each.endsWith('configuration.json')),
    ...own('examples'),
    ...loaded.flatMap((folder) => [...own(folder, isNeeded)]),
  ]);
  const components = [
    ...bundled().map((folder) => componentOf(folder, 'bundle')),
    ...withDependencies(importsOfWeb()).map((folder) => componentOf(folder, 'web interface')),
    ...loaded.map((folder) => componentOf(folder, 'node_modules')),
    ...insideLevel(),
  ];
  return { tree, components };
}

/** The folders of the packages that the source maps of the bundle name. */
function bundled() {
  const folder = path.join(root, 'dist/io/bundle');
  const sources = [...readTree(folder, (name) => name.endsWith('.map')).values()].flatMap(
    ({ data }) => JSON.parse(String(data)).sources,
  );
  const PACKAGE = /(node_modules\/(@[^/]+\/)?[^/]+\/)+/;
  return [...new Set(sources.flatMap((source) => PACKAGE.exec(source)?.[0] ?? []))];
}

function importsOfWeb() {
  const sources = readTree(path.join(root, 'src/io/web'), (name) => /\.tsx?$/.test(name));
  return [...sources.values()].flatMap(({ data }) =>
    [...String(data).matchAll(IMPORT)].map(([, name]) => name),
  );
}

/**
 * The folders of these packages and of all that they depend on, as Node.js resolves them.
 * @param {string[]} names
 * @returns {string[]}
 */
function withDependencies(names) {
  const folders = new Set(names.map((name) => resolve(name, '.')));
  for (const folder of folders) {
    const needed = Object.keys(manifestOf(folder).dependencies ?? {});
    for (const name of needed.filter((each) => !each.startsWith('@types/'))) {
      folders.add(resolve(name, folder));
    }
  }
  return [...folders];
}

function resolve(name, from) {
  const folder = path.join(from, 'node_modules', name);
  if (existsSync(path.join(root, folder))) return folder;
  if (from === '.') throw new ReleaseError(`${name} is not installed. Run: npm ci`);
  return resolve(name, path.dirname(from));
}

/** @returns {import('./components.mjs').Component} */
function componentOf(folder, place) {
  const { name, version, license } = manifestOf(folder);
  const texts = licensesIn(folder);
  // Some packages name the Apache licence without a copy; ours is the same text.
  if (texts.length === 0 && license === 'Apache-2.0') texts.push(...licensesIn('.'));
  if (texts.length === 0) throw new ReleaseError(`${folder} has no licence file to ship with it.`);
  const purl = `pkg:npm/${name.replace('@', '%40')}@${version}`;
  return { name, version, license, purl, place, texts };
}

/** The libraries that are compiled into the native binary of classic-level. */
function insideLevel() {
  const deps = 'node_modules/classic-level/deps';
  const leveldb = readdirSync(path.join(root, deps, 'leveldb')).find((name) => /-\d/.test(name));
  const header = readFileSync(path.join(root, deps, 'snappy/linux/snappy-stubs-public.h'), 'utf8');
  const snappy = header.match(/(?<=#define SNAPPY_(MAJOR|MINOR|PATCHLEVEL) )\d+/g).join('.');
  return [
    ['leveldb', leveldb.split('-')[1], `leveldb/${leveldb}`],
    ['snappy', snappy, 'snappy/snappy'],
  ].map(([name, version, folder]) => {
    const texts = licensesIn(path.join(deps, folder));
    const purl = `pkg:github/google/${name}@${version}`;
    return { name, version, license: 'BSD-3-Clause', purl, place: 'classic-level', texts };
  });
}

function licensesIn(folder) {
  return readdirSync(path.join(root, folder))
    .filter((name) => LICENSE_FILE.test(name))
    .toSorted()
    .map((name) => readFileSync(path.join(root, folder, name), 'utf8'));
}

function manifestOf(folder) {
  return JSON.parse(readFileSync(path.join(root, folder, 'package.json'), 'utf8'));
}
