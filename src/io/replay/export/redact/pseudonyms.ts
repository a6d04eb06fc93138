/**
 * Assigns pseudonyms to strings. A string has the same pseudonym everywhere, whether it is a label value, a part of a
 * series name or the name of a receiver.
 *
 * A pseudonym such as `receiver-3` says what the string was first seen as, and reveals nothing else about it.
 * Pseudonyms are numbered in the order in which their strings are seen.
 */

import { createHash } from 'node:crypto';
import {
  INCIDENT_LABEL,
  incidentAddress,
  parseIncidentAddress,
} from '#base/lib/text/incident-id.ts';
import { LOST_SOURCE, TROUBLE_ALERT_NAME } from '#commands/cluster/troubles.ts';
import { receiverOfSubscription, subscriptionOfReceiver } from '#commands/config/subscriptions.ts';
import { INTAKE_LABEL } from '#commands/input/intakes.ts';
import { marksOf, senderOf, withMark, withSender } from '#commands/input/senders.ts';
import { fingerprint, labelPairs, labelsFrom, type Labels } from '#commands/labels.ts';
import { PAGE_ALERT_NAME } from '#commands/on-call/pages.ts';
import { isExporter, kindOfMachine } from '#decisions/on-call/alike-alerts.ts';
import {
  firstPodOf,
  HOST_FOLDERS,
  isHostLabel,
  isPathId,
  portOf,
} from '#fold/alerting/alerts/machines.ts';
import { isAddress, isExporterPod } from '#fold/alerting/alerts/same-problem.ts';
import { SEVERITY_WORDS } from '#fold/alerting/alerts/severity-ranks.ts';
import { SCHEDULE_GAP } from '#fold/alerting/on-call/schedules/gap-alert.ts';
import { isPartial, type CaptureInPart } from '#fold/sources/conditions/input-patterns.ts';
import { SHARD_DOWN, SHARD_DOWN_SEVERITY } from '#fold/sources/senders/senders.ts';
import { STATSD_FOLDERS } from '#fold/sources/steps/statsd.ts';
import { LAST_RESORT_NAMES, PAGE_RECEIVER, REASSIGNED_RECEIVER } from '#state/match/page-routes.ts';
import { FAILURES_ALERT_NAME, FAILURES_SERIES } from '#state/tables/failures.ts';
import { NotExported } from '../not-exported.ts';

/** The start of the name of each series of failed deliveries. The key of an integration follows. */
export const FAILURES = `${FAILURES_SERIES};integration=`;

/** Strings that Tocsin itself generates, and the folders by which the fold recognizes statsd. They reveal nothing, and are kept. */
const KEPT = new Set([
  '',
  'carbon',
  'push',
  'unknown',
  FAILURES_ALERT_NAME,
  SHARD_DOWN,
  SCHEDULE_GAP,
  PAGE_ALERT_NAME,
  PAGE_RECEIVER,
  REASSIGNED_RECEIVER,
  TROUBLE_ALERT_NAME,
  LOST_SOURCE,
  ...Object.values(LAST_RESORT_NAMES),
  ...STATSD_FOLDERS.flatMap((folder) => folder.split('.')),
]);

/** Makes a pseudonym look like an IP address. It has no dots, because it may be a part of a series name. */
const ADDRESS_MARK = 'ip-0-0-0-0';

export class Pseudonyms {
  /** True in the subclass that leaves names as they are. */
  readonly keepsNames: boolean = false;
  readonly #names = new Map<string, string>();
  readonly #counts = new Map<string, number>();
  readonly #intakes = new Set<string>();
  readonly #fingerprints = new Map<string, string>();
  /** By the text of a part of a series name, the partial capture that divides the part, and the captured value. */
  readonly #divided = new Map<string, CaptureInPart & { readonly value: string }>();
  /** The names of the labels whose values are kept (`--keep`). */
  readonly #keptLabels: ReadonlySet<string>;
  /** A number for each kind of machine, by the name that all alike machines share. */
  readonly #kindsOfMachines = new Map<string, number>();
  #hasHolds = false;

  constructor(keptLabels: ReadonlySet<string>) {
    this.#keptLabels = keptLabels;
  }

