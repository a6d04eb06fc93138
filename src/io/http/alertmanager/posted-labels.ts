/**
 * Labels and annotations from parsed JSON, as the sorted flat lists that the log stores.
 *
 * Promise: a label called `__proto__` is only text, because nothing is assigned by name. Null is the
 * empty text, as in Go. An empty label is dropped, whatever its name; an empty annotation is kept.
 * What exceeds a limit is cut, not refused.
 */

import { LIMITS } from '../../../commands/limits.ts';
import { annotationsFromList, labelsFromList, type Labels } from '../../../commands/labels.ts';
import { cutName, cutText, fewerPairs, valueLengthFor } from '../../lib/text/cut-labels.ts';
import { nameFault } from './names.ts';
import { wellFormed } from './posted-fields.ts';
import { HTTP_LIMITS, type LimitName } from '../limits.ts';

export interface LabelRules {
  readonly classicNames: boolean;
  /** False while a member of the cluster could not read an annotation whose value is empty. */
  readonly keepsEmptyAnnotations: boolean;
  /** Called with the limit that something exceeds. */
  readonly over: (limit: LimitName) => void;
}

/** Labels have a fixed part of an alert's text: its identity must not depend on its annotations. */
const LABELS_TEXT_MAX = HTTP_LIMITS.textPerAlert / 2;

/** The labels without empty ones, or a text with their problem. */
export function readLabels(posted: unknown, rules: LabelRules): Labels | string {
  const pairs = readPairs(posted, rules, false);
  if (typeof pairs === 'string') return pairs;
  return fitted(labelsFromList(pairs), LIMITS.matchedText, LABELS_TEXT_MAX, rules);
}

/** The annotations, with at most `textMax` characters together, or a text with their problem. */
export function readAnnotations(
  posted: unknown,
  rules: LabelRules,
  textMax: number = HTTP_LIMITS.textPerAlert,
): Labels | string {
  const pairs = readPairs(posted, rules, true);
  if (typeof pairs === 'string') return pairs;
  const all = rules.keepsEmptyAnnotations ? annotationsFromList(pairs) : labelsFromList(pairs);
  return fitted(all, LIMITS.labelValue, textMax, rules);
}

export function textLengthOf(list: Labels): number {
  let length = 0;
  for (const part of list) length += part.length;
  return length;
}

/** `[name, value, …]` in the posted order. */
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
  // A list that has grown has capacity for up to twice its items, and this one stays in the state.
  return pairs.slice();
}

function fitted(all: Labels, valueMax: number, textMax: number, { over }: LabelRules): Labels {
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
