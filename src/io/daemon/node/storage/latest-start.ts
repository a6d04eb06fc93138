/** Detects that `node.json` is older than its second copy. */

export interface StartCount {
  readonly nodeId: string;
  /** The number of this node's latest start. It only increases. */
  readonly starts: number;
}

/**
 * Whether `own` has a lower start count than `copy`, which is stored in another folder. That means `own` was restored
 * from an older backup. With an earlier incarnation the node would reuse its request numbers, and the cluster would
 * treat new requests as already applied.
 */
export function isEarlierStart(own: StartCount, copy: StartCount | null): boolean {
  return copy !== null && copy.nodeId === own.nodeId && copy.starts > own.starts;
}
