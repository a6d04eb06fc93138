/**
 * Converts labels and annotations from parsed JSON to the sorted flat lists that the log stores.
 *
 * As in Go, null counts as the empty string. A label with an empty value is dropped, even if its name is invalid, but
 * an empty annotation is kept. Anything that exceeds a limit is truncated, not rejected. A label called `__proto__` is
 * harmless, because names are never used as object keys.
 */

import { cutName, cutText, fewerPairs, valueLengthFor } from '#base/lib/text/cut-labels.ts';
import {
  annotationsFromList,
  labelsFromList,
  textLengthOf,
  type Labels,
} from '#commands/labels.ts';
import { LIMITS } from '#commands/limits.ts';
import { HTTP_LIMITS, type LimitName } from '../limits.ts';
import { nameFault } from './names.ts';
import { wellFormed } from './posted-fields.ts';

export interface LabelRules {
  readonly classicNames: boolean;
  /** Called with the name of each limit that is exceeded. */
  readonly over: (limit: LimitName) => void;
}

/**
 * Labels get a fixed share of an alert's size limit. Otherwise long annotations could change how the labels are
 * truncated, and so change the alert's identity.
 */
const LABELS_TEXT_MAX = HTTP_LIMITS.textPerAlert / 2;

/** Returns the non-empty labels, or an error message. */
export function readLabels(posted: unknown, rules: LabelRules): Labels | string {
  const pairs = readPairs(posted, rules, false);
  if (typeof pairs === 'string') return pairs;
  return fitLabels(labelsFromList(pairs), LIMITS.matchedText, LABELS_TEXT_MAX, rules);
}

/** Returns the annotations, truncated to `textMax` characters in all, or an error message. */
export function readAnnotations(
  posted: unknown,
  rules: LabelRules,
  textMax: number = HTTP_LIMITS.textPerAlert,
): Labels | string {
  const pairs = readPairs(posted, rules, true);
  if (typeof pairs === 'string') return pairs;
  return fitLabels(annotationsFromList(pairs), LIMITS.labelValue, textMax, rules);
}

/** Returns `[name, value, …]` in the posted order, or an error message. */
function readPairs(
  posted: unknown,
  { classicNames, over }: LabelRules,
  checksEmpty: boolean,
): readonly string[] | string {
  if (posted === undefined || posted === null) return [];
  if (typeof posted !== 'object' || Array.isArray(posted)) return 'is not an object';
  const values = posted as Readonly<Record<string, unknown>>;
  const pairs: string[] = [];
  for (const key of Object.keys(values)) {
    const name = key.toWellFormed();
    const value = wellFormed(values[key]) ?? '';
    if (typeof value !== 'string') return `${JSON.stringify(name.slice(0, 80))} is not a string`;
    const fault = value !== '' || checksEmpty ? nameFault(name, classicNames) : null;
    if (fault !== null) return fault;
    if (name.length > LIMITS.labelName) over('label-name');
    pairs.push(cutName(name), value);
  }
  // Copy the list to drop its spare capacity, which can be as large as the list. The list stays in the state.
  return pairs.slice();
}

function fitLabels(all: Labels, valueMax: number, textMax: number, { over }: LabelRules): Labels {
  const hasTooMany = all.length > 2 * LIMITS.labelsPerAlert;
  if (hasTooMany) over('label-count');
  const list = hasTooMany ? annotationsFromList(fewerPairs(all)) : all;
  if (textLengthOf(list) <= valueMax) return list;
  const cutTo = (lengthMax: number): Labels =>
    list.map((part, i) => (i % 2 === 0 ? part : cutText(part, lengthMax)));
  const each = cutTo(valueMax);
  const together = textLengthOf(each) <= textMax ? each : cutTo(valueLengthFor(each, textMax));
  if (textLengthOf(together) < textLengthOf(list)) over('label-value');
  return together;
}
