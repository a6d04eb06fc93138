/**
 * Decides whether another node is foreign, which means that it belongs to a different installation. Its address proves
 * nothing, because the address of a stopped pod may be reused by a pod of another installation. All functions are pure.
 *
 * A member of the local cluster is never foreign, so a new label or a new peer list cannot split a running cluster.
 * Each returned reason tells the operator what to do.
 */

import { LIST_NAMES_MAX, type ListSummary, type SurveyAnswer } from '#base/ports/peer-list.ts';
import { fingerprint, labelsFrom } from '#commands/labels.ts';
import { epochOf } from '#log/epoch.ts';

/** What the local node knows about its own installation. */
export interface Installation {
  readonly label: string;
  /**
   * The id of the cluster that the node's data belongs to, or that the node is merging into. Empty if there is neither.
   */
  readonly clusterId: string;
  /** The ids of the other members of the node's cluster. */
  readonly members: readonly string[];
  /** The node's peer list, or null if it finds its peers through `--join` or etcd. */
  readonly list: ListSummary | null;
}

const IF_LABEL_CHANGES =
  'If both are one installation, give them the same label. To change the label of nodes that lose ' +
  'their disks, first restart all of them without a label';

/** Returns why this node must not join the answering node or create a cluster with it, or null if it may. */
export function whyForeign(answer: SurveyAnswer, own: Installation): string | null {
  if (own.members.includes(answer.nodeId)) return null;
  if (own.label !== '' && answer.label !== '') {
    if (own.label === answer.label) return null;
    return `the peer has --cluster.label ${JSON.stringify(answer.label)}, and this node has ${JSON.stringify(own.label)}. ${IF_LABEL_CHANGES}.`;
  }
  // A node that is still starting has not reported its list.
  if (own.list === null || answer.list === null) return null;
  if (sharedNames(own.list, answer.list) > 0) return null;
  if (!answer.list.namesSelf) {
    // A list that does not name its own node only names members to ask, like `--join`, so it need not match. But this
    // node's DNS name may point at the foreign peer, and then the list only seems to omit this node. A label on just
    // one side is a sign of that case.
    if (!own.list.namesSelf && own.label === answer.label) return null;
    // Accept another epoch of this node's own cluster, because a member that was recovered with --standalone may run
    // without a list.
    if (own.clusterId !== '' && idWithoutEpoch(own.clusterId) === idWithoutEpoch(answer.clusterId))
      return null;
  }
  return (
    'the peer and this node have no --cluster.label in common, and their lists of peers share no name. ' +
    'If both are one installation, give them the same label, or write the names in both lists alike.'
  );
}

/**
 * Returns why a cluster must not admit a node, or null if it may. `labels` are the labels of the cluster's members,
 * which differ while a label is being added or changed.
 */
export function whyNotAdmitted(
  { label, name }: { readonly label: string; readonly name: string },
  labels: readonly string[],
): string | null {
  const other = labels.find((each) => each !== '');
  if (label === '' || other === undefined || labels.includes(label)) return null;
  return `node ${name} has --cluster.label ${JSON.stringify(label)}, and the cluster that it asked to join has ${JSON.stringify(other)}. ${IF_LABEL_CHANGES}.`;
}

/**
 * Returns the hashes by which two nodes compare their lists. Letter case and the trailing dot of a DNS name are
 * ignored.
 */
export function nameHashes(addresses: readonly string[]): readonly string[] {
  const names = addresses.map((address) => address.toLowerCase().replace(/\.(?=:\d+$)/, ''));
  const hashes = names.map((name) => fingerprint(labelsFrom([['peer', name]])));
  return [...new Set(hashes)].sort().slice(0, LIST_NAMES_MAX);
}

export function isSameList(own: ListSummary, other: ListSummary | null): boolean {
  const count = own.names.length;
  return other?.names.length === count && sharedNames(own, other) === count;
}

function sharedNames(a: ListSummary, b: ListSummary): number {
  return a.names.filter((name) => b.names.includes(name)).length;
}

function idWithoutEpoch(clusterId: string): string {
  return epochOf(clusterId).origin;
}
