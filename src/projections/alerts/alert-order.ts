/**
 * The order in which Alertmanager shows the alerts of a group: by `job`, by `instance`, and then by
 * all labels. Templates rely on it when they take `index .Alerts 0`.
 */

import { byCodePoint, labelValue, type Labels } from '../../commands/labels.ts';

/** Compares as `AlertSlice.Less` does. */
export function byAlertLabels(a: Labels, b: Labels): number {
  return byLabel('job', a, b) || byLabel('instance', a, b) || byLabelSet(a, b);
}

/** An alert without the label comes last. */
function byLabel(name: string, a: Labels, b: Labels): number {
  const left = labelValue(a, name);
  const right = labelValue(b, name);
  if (left === right) return 0;
  if (left === '' || right === '') return left === '' ? 1 : -1;
  return byCodePoint(left, right);
}

/** Compares as Prometheus's `LabelSet.Before` does: the smaller set first, then label by label. */
export function byLabelSet(a: Labels, b: Labels): number {
  if (a.length !== b.length) return a.length - b.length;
  for (let i = 0; i < a.length; i++) {
    if (a[i] === b[i]) continue;
    const order = byCodePoint(a[i] as string, b[i] as string);
    // Of two different names, the set that lacks the earlier one comes first.
    return i % 2 === 0 ? -order : order;
  }
  return 0;
}
