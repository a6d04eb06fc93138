/**
 * Whether another node belongs to a foreign installation. An address proves nothing, because the address of a
 * stopped pod may pass to a pod of another installation.
 *
 * Promise: pure. A member of the own cluster is never foreign, so a new label or a new list cannot split a
 * running cluster. Each reason says what to do.
 */

import { fingerprint, labelsFrom } from '../../../commands/labels.ts';
import { epochOf } from '../../../log/epoch.ts';
import { LIST_NAMES_MAX, type ListSummary, type SurveyAnswer } from '../../ports/peer-list.ts';

/** What the deciding node knows about its own installation. */
export interface Installation {
  readonly label: string;
  /** The cluster of its data, or the cluster into which it merges; empty for neither. */
  readonly clusterId: string;
  /** The ids of the other members of its cluster. */
  readonly members: readonly string[];
  /** Null if `--join` or etcd names its peers. */
  readonly list: ListSummary | null;
}

const IF_LABEL_CHANGES =
  'If both are one installation, give them the same label. To change the label of nodes that lose ' +
  'their disks, first restart all of them without a label';

/** Why this node may not join the answering node or create a cluster with it; null if it may. */
export function whyForeign(answer: SurveyAnswer, own: Installation): string | null {
  if (own.members.includes(answer.nodeId)) return null;
  if (own.label !== '' && answer.label !== '') {
    if (own.label === answer.label) return null;
    return `the peer has --cluster.label ${JSON.stringify(answer.label)}, and this node has ${JSON.stringify(own.label)}. ${IF_LABEL_CHANGES}.`;
  }
  // An earlier release does not tell its list, and an upgrade must be able to join it.
  if (own.list === null || answer.list === null) return null;
  if (sharedNames(own.list, answer.list) > 0) return null;
  if (!answer.list.namesSelf) {
    // A list without the node itself only names members to ask, as --join does. But the name of this node may lead to
    // the peer, so that the list only seems to lack this node. A label on one side alone is a sign of that.
    if (!own.list.namesSelf && own.label === answer.label) return null;
    // A member that was recovered with --standalone may run without a list.
    if (own.clusterId !== '' && idWithoutEpoch(own.clusterId) === idWithoutEpoch(answer.clusterId))
      return null;
  }
  return (
    'the peer and this node have no --cluster.label in common, and their lists of peers share no name. ' +
    'If both are one installation, give them the same label, or write the names in both lists alike.'
  );
}

/**
 * Why a cluster may not admit a node, or null. `labels` are the labels of its members: they differ while a
 * label is being added or changed.
 */
export function whyNotAdmitted(
  { label, name }: { readonly label: string; readonly name: string },
  labels: readonly string[],
): string | null {
  const other = labels.find((each) => each !== '');
  if (label === '' || other === undefined || labels.includes(label)) return null;
  return `node ${name} has --cluster.label ${JSON.stringify(label)}, and the cluster that it asked to join has ${JSON.stringify(other)}. ${IF_LABEL_CHANGES}.`;
}

/** The hashes by which two nodes compare their lists. The case of a name and its final dot do not count. */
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
