/** The health of members, as `status` and `members list` report it. */

import type { NodeStatusAnswer } from '../../api/status.ts';
import { cellText } from '../shared/render-table.ts';

type Health = NodeStatusAnswer['members'][number]['health'];

/** A member of an earlier build reports no health. */
interface Reported {
  readonly name: string;
  readonly role?: string;
  readonly health?: Health | undefined;
  readonly silentMs?: number | null | undefined;
}

/** As a node of this build judges it. */
const DOWN_MS = 5_000;

export function healthOf({ health, role, silentMs = null }: Reported): Health {
  if (health !== undefined) return health;
  if (silentMs === null) return role === 'leader' ? 'up' : 'unknown';
  return silentMs > DOWN_MS ? 'down' : 'up';
}

export function downWarnings(members: readonly Reported[]): readonly string[] {
  return members
    .filter((member) => healthOf(member) === 'down')
    .map(({ name }) => `warning: member ${cellText(name)} is down`);
}

/** Warns of the peers that members have refused, and of members whose labels differ. */
export function peerWarnings(
  nodes: readonly Pick<NodeStatusAnswer, 'clusterLabel' | 'name' | 'refusedPeers'>[],
): readonly string[] {
  const refusals = nodes.flatMap(({ name, refusedPeers = [] }) =>
    refusedPeers.map(
      ({ address, problem }) =>
        `warning: ${name} and the peer at ${address} do not join: ${problem}`,
    ),
  );
  const labelled = nodes.filter(({ clusterLabel }) => clusterLabel !== undefined);
  const labels = labelled.map(({ clusterLabel, name }) => `${name} has "${clusterLabel}"`);
  const differ = new Set(labelled.map(({ clusterLabel }) => clusterLabel)).size > 1;
  const mixed = `warning: the members differ in --cluster.label (${labels.join(', ')}): restart all with the same label`;
  return [...refusals, ...(differ ? [mixed] : [])].map((line) => cellText(line));
}
