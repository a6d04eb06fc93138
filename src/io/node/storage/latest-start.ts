/** Which of the two copies of `node.json` counts. */

export interface StartCount {
  readonly nodeId: string;
  /** The number of the last start of this node. It only ever rises. */
  readonly starts: number;
}

/**
 * Whether `own` was restored from an older copy, according to `copy`, which is stored in another
 * folder. With an earlier incarnation the node would reuse its request numbers, and the cluster
 * would treat new requests as already applied.
 */
export function isEarlierStart(own: StartCount, copy: StartCount | null): boolean {
  return copy !== null && copy.nodeId === own.nodeId && copy.starts > own.starts;
}
