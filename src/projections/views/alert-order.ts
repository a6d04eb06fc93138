/**
 * Sorts the alerts of a group as Alertmanager does: by `job`, then by `instance`, then by all labels. Templates that
 * use `index .Alerts 0` rely on this order.
 */

import { byCodePoint, labelValue, type Labels } from '#commands/labels.ts';

/** Compares the labels of two alerts as Alertmanager's `AlertSlice.Less` does. */
export function byAlertLabels(a: Labels, b: Labels): number {
  return byLabel('job', a, b) || byLabel('instance', a, b) || byLabelSet(a, b);
}

/** Compares two alerts by one label. An alert without that label comes last. */
function byLabel(name: string, a: Labels, b: Labels): number {
  const left = labelValue(a, name);
  const right = labelValue(b, name);
  if (left === right) return 0;
  if (left === '' || right === '') return left === '' ? 1 : -1;
  return byCodePoint(left, right);
}

/**
 * Compares label sets as Prometheus's `LabelSet.Before` does: the smaller set comes first, and sets of equal size are
 * compared label by label.
 */
export function byLabelSet(a: Labels, b: Labels): number {
  if (a.length !== b.length) return a.length - b.length;
  for (let i = 0; i < a.length; i++) {
    if (a[i] === b[i]) continue;
    const order = byCodePoint(a[i] as string, b[i] as string);
    // Even indexes hold names. If the names differ, the set that lacks the alphabetically earlier name comes first.
    return i % 2 === 0 ? -order : order;
  }
  return 0;
}
