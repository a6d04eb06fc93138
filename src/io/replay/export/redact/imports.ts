/**
 * Redacts the notifications that were imported from Alertmanager. An import names a group by its text, and an alert by
 * a hash of its labels. Both are found again among the alerts of the exported range. So is the text that a group had
 * before a reload.
 */

import type { Config } from '#commands/config/config.ts';
import type { Labels } from '#commands/labels.ts';
import { labelHash } from '#fold/alerting/notifications/label-hash.ts';
import { groupOf, routeAt, routesOf, routingOf } from '#state/match/routing.ts';
import type { Pseudonyms } from './pseudonyms.ts';

export class Imports {
  readonly #names: Pseudonyms;
  /** The labels of all alerts of the range, by fingerprint. The map is complete after the first pass. */
  readonly #alerts: ReadonlyMap<string, Labels>;
  readonly #files: { original: Config; redact: () => Config; redacted?: Config }[] = [];
  #labelsByHash: ReadonlyMap<string, Labels> | undefined;
  /** For each redacted configuration, the redacted text of each group by its original text. */
  readonly #texts = new WeakMap<Config, ReadonlyMap<string, string>>();

  constructor(names: Pseudonyms, alerts: ReadonlyMap<string, Labels>) {
    this.#names = names;
    this.#alerts = alerts;
  }

  /** Records a configuration file of the range. `redact` is called in the second pass, and only if an import needs it. */
  learnFile(original: Config, redact: () => Config): void {
    this.#files.push({ original, redact });
  }

  /** Returns the hashes of the redacted labels. An alert that never appears in the range is left out. */
  hashes(hashes: readonly string[]): readonly string[] {
    const known = (this.#labelsByHash ??= new Map(
      Array.from(this.#alerts.values(), (labels) => [labelHash(labels), labels]),
    ));
    return hashes.flatMap((hash) => {
      const labels = known.get(hash);
      return labels === undefined ? [] : [labelHash(this.#names.labels(labels))];
    });
  }

  /** Returns the text that a group of the configuration `original` has under the configuration `redacted`. */
  groupText(text: string, original: Config | undefined, redacted: Config | null): string {
    const known = original && redacted && this.#textsOf(original, redacted).get(text);
    if (typeof known === 'string') return known;
    // An import outlasts reloads, so its group may exist only under a later file.
    for (const file of this.#files) {
      const later = this.#textsOf(file.original, (file.redacted ??= file.redact())).get(text);
      if (later !== undefined) return later;
    }
    return this.#names.of('group', text);
  }

  #textsOf(original: Config, redacted: Config): ReadonlyMap<string, string> {
    const cached = this.#texts.get(redacted);
    if (cached !== undefined) return cached;
    const texts = new Map<string, string>();
    for (const labels of this.#alerts.values()) {
      for (const node of routesOf(routingOf(original), labels)) {
        const counterpart = routeAt(routingOf(redacted), node.index);
        if (counterpart === undefined) continue;
        const { text } = groupOf(counterpart, this.#names.labels(labels));
        texts.set(groupOf(node, labels).text, text);
      }
    }
    this.#texts.set(redacted, texts);
    return texts;
  }
}
