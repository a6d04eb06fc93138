/** Answers the history queries that a note and an action on an incident need, from what an `InstantNode` has folded. */

import type { Work } from '../../../../src/io/daemon/app/history/event-queries.ts';
import { incidentAlerts } from '../../../../src/io/daemon/app/history/incident.ts';
import { notedFirings } from '../../../../src/io/daemon/app/history/noted-firings.ts';
import type { HistoryAnswer } from '../../../../src/io/daemon/http/history-port.ts';
import { INCIDENT_ALERTS_PATH } from '../../../../src/io/service/api/history.ts';
import { encodeBatch } from '../../../../src/log/codec.ts';
import type { InstantNode } from '../../../support/instant-node.ts';
import { ALL, recordingOf } from '../../replay/journal/journals.ts';

/** Returns the node's batches as a log. The node has its reducer version from the start, whereas a log must switch to it. */
export function logOf(node: InstantNode): readonly Uint8Array[] {
  const { version } = node.view().state.reducers;
  return node.batches.map(({ at, commands }, i) =>
    encodeBatch({
      at,
      commands: i === 0 ? [{ kind: 'reducers', version }, ...commands] : commands,
    }),
  );
}

export async function askNotedFirings(node: InstantNode, url: string): Promise<HistoryAnswer> {
  const asked = { onProgress: () => undefined, present: { appliedAt: node.view().at } };
  const work = { asked, query: new URL(url, 'http://past').searchParams, range: ALL };
  const answer = url.startsWith(INCIDENT_ALERTS_PATH) ? incidentAlerts : notedFirings;
  const { body, status } = await answer(recordingOf(logOf(node)), work as unknown as Work);
  return { ok: true, status, headers: {}, body: body! };
}
