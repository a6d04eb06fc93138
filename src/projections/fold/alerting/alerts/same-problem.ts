/**
 * Says when the fold takes two alerts for the same problem. They then share a line of a bundle, and their acknowledgements
 * share one hold. A change of this file needs a fold rule. The leader decides which alerts a hold covers, by the narrower
 * rule in `decisions/on-call/alike-alerts.ts`.
 *
 * Two alerts report the same problem if they differ only in the names of alike machines or pods, such as `web-1` and
 * `web-2`. This file lists what may differ. So a label that nobody thought of makes two problems, which costs a page too many.
 */

import { INTAKE_ID_LABEL } from '#commands/input/intakes.ts';
import { labelPairs, labelValue, type Labels } from '#commands/labels.ts';
import {
  firstPodOf,
  HOST_FOLDERS,
  HOST_LABELS,
  hostInDescription,
  hostsOf,
  ID_LABELS,
  isHostLabel,
  isOfIntake,
  portOf,
  senderSummaryOf,
  WORD_SEPARATORS,
  type AlertTexts,
} from './machines.ts';

/** What all alerts of one problem have in common. */
export interface Problem {
  /** The labels, with one name for all alike machines, and without the id that an intake has given the alert. */
  readonly labels: Labels;
  /** What the sender of an intake says is wrong, and where. It is empty for an alert of another source. */
  readonly words: string;
}

/** The labels in which the sender of an intake writes free text, which may name the host. */
export const TEXT_LABELS = ['problem', 'tags'];
/** The annotations in which the sender of an intake names a machine. */
export const HOST_ANNOTATIONS = [...HOST_LABELS, 'source', 'entity'];
/** The annotations in which PagerDuty's format says which service has the problem. */
const SERVICE_ANNOTATIONS = ['component', 'group', 'class'];

/** Matches an IP address, also within a name such as `ip-10-0-1-5`, and a name without a letter. */
const ADDRESS = /\d([._-])\d{1,3}\1\d{1,3}\1\d|:.*:|^[^a-z]*$/is;
/** The name that stands for every address, if another label says what kind of machine has the address. */
const ANY_ADDRESS = '0.0.0.0';
/** Matches the name of an exporter's own pod. Such a pod runs on every kind of machine, or reports on other pods. */
const EXPORTER_POD = /exporter|kube-state-metrics|cadvisor/;
/**
 * Matches the number of a measurement, such as `91%` or `250 ms`. Any other number may be an error code or a port, or a part
 * of a name or a URL, as in `data-500GB` and `%2212%22`.
 */
const MEASUREMENT = /(?<![\w.%]|\w-)\d+(?:\.\d+)?(?= ?(?:%|(?:ms|[kKMGT]i?B)\b))/g;
/** Matches a word that a sender writes before the name of a machine. */
const BEFORE_HOST = /^(?:on|host|server|node)$/i;

/** Returns the problem that an alert reports. */
export function problemOf(alert: AlertTexts): Problem {
  const { labels } = alert;
  const pod = labelValue(labels, 'pod');
  const isSent = isOfIntake(labels);
  const hasOwnPod = !isAddress(pod) && !isExporterPod(pod);
  const isKindKnown = hasOwnPod || HOST_LABELS.some((name) => hasHostName(labels, name));
  const machine = (name: string): string => alikeMachine(name, isKindKnown);
  const hostWords = isSent ? hostWordsOf(alert) : undefined;
  const kept: string[] = [];
  for (const [name, value] of labelPairs(labels)) {
    if (name === 'pod') kept.push(name, isAddress(value) ? value : firstPodOf(value));
    else if (name === 'series') kept.push(name, alikeSeries(value, machine));
    else if (isHostLabel(name, value)) kept.push(name, machine(value));
    else if (hostWords && TEXT_LABELS.includes(name)) kept.push(name, alikeText(value, hostWords));
    else if (hasOwnPod && ID_LABELS.includes(name)) kept.push(name, '*');
    else if (!isSent || name !== INTAKE_ID_LABEL) kept.push(name, value);
  }
  return { labels: kept, words: hostWords ? sendersWords(alert, machine, hostWords) : '' };
}

