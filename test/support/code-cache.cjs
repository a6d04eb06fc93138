/**
 * Loads this checkout's bundle from compiled code that an earlier start has saved. Node.js loads this file before each
 * program that a short test starts, and before that program's threads and child processes.
 *
 * Tests start the program hundreds of times, and a quarter of each start goes to finding and parsing its modules.
 * Node.js 20 has no cache for ES modules, so this file links the modules itself. `install.test.ts`, the long tests and
 * the tests of packages start the program without this file.
 */

const { mkdirSync, readFileSync, renameSync, writeFileSync } = require('node:fs');
const Module = require('node:module');
const path = require('node:path');
const { fileURLToPath, pathToFileURL } = require('node:url');
const { cachedDataVersionTag } = require('node:v8');
const vm = require('node:vm');
const { threadId } = require('node:worker_threads');

const DIST = path.resolve(__dirname, '../../dist');
const BUNDLE = path.join(DIST, 'io/bundle/');
/** Each build removes this folder, so the saved code always belongs to the present bundle. */
const CACHE = path.join(DIST, 'code-cache');

/** The modules of the bundle by their URL, and the promises of all other modules by their specifier. */
const modules = new Map();
/** Two imports may share modules, and a module cannot be linked while another import is linking it. */
let linking = Promise.resolve();

const { runMain } = Module;
Module.runMain = (file = process.argv[1]) => {
  if (!file.startsWith(BUNDLE)) return runMain(file);
  spendExperimentalWarning();
  void importFrom(pathToFileURL(file).href, `./${path.basename(file)}`);
};

/** Node.js warns once that `vm` modules are experimental. Tests read stderr, and must still see every other warning. */
function spendExperimentalWarning() {
  const emitWarning = process.emitWarning.bind(process);
  process.emitWarning = () => undefined;
  Reflect.construct(vm.SourceTextModule, ['']);
  process.emitWarning = emitWarning;
}

async function importFrom(parentUrl, specifier) {
  if (!isInBundle(specifier)) return import(specifier);
  const module = moduleFor(specifier, { identifier: parentUrl });
  linking = linking.then(() => (module.status === 'unlinked' ? module.link(moduleFor) : undefined));
  await linking;
  await module.evaluate();
  return module.namespace;
}

function isInBundle(specifier) {
  return String(specifier).startsWith('.');
}

function moduleFor(specifier, { identifier: parentUrl }) {
  const [key, load] = isInBundle(specifier)
    ? [new URL(specifier, parentUrl).href, compile]
    : [specifier, wrapOutsideModule];
  if (!modules.has(key)) modules.set(key, load(key));
  return modules.get(key);
}

/** Node.js itself loads its own modules and the packages in node_modules. */
async function wrapOutsideModule(specifier) {
  const namespace = await import(specifier);
  const module = new vm.SyntheticModule(Object.keys(namespace), () => {
    for (const [name, value] of Object.entries(namespace)) module.setExport(name, value);
  });
  return module;
}

function compile(url) {
  const file = fileURLToPath(url);
  // Saved code does not know which module it belongs to, so its `import()` would fail. `import.meta` still works.
  const source = readFileSync(file, 'utf8').replaceAll(/\bimport\(/g, 'import.meta.import(');
  const options = {
    identifier: url,
    initializeImportMeta(meta) {
      Object.assign(meta, { url, dirname: path.dirname(file), filename: file });
      meta.import = (specifier) => importFrom(url, specifier);
    },
  };
  // V8 accepts saved code only under the flags with which it was compiled, and a node changes flags while it runs.
  const saved = path.join(CACHE, String(cachedDataVersionTag()), path.relative(BUNDLE, file));
  try {
    return new vm.SourceTextModule(source, { ...options, cachedData: readFileSync(saved) });
  } catch {
    const module = new vm.SourceTextModule(source, options);
    save(saved, module.createCachedData());
    return module;
  }
}

/** Other processes may read the file at any moment, so it must appear whole. */
function save(file, bytes) {
  const unfinished = `${file}.${process.pid}-${threadId}`;
  try {
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(unfinished, bytes);
    renameSync(unfinished, file);
  } catch {
    // Some tests limit the size of the program's files, or run it as another user. The next start saves the code.
  }
}
