/**
 * Builds the bodies for a webhook channel that was created through the Hosted Graphite API. That format describes one
 * alert, so a group with several alerts needs several requests.
 *
 * Firing alerts are sent last, so the last body says `alerting` as long as any alert of the group fires.
 */

import { counted } from '#base/lib/text/counted.ts';
import { alertTexts } from '#base/template/alert-texts.ts';
import type { OnCallData } from '#base/template/on-call-data.ts';
import { labelPairs, labelValue } from '#commands/labels.ts';
import type { NotifiedAlert } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { byPriority } from '../alert-priority.ts';

/**
 * The maximum number of alerts in one notification that get their own request. One further request gives the number of
 * the rest.
 */
const REQUESTS_MAX = 1_000;

interface ChannelBody {
  readonly name: string;
  readonly criteria: string;
  readonly graph: '';
  readonly value: number | null;
  readonly metric: string;
  readonly status: 'alerting' | 'recovered';
  readonly backoff_minutes: number | false;
  readonly info: string | null;
  /** Present if the alert has ended without a recovery. The format has no status for that. */
  readonly tocsin?: Pick<OnCallData, 'ended'>;
}

/** A body, with a key that distinguishes it from the other bodies of the notification. */
type Keyed = readonly [key: string, body: ChannelBody];

export function* channelBodies(
  alerts: readonly NotifiedAlert[],
  ended: OnCallData['ended'] = {},
): Interruptible<readonly Keyed[]> {
  const ordered = yield* byPriority(alerts);
  const all: Keyed[] = [];
  for (const alert of ordered.slice(0, REQUESTS_MAX)) {
    const { fingerprint } = alert;
    const ending = ended[fingerprint];
    const cause = ending === undefined ? {} : { tocsin: { ended: { [fingerprint]: ending } } };
    all.push([fingerprint, { ...bodyOf(alert), ...cause }]);
    yield;
  }
  if (ordered.length > REQUESTS_MAX) all.push(['more', bodyOfRest(ordered.slice(REQUESTS_MAX))]);
  const subjectOf = ([, { metric, name }]: Keyed): string => JSON.stringify([name, metric]);
  const alerting = all.filter(([, { status }]) => status === 'alerting');
  // All levels of a check share one name and metric. While any level fires, no body may say that this metric has
  // recovered.
  const firing = new Set(alerting.map(subjectOf));
  return [...all.filter((each) => !firing.has(subjectOf(each))), ...alerting];
}

function bodyOf(alert: NotifiedAlert): ChannelBody {
  const { labels, resolved } = alert;
  const texts = alertTexts(alert);
  const others = [...labelPairs(labels)].filter(([name]) => name !== 'alertname');
  return {
    name: labelValue(labels, 'alertname'),
    criteria: texts['criteria'] ?? '',
    graph: '',
    value: numberIn(texts['value']),
    metric:
      texts['metric'] ||
      labelValue(labels, 'series') ||
      others.map((pair) => pair.join('=')).join(', '),
    status: resolved ? 'recovered' : 'alerting',
    backoff_minutes: numberIn(texts['backoff_minutes']) ?? false,
    info: texts['info'] || texts['summary'] || texts['description'] || null,
  };
}

/**
 * Parses an annotation as a number, or returns null. An alert that was not created through that API may have any string
 * there.
 */
function numberIn(text = ''): number | null {
  return /^-?\d/.test(text) && Number.isFinite(Number(text)) ? Number(text) : null;
}

function bodyOfRest(rest: readonly NotifiedAlert[]): ChannelBody {
  const firing = rest.filter(({ resolved }) => !resolved).length;
  return {
    name: counted(rest.length, 'more alert'),
    criteria: '',
    graph: '',
    value: null,
    metric: '',
    status: firing > 0 ? 'alerting' : 'recovered',
    backoff_minutes: false,
    info: `Of the alerts that got no request of their own, ${firing} fire and ${rest.length - firing} have recovered.`,
  };
}
