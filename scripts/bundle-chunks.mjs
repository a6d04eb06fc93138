/**
 * Decides which modules share a file of the bundle. Node.js takes a third of a millisecond to find and link each file.
 *
 * By itself, the bundler makes a file for each set of commands that share code, which gives hundreds of small files. Here
 * modules share a file if the same few uses need them. A command may then load some code of a related command.
 */

import path from 'node:path';
import { root } from './prepare.mjs';

/** Each use is a pattern for the paths, below `src/io`, of the modules at which its imports begin. */
const USES = {
  cli: /^cli\/dispatch\.ts/,
  alert: /^cli\/client\/alert\.ts/,
  packing: /^cli\/packing-thread\.ts/,
  config: /^cli\/config-thread\.ts/,
  start: /^cli\/run\/start\.ts/,
  node: /^daemon\/app\/daemon\.ts/,
  client: /^cli\/(client\/|shared\/|history\/ask-tool)/,
  history: /^cli\/(history|what-if\/|node-tools)/,
  tools: /^cli\/(backup-process|chaos\/|check\/|run\/(init|demo)|snapshot\/|vendors\/)/,
};

/** Returns the option `codeSplitting` for one build. */
export function codeSplitting() {
  let uses;
  const name = (id, context) => {
    uses ??= usesOfModules(context);
    const own = uses.get(id) ?? [];
    // The program waits at its top level for a command to load, so no command may import the file of the program.
    if (id.endsWith('dispatch.ts') || context.getModuleInfo(id).isEntry) return null;
    // Client commands are short, so each loads exactly what it needs beyond the modules of `alert`.
    const isMerged = own.includes('client') ? own.includes('alert') : own.includes('node');
    return isMerged ? own.join('-') : null;
  };
  return { groups: [{ name, debugName: 'uses' }], includeDependenciesRecursively: false };
}

/** Returns the names of the uses that import each module. */
function usesOfModules(context) {
  const io = path.join(root, 'src/io');
  const reach = (starts, next) => {
    const reached = new Set(starts);
    for (const id of reached) for (const each of next(context.getModuleInfo(id))) reached.add(each);
    return [...reached];
  };
  const programs = ['main', 'config-thread', 'history-thread', 'packing-thread', 'backup-process'];
  const all = reach(
    programs.map((name) => path.join(io, `cli/${name}.ts`)),
    (info) => [...(info?.importedIds ?? []), ...(info?.dynamicallyImportedIds ?? [])],
  );
  const uses = new Map(all.map((id) => [id, []]));
  for (const [use, pattern] of Object.entries(USES)) {
    const starts = all.filter((id) => pattern.test(path.relative(io, id)));
    for (const id of reach(starts, (info) => info?.importedIds ?? [])) uses.get(id).push(use);
  }
  return uses;
}
