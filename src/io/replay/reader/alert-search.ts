/**
 * Finds the alerts that a person means by words from a page or a list: a name, a series, a host, the start of a
 * fingerprint, a title or a summary. Case is ignored.
 */

import { placeLabels } from '#base/lib/text/alert-places.ts';
import { headlineOf, titleAmong } from '#base/lib/text/alert-title.ts';
import { quoteMeta } from '#base/lib/text/quote-meta.ts';
import { alertTexts } from '#base/template/alert-texts.ts';
import { fingerprint as fingerprintOf, labelPairs, type Labels } from '#commands/labels.ts';
import { matcherText } from '#commands/matchers.ts';
import { entries } from '#state/store/table.ts';
import type { Recording } from '../recording/recording.ts';
import { sectionsOf, type Question } from './question.ts';
import { HistoryReader } from './reader.ts';

/** The most selectors that are remembered and listed. Beyond it, the oldest selector is dropped. */
export const SELECTORS_MAX = 10;

const SHORT_ID = /^#?([0-9a-f]{4,16})$/;

/** Each map leads from a selector, which is a matcher or a fingerprint, to the title of its newest alert. */
export class AlertSearch {
  /** The selectors for which the words are a whole name, label value, title or summary, or a short id. */
  readonly whole = new Map<string, string>();
  /** The selectors for which the words are only a part of a label value, title or summary. */
  readonly partial = new Map<string, string>();
  /** True if an alert has exactly the words as its name. */
  isName = false;
  readonly #text: string;
  readonly #wanted: string;

  constructor(text: string) {
    this.#text = text;
    this.#wanted = text.trim().toLowerCase();
  }

  /** Searches the alerts that were firing or began a breach in a range. Returns the reader, for its findings. */
  async read(
    recording: Recording,
    asked: Pick<Question, 'onProgress' | 'range'>,
  ): Promise<HistoryReader> {
    const wantedJson = JSON.stringify(this.#wanted).slice(1, -1);
    const reader = new HistoryReader(recording, {
      ...asked,
      tables: [],
      startTables: ['alerts'],
      sections: sectionsOf(['breach', 'firing', 'lonePage']),
      alertFilter: null,
      // Once the words are known to be a name, no further breach can change the result.
      mayNeedBreach: (json) => !this.isName && json.toLowerCase().includes(wantedJson),
      onStart: ({ state }) => {
        for (const [key, alert] of entries(state.alerts))
          this.#take(key, { ...alert, value: null });
      },
    });
    await reader.read((event) => {
      if (event.what === 'breach' || event.what === 'lonePage') this.#takeLabels(event.labels);
      if (event.what === 'firing') this.#take(event.fingerprint, event);
    });
    return reader;
  }

  #takeLabels(labels: Labels): void {
    for (const [name, value] of labelPairs(labels)) {
      this.isName ||= name === 'alertname' && value === this.#text;
      if (value.toLowerCase().includes(this.#wanted))
        remember(this.partial, fingerprintOf(labels), titleOf(labels));
      // A host is also found in the path of a series, and in an address with a port.
      const elements = name === 'series' && value.includes('.') ? value.split('.') : [];
      const element = elements.find((each) => each.toLowerCase() === this.#wanted);
      if (element !== undefined) {
        const pattern = `(.*[.])?${quoteMeta(element)}([.].*)?`;
        remember(this.whole, matcherText({ name, op: '=~', value: pattern }), titleOf(labels));
      }
      if (![value, value.replace(/:\d+$/, '')].some((each) => each.toLowerCase() === this.#wanted))
        continue;
      remember(this.whole, matcherText({ name, op: '=', value }), titleOf(labels));
    }
  }

  #take(fingerprint: string, alert: Parameters<typeof alertTexts>[0]): void {
    const { labels } = alert;
    this.#takeLabels(labels);
    if (this.isName) return;
    const annotations = alertTexts(alert);
    const title = headlineOf(labels, annotations) ?? titleOf(labels);
    const summary = annotations['summary'] ?? '';
    const id = SHORT_ID.exec(this.#wanted)?.[1];
    const wanted = wordsOf(this.#wanted);
    // The subject of a message has further words around the title.
    const isWhole = wanted.includes(wordsOf(title)) || wanted === wordsOf(summary);
    const listed = title.includes(summary) ? title : `${title}: ${summary}`;
    if (isWhole || (id !== undefined && fingerprint.startsWith(id)))
      remember(this.whole, fingerprint, listed);
    else if ([title, summary].some((each) => each.toLowerCase().includes(this.#wanted)))
      remember(this.partial, fingerprint, listed);
  }
}

function titleOf(labels: Labels): string {
  return titleAmong(labels, placeLabels([labels]));
}

/** Returns the words of a text with a space on both sides of each, so that `web1` is not found in `web10`. */
function wordsOf(text: string): string {
  return ` ${text.toLowerCase()} `.replaceAll(/[\s:,()[\]]+/g, ' ');
}

function remember(found: Map<string, string>, selector: string, title: string): void {
  found.delete(selector);
  found.set(selector, title);
  const [oldest = ''] = found.keys();
  if (found.size > SELECTORS_MAX) found.delete(oldest);
}