  /** Returns the pseudonym of a string. If the string is new, `kind` becomes the prefix of its pseudonym. */
  of(kind: string, text: string): string {
    const subscription = kind === 'receiver' ? subscriptionOfReceiver(text) : undefined;
    if (subscription !== undefined)
      return receiverOfSubscription(this.of('subscription', subscription));
    const known = KEPT.has(text) ? text : this.#names.get(text);
    const divided = this.#divided.get(text);
    if (divided !== undefined) {
      if (known !== undefined) throw dividedTwice(divided);
      return this.around(divided, this.of(divided.name, divided.value));
    }
    if (known !== undefined) return known;
    const prefix =
      kind
        .toLowerCase()
        .replace(/[^a-z]+/g, '-')
        .replace(/^-|-$/g, '') || 'text';
    const count = (this.#counts.get(prefix) ?? 0) + 1;
    this.#counts.set(prefix, count);
    const name = this.#inSameForm(kind, text, prefix, count);
    this.#names.set(text, name);
    return name;
  }

  /**
   * Builds a new pseudonym that a hold treats like the original. So the pseudonyms of two machines or pods are alike exactly
   * if their names are alike. Ports stay, and so does the form of a URL and of an IP address.
   */
  #inSameForm(kind: string, text: string, prefix: string, count: number): string {
    const name = `${prefix}-${count}`;
    if (!this.#hasHolds) return name;
    // The leader knows more exporters than the fold does. Only the leader takes `collector` for the name of an exporter.
    const exporterMark = isExporterPod(text) ? '-exporter' : isExporter(text) ? '-collector' : '';
    // Any part of a series name may be captured as a host.
    if (isHostLabel(kind, text) || kind === 'part') {
      const mark = isAddress(text) ? `-${ADDRESS_MARK}` : exporterMark;
      return `${prefix}-${this.#lettersOf(kindOfMachine(text))}${mark}-${count}${portOf(text)}`;
    }
    if (isHostLabel(kind, '') || isPathId(kind, text)) return `${name}/`;
    if (kind !== 'pod') return name;
    const first = firstPodOf(text);
    const mark = isAddress(text) ? `-${ADDRESS_MARK}` : exporterMark;
    return first.endsWith('-0')
      ? `${this.of('workload', `${first}*`)}${mark}-${count}`
      : `pod${count}${mark}`;
  }

  /** Returns the letters, such as `b`, that stand for one kind of machine. Numbers would not tell two kinds apart. */
  #lettersOf(machine: string): string {
    const number = this.#kindsOfMachines.get(machine) ?? this.#kindsOfMachines.size;
    this.#kindsOfMachines.set(machine, number);
    return String(number).replace(/\d/g, (digit) => 'abcdefghij'.charAt(Number(digit)));
  }

  /** Keeps what a hold needs to recognise a machine. Call it before any pseudonym is assigned. */
  learnHolds(): void {
    this.#hasHolds = true;
    for (const folder of HOST_FOLDERS) this.#names.set(folder, folder);
  }

  /**
   * Puts the redacted text of a partial capture around `middle`. The underscores keep `text-1` from matching the start
   * of `text-10`.
   */
  around({ after, before }: CaptureInPart, middle: string): string {
    const start = before === '' ? '' : `${this.of('text', before)}_`;
    return after === '' ? start + middle : `${start}${middle}_${this.of('text', after)}`;
  }

