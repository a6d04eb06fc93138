/**
 * Converts the JSON of `POST /api/v2/alerts` to commands, and validates alerts as Alertmanager does.
 *
 * An invalid alert is reported with its index, and does not affect the others. Unset times stay unset. The fold fills
 * them in, because only the fold knows the time of the log entry (docs/internals/adr/0002).
 */

import { readTime, storedTime } from '#base/lib/time/alertmanager-times.ts';
import type { PushAlerts, PushedAlert } from '#commands/input/alerts.ts';
import { textLengthOf } from '#commands/labels.ts';
import { END_AHEAD_MS } from '#fold/alerting/alerts/pushed-ends.ts';
import { Oversized } from '../body/json-slices.ts';
import { Problems } from '../body/responses.ts';
import { HTTP_LIMITS } from '../limits.ts';
import { fieldNames, fieldsOf, textOf } from './posted-fields.ts';
import { readAnnotations, readLabels, type LabelRules } from './posted-labels.ts';

export interface PostedAlertRules extends LabelRules {
  /** The current time in epoch milliseconds. */
  readonly now: number;
  readonly resolveTimeoutMs: number;
}

/** Collects the alerts of one request body, which is parsed in slices. */
export class PostedAlerts {
  readonly #rules: PostedAlertRules;
  readonly #alerts: PushedAlert[] = [];
  /** One message for each invalid alert. */
  readonly problems = new Problems();

  constructor(rules: PostedAlertRules) {
    this.#rules = rules;
  }

  get alerts(): readonly PushedAlert[] {
    return this.#alerts;
  }

  /** Validates and adds a slice of the body's items. `first` is the index of its first item in the body. */
  read(posted: readonly unknown[], first: number): void {
    for (let i = 0; i < posted.length; i++) {
      const alert = readAlert(posted[i], this.#rules);
      if (typeof alert === 'string') this.problems.add(`${alert} (alerts[${first + i}])`);
      else this.#alerts.push(alert);
    }
  }
}

/**
 * If the wall clock is further ahead of the believed clock than this, it may be wrong. It must then not resolve alerts
 * that Prometheus has just refreshed.
 */
const CLOCK_JUMP_MS_MAX = 15_000;

/**
 * Keeps resolutions working just after the wall clock has jumped forward.
 *
 * The cluster believes such a jump only after half a minute. Until then, an `endsAt` can be past by the wall clock
 * (`wallNow`) but in the future by the believed clock (`now`), and the fold would treat the alert as refreshed. Such an
 * `endsAt` is moved to `now`.
 */
export function withPassedEnds(
  alerts: readonly PushedAlert[],
  now: number,
  wallNow: number,
): readonly PushedAlert[] {
  if (wallNow <= now + END_AHEAD_MS || wallNow > now + CLOCK_JUMP_MS_MAX) return alerts;
  return alerts.map((alert) =>
    alert.endsAt > now + END_AHEAD_MS && alert.endsAt <= wallNow
      ? { ...alert, startsAt: Math.min(alert.startsAt, now), endsAt: now }
      : alert,
  );
}

/** Splits the alerts into commands that each fit into one log entry. */
export function* pushCommands(
  source: string,
  alerts: readonly PushedAlert[],
): Generator<PushAlerts> {
  let start = 0;
  let text = 0;
  for (let i = 0; i < alerts.length; i++) {
    const length = lengthOf(alerts[i] as PushedAlert);
    const isFull =
      text + length > HTTP_LIMITS.textPerCommand || i - start === HTTP_LIMITS.alertsPerCommand;
    if (isFull && i > start) {
      yield { kind: 'alerts', source, alerts: alerts.slice(start, i) };
      start = i;
      text = 0;
    }
    text += length;
  }
  if (alerts.length > start) yield { kind: 'alerts', source, alerts: alerts.slice(start) };
}

const FIELDS = fieldNames('labels', 'annotations', 'startsAt', 'endsAt', 'generatorURL');

/** Returns the validated alert, or an error message. */
function readAlert(posted: unknown, rules: PostedAlertRules): PushedAlert | string {
  if (posted instanceof Oversized) return posted.message;
  if (typeof posted !== 'object' || posted === null) return 'is not an object';
  const fields = fieldsOf(posted, FIELDS);
  const labels = readLabels(fields['labels'], rules);
  if (typeof labels === 'string') return `invalid label set: ${labels}`;
  if (labels.length === 0) return 'at least one label pair required';
  const generatorUrl = textOf('generatorURL', fields['generatorURL']);
  if (!generatorUrl.ok) return generatorUrl.message;
  const textLeft = HTTP_LIMITS.textPerAlert - textLengthOf(labels) - generatorUrl.value.length;
  const annotations = readAnnotations(fields['annotations'], rules, textLeft);
  if (typeof annotations === 'string') return `invalid annotations: ${annotations}`;
  const startsAt = readTime(fields['startsAt']);
  if (startsAt === null) return 'startsAt is not a time such as 2024-01-31T12:00:00.000Z';
  const endsAt = readTime(fields['endsAt']);
  if (endsAt === null) return 'endsAt is not a time such as 2024-01-31T12:00:00.000Z';
  const end = endsAt === 0 ? rules.now + rules.resolveTimeoutMs : endsAt;
  if (startsAt !== 0 && startsAt > end) return 'start time must be before end time';
  return {
    labels,
    annotations,
    startsAt: storedTime(startsAt),
    endsAt: storedTime(endsAt),
    generatorUrl: generatorUrl.value,
  };
}

function lengthOf({ labels, annotations, generatorUrl }: PushedAlert): number {
  return textLengthOf(labels) + textLengthOf(annotations) + generatorUrl.length;
}
