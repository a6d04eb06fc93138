/**
 * Folds new series names, a reload, and then the first reading of each series, and measures the processor time of each
 * phase. The fold is loaded from the `dist` folder of a build, so that this build and a release run the same code here.
 */

import type { Command } from '../../src/commands/command.ts';
import type { Config } from '../../src/commands/config/config.ts';
import type * as Projections from '../../src/projections/fold/projection.ts';
import type * as Initial from '../../src/projections/fold/state/initial.ts';
import type * as Reducers from '../../src/projections/fold/state/reducers.ts';
import type * as Transactions from '../../src/projections/fold/state/transaction.ts';
import { importFromBuild } from '../../test/released/from-git.ts';
import { check, config } from '../../test/support/scenario-config.ts';
import { coreMs } from '../turns/pieces.ts';

const SERIES = 200_000;
/** The number of new names in one entry, as a node proposes them. */
const NAMES = 512;
/** The number of readings of known series in one entry. */
const READINGS = 8_192;
const STARTS_AT = 1_700_000_000_000;

/** The exports of the fold's modules in one build. */
export type Fold = typeof Initial & typeof Projections & typeof Reducers & typeof Transactions;

/** The cost of each phase. `stepMs` is the longest time between two yields to the event loop. */
export interface Costs {
  readonly learnt: { readonly perSecond: number; readonly stepMs: number };
  readonly reload: { readonly ms: number; readonly stepMs: number };
  readonly first: { readonly perSecond: number; readonly stepMs: number };
}

export async function loadFold(dist: string): Promise<Fold> {
  const fold = await importFromBuild<Fold>(dist, [
    'projections/fold/projection',
    'projections/fold/state/initial',
    'projections/fold/state/reducers',
    'projections/fold/state/transaction',
  ]);
  fold.freezeStates(false);
  return fold;
}

/** Measures a fold with `checks` plain checks, at the reducer version that new clusters of its build run. */
export function measure(fold: Fold, checks: number): Costs {
  const history = new History(fold);
  history.append({ kind: 'reducers', version: fold.REDUCERS_MAX });
  history.append(configCommand(checks, 90));
  history.reset();
  for (let from = 0; from < SERIES; from += NAMES) history.append(newNames(from));
  const learnt = { perSecond: (1_000 * SERIES) / history.spentMs, stepMs: history.longestMs };
  history.reset();
  history.append(configCommand(checks, 80));
  const reload = { ms: history.spentMs, stepMs: history.longestMs };
  history.reset();
  for (let from = 0; from < SERIES; from += READINGS) history.append(knownReadings(from));
  const first = { perSecond: (1_000 * SERIES) / history.spentMs, stepMs: history.longestMs };
  return { learnt, reload, first };
}

/** Returns the processor time of this process in milliseconds. */
function cpuMs(): number {
  const { system, user } = process.cpuUsage();
  return (system + user) / 1_000;
}

class History {
  readonly #projection: Projections.Projection;
  #index = 0;
  spentMs = 0;
  longestMs = 0;

  constructor({ INITIAL_STATE, Projection }: Fold) {
    this.#projection = new Projection(INITIAL_STATE);
  }

  append(command: Command): void {
    const at = STARTS_AT + 10 * this.#index;
    const task = this.#projection.foldInterruptibly(++this.#index, { at, commands: [command] });
    for (let isDone = false; !isDone;) {
      const processBefore = cpuMs();
      const threadBefore = coreMs();
      isDone = task.next().done === true;
      // Only the main thread holds the event loop. The threads of the compiler and the garbage collector do not.
      this.longestMs = Math.max(this.longestMs, coreMs() - threadBefore);
      this.spentMs += cpuMs() - processBefore;
    }
  }

  /** Starts a new measurement. */
  reset(): void {
    globalThis.gc?.();
    this.spentMs = 0;
    this.longestMs = 0;
  }
}

/** Returns a configuration of `count` checks. The first check matches all hosts, and each other check one host. */
function configCommand(count: number, above: number): Command {
  const model: Config = config({
    checks: Array.from({ length: count }, (_, i) => {
      const series = i === 0 ? 'dc*.host*.cpu.*' : `dc*.host${i}.{cpu,mem}.*`;
      return check({ name: `Check${i}`, series, above: above + i });
    }),
  });
  return { kind: 'config', origin: 'bench', source: '', externalUrl: null, config: model };
}

function newNames(from: number): Command {
  const count = Math.min(NAMES, SERIES - from);
  const names = Array.from({ length: count }, (_, i) => {
    return `dc${(from + i) % 7}.host${from + i}.cpu.core${i % 8}`;
  });
  const ids = Int32Array.from(names, (_, i) => -1 - i);
  return { kind: 'observe', source: 'bench', names, ids, values: new Float64Array(count) };
}

function knownReadings(from: number): Command {
  const count = Math.min(READINGS, SERIES - from);
  const ids = Int32Array.from({ length: count }, (_, i) => from + i);
  return { kind: 'observe', source: 'bench', names: [], ids, values: new Float64Array(count) };
}
