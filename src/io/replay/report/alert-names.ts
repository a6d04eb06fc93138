/**
 * Gives alerts short names: the `alertname`, followed by only the labels that differ between alerts of that name. If
 * just one label differs, only its value is shown. An alert of an intake has the headline of its messages as its name.
 */

import { labelPairs, labelsText, labelValue, type Labels } from '../../../commands/labels.ts';
import { addToList } from '../../../projections/store/collections.ts';
import { countedWithCommas } from '../../lib/text/counted.ts';
import { shortened } from '../../lib/text/truncate.ts';

/** Up to this many alerts of one name are listed individually. More are shown as a count. */
const NAMED_MAX = 2;
const NAMES_MAX = 4;
const NAME_CHARACTERS = 100;

interface NamedAlert {
  readonly fingerprint: string;
  readonly labels: Labels;
  readonly headline?: string | undefined;
}

export class AlertNames {
  readonly #alerts: ReadonlyMap<string, NamedAlert>;
  /** For each title, the labels that differ between the alerts with that title. */
  readonly #varying = new Map<string, ReadonlySet<string>>();

  constructor(alerts: readonly NamedAlert[]) {
    this.#alerts = new Map(alerts.map((alert) => [alert.fingerprint, alert]));
    const seen = new Map<string, Map<string, string | null>>();
    for (const alert of this.#alerts.values()) {
      const [name, each] = [titleOf(alert), alert.labels];
      const values = seen.get(name);
      if (values === undefined) seen.set(name, new Map(labelPairs(each)));
      else noteDifferences(values, each);
    }
    for (const [name, values] of seen) {
      const varying = [...values].flatMap(([label, value]) => (value === null ? [label] : []));
      this.#varying.set(name, new Set(varying));
    }
  }

  one(fingerprint: string): string {
    const alert = this.#alerts.get(fingerprint);
    if (alert === undefined) return fingerprint;
    const [name, { labels }] = [titleOf(alert), alert];
    const varying = this.#varying.get(name) ?? new Set();
    const own = [...labelPairs(labels)].filter(([label]) => varying.has(label));
    const [only] = own;
    const suffix = only !== undefined && own.length === 1 ? ` ${only[1]}` : labelsText(own.flat());
    // A headline has a limit of its own, and ends with the host, which must not be cut off.
    const characters = NAME_CHARACTERS + (alert.headline?.length ?? 0);
    return shortened(own.length === 0 ? name : `${name}${suffix}`, characters);
  }

  /**
   * Lists alerts briefly: `InstanceDown ×12, HighCpu web-07`. `omitted` is the number of further alerts that are not in
   * `fingerprints`.
   */
  all(fingerprints: readonly string[], omitted = 0): string {
    if (omitted > 0) {
      const total = countedWithCommas(fingerprints.length + omitted, 'alert');
      return `${total}, among them ${this.all(fingerprints)}`;
    }
    const names = new Map<string, string[]>();
    for (const fingerprint of fingerprints) {
      const labels = this.#alerts.get(fingerprint)?.labels;
      const name = labels === undefined ? '' : labelValue(labels, 'alertname');
      addToList(names, name, fingerprint);
    }
    const texts = [...names].flatMap(([name, same]) => {
      if (same.length <= NAMED_MAX) return same.map((each) => this.one(each));
      return [name === '' ? countedWithCommas(same.length, 'alert') : `${name} ×${same.length}`];
    });
    const more = texts.length - NAMES_MAX;
    return [...texts.slice(0, NAMES_MAX), ...(more > 0 ? [`${more} more`] : [])].join(', ');
  }
}

function titleOf({ headline, labels }: NamedAlert): string {
  return headline ?? labelValue(labels, 'alertname');
}

/** Sets each label in `values` to null if only one of `values` and `labels` has it, or if its values differ. */
function noteDifferences(values: Map<string, string | null>, labels: Labels): void {
  const own = new Map(labelPairs(labels));
  for (const [label, value] of own) if (values.get(label) !== value) values.set(label, null);
  for (const label of values.keys()) if (!own.has(label)) values.set(label, null);
}