  /** Redacts the value of a label. The value of the label `series` is redacted as a series name. */
  value(label: string, text: string): string {
    if (this.#keptLabels.has(label)) return text;
    if (label === INCIDENT_LABEL) this.#learnAddress(text);
    return label === 'series' ? this.series(text) : this.of(label, text);
  }

  /** Gives the address of an incident the redacted fingerprint of its alert, so that a responder stays with the incident. */
  #learnAddress(text: string): void {
    const address = parseIncidentAddress(text);
    const redacted = address && this.#fingerprints.get(address.fingerprint);
    if (redacted && !this.#names.has(text))
      this.#names.set(text, incidentAddress(address.at, redacted));
  }

  /**
   * A capture turns `text`, a piece of the name `series`, into the value of a label. This method makes sure that `text`
   * is redacted alike in both places. Call it before any pseudonym is assigned.
   */
  learnCapture(capture: CaptureInPart, text: string, series: string): void {
    if (this.#keptLabels.has(capture.name)) this.#names.set(text, text);
    else if (series === FAILURES + text) this.#names.set(text, this.integration(text));
    if (!isPartial(capture)) return;
    const { after, before } = capture;
    const part = before + text + after;
    const known = this.#divided.get(part) ?? { ...capture, value: text };
    if (known.before !== before || known.after !== after) throw dividedTwice(capture);
    this.#divided.set(part, known);
  }

  /**
   * Keeps the severity of the alert for a sender that is down, because the fold itself generates that label. Call it
   * before any pseudonym is assigned.
   */
  learnSenders(): void {
    this.#names.set(SHARD_DOWN_SEVERITY, SHARD_DOWN_SEVERITY);
  }

  /**
   * Keeps the severities that the fold ranks, because it would see no rise among their pseudonyms. The fold also compares
   * `alertname` with the name of the intake, so that name is kept in both labels if `--keep` names one of them. Call
   * this method before any pseudonym is assigned.
   */
  learnIntake(name: string): void {
    for (const word of this.#intakes.size === 0 ? SEVERITY_WORDS : []) {
      const upper = word.toUpperCase();
      for (const each of [word, upper, upper.charAt(0) + word.slice(1)])
        this.#names.set(each, each);
    }
    this.#intakes.add(name);
    if (this.#keptLabels.has(INTAKE_LABEL) || this.#keptLabels.has('alertname'))
      this.#names.set(name, name);
  }

  isIntake(name: string): boolean {
    return this.#intakes.has(name);
  }

  /**
   * Redacts a generator URL. Only the marks `sender`, `wait` and `below` remain, because the fold uses them to hold and
   * to inhibit forwarded alerts.
   */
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

  /** Redacts the values of a label set. Label names are kept. */
  labels(labels: Labels): Labels {
    const pairs = [...labelPairs(labels)];
    return labelsFrom(pairs.map(([name, value]) => [name, this.value(name, value)]));
  }

  /**
   * Redacts a series name such as `servers.web-07.cpu;dc=fra` part by part, so that redacted patterns still match it.
   */
  series(name: string): string {
    // The fold generates this series name from an integration key, so it must contain the redacted key.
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

  /**
   * Records the labels behind an original fingerprint, so that it is redacted as the fingerprint of the redacted
   * labels.
   */
  learn(old: string, labels: Labels): void {
    if (!this.#fingerprints.has(old)) this.#fingerprints.set(old, fingerprint(this.labels(labels)));
  }

  /** Redacts a fingerprint. It cannot be kept, because it is a hash from which the labels could be guessed. */
  fingerprint(old: string): string {
    const known = this.#fingerprints.get(old);
    if (known !== undefined) return known;
    // The labels are unknown, because the alert is gone and only a list still names it. Invent a fingerprint.
    const made = createHash('sha256')
      .update(`gone ${this.of('gone', old)}`)
      .digest('hex')
      .slice(0, 16);
    this.#fingerprints.set(old, made);
    return made;
  }

  /**
   * Redacts the run id of a ping. It uses a hash and no counter, because a log can have millions of runs. A run id is a
   * UUID, so nobody can guess it from the hash.
   */
  runId(old: string): string {
    return createHash('sha256').update(old).digest('hex').slice(0, 16);
  }

  /** Redacts the receiver in an integration key such as `web/webhook[0]`. The type and the position are kept. */
  integration(key: string): string {
    const at = key.lastIndexOf('/');
    return at < 0
      ? this.of('receiver', key)
      : `${this.of('receiver', key.slice(0, at))}${key.slice(at)}`;
  }

  /**
   * Redacts a recorded cause of muting: `silence:ID`, `inhibited:FINGERPRINT` or `interval:NAME`. The id of a silence
   * is kept.
   */
  cause(recorded: string): string {
    const at = recorded.indexOf(':') + 1;
    const kind = recorded.slice(0, at);
    const subject = recorded.slice(at);
    if (kind === 'inhibited:') return kind + this.fingerprint(subject);
    if (kind !== 'interval:') return recorded;
    const [, outside = '', name = ''] = /^(outside )?([^]*)$/.exec(subject) ?? [];
    return kind + outside + this.of('interval', name);
  }
}

function dividedTwice({ after, before, name }: CaptureInPart): NotExported {
  return new NotExported(
    `${before}<${name}>${after} and another capture take different pieces of one path element, and no pseudonym fits both: export without --redact`,
  );
}
