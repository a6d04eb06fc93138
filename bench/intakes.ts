/**
 * Measures intakes on one real node, with bodies in the shapes that Zabbix sends to PagerDuty and Opsgenie.
 *
 * 1. `costs`: the processor time of an event, against a pushed alert in a request of its own. The target is 1.2 times.
 * 2. `stalls`: the longest stall of the event loop with 100,000 open alerts. The target is 100 ms.
 * 3. `acks`: the processor time of acknowledging 10,000 alerts under `ack_hold`, against without. The target is 1.5 times.
 *
 * The run fails if a figure misses its target. `--only=PART` runs one part. `--alerts=N` sets the number of open alerts,
 * and `--requests=N` the number of requests in one turn of the first part.
 *
 * With `--release=COMMIT`, the first part compares events and pushes with that release. The target is 0.9 of its speed.
 */

import { compareAcks } from './intakes/acks.ts';
import { compareCosts } from './intakes/costs.ts';
import { measureStalls } from './intakes/stalls.ts';

function flag(name: string): string | undefined {
  return process.argv.find((arg) => arg.startsWith(`--${name}=`))?.slice(name.length + 3);
}

function refuse(problem: string): never {
  process.stderr.write(`${problem}\n`);
  return process.exit(2);
}

function sizeOf(name: string, usual: number): number {
  const size = Number(flag(name) ?? usual);
  if (Number.isInteger(size) && size > 0) return size;
  return refuse(`--${name} needs a whole number from 1, such as --${name}=${usual}`);
}

const requests = sizeOf('requests', 1_000);
const alerts = sizeOf('alerts', 100_000);
const parts = {
  costs: () => compareCosts(requests, flag('release') !== undefined),
  stalls: () => measureStalls(alerts),
  acks: compareAcks,
};
const only = flag('only');
if (only !== undefined && !Object.hasOwn(parts, only)) refuse('--only needs costs, stalls or acks');
for (const [name, run] of Object.entries(parts)) {
  if ((only ?? name) === name && !(await run())) process.exitCode = 1;
}
