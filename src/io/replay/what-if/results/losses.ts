/**
 * Finds the alerts that a change loses. An episode of an alert is lost if B sends no message about it that is as loud as a
 * message of A. So an alert that paged somebody is lost even if a chat still hears of it.
 *
 * One webhook may lead to a paging service, and another to a chat. So a message that may wake somebody is replaced only by a
 * page, or by a message to the same integration or to a new integration that takes its place.
 */

import type { Labels } from '#commands/labels.ts';
import { addToList } from '#state/store/collections.ts';
import { LOUDNESS } from '../../messages/loudness.ts';
import { overlaps } from '../../messages/message.ts';
import { firstFrom } from '../../messages/pairing.ts';
import type { Episode } from './episodes.ts';
import { nameOf, shownGroup, wasSent, type WhatIfMessage } from './messages.ts';
import type { RoleOf } from './new-integrations.ts';

/** The lost alerts that fired together in one group. */
export interface LostIncident {
  /** When A first sent a message that B lacks, in epoch milliseconds. */
  readonly at: number;
  readonly group: string;
  /** The names of the first {@link ALERTS_NAMED} lost alerts. */
  readonly alerts: string[];
  alertCount: number;
  /** The people and receivers who lose the alerts. */
  readonly receivers: string[];
  /** Whether A paged a person or a paging service. */
  hasWoken: boolean;
  /** Whether B still sends some message about one of the alerts, such as to a chat. */
  isStillNotified: boolean;
}

export interface Losses {
  /** The messages of A about lost alerts, in time order. */
  readonly lost: readonly WhatIfMessage[];
  /** The lost alerts, in time order. */
  readonly lostIncidents: readonly LostIncident[];
}

export interface LossScope {
  /** If set, only the messages about these alerts count. The keys are fingerprints. */
  readonly alerts?: ReadonlyMap<string, unknown> | undefined;
  /** For each alert that B has under other labels, its fingerprint there. */
  readonly relabelled?: ReadonlyMap<string, string> | undefined;
  /** Says whose place an integration of B takes. Without it, no integration counts as new. */
  readonly roleOf?: RoleOf | undefined;
}

const ALERTS_NAMED = 20;

/** One lost episode of an alert. */
interface LostAlert {
  readonly fingerprint: string;
  readonly episode: Episode;
  readonly isStillNotified: boolean;
  /** The messages of A that no message of B about the episode replaces, in time order. */
  readonly messages: WhatIfMessage[];
}

/**
 * `differing` has the messages of A that differ in B, in time order. `a` and `b` have all messages of each side.
 */
export function lossesOf(
  differing: readonly WhatIfMessage[],
  { a, b }: Readonly<Record<'a' | 'b', readonly WhatIfMessage[]>>,
  { alerts: selected, relabelled, roleOf }: LossScope,
): Losses {
  if (differing.length === 0) return { lost: [], lostIncidents: [] };
  const notifiedInA = notifiedAmong(a);
  const notifiedInB = notifiedAmong(b);
  const labelsInB = new Map<string, Labels>();
  for (const message of b)
    for (const { fingerprint, labels } of message.alerts) labelsInB.set(fingerprint, labels);
  const lost = new Set<WhatIfMessage>();
  const alerts = new Map<Episode, LostAlert>();
  for (const message of differing.filter(wasSent)) {
    for (const [i, fingerprint] of message.firing.entries()) {
      if (selected?.has(fingerprint) === false) continue;
      const episode = message.firingEpisodes[i] as Episode;
      const otherKey = relabelled?.get(fingerprint) ?? fingerprint;
      const isAdded = (key: string): boolean => {
        const role = roleOf?.(key, message, labelsInB.get(otherKey) ?? labelsInB.get(fingerprint));
        if (role !== 'stand-in') return role === 'successor';
        // A receiver that the change brings back replaces nothing if it has heard of the alert in A too.
        return !notifiedInA(fingerprint, episode).some(([integration]) => integration === key);
      };
      const replacesMessage = ([integration, loudness]: Notified): boolean =>
        loudness === LOUDNESS.mayWake && message.loudness === LOUDNESS.mayWake
          ? integration === message.integration || isAdded(integration)
          : loudness >= message.loudness;
      const inB = [fingerprint, otherKey].flatMap((key) => notifiedInB(key, episode));
      if (inB.some(replacesMessage)) continue;
      lost.add(message);
      const alert = { fingerprint, episode, isStillNotified: inB.length > 0, messages: [] };
      alerts.getOrInsert(episode, alert).messages.push(message);
    }
  }
  return { lost: [...lost], lostIncidents: incidentsOf(alerts.values()) };
}

/** The key of an integration, and the loudness of the loudest message that it got about an episode. */
type Notified = readonly [integration: string, loudness: number];

/** Returns a function that lists the integrations which were notified of an alert during an episode. */
function notifiedAmong(
  messages: readonly WhatIfMessage[],
): (fingerprint: string, during: Episode) => readonly Notified[] {
  const notified = new Map<Episode, Map<string, number>>();
  const episodesOf = new Map<string, Episode[]>();
  for (const { firing, firingEpisodes, integration, loudness } of messages.filter(wasSent)) {
    for (const [i, fingerprint] of firing.entries()) {
      const episode = firingEpisodes[i] as Episode;
      if (!notified.has(episode)) addToList(episodesOf, fingerprint, episode);
      const loudest = notified.getOrInsertComputed(episode, () => new Map());
      loudest.set(integration, Math.max(loudest.get(integration) ?? 0, loudness));
    }
  }
  for (const episodes of episodesOf.values()) episodes.sort((one, other) => one.from - other.from);
  return (fingerprint, during) => {
    const episodes = episodesOf.get(fingerprint) ?? [];
    const found: Notified[] = [];
    for (let i = firstFrom(episodes, during.from, ({ to }) => to); ; i++) {
      const episode = episodes[i];
      if (episode === undefined || !overlaps(during, episode)) return found;
      found.push(...(notified.get(episode) ?? []));
    }
  };
}

/** An alert can be in several groups. It counts once, in the group of its loudest lost message. */
function incidentsOf(alerts: Iterable<LostAlert>): readonly LostIncident[] {
  const incidents: LostIncident[] = [];
  /** The latest incident of each group, and when the last of its alerts ends. */
  const latest = new Map<string, { readonly incident: LostIncident; readonly endsAt: number }>();
  for (const { episode, fingerprint, isStillNotified, messages } of alerts) {
    const loudest = messages.reduce((one, other) => (other.loudness > one.loudness ? other : one));
    const { endedAt: at, group } = loudest;
    const before = latest.get(group);
    const continued = before !== undefined && episode.from <= before.endsAt ? before : undefined;
    const incident = continued?.incident ?? {
      at,
      group: shownGroup(loudest),
      alerts: [],
      alertCount: 0,
      receivers: [],
      hasWoken: false,
      isStillNotified: false,
    };
    if (continued === undefined) incidents.push(incident);
    latest.set(group, { incident, endsAt: Math.max(continued?.endsAt ?? 0, episode.to) });
    if (incident.alertCount++ < ALERTS_NAMED) {
      const alert = loudest.alerts.find((each) => each.fingerprint === fingerprint);
      if (alert !== undefined) incident.alerts.push(nameOf(alert.labels, alert.annotations));
    }
    for (const { receiver } of messages)
      if (!incident.receivers.includes(receiver)) incident.receivers.push(receiver);
    incident.hasWoken ||= loudest.loudness === LOUDNESS.wakes;
    incident.isStillNotified ||= isStillNotified;
  }
  return incidents.sort((one, other) => one.at - other.at);
}
