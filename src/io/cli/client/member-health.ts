/** Words the warnings about members, for `tocsin status` and `tocsin members list`. */

import { isMissed } from '#base/lib/text/failure-tolerance.ts';
import { mixedAccountsWarnings } from '#base/lib/text/mixed-accounts.ts';
import type { NodeStatusAnswer } from '#service/api/status.ts';
import { cellText } from '../shared/render-table.ts';

type Member = Pick<NodeStatusAnswer['members'][number], 'away' | 'health' | 'name'>;

export function downWarnings(members: readonly Member[]): readonly string[] {
  return members.filter(isMissed).map(({ name }) => `warning: member ${cellText(name)} is down`);
}

/** Returns a warning for each peer that a member has rejected, and one if the members differ in `--cluster.label`. */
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

interface AccountsStatus extends Pick<NodeStatusAnswer, 'accessWarnings' | 'nodeId' | 'warnings'> {
  readonly members: readonly Pick<
    NodeStatusAnswer['members'][number],
    'hasAccounts' | 'name' | 'nodeId'
  >[];
}

/**
 * Returns the warnings of `node` about access, and warns if only some members run with `--accounts`. What `node` knows of
 * the other members is a few seconds old, so their own `answers` are preferred if all members have answered.
 */
export function accountsWarnings(
  node: AccountsStatus,
  answers: readonly AccountsStatus[],
): readonly string[] {
  const own = answers.flatMap(({ members, nodeId }) =>
    members.filter((each) => each.nodeId === nodeId),
  );
  const reported = own.length < node.members.length ? node.warnings : undefined;
  return [...(reported ?? mixedAccountsWarnings(own)), ...(node.accessWarnings ?? [])].map((text) =>
    cellText(`warning: ${text}`),
  );
}

/** Returns the note about the members that have answered with 401. */
export function loginNotes(members: readonly Pick<Member, 'name'>[]): readonly string[] {
  const names = cellText(members.map(({ name }) => name).join(', '));
  const note = `note: to see the status and the troubles of ${names}, put a password or token in the file of --web-client-config`;
  return members.length === 0 ? [] : [note];
}
