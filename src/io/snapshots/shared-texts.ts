/**
 * Lets the rows of a loaded state share their texts as those of a folded state do.
 *
 * In the fold, an alert and its owed notifications have the same labels and annotations, and all
 * alerts of a check have the same annotations. A snapshot stores each copy, so a state that filled
 * half of the heap could not be loaded. Promise: only equal values replace each other.
 */

import { labelValue, sameLabels, type Labels } from '../../commands/labels.ts';
import { ShortTexts } from '../../commands/short-texts.ts';
import type { RowPage } from '../../projections/row-page.ts';
import { tableOf, type StatePage } from '../../projections/snapshot-pages.ts';
import type { Alert, Notification } from '../../projections/state.ts';
import type { Chunk } from './format.ts';

interface Texts {
  labels: Labels;
  annotations: Labels;
  generatorUrl: string;
}

/** Names of alerts whose annotations are remembered, and annotations for each: checks may have one name. */
const NAMES_MAX = 16_384;
const ANNOTATIONS_PER_NAME = 4;

/** One page of notifications can have the texts of all alerts, so it is decoded before they take room. */
export function notificationsFirst(chunks: readonly Chunk[]): readonly Chunk[] {
  const isFirst = ([path]: Chunk): boolean => tableOf(path) === 'notifications';
  return [...chunks.filter(isFirst), ...chunks.filter((each) => !isFirst(each))];
}

export class SharedTexts {
  /** By fingerprint. */
  readonly #notified = new Map<string, Texts>();
  readonly #byName = new Map<string, Labels[]>();
  readonly #short = new ShortTexts();

  /** Changes a page that was just decoded and is in no state yet. */
  share({ path, page }: StatePage): void {
    const table = tableOf(path);
    if (table === 'alerts') {
      const { keys, rows } = page as RowPage<Alert>;
      for (const [i, alert] of rows.entries()) {
        this.#share(keys[i] as string, alert);
        this.#short.share(alert.groups);
      }
    } else if (table === 'notifications') {
      for (const alert of (page as RowPage<Notification>).rows.flatMap(({ alerts }) => alerts)) {
        this.#share(alert.fingerprint, alert);
        this.#notified.set(alert.fingerprint, alert);
      }
    }
  }

  #share(fingerprint: string, alert: Texts): void {
    const known = this.#notified.get(fingerprint);
    if (known === undefined) {
      this.#short.share(alert.labels);
      this.#short.share(alert.annotations);
      alert.annotations = this.#annotationsOf(alert);
      return;
    }
    if (sameLabels(known.labels, alert.labels)) alert.labels = known.labels;
    if (sameLabels(known.annotations, alert.annotations)) alert.annotations = known.annotations;
    if (known.generatorUrl === alert.generatorUrl) alert.generatorUrl = known.generatorUrl;
  }

  #annotationsOf({ annotations, labels }: Texts): Labels {
    const name = labelValue(labels, 'alertname');
    const known = this.#byName.get(name) ?? [];
    const same = known.find((each) => sameLabels(each, annotations));
    if (same !== undefined) return same;
    if (known.length < ANNOTATIONS_PER_NAME) known.push(annotations);
    if (this.#byName.size < NAMES_MAX) this.#byName.set(name, known);
    return annotations;
  }
}