/** Whether a name has no meaning but its numbers. `10.0.1.5` may be a database, and `10.0.1.6` a test machine. */
export function isAddress(name: string): boolean {
  return ADDRESS.test(name.slice(0, name.length - portOf(name).length));
}

export function isExporterPod(pod: string): boolean {
  return EXPORTER_POD.test(pod);
}

function hasHostName(labels: Labels, label: string): boolean {
  const value = labelValue(labels, label);
  return isHostLabel(label, value) && !isAddress(value);
}

/** Returns one name for all machines whose names differ only in their numbers, such as `web-0:9100`. The port stays. */
function alikeMachine(name: string, isKindKnown = false): string {
  const port = portOf(name);
  if (isAddress(name)) return isKindKnown ? ANY_ADDRESS + port : name;
  return name.slice(0, name.length - port.length).replace(/\d+/g, '0') + port;
}

function alikeSeries(series: string, machine: (name: string) => string): string {
  const [path = '', ...tags] = series.split(';');
  const elements = path
    .split('.')
    .map((element, i, all) =>
      HOST_FOLDERS.includes(all[i - 1] ?? '') ? machine(element) : element,
    );
  const alikeTags = tags.map((tag) => {
    const [name = ''] = tag.split('=', 1);
    const value = tag.slice(name.length + 1);
    return isHostLabel(name, value) ? `${name}=${machine(value)}` : tag;
  });
  return [elements.join('.'), ...alikeTags].join(';');
}

function sendersWords(
  alert: AlertTexts,
  machine: (name: string) => string,
  hostWords: ReadonlySet<string>,
): string {
  const annotation = (name: string): string => labelValue(alert.annotations, name);
  const hosts = [...HOST_ANNOTATIONS.map(annotation), hostInDescription(annotation('description'))];
  const texts = [senderSummaryOf(alert), ...SERVICE_ANNOTATIONS.map(annotation)];
  return [
    ...hosts.map((host) => (isMachineName(host) ? machine(host) : host)),
    ...texts.map((text) => alikeText(text, hostWords)),
  ]
    .join('\n')
    .trimEnd();
}

/** Whether a sender's text can name a machine. A list, a sentence and the address of a service cannot. */
function isMachineName(text: string): boolean {
  return /^\S+$/.test(text) && isHostLabel('host', text);
}

/** Returns the words by which a text may name the machine of an alert: its names, also without their domain. */
function hostWordsOf(alert: AlertTexts): ReadonlySet<string> {
  const hosts = [...hostsOf(alert), labelValue(alert.annotations, 'entity')].filter(isMachineName);
  const words = hosts.flatMap((host) => host.split(WORD_SEPARATORS, 1));
  const shortNames = words.flatMap((word) => (isAddress(word) ? [] : word.split('.', 1)));
  return new Set([...words, ...shortNames].filter((word) => word !== ''));
}

/** Returns one text for all texts that differ only in the numbers of measurements. */
export function withoutMeasurements(text: string): string {
  return text.replace(MEASUREMENT, '0');
}

/**
 * Returns a text without the alert's machine, which is compared by itself, and without the numbers of measurements. If the
 * alert names its machine nowhere else, the text may do so, as in `Host web-1 is down`.
 */
function alikeText(text: string, hostWords: ReadonlySet<string>): string {
  return withoutMeasurements(text)
    .split(WORD_SEPARATORS)
    .map((word, i, words) => {
      if (hostWords.size > 0) return hostWords.has(word) ? '*' : word;
      return BEFORE_HOST.test(words[i - 1] ?? '') ? alikeMachine(word) : word;
    })
    .join(' ');
}
