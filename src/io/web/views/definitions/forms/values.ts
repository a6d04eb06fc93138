/**
 * Reads and changes the values of a draft by their paths, and builds the values that a form proposes.
 *
 * A change touches only its own path. So keys that have no field, and values that no field can show, are kept.
 */

import type { FormField } from '#service/api/forms.ts';
import { isMap } from '../words.ts';

export type Path = readonly (string | number)[];

export function valueAt(value: unknown, [step, ...rest]: Path): unknown {
  if (step === undefined) return value;
  const has = typeof value === 'object' && value !== null && Object.hasOwn(value, step);
  return has ? valueAt(Reflect.get(value, step), rest) : undefined;
}

/**
 * Returns a copy of `whole` with `value` at `path`. Undefined removes a key or a list item. A map or list that a removal
 * leaves empty is removed too, unless it is an item of a list.
 */
export function withValue(whole: unknown, [step, ...rest]: Path, value: unknown): unknown {
  if (step === undefined) return value;
  const inner = withValue(valueAt(whole, [step]), rest, value);
  if (typeof step === 'number') {
    const items = listOf(whole);
    return inner === undefined ? items.toSpliced(step, 1) : items.toSpliced(step, 1, inner);
  }
  const isEmptied = value === undefined && typeof inner === 'object' && isEmpty(inner);
  const entries = Object.entries({ ...(isMap(whole) ? whole : {}), [step]: inner });
  return Object.fromEntries(
    entries.filter(([key]) => key !== step || (inner !== undefined && !isEmptied)),
  );
}

export function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

export function isEmpty(value: unknown): boolean {
  if (typeof value === 'object' && value !== null) return Object.keys(value).length === 0;
  return value === undefined || value === null || value === '';
}

/** Returns whether the input for `field` can show `value` and edit it without loss. */
export function fits(field: FormField, value: unknown): boolean {
  if (field.type === 'yaml') return false;
  if (value === undefined || value === null) return true;
  if (['list', 'matchers', 'routes'].includes(field.type)) return Array.isArray(value);
  if (field.type === 'map' || field.type === 'group') return isMap(value);
  if (field.canShare && Array.isArray(value))
    return value.every((each) => typeof each !== 'object');
  return typeof value !== 'object';
}

/** Returns the value with which `field` starts in a new item, or undefined if it starts without one. */
export function proposalOf(field: FormField, now = new Date()): unknown {
  const { fields = [], isMain, isRequired, item, proposal, type, variants = [] } = field;
  if (type === 'list' && item !== undefined && (isRequired || proposal !== undefined))
    return [newItem(item, now)];
  if (proposal !== undefined) return proposal;
  if (type === 'zone') return Intl.DateTimeFormat().resolvedOptions().timeZone;
  if (type === 'local-time' && isMain) return lastMondayMorning(now);
  if (type !== 'group') return isRequired ? '' : undefined;
  const unchosen = variants.slice(1).flatMap(({ keys }) => keys);
  const entries = fields
    .filter(({ isMain: isShown, key = '' }) => isShown && !unchosen.includes(key))
    .map((each) => [each.key, proposalOf(each, now)] as const)
    .filter(([, value]) => value !== undefined);
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

/** Returns the value for an item that the user adds to a list or map. */
export function newItem(item: FormField, now = new Date()): unknown {
  return proposalOf(item, now) ?? (item.type === 'group' ? {} : item.type === 'list' ? [] : '');
}

const HAND_OVER_HOUR = 9;

/**
 * Returns the most recent Monday 09:00 in the browser's zone. A weekly rotation that starts then has its first person on
 * call now. With a start in the future, nobody would be on call until then.
 */
function lastMondayMorning(now: Date): string {
  const isEarly = now.getHours() < HAND_OVER_HOUR;
  const day = new Date(
    Date.UTC(now.getFullYear(), now.getMonth(), now.getDate() - Number(isEarly)),
  );
  day.setUTCDate(day.getUTCDate() - ((day.getUTCDay() + 6) % 7));
  day.setUTCHours(HAND_OVER_HOUR);
  return day.toISOString().slice(0, 16);
}

/** Returns 32 random hexadecimal digits. `crypto.randomUUID` would exist only over HTTPS. */
export function randomKey(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}
