/** Folds the leader's report of the connections over which answers arrive, and lists the connections that are down. */

import type { ReportConnections } from '#commands/notifications/delivery.ts';
import type { State } from '#state/state.ts';
import { entries } from '#state/store/table.ts';
import type { Connection } from '#state/tables/on-call/answers.ts';
import type { Transaction } from '#state/transaction.ts';

/** Replaces the table `connections` with the reported list, and notes each connection that went down or came back. */
export function reportConnections(tx: Transaction, { connections }: ReportConnections): void {
  const reported = new Set(connections.map(({ integration }) => integration));
  // oxlint-disable-next-line walks/interruptible -- at most CONNECTIONS_MAX rows
  for (const [key] of tx.entries('connections')) {
    if (!reported.has(key)) tx.remove('connections', key);
  }
  for (const { integration, integrations, problem } of connections) {
    const before = tx.get('connections', integration);
    const hasChanged = ((before?.problem ?? null) === null) !== (problem === null);
    const since = hasChanged ? tx.at : (before?.since ?? tx.at);
    tx.put('connections', integration, { integrations, problem, since });
    if (hasChanged) tx.note({ kind: 'connection', integration, problem });
  }
}

export interface DownConnection extends Connection {
  /** The key of the first integration that uses the connection. */
  readonly integration: string;
  readonly problem: string;
}

/** The connection that has been down longest comes first. */
export function downConnections({ connections }: State): readonly DownConnection[] {
  // oxlint-disable-next-line walks/interruptible -- at most CONNECTIONS_MAX rows
  return [...entries(connections)]
    .flatMap(([integration, { integrations, problem, since }]) =>
      problem === null ? [] : [{ integration, integrations, since, problem }],
    )
    .sort((a, b) => a.since - b.since);
}
