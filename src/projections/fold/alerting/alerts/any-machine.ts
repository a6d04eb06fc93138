/**
 * Removes the machine from an alert's labels and summary. Reducer version 12 compares alerts by what is left, and so takes
 * any machine for any other machine. Later versions use `same-problem.ts`, and use this file only to order a bundle's lines.
 */

import { labelPairs, labelValue, type Labels } from '#commands/labels.ts';
import {
  firstPodOf,
  HOST_FOLDERS,
  hostsOf,
  ID_LABELS,
  isHostLabel,
  isPathId,
  portOf,
  senderSummaryOf,
  WORD_SEPARATORS,
  type AlertTexts,
} from './machines.ts';
import type { Problem } from './same-problem.ts';

export function problemOnAnyMachine(alert: AlertTexts): Problem {
  // The sender of an intake may number its problems with `id` or `uid`. Only the summary then says what is wrong.
  const hasId = ID_LABELS.some((name) => labelValue(alert.labels, name) !== '');
  return { labels: withoutMachine(alert.labels), words: hasId ? summaryWithoutMachine(alert) : '' };
}

/** Returns the labels that an alert would also have if its problem occurred on another machine. */
function withoutMachine(labels: Labels): Labels {
  const kept: string[] = [];
  const hasPod = labelValue(labels, 'pod') !== '';
  for (const [name, value] of labelPairs(labels)) {
    if (name === 'pod') kept.push(name, firstPodOf(value));
    else if (name === 'series') kept.push(name, seriesWithoutMachine(value));
    else if (isHostLabel(name, value)) kept.push(...withOnlyPort(name, value));
    else if (!ID_LABELS.includes(name) || (isPathId(name, value) && !hasPod))
      kept.push(name, value);
  }
  return kept;
}

/** Returns the label of a machine with its port as the value, or no label if it has no port. */
function withOnlyPort(name: string, address: string): Labels {
  const port = portOf(address);
  return port === '' ? [] : [name, port];
}

function seriesWithoutMachine(series: string): string {
  const [path = '', ...tags] = series.split(';');
  const elements = path
    .split('.')
    .map((element, i, all) => (HOST_FOLDERS.includes(all[i - 1] ?? '') ? '*' : element));
  const otherTags = tags.flatMap((tag) => {
    const [name = ''] = tag.split('=', 1);
    return isHostLabel(name, tag) ? withOnlyPort(name, tag).join('=') || [] : tag;
  });
  return [elements.join('.'), ...otherTags].join(';');
}

/**
 * Returns {@link senderSummaryOf} without the host and without numbers. The letters of a word with digits stay, because
 * `S3 is down` and `EC2 is down` are two problems.
 */
export function summaryWithoutMachine(alert: AlertTexts): string {
  const summary = senderSummaryOf(alert);
  if (summary === '') return '';
  const hostWords = new Set(hostsOf(alert).flatMap((host) => host.split(WORD_SEPARATORS)));
  return summary
    .split(WORD_SEPARATORS)
    .map((word) => (hostWords.has(word) ? '' : word.replace(/\d[\d.]*/g, '')))
    .filter((word) => word !== '')
    .join(' ');
}
