/**
 * Applies a mutant to a copy of the node and finds the seed at which the simulator catches it.
 *
 * Promise: src/ is only read. A mutant runs in a process of its own with a time limit for each seed. A seed
 * that does not end counts as caught, because a test would fail, too.
 */

import { spawn } from 'node:child_process';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { compiledManifest, importedFile } from '../../../../scripts/layers.mjs';
import { broken, compiled } from '../../../support/broken-copy.ts';
import type { Mutant } from './mutants.ts';
import type { Detection } from './trial.ts';

const ROOT = fileURLToPath(new URL('../../../..', import.meta.url));
const TRIAL = 'test/system/sim/mutants/trial.ts';
/** The unchanged node needs a few seconds for a seed. */
const SEED_MS_MAX = 120_000;

export class Lab {
  readonly #folder = mkdtempSync(path.join(tmpdir(), 'tocsin-node-mutants-'));
  readonly #unchanged = path.join(this.#folder, 'unchanged');
  /** Each attack and seed that the unchanged node has passed. */
  readonly #clean = new Set<string>();

  constructor() {
    mkdirSync(this.#unchanged);
    writeFileSync(path.join(this.#unchanged, 'package.json'), compiledManifest());
    symlinkSync(path.join(ROOT, 'node_modules'), path.join(this.#folder, 'node_modules'));
    for (const file of reachedFrom(TRIAL)) put(this.#unchanged, file, unchangedJavaScript(file));
  }

  /** The first seed that catches this mutant, or null. Throws if the unchanged node fails with that seed, too. */
  async tryMutant(mutant: Mutant, seeds: number): Promise<Detection | null> {
    const { attack = 'faults', firstSeed = 1 } = mutant;
    const copy = mkdtempSync(path.join(this.#folder, 'mutant-'));
    cpSync(this.#unchanged, copy, { recursive: true });
    for (const [file, text] of mutated(mutant)) put(copy, file, compiled(text));
    const found = await runTrial(copy, attack, firstSeed, firstSeed + seeds - 1);
    rmSync(copy, { recursive: true, force: true });
    if (found !== null) await this.#expectClean(attack, found.seed);
    return found;
  }

  async #expectClean(attack: string, seed: number): Promise<void> {
    if (this.#clean.has(`${attack} ${seed}`)) return;
    const own = await runTrial(this.#unchanged, attack, seed, seed);
    if (own !== null) throw new Error(`seed ${own.seed} fails without a mutant: ${own.reason}`);
    this.#clean.add(`${attack} ${seed}`);
  }

  close(): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

/** The sources that a mutant changes, changed. Throws when the text that it replaces is gone. */
export function mutated({ edits, name }: Mutant): ReadonlyMap<string, string> {
  const texts = new Map<string, string>();
  for (const { file, ...edit } of edits) {
    texts.set(file, broken(texts.get(file) ?? readSource(file), name, edit));
  }
  return texts;
}

function readSource(file: string): string {
  return readFileSync(path.join(ROOT, file), 'utf8');
}

/** Returns the JavaScript of a source file. If dist is up to date, a file of src is read from there and not compiled. */
function unchangedJavaScript(file: string): string {
  const [folder, ...rest] = file.replace(/\.ts$/, '.js').split(path.sep);
  if (folder !== 'src' || process.env['TOCSIN_TEST_BUILT'] !== '1')
    return compiled(readSource(file));
  return readFileSync(path.join(ROOT, 'dist', ...rest), 'utf8');
}

/** The file and all that it imports from this repository, directly or not. */
function reachedFrom(first: string): ReadonlySet<string> {
  const reached = new Set([first]);
  for (const file of reached) {
    for (const [, to = ''] of readSource(file).matchAll(/from '([.#][^']+\.ts)'/g)) {
      reached.add(path.relative(ROOT, importedFile(to, path.join(ROOT, file))));
    }
  }
  return reached;
}

function put(folder: string, file: string, javaScript: string): void {
  const target = path.join(folder, file.replace(/\.ts$/, '.js'));
  mkdirSync(path.dirname(target), { recursive: true });
  writeFileSync(target, javaScript);
}

function runTrial(
  folder: string,
  attack: string,
  firstSeed: number,
  lastSeed: number,
): Promise<Detection | null> {
  const program = path.join(folder, TRIAL.replace(/\.ts$/, '.js'));
  const command = [program, String(firstSeed), String(lastSeed), attack];
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, command);
    const limit = setTimeout(() => child.kill('SIGKILL'), SEED_MS_MAX);
    let answer = '';
    let errorText = '';
    child.stdout.on('data', (data) => {
      answer += String(data);
      limit.refresh();
    });
    child.stderr.on('data', (data) => (errorText += String(data)));
    child.on('close', (code, signal) => {
      clearTimeout(limit);
      const last = answer.trimEnd().split('\n').at(-1) ?? '';
      if (signal !== null) resolve({ seed: Number(last), reason: 'does not come to an end' });
      else if (code === 0) resolve(JSON.parse(last) as Detection | null);
      else reject(new Error(errorText));
    });
  });
}
