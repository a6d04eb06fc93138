/** Makes a copy of the fold in which a test can watch each guard, and change its answer. A guard is a call of `hasRule`. */

import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import ts from 'typescript';
import { FOLD_RULES, type FoldRule } from '../../src/projections/fold/state/fold-rules.ts';
import { FOLD_MODULES, loadFold, type Fold } from './pinned-logs.ts';

const ROOT = path.resolve(import.meta.dirname, '../..');
const RULES_MODULE = 'projections/fold/state/fold-rules';

/** This text is appended to the copy of `rules.js`. */
const PROBE = `
export const probe = { overrides: () => false };
hasRule.at = (place) => (at, rule) => hasRule(at, rule) || probe.overrides(rule, place);
`;

export interface Guard {
  readonly rule: FoldRule;
  /** The function that has the call. A number follows the name if the function asks for the same rule again. */
  readonly place: string;
}

export interface GuardedFold {
  readonly fold: Fold;
  /** The guards that name their rule in the call. A guard that gets its rule from a variable shows only in `overrides`. */
  readonly guards: readonly Guard[];
  /** The copy calls `overrides` whenever a guard is about to answer false. If it returns true, so does the guard. */
  readonly probe: { overrides: (rule: FoldRule, place: string) => boolean };
}

/** Copies the built modules of the fold and all that they import into the empty `folder`, and loads the copy. */
export async function guardedFold(folder: string): Promise<GuardedFold> {
  // Vitest leaves the files of a folder with this name to Node.js, which runs them faster.
  const dist = path.join(folder, 'dist');
  symlinkSync(path.join(ROOT, 'node_modules'), path.join(folder, 'node_modules'));
  writeFileSync(path.join(folder, 'package.json'), '{"type": "module"}');
  const guards: Guard[] = [];
  const modules = new Set(FOLD_MODULES);
  for (const name of modules) {
    const text = readFileSync(path.join(ROOT, 'dist', `${name}.js`), 'utf8');
    for (const { fileName } of ts.preProcessFile(text).importedFiles) {
      if (fileName.startsWith('.')) modules.add(path.join(name, '..', fileName).slice(0, -3));
    }
    const file = path.join(dist, `${name}.js`);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, name === RULES_MODULE ? text + PROBE : withPlaces(text, guards));
  }
  const { probe } = (await import(path.join(dist, `${RULES_MODULE}.js`))) as GuardedFold;
  return { fold: await loadFold(dist), guards, probe };
}

/** Returns the text of a module in which each guard passes its place to the probe. Adds these guards to `guards`. */
function withPlaces(text: string, guards: Guard[]): string {
  if (!text.includes('hasRule(')) return text;
  const source = ts.createSourceFile('module.js', text, ts.ScriptTarget.Latest, true);
  const counts = new Map<string, number>();
  let result = '';
  let copiedTo = 0;
  for (const { node, name } of callsIn(source, 'the top level')) {
    const rules = Object.keys(FOLD_RULES).filter((rule) => node.getText().includes(`"${rule}"`));
    const count = (counts.get(`${name} ${rules.join()}`) ?? 0) + 1;
    counts.set(`${name} ${rules.join()}`, count);
    const place = count === 1 ? name : `${name} (${count})`;
    guards.push(...rules.map((rule) => ({ rule: rule as FoldRule, place })));
    result += `${text.slice(copiedTo, node.expression.end)}.at(${JSON.stringify(place)})`;
    copiedTo = node.expression.end;
  }
  return result + text.slice(copiedTo);
}

/** Yields the calls of `hasRule` below `node` in the order of the text, each with the name of its function or method. */
function* callsIn(
  node: ts.Node,
  outerName: string,
): Generator<{ readonly node: ts.CallExpression; readonly name: string }> {
  const isNamed = ts.isFunctionDeclaration(node) || ts.isMethodDeclaration(node);
  const name = (isNamed ? node.name?.getText() : undefined) ?? outerName;
  if (ts.isCallExpression(node) && node.expression.getText() === 'hasRule') yield { node, name };
  for (const child of node.getChildren()) yield* callsIn(child, name);
}
