/**
 * Makes the time bounds of the benchmarks independent of the machine. A bound is a ratio to the yardstick: a fixed piece
 * of JavaScript that has nothing of Tocsin, and is timed in the same run. To be readable, a bound is written as the
 * milliseconds that it allows on the reference machine of bench/README.md.
 */

/** The time of the yardstick on the reference machine. */
const REFERENCE_MS = 44;
const ROUNDS = 25;
const ROWS = 50_000;

/** How many times as long as the reference machine this machine needs for the yardstick. */
const SLOWNESS = fastestMs() / REFERENCE_MS;

process.stderr.write(
  `  the yardstick takes ${SLOWNESS.toFixed(2)} × its time on the reference machine\n`,
);

/** Converts a bound for the reference machine to this machine. A faster machine keeps the bound as it is. */
export function onThisMachine(bound: number): number {
  return bound * Math.max(1, SLOWNESS);
}

/** Converts a rate of load for the reference machine, so that the load takes the same share of a slower machine. */
export function rateOnThisMachine(rate: number): number {
  return Math.round(rate / Math.max(1, SLOWNESS));
}

/** The fastest round varies least from run to run. */
function fastestMs(): number {
  const times = Array.from({ length: ROUNDS }, () => {
    const beganAt = performance.now();
    yardstick();
    return performance.now() - beganAt;
  });
  return Math.min(...times);
}

/** Encodes, parses and indexes small objects, which is also most of what a node does. */
function yardstick(): number {
  const rows = Array.from({ length: ROWS }, (_, n) => ({ host: `web-${n}`, value: n }));
  const parsed = JSON.parse(JSON.stringify(rows)) as typeof rows;
  return new Map(parsed.map((row) => [row.host, row])).size;
}
