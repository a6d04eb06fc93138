/**
 * Describes the alert of a check by its value and its threshold, such as `Value 97.3 is above the threshold 90`. The
 * list of alerts and the default messages show this sentence when the check has no `summary`.
 */

import type { Condition, Config } from '#commands/config/config.ts';
import { labelPairs, labelValue, type Labels } from '#commands/labels.ts';
import { inBreach } from '#state/match/checks.ts';
import { checkOfAlert, isPlain, levelsOf } from '#views/conditions/check-of-alert.ts';
import { durationText } from '../time/durations.ts';
import { numberText } from './evaluation-text.ts';

export interface DescribedBreach {
  /** The series of the alert, or its captures such as `dc=eu`. Empty if the check has named inputs without captures. */
  readonly instance: string;
  /** The value that is compared with the threshold. Null if the check compares no value, or if none is known. */
  readonly value: number | null;
  readonly text: string;
}

interface CheckAlert {
  readonly annotations: Labels;
  readonly labels: Labels;
  readonly resolved: boolean;
  /** Null for a pushed alert, and for the alert of a Prometheus rule. */
  readonly value: number | null;
}

/** Matches the `when` in which an expression check stores the key `missing`. */
const MISSING = /^missing\(series, (\d+)ms\)$/;

/** The significant digits of a value in the sentence. */
const DIGITS = 4;

/** A longer expression would crowd the rest of an SMS out, so the sentence leaves it out. */
const EXPRESSION_LENGTH_MAX = 60;

/** Returns null if no check of `config` raises the alert. */
export function describeBreach(config: Config, alert: CheckAlert): DescribedBreach | null {
  const { annotations, labels, resolved, value } = alert;
  // An alert of the Hosted Graphite API states its own criteria, and its check has only internal names.
  if (value === null || labelValue(annotations, 'criteria') !== '') return null;
  const found = checkOfAlert(config, labels);
  if (found === undefined) return null;
  const { check, level } = found;
  const captures = [...labelPairs(labels)].filter(
    ([name]) => name !== 'severity' && labelValue(check.labels, name) === '',
  );
  const instance =
    isPlain(check) || !check.isNamed
      ? labelValue(labels, 'series')
      : captures.map((pair) => pair.join('=')).join(', ');
  const threshold = levelsOf(check)[level]?.threshold ?? null;
  if (threshold === null || threshold.kind === 'missing') {
    const when = isPlain(check) ? '' : (check.when ?? '');
    const missingMs = threshold?.missingMs ?? Number(MISSING.exec(when)?.[1] ?? 0);
    const text =
      missingMs > 0
        ? `${resolved ? 'Had no' : 'No'} reading for at least ${durationText(missingMs)}`
        : `${resolved ? 'Fired' : 'Fires'} when ${when}`;
    return { instance, value: null, text };
  }
  const firesWithoutData = !isPlain(check) && check.noData === 'fire';
  // The present tense stays true if an edit has changed the threshold since the alert fired.
  const fires = `fires ${sideText(threshold, '')}`;
  // An alert that fires for lack of data stores 0 if its instance never had a value.
  if (firesWithoutData && value === 0)
    return { instance, value: null, text: `Value is 0 or unknown (${fires}, or without data)` };
  const { high, low, recoverHigh, recoverLow } = threshold;
  const shown = numberText(value, [low, high, recoverLow, recoverHigh], DIGITS);
  if (inBreach(threshold, value, false)) {
    const side = sideText(
      threshold,
      threshold.kind === 'outside' ? 'the range ' : 'the threshold ',
    );
    const expression = isPlain(check) ? '' : (check.value ?? '').trim().replaceAll(/\s+/g, ' ');
    // Without its expression, an average or a total would read like a single reading.
    const isShown = /\W/.test(expression) && expression.length <= EXPRESSION_LENGTH_MAX;
    const how = isShown ? `, computed as ${expression}` : '';
    return { instance, value, text: `Value ${shown} ${resolved ? 'was' : 'is'} ${side}${how}` };
  }
  // The value is within the threshold, because of `recover`, `keep_firing_for`, `no_data` or an edit of the check.
  const rest = firesWithoutData
    ? ', or without data'
    : !resolved && inBreach(threshold, value, true)
      ? `, recovers at ${value > recoverHigh && threshold.kind !== 'below' ? recoverHigh : recoverLow}`
      : '';
  return { instance, value, text: `Last value ${shown} (${fires}${rest})` };
}

/** Returns words such as `above 90`, with `noun` in front of the numbers. */
function sideText({ high, kind, low }: Condition, noun: string): string {
  if (kind === 'outside') return `outside ${noun}${low} to ${high}`;
  return `${kind} ${noun}${kind === 'above' ? high : low}`;
}
