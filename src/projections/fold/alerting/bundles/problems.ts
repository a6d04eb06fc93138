/**
 * Says which alerts of a bundle are one problem, and how many problems a channel can name. An answer to a bundle covers
 * the problems that the fold has chosen here. So each of them has a shortest line, for which the channel has space.
 */

import type { Integration } from '#commands/config/config.ts';
import { INTAKE_LABEL } from '#commands/input/intakes.ts';
import { labelPairs, labelValue, type Labels } from '#commands/labels.ts';
import { PAGE_ALERT_NAME } from '#commands/on-call/pages.ts';
import { hasRule } from '#state/fold-rules.ts';
import type { State } from '#state/state.ts';
import type { BundledSet } from '#state/tables/notifications.ts';
import { summaryWithoutMachine } from '../alerts/any-machine.ts';
import {
  HOST_LABELS,
  hostsOf,
  ID_LABELS,
  senderSummaryOf,
  type AlertTexts,
} from '../alerts/machines.ts';
import { problemOf, TEXT_LABELS } from '../alerts/same-problem.ts';
import {
  broadLikenessOf,
  ENVIRONMENT_LABELS,
  environmentOf,
  likenessKey,
} from '../on-call/held-alerts.ts';
import { isCall } from '../on-call/urgency.ts';
import { isGsm, plainSms } from './sms-alphabet.ts';

/** The most characters that a shortest line has of each part. A single page shows as much of a name or a summary. */
const PART_MAX = { name: 100, summary: 160, environment: 50, place: 40, word: 20 };

/** The space for all lines of a bundle, beside its heading, its link and its code. */
const SPACE = {
  /** In characters. Pushover cuts a message at 1,024. */
  text: 700,
  /** In characters. Twilio advises at most 320 for an SMS, and carriers refuse long ones outside the GSM alphabet. */
  ucs2: 140,
  /** In bytes of URL-encoded TwiML, of which a call may have 3,000. */
  speech: 2_200,
};

const PREFIX_WORDS = {
  held: 'Held',
  acknowledged: 'Acknowledged',
  resolved: 'Resolved',
  ended: 'Ended without a recovery',
};

/** The labels that every line shows, or that only repeat the summary. */
const SHOWN_LABELS = new Set([...ENVIRONMENT_LABELS, ...TEXT_LABELS, 'severity']);
/** The labels that say where a problem is. A line shows one of them anyway, so other differences come first. */
const PLACE_LABELS = new Set([...HOST_LABELS, ...ID_LABELS, 'pod', 'series']);
/** The most further labels that a line shows. More would crowd out the problem. */
const TELLING_LABELS_MAX = 2;

export type Medium = 'text' | 'sms' | 'speech';

/** Returns a text that is equal exactly for the alerts of one problem. */
export function problemKeyOf(state: Pick<State, 'reducers'>, alert: AlertTexts): string {
  return hasRule(state, 'sameProblem')
    ? JSON.stringify(problemOf(alert))
    : formerProblemKeyOf(state, alert);
}

/**
 * Before the fold rule `sameProblem`, the alerts of a problem share only their name, severity and environment. At an intake,
 * they also have the same summary, apart from the host and numbers. Each page by hand is a problem of its own.
 */
function formerProblemKeyOf(state: Pick<State, 'reducers'>, alert: AlertTexts): string {
  const key = likenessKey(broadLikenessOf(state, { labels: alert.labels }));
  if (!hasRule(state, 'bundledProblems')) return key;
  const isPageByHand = labelValue(alert.labels, 'alertname') === PAGE_ALERT_NAME;
  return key + (isPageByHand ? labelValue(alert.labels, 'id') : summaryWithoutMachine(alert));
}

/**
 * Returns the names of the labels, such as `job`, that tell apart the problems of alerts with the same name. Each of
 * `alerts` stands for one problem. The labels that every line shows anyway are left out.
 */
