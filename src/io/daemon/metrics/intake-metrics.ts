/** Metrics of intakes: the requests that this node has received, and the open alerts. */

import { Counter, Gauge, type Registry } from 'prom-client';
import { intakesOf } from '#state/config/intakes.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';

/** The results of a request whose intake is known. */
const RESULTS = ['accepted', 'invalid', 'over-limit', 'unavailable'];

/** The results of a request whose intake is not known. Its label `intake` is empty. */
const RESULTS_WITHOUT_INTAKE = ['unknown-key', 'invalid', 'unavailable'];

/** The number of intakes that get series of their own. More would make each scrape block the event loop. */
const NAMED_MAX = 1_000;

/** The value of the label `intake` for the sum of all further intakes. */
const OTHERS = '(others)';

/** Counts one request. `intake` is null if the request has no known key. */
export type CountRequest = (intake: string | null, result: string) => void;

/** `state` returns undefined until the node has started. */
export function intakeMetrics(state: () => State | undefined, registers: Registry[]): CountRequest {
  /** The number of requests by intake and result. A scrape drops the intakes that no longer exist. */
  const counts = new Map<string, Map<string, number>>();
  const names = (): readonly string[] => [...intakesOf(state() ?? { config: null }).keys()];
  new Counter({
    name: 'tocsin_intake_requests_total',
    help: 'Requests that this node received for an intake, by result. The intake is empty if the key is unknown.',
    labelNames: ['intake', 'result'],
    registers,
    collect() {
      this.reset();
      for (const result of RESULTS_WITHOUT_INTAKE)
        this.inc({ intake: '', result }, counts.get('')?.get(result) ?? 0);
      const all = names();
      for (const [position, name] of all.entries()) {
        const intake = position < NAMED_MAX ? name : OTHERS;
        if (position <= NAMED_MAX) for (const result of RESULTS) this.inc({ intake, result }, 0);
        for (const [result, count] of counts.get(name) ?? []) this.inc({ intake, result }, count);
      }
      const kept = new Set(['', ...all]);
      for (const name of counts.keys()) if (!kept.has(name)) counts.delete(name);
    },
  });
  new Gauge({
    name: 'tocsin_intake_open_alerts',
    help: 'Alerts that are open in an intake; its max_open limits them.',
    labelNames: ['intake'],
    registers,
    collect() {
      this.reset();
      const rows = state()?.intakes;
      for (const [position, name] of names().entries()) {
        const open = rows && get(rows, name)?.open;
        this.inc({ intake: position < NAMED_MAX ? name : OTHERS }, open ?? 0);
      }
    },
  });
  return (intake, result) => {
    const byResult = counts.get(intake ?? '') ?? new Map<string, number>();
    counts.set(intake ?? '', byResult.set(result, (byResult.get(result) ?? 0) + 1));
  };
}
