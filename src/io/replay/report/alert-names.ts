/** Names the alerts of a report with the titles that their messages have. */

import { placeLabels } from '#base/lib/text/alert-places.ts';
import { titleAmong } from '#base/lib/text/alert-title.ts';
import { countedWithCommas } from '#base/lib/text/counted.ts';
import { oneLine } from '#base/lib/text/message-words.ts';
import { labelPairs, labelValue, type Labels } from '#commands/labels.ts';

/** Up to this many alerts of one name are listed individually. More are shown as a count. */
const NAMED_MAX = 2;
const NAMES_MAX = 4;

interface NamedAlert {
  readonly fingerprint: string;
  readonly labels: Labels;
  readonly headline?: string | undefined;
}

export class AlertNames {
  readonly #alerts: ReadonlyMap<string, NamedAlert>;
  /** The title of each alert, by fingerprint. */
  readonly #titles = new Map<string, string>();

  constructor(alerts: readonly NamedAlert[]) {
    this.#alerts = new Map(alerts.map((alert) => [alert.fingerprint, alert]));
    for (const namesakes of Map.groupBy(this.#alerts.values(), nameOf).values()) {
      const placeNames = placeLabels(namesakes.map(({ labels }) => labels));
      const titleOf = ({ headline, labels }: NamedAlert): string =>
        headline ?? titleAmong(labels, placeNames);
      for (const [title, alike] of Map.groupBy(namesakes, titleOf)) {
        // Alerts with the same title differ in their severity, for example. Those values follow in parentheses.
        const differing = differingLabels(alike);
        for (const { fingerprint, labels } of alike) {
          const values = differing.flatMap((name) => labelValue(labels, name) || []).join(', ');
          this.#titles.set(fingerprint, values === '' ? title : `${title} (${oneLine(values)})`);
        }
      }
    }
  }

  one(fingerprint: string): string {
    return this.#titles.get(fingerprint) ?? fingerprint;
  }

  /**
   * Lists alerts briefly: `InstanceDown ×12, HighCpu on web-07`. `omitted` is the number of further alerts that are not in
   * `fingerprints`.
   */
  all(fingerprints: readonly string[], omitted = 0): string {
    if (omitted > 0) {
      const total = countedWithCommas(fingerprints.length + omitted, 'alert');
      return `${total}, among them ${this.all(fingerprints)}`;
    }
    const names = Map.groupBy(fingerprints, (each) => nameOf(this.#alerts.get(each)));
    const texts = [...names].flatMap(([name, same]) => {
      if (same.length <= NAMED_MAX) return same.map((each) => this.one(each));
      return [name === '' ? countedWithCommas(same.length, 'alert') : `${name} ×${same.length}`];
    });
    const more = texts.length - NAMES_MAX;
    return [...texts.slice(0, NAMES_MAX), ...(more > 0 ? [`${more} more`] : [])].join(', ');
  }
}

function nameOf(alert: NamedAlert | undefined): string {
  return labelValue(alert?.labels ?? [], 'alertname');
}

/** Returns the names of the labels that are not the same in all of the alerts. */
function differingLabels(alerts: readonly NamedAlert[]): readonly string[] {
  const pairs = alerts.flatMap(({ labels }) => [...labelPairs(labels)]);
  return [...Map.groupBy(pairs, ([name]) => name)]
    .filter(
      ([, own]) => own.length < alerts.length || new Set(own.map(([, value]) => value)).size > 1,
    )
    .map(([name]) => name);
}
