/** Converts the result of a what-if to its JSON document. A is the record, and B is the fold with the change. */

import { timeText } from '#base/lib/time/time-text.ts';
import { alertTexts } from '#base/template/alert-texts.ts';
import type { WhatIfDocument } from '#service/api/what-if.ts';
import { alertName, contextText } from '#service/queries/wording/names.ts';
import { alertsOnlyIn } from '../messages/message.ts';
import { requestedChangeText, type RequestedChange } from './changes.ts';
import type { Outage } from './outcome-models.ts';
import type { OutcomeModel } from './receivers.ts';
import type { Differences, MessageDifference } from './results/differences.ts';
import { isCarried, nameOf, shownGroup, type WhatIfMessage } from './results/messages.ts';
import { peopleOf } from './results/people.ts';
import type { WhatIf } from './what-if.ts';

/** The facts about a what-if that only its caller knows. */
export interface About {
  readonly build: string;
  readonly node: string;
  /** The time zone that the user gave, or null. */
  readonly tz: string | null;
  readonly directory: string;
  readonly clusterId: string | null;
  readonly from: number;
  readonly to: number;
  readonly wanted: readonly RequestedChange[];
  readonly model: OutcomeModel;
  readonly outages: readonly Outage[];
  readonly modelled: number;
  readonly assumed: number;
  /** Sentences about what is unknown. */
  readonly unknown: readonly string[];
}

export function documentOf(
  run: WhatIf,
  { differences, lost, lostIncidents, paged, receivers }: Differences,
  about: About,
): WhatIfDocument {
  const { assumed, build, clusterId, directory, model, modelled, node, tz, unknown, wanted } =
    about;
  const { firstIndex, lastIndex } = run.replay.tally;
  const { firstDifference: first } = run;
  const configs = {
    a: run.replay.state?.config?.command.config,
    b: run.stateOfB?.config?.command.config,
  };
  const people = peopleOf(paged, configs, tz);
  return {
    schema: 'tocsin.whatif/1',
    build,
    node,
    tz: tz ?? 'UTC',
    a: {
      directory,
      clusterId,
      from: Number.isFinite(about.from) ? timeText(about.from) : null,
      to: Number.isFinite(about.to) ? timeText(about.to) : null,
      firstIndex,
      lastIndex,
      chain: run.replay.chain,
    },
    change: [
      ...wanted.map((each) => ({
        kind: each.kind,
        target: targetOf(each),
        text: requestedChangeText(each),
      })),
      ...outcomesOf(about),
    ],
    proof: {
      nullRoots: { ...run.proof },
      firstDifference: first && { ...first, at: timeText(first.at), group: shownGroup(first) },
      rootB: run.rootOfB,
      ...(run.seriesLeftOut > 0 && { seriesLeftOut: run.seriesLeftOut }),
    },
    outcomes: { model, kept: run.kept, modelled, assumed },
    receivers: receivers.map((each) => ({ ...each })),
    ...(people.length > 0 && { people }),
    pages: differences.map((difference) => differenceOf(run, difference)),
    lost: lost.map((message) => ({
      at: timeText(message.endedAt),
      integration: message.integration,
      firing: namesIn(message, 'firing'),
    })),
    lostIncidents: lostIncidents.map((each) => ({ ...each, at: timeText(each.at) })),
    reactions: run.reactionsTo(
      differences.flatMap(({ a, what }) => (what === 'only A' && a !== null ? [a.endedAt] : [])),
    ),
    deferred: [...run.deferred],
    orphans: [],
    unknown: [...unknown],
  };
}

function outcomesOf({ model, outages }: About): WhatIfDocument['change'] {
  if (model === 'recorded') return [];
  if (model === 'ideal') {
    return [
      { kind: 'outcomes', target: model, text: 'with receivers that take everything at once' },
    ];
  }
  return outages.map(({ from, receiver, until }) => ({
    kind: 'outcomes',
    target: receiver,
    text: `with ${receiver} down from ${timeText(from)} to ${timeText(until)}`,
  }));
}

function targetOf(wanted: RequestedChange): string {
  switch (wanted.kind) {
    case 'config':
    case 'edit':
    case 'definitions':
      return wanted.text;
    case 'without config':
      return String(wanted.index);
    case 'longer for':
      return wanted.alertname;
    case 'without silence':
      return wanted.id;
    case 'with silence':
      return timeText(wanted.from);
  }
}

