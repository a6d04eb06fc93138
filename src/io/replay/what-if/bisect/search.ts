/** The search of `tocsin bisect`: which edits of a configuration decide whether a notification is sent. */

import { integrationKey, type ApplyConfig } from '../../../../commands/config.ts';
import type { Matcher } from '../../../../commands/matchers.ts';
import { matchesAll } from '../../../../projections/match/matching.ts';
import { integrationsOf, routesOf, routingOf } from '../../../../projections/match/routing.ts';
import type { NotifiedAlert } from '../../../../projections/state.ts';
import type { WhatIfMessage } from '../results/messages.ts';
import type { WhatIf } from '../what-if.ts';
import { smallestWithEffect, type Probe } from './smallest.ts';

/** The notification that is searched for. */
export interface Expected {
  /** The name of a receiver; empty for any. */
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
  /** All of them together turn `a` into `b`. */
  readonly edits: readonly Edit[];
  /** `a` with some of the edits; null if they cannot be combined. */
  readonly withEdits: (edits: readonly Edit[]) => ApplyConfig | null;
  /** Runs a what-if over the range. */
  readonly whatIf: (config: ApplyConfig) => Promise<WhatIf>;
}

export interface SearchResult<Edit> {
  /** Whether each configuration leads to the notification. */
  readonly inA: boolean;
  readonly inB: boolean;
  /** Whether one that does not may still send it after the end of the log. */
  readonly isOpen: boolean;
  /** The smallest set that makes the difference; empty if there is no difference. */
  readonly edits: readonly Edit[];
  readonly whatIfs: number;
}

/** Each probe is a what-if, which reads the range once. */
const PROBES_MAX = 200;
/** Alerts for which a wait is looked up; each look-up may read a whole group. */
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

/** The expected alerts of these messages that began by the end of the range, and have not ended. */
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
