/** Computes the share of `--retention` that rollups of readings may take. The log and the snapshots get the rest. */

const ROLLUP_PART = 1 / 32;

export function rollupBytesOf(retentionBytes: number): number {
  return Math.floor(retentionBytes * ROLLUP_PART);
}
