/** The search of `tocsin bisect`: finds the edits of a configuration that decide whether a notification is sent. */

import { integrationKey, type ApplyConfig } from '#commands/config/config.ts';
import type { Matcher } from '#commands/matchers.ts';
import { matchesAll } from '#state/match/matching.ts';
import { integrationsOf, routesOf, routingOf } from '#state/match/routing.ts';
import type { NotifiedAlert } from '#state/state.ts';
import type { WhatIfMessage } from '../results/messages.ts';
import type { WhatIf } from '../what-if.ts';
import { smallestWithEffect, type Probe } from './smallest.ts';

/** Describes the notification to search for. */
export interface Expected {
  /** The name of the receiver; empty means any receiver. */
  readonly to: string;
  readonly matchers: readonly Matcher[];
}

interface Query {
  readonly expected: Expected;
  /** The range, in epoch milliseconds. */
  readonly start: number;
  readonly end: number;
}

export interface Search<Edit> extends Query {
  readonly a: ApplyConfig;
  readonly b: ApplyConfig;
  /** The edits that together turn configuration `a` into `b`. */
  readonly edits: readonly Edit[];
  /** Returns `a` with only the given edits applied, or null if these edits cannot be combined. */
  readonly withEdits: (edits: readonly Edit[]) => ApplyConfig | null;
  /** Runs a what-if over the range. */
  readonly whatIf: (config: ApplyConfig) => Promise<WhatIf>;
}

export interface SearchResult<Edit> {
  /** Whether the notification is sent under configuration `a`, and under `b`. */
  readonly inA: boolean;
  readonly inB: boolean;
  /** Whether a configuration that has not sent the notification might still send it after the end of the log. */
  readonly isOpen: boolean;
  /** The smallest set of edits that makes the difference; empty if there is no difference. */
  readonly edits: readonly Edit[];
  readonly whatIfs: number;
}

/** The most probes in one search. Each probe is a what-if, which reads the whole range. */
const PROBES_MAX = 200;
/** The most alerts that are checked for a notification that is still to come. Each check may read a whole group. */
const WAITING_ALERTS_MAX = 100;

export async function findCausingEdits<Edit>(search: Search<Edit>): Promise<SearchResult<Edit>> {
  const { whatIf, withEdits } = search;
  const verdict = verdictOf(await whatIf(search.a), await whatIf(search.b), search);
  if (verdict.inA === verdict.inB) return { ...verdict, edits: [], whatIfs: 2 };
  const probe = async (edits: readonly Edit[]): Promise<Probe> => {
    const config = withEdits(edits);
    if (config === null) return 'unresolved';
    return isNotified(await whatIf(config), search) === verdict.inB ? 'effect' : 'none';
  };
  const { changes, probes } = await smallestWithEffect(search.edits, probe, PROBES_MAX);
  return { ...verdict, edits: changes, whatIfs: probes + 2 };
}

function verdictOf(a: WhatIf, b: WhatIf, query: Query) {
  const alerts = stillFiring([...a.messages.a, ...a.messages.b, ...b.messages.b], query);
  const isOpen = [a, b].some(
    (run) =>
      !isNotified(run, query) && alerts.some((alert) => waitsFor(run, alert, query.expected)),
  );
  return { inA: isNotified(a, query), inB: isNotified(b, query), isOpen };
}

/**
 * Returns the matching alerts that these messages reported as firing by the end of the range, and that have not
 * resolved.
 */
function stillFiring(
  messages: readonly WhatIfMessage[],
  { end, expected }: Query,
): readonly NotifiedAlert[] {
  const all = new Map<string, NotifiedAlert>();
  for (const { alerts, decidedAt, firing, firingEpisodes } of messages) {
    if (decidedAt > end) continue;
    const open = new Set(firing.filter((_, i) => firingEpisodes[i]?.to === Infinity));
    for (const alert of alerts) {
      if (open.has(alert.fingerprint) && matchesAll(expected.matchers, alert.labels))
        all.set(alert.fingerprint, alert);
    }
  }
  return [...all.values()].slice(-WAITING_ALERTS_MAX);
}

function waitsFor(run: WhatIf, alert: NotifiedAlert, { to }: Expected): boolean {
  const config = run.stateOfB?.config?.command.config;
  if (config === undefined) return false;
  const routing = routingOf(config);
  return routesOf(routing, alert.labels).some(({ route: { receiver } }) => {
    if (to !== '' && receiver !== to) return false;
    return integrationsOf(routing, receiver).some((each) =>
      run.waitsFor({ alerts: [alert], integration: integrationKey(receiver, each), receiver }),
    );
  });
}

function isNotified(run: WhatIf, { end, expected, start }: Query): boolean {
  return run.messages.b.some((message) => {
    return message.endedAt >= start && message.endedAt <= end && isExpected(message, expected);
  });
}

function isExpected(
  { alerts, receiver, result }: WhatIfMessage,
  { matchers, to }: Expected,
): boolean {
  if (result !== 'delivered' || (to !== '' && receiver !== to)) return false;
  return alerts.some(({ labels, resolved }) => !resolved && matchesAll(matchers, labels));
}
