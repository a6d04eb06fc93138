/**
 * Measures the leader's search for troubles while Graphite fails behind 1,000 checks of 100 series each. The run fails
 * unless that is one alert, or if the search or the fold holds the event loop for over 100 ms.
 */

import type { Command } from '../src/commands/command.ts';
import { localTimeIn } from '../src/io/base/lib/time/zone.ts';
import { readConfig } from '../src/io/config/read.ts';
import { ClusterWatch, LOOK_EVERY_MS } from '../src/io/service/queries/troubles/cluster-watch.ts';
import { Projection } from '../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../src/projections/fold/state/initial.ts';
import { REDUCERS_MAX } from '../src/projections/fold/state/reducers.ts';
import type { Interruptible } from '../src/projections/fold/state/store/interruptible.ts';
import { freezeStates } from '../src/projections/fold/state/transaction.ts';
import { coreMs, longestPiece, PIECE_MS_MAX } from './turns/pieces.ts';

const CHECKS = 1_000;
const HOSTS = 100;
const MINUTE_MS = 60_000;

const projection = new Projection(INITIAL_STATE);
const watch = new ClusterWatch();
let index = 0;
let now = Date.parse('2026-01-05T00:00:00Z');

freezeStates(false);
fold({ kind: 'reducers', version: REDUCERS_MAX }, configuration());

console.log('PHASE             ALERTS  SEARCH EACH MINUTE  LONGEST PIECE');
measure('Graphite works', 40, null, 0);
measure('Graphite fails', 40, 'answered 502', 1);

/** Half of the checks are plain, and half have a window. */
function configuration(): Command {
  const checks = Array.from({ length: CHECKS }, (_, n) => ({
    name: `Check${n}`,
    series: `hosts.*.metric${n}`,
    ...(n % 2 === 0 && { value: 'avg(series, 5m)' }),
    above: 90,
  }));
  const file = {
    route: { receiver: 'nobody' },
    receivers: [{ name: 'nobody' }],
    monitors: [{ name: 'graphite', graphite: { url: 'http://graphite.invalid', targets: ['*'] } }],
    checks,
  };
  const read = readConfig(JSON.stringify(file), { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return { kind: 'config', ...read.command };
}

function measure(phase: string, minutes: number, problem: string | null, expected: number): void {
  let searchMs = 0;
  let longestMs = 0;
  for (const end = now + minutes * MINUTE_MS; now < end; now += LOOK_EVERY_MS) {
    if (now % MINUTE_MS === 0) poll(problem);
    longestMs = Math.max(longestMs, longestPiece(folding({ kind: 'clock' })));
    const began = coreMs();
    longestMs = Math.max(longestMs, longestPiece(search()));
    searchMs += (coreMs() - began) / minutes;
  }
  const alerts = projection.state.alerts.size;
  const cells = [String(alerts).padEnd(7), `${searchMs.toFixed(0)} ms`.padEnd(19)];
  console.log(`${phase.padEnd(17)} ${cells.join(' ')} ${longestMs.toFixed(0)} ms`);
  console.log(JSON.stringify({ bench: 'blind', phase, alerts, searchMs, longestMs }));
  if (alerts === expected && longestMs <= PIECE_MS_MAX) return;
  console.log(`  FAILED: expected ${expected} alerts, and no piece over 100 ms`);
  process.exitCode = 1;
}

function* search(): Interruptible<void> {
  const command = yield* watch.look({ state: projection.state, now, localTimeIn });
  if (command !== null) yield* folding(command);
}

function poll(problem: string | null): void {
  for (let host = 0; problem === null && host < HOSTS; host++)
    read(Array.from({ length: CHECKS }, (_, n) => `hosts.host${host}.metric${n}`));
  read(['graphite.up'], Number(problem === null));
  fold({ kind: 'polls', node: 'n1', results: [{ monitor: 'graphite', part: '', problem }] });
}

function read(names: readonly string[], value = 1): void {
  const ids = Int32Array.from(names, (_, i) => -1 - i);
  const values = new Float64Array(names.length).fill(value);
  fold({ kind: 'observe', source: 'graphite', names, ids, values });
}

function fold(...commands: readonly Command[]): void {
  projection.fold(++index, { at: now, commands });
}

function folding(command: Command): Interruptible<unknown> {
  return projection.foldInterruptibly(++index, { at: now, commands: [command] });
}