function differenceOf(run: WhatIf, difference: MessageDifference): WhatIfDocument['pages'][number] {
  const { a, at, b, because, deltaMs, what } = difference;
  const message = (a ?? b) as WhatIfMessage;
  return {
    what,
    at: timeText(at),
    integration: message.integration,
    group: shownGroup(message),
    firing: namesIn(message, 'firing'),
    resolved: namesIn(message, 'resolved'),
    a: a === null ? null : sideOf(run, a, b),
    b: b === null ? null : sideOf(run, b, a),
    deltaMs,
    carried: isCarried(message),
    because: because.map((each) => ({ ...each })),
  };
}

/**
 * Returns the names of a message's firing or resolved alerts. Only alerts whose labels the message carries are
 * included.
 */
export function namesIn(
  { alerts }: Pick<WhatIfMessage, 'alerts'>,
  what: 'firing' | 'resolved',
): string[] {
  const isWanted = what === 'resolved';
  return alerts
    .filter(({ resolved }) => resolved === isWanted)
    .map(({ annotations, labels }) => nameOf(labels, annotations));
}

type Side = NonNullable<WhatIfDocument['pages'][number]['a']>;

/**
 * Returns the alerts that are in `message` and not in `other`. They are named with all labels, because alerts may share
 * a name.
 */
function onlyIn(message: WhatIfMessage, other: WhatIfMessage): NonNullable<Side['only']> {
  const labels = new Map(message.alerts.map((alert) => [alert.fingerprint, alert.labels]));
  const name = (fingerprint: string): string => {
    const known = labels.get(fingerprint);
    return known === undefined ? fingerprint : alertName(known);
  };
  const { firing, resolved } = alertsOnlyIn(message, other);
  return { firing: firing.map(name).sort(), resolved: resolved.map(name).sort() };
}

function sideOf(run: WhatIf, message: WhatIfMessage, other: WhatIfMessage | null): Side {
  const { alerts, decidedAt, index, deliveredFrom, result, endedAt, isModelled, reason, tries } =
    message;
  const isDelivered = result === 'delivered';
  const through = contextText(message.onCall);
  const unrecovered = new Set(message.unrecovered);
  return {
    group: shownGroup(message),
    firing: namesIn(message, 'firing'),
    resolved: namesIn(message, 'resolved'),
    ...(unrecovered.size > 0 && {
      unrecovered: namesIn(
        { alerts: alerts.filter(({ fingerprint }) => unrecovered.has(fingerprint)) },
        'resolved',
      ),
    }),
    only: other === null ? null : onlyIn(message, other),
    decidedIndex: index,
    decidedAt: timeText(decidedAt),
    deliveredAt: isDelivered ? timeText(endedAt) : null,
    deliveredFrom: deliveredFrom === 0 ? null : timeText(deliveredFrom),
    tries,
    reason,
    ...(through !== '' && { through }),
    uncertain: message.isUncertain,
    modelled: isModelled,
    text: alerts[0] === undefined ? {} : { ...alertTexts(alerts[0]) },
    latency: isDelivered ? latencyOf(run, message) : null,
  };
}

type Latency = NonNullable<Side['latency']>;

/**
 * Returns the delay of a notification about a new firing alert, from the breach of its newest alert until the delivery.
 * Returns null for other notifications.
 */
function latencyOf(run: WhatIf, message: WhatIfMessage): Latency | null {
  const { decidedAt, endedAt, episodes, reason, triedAt } = message;
  if (reason !== 'first notification' && reason !== 'new alerts added') return null;
  const episode = episodes.findLast(({ from }) => from <= decidedAt);
  if (episode === undefined) return null;
  const leaderMs = run.leaderlessMs(episode.from, decidedAt);
  const tried = triedAt === 0 ? endedAt : triedAt;
  return {
    forMs: episode.from - episode.breachedAt - episode.deferredMs,
    deferredMs: episode.deferredMs,
    groupMs: decidedAt - episode.from - leaderMs,
    leaderMs,
    queueMs: tried - decidedAt,
    receiverMs: endedAt - tried,
  };
}