export function tellingLabelsOf(
  state: Pick<State, 'reducers'>,
  alerts: readonly AlertTexts[],
): readonly string[] {
  if (!hasRule(state, 'sameProblem')) return [];
  const all = alerts.map((alert) => problemOf(alert).labels);
  const names = new Set<string>();
  for (const labels of all) {
    const name = labelValue(labels, 'alertname');
    const namesakes = all.filter((other) => labelValue(other, 'alertname') === name);
    for (const [label, value] of labelPairs(labels)) {
      if (SHOWN_LABELS.has(label)) continue;
      if (namesakes.some((other) => labelValue(other, label) !== value)) names.add(label);
    }
  }
  return [...names]
    .sort((a, b) => Number(PLACE_LABELS.has(a)) - Number(PLACE_LABELS.has(b)))
    .slice(0, TELLING_LABELS_MAX);
}

/**
 * Returns the values that an alert has in some labels, such as `checkout, /var`. It leaves out a place that the text `shown`
 * contains, and a label that `shown` has with its name. Any other value may be there by chance, as `0` is in `kafka:9308`.
 */
export function valuesText(labels: Labels, names: readonly string[], shown: string): string {
  const words = shown.split(/[\s,()]+/);
  return names
    .flatMap((name) => {
      const value = cut(labelValue(labels, name), 'place');
      const isShown = PLACE_LABELS.has(name)
        ? shown.includes(value.replace(/…$/, ''))
        : words.includes(`${name}=${value}`);
      return value === '' || isShown ? [] : value;
    })
    .join(', ');
}

/**
 * Returns the shortest line that names a set. `alert` is the first alert of the set, and `tellingLabels` is the result of
 * {@link tellingLabelsOf}.
 */
export function shortestLineOf(
  count: number,
  alert: AlertTexts,
  tellingLabels: readonly string[],
): string {
  const { labels } = alert;
  const name = labelValue(labels, 'alertname');
  const summary = senderSummaryOf(alert);
  const hasOwnName = summary === '' || name !== labelValue(labels, INTAKE_LABEL);
  const problem = [cut(hasOwnName ? name || 'Alert' : '', 'name'), cut(summary, 'summary')]
    .filter((part) => part !== '')
    .join(': ');
  const place = cut(labelValue(labels, 'series') || (hostsOf(alert)[0] ?? ''), 'place');
  const context = [
    cut(labelValue(labels, 'severity'), 'word'),
    cut(environmentText(labels), 'environment'),
    valuesText(labels, tellingLabels, place),
    problem.includes(place) ? '' : place,
  ].filter((part) => part !== '');
  const start = count === 1 ? '' : `${count} alerts such as `;
  return start + problem + (context.length === 0 ? '' : ` (${context.join(', ')})`);
}

/** Returns the values of the labels that name an alert's environment, such as `prod, eu`. */
export function environmentText(labels: Labels): string {
  return [...labelPairs(environmentOf(labels))].map(([, value]) => value).join(', ');
}

function cut(text: string, part: keyof typeof PART_MAX): string {
  const max = PART_MAX[part];
  const line = text
    .slice(0, 4 * max)
    .replace(/[\p{Cc}\s]+/gu, ' ')
    .trim();
  return (line.length <= max ? line : `${line.slice(0, max - 1)}…`).toWellFormed();
}

/** Returns the words with which the line of a set begins if its alerts are not open, such as `Held by ana: `. */
export function statePrefixOf({ author, state }: Pick<BundledSet, 'author' | 'state'>): string {
  const by = author === undefined ? '' : ` by ${cut(author, 'name')}`;
  return state === 'open' ? '' : `${PREFIX_WORDS[state]}${by}: `;
}

export function mediumOf(integration: Integration): Medium {
  if (integration.type !== 'twilio') return 'text';
  return isCall(integration) ? 'speech' : 'sms';
}

/** Whether a message has space for all these lines. */
export function hasSpaceFor(medium: Medium, lines: readonly string[]): boolean {
  const text = lines.join('\n');
  if (medium === 'sms') {
    const plain = plainSms(text);
    return plain.length <= (isGsm(plain) ? SPACE.text : SPACE.ucs2);
  }
  // TwiML, and a message in HTML, write five characters for each of these.
  const escaped = text.replace(/["&'<>]/g, '&#00;');
  if (medium === 'text') return escaped.length <= SPACE.text;
  return encodeURIComponent(escaped.toWellFormed()).length <= SPACE.speech;
}
