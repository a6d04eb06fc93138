/**
 * Pseudonyms for names and texts: the same text has the same one everywhere, whether it is the
 * value of a label, a part of a series name or the name of a receiver.
 *
 * Promise: a pseudonym shows where its text was found first, but reveals nothing of the text. Given
 * in the order of the log.
 */

import { createHash } from 'node:crypto';
import { fingerprint, labelPairs, labelsFrom, type Labels } from '../../../../commands/labels.ts';
import { marksOf, senderOf, withMark, withSender } from '../../../../commands/senders.ts';
import { SHARD_DOWN, SHARD_DOWN_SEVERITY } from '../../../../projections/senders/senders.ts';
import { FAILURES_SERIES } from '../../../../projections/tables/failures.ts';

const FAILURES = `${FAILURES_SERIES};integration=`;

/** Unchanged texts: words of our own formats, which reveal nothing. */
const KEPT = new Set(['', 'carbon', 'push', 'unknown', SHARD_DOWN]);

export class Pseudonyms {
  readonly #names = new Map<string, string>();
  readonly #counts = new Map<string, number>();
  readonly #fingerprints = new Map<string, string>();
  /** Labels whose values stay. */
  readonly #keptLabels: ReadonlySet<string>;

  constructor(keptLabels: ReadonlySet<string>) {
    this.#keptLabels = keptLabels;
  }

  /** The pseudonym of a text that was found as a thing of this kind. */
  of(kind: string, text: string): string {
    if (KEPT.has(text)) return text;
    const known = this.#names.get(text);
    if (known !== undefined) return known;
    const prefix =
      kind
        .toLowerCase()
        .replace(/[^a-z]+/g, '-')
        .replace(/^-|-$/g, '') || 'text';
    const count = (this.#counts.get(prefix) ?? 0) + 1;
    this.#counts.set(prefix, count);
    const name = `${prefix}-${count}`;
    this.#names.set(text, name);
    return name;
  }

  /** The value of a label. The label `series` has the name of one. */
  value(label: string, text: string): string {
    if (this.#keptLabels.has(label)) return text;
    return label === 'series' ? this.series(text) : this.of(label, text);
  }

  /** Makes a part of a series name that becomes the value of a label the same in both. Precedes all pseudonyms. */
  learnCapture(label: string, text: string, series: string): void {
    if (this.#keptLabels.has(label)) this.#names.set(text, text);
    else if (series === FAILURES + text) this.#names.set(text, this.integration(text));
  }

  /** The fold itself gives the alert of a dead sender its severity. Precedes all pseudonyms. */
  learnSenders(): void {
    this.#names.set(SHARD_DOWN_SEVERITY, SHARD_DOWN_SEVERITY);
  }

  /** Of a generator URL only the sender, the wait and the higher levels stay, by which an alert is held and inhibited. */
  generatorUrl(url: string): string {
    const sender = senderOf(url);
    if (sender === null) return '';
    const levels = marksOf(url, 'below').reduce(
      (marked, severity) => withMark(marked, 'below', this.value('severity', severity)),
      '',
    );
    const waitMs = Number(marksOf(url, 'wait').at(-1));
    const kept = Number.isFinite(waitMs) ? withMark(levels, 'wait', String(waitMs)) : levels;
    return withSender(kept, this.value('shard', sender));
  }

  /** Names of labels stay. */
  labels(labels: Labels): Labels {
    const pairs = [...labelPairs(labels)];
    return labelsFrom(pairs.map(([name, value]) => [name, this.value(name, value)]));
  }

  /** Part by part, so that patterns still match: `servers.web-07.cpu;dc=fra`. */
  series(name: string): string {
    // The fold itself reads these, so it has to find the integration.
    if (name.startsWith(FAILURES)) return FAILURES + this.integration(name.slice(FAILURES.length));
    const [path = '', ...tags] = name.split(';');
    const parts = path.split('.').map((part) => this.of('part', part));
    const values = tags.map((tag) => {
      const at = tag.indexOf('=');
      return at < 0
        ? this.of('part', tag)
        : `${tag.slice(0, at)}=${this.of(tag.slice(0, at), tag.slice(at + 1))}`;
    });
    return [parts.join('.'), ...values].join(';');
  }

  /** Notes which alert an old fingerprint names. */
  learn(old: string, labels: Labels): void {
    if (!this.#fingerprints.has(old)) this.#fingerprints.set(old, fingerprint(this.labels(labels)));
  }

  /** A fingerprint is a hash of labels, from which they could be guessed. */
  fingerprint(old: string): string {
    const known = this.#fingerprints.get(old);
    if (known !== undefined) return known;
    // An alert that is long gone: nothing names it but a list.
    const made = createHash('sha256')
      .update(`gone ${this.of('gone', old)}`)
      .digest('hex')
      .slice(0, 16);
    this.#fingerprints.set(old, made);
    return made;
  }

  /** A hash and not a counter, because a log can have millions of runs. A run id is a UUID, so nobody can guess it from the hash. */
  runId(old: string): string {
    return createHash('sha256').update(old).digest('hex').slice(0, 16);
  }

  /** An integration `web/webhook[0]`: the type and the position stay. */
  integration(key: string): string {
    const at = key.lastIndexOf('/');
    return at < 0
      ? this.of('receiver', key)
      : `${this.of('receiver', key.slice(0, at))}${key.slice(at)}`;
  }

  /** A cause that a decision names: `silence:ID`, `inhibited:FINGERPRINT`, `interval:NAME`. */
  cause(recorded: string): string {
    const at = recorded.indexOf(':') + 1;
    const [kind, subject] = [recorded.slice(0, at), recorded.slice(at)];
    if (kind === 'inhibited:') return kind + this.fingerprint(subject);
    if (kind !== 'interval:') return recorded;
    const [, outside = '', name = ''] = /^(outside )?([^]*)$/.exec(subject) ?? [];
    return kind + outside + this.of('interval', name);
  }
}
