/**
 * Makes the rows of a loaded state share their strings, as the rows of a folded state do.
 *
 * In the fold, an alert and its pending notifications share their labels and annotations, and all alerts of a check
 * share their annotations. A snapshot stores every copy, so without sharing, a state that filled half of the heap could
 * not be loaded. A value is only ever replaced by an equal value.
 */

import { labelValue, sameLabels, type Labels } from '#commands/labels.ts';
import { StringInterner } from '#commands/string-interner.ts';
import { decodeCanonical } from '#log/codec.ts';
import type { Alert, Group, Notification, NotifiedAlert } from '#state/state.ts';
import type { RowPage } from '#state/store/row-page.ts';
import { tableOf, type StatePage } from '#state/tables/snapshot-pages.ts';
import type { Chunk } from './format.ts';
import { decodeNotifications } from './notification-page.ts';

interface Texts {
  labels: Labels;
  annotations: Labels;
  generatorUrl: string;
}

/**
 * The most alert names whose annotations are remembered, and the most sets of annotations per name. Several checks may
 * have the same name.
 */
const NAMES_MAX = 16_384;
const ANNOTATIONS_PER_NAME = 4;

/** A shorter list is not shared, because remembering it would take almost as much memory as it saves. */
const SHARED_LIST_MIN = 16;
/** A smaller page is decoded in one go, which is faster. */
const LARGE_PAGE_BYTES = 1024 * 1024;

/**
 * Orders the pages of notifications first. One such page can hold the strings of all alerts, so it is decoded while
 * most memory is still free.
 */
export function notificationsFirst(chunks: readonly Chunk[]): readonly Chunk[] {
  const isFirst = ([path]: Chunk): boolean => tableOf(path) === 'notifications';
  return [...chunks.filter(isFirst), ...chunks.filter((each) => !isFirst(each))];
}

export class SharedStrings {
  /** The alerts seen in notifications, by fingerprint. */
  readonly #notified = new Map<string, NotifiedAlert>();
  readonly #byName = new Map<string, Labels[]>();
  /** Lists of fingerprints, keyed by their length and their first and last item. */
  readonly #lists = new Map<string, readonly string[]>();
  readonly #short = new StringInterner();

  /** Decodes a page. In a large page of notifications, each alert shares its strings as soon as it is decoded. */
  readonly decode = (bytes: Uint8Array, path: string): unknown =>
    bytes.length >= LARGE_PAGE_BYTES && tableOf(path) === 'notifications'
      ? decodeNotifications(bytes, (alert) => this.#notifiedAs(alert))
      : decodeCanonical(bytes);

  /** Shares the strings of a page in place. The page must be freshly decoded and not yet part of a state. */
  share({ path, page }: StatePage): void {
    const table = tableOf(path);
    if (table === 'alerts') {
      const { keys, rows } = page as RowPage<Alert>;
      for (const [i, alert] of rows.entries()) {
        this.#share(keys[i] as string, alert);
        this.#short.share(alert.groups);
      }
    } else if (table === 'notifications') {
      for (const row of (page as RowPage<Notification>).rows) {
        Object.assign(row, { alerts: row.alerts.map((alert) => this.#notifiedAs(alert)) });
        this.#shareLists(row);
      }
    } else if (table === 'groups') {
      for (const { told } of (page as RowPage<Group>).rows) {
        for (const each of Object.values(told)) this.#shareLists(each);
      }
    }
  }

  /** Returns a shared object for `alert`. The notifications of one decision have the same alerts. */
  #notifiedAs(alert: NotifiedAlert): NotifiedAlert {
    const known = this.#notified.get(alert.fingerprint);
    if (known === alert) return alert;
    this.#share(alert.fingerprint, alert);
    if (known !== undefined && hasSameFields(known, alert)) return known;
    this.#notified.set(alert.fingerprint, alert);
    return alert;
  }

  /** Shares the lists of fingerprints, which are the same in the notifications of one decision and in their group. */
  #shareLists(row: Record<'firing' | 'resolved', readonly string[]>): void {
    for (const name of ['firing', 'resolved'] as const) {
      const list = row[name];
      if (list.length < SHARED_LIST_MIN) continue;
      const key = `${list.length} ${list[0]} ${list.at(-1)}`;
      const known = this.#lists.get(key);
      if (known?.every((each, i) => each === list[i]) === true) row[name] = known;
      else this.#lists.set(key, list);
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
    else alert.annotations = this.#annotationsOf(alert);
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

function hasSameFields(a: NotifiedAlert, b: NotifiedAlert): boolean {
  const names = Object.keys(a) as (keyof NotifiedAlert)[];
  return names.length === Object.keys(b).length && names.every((name) => a[name] === b[name]);
}
