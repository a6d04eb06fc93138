/**
 * The group of an alert on a route.
 *
 * Promise: the keys that receivers see are written as Alertmanager writes them.
 */

import {
  fingerprint,
  labelPairs,
  labelsFrom,
  labelValue,
  labelsText,
  type Labels,
} from '../../commands/labels.ts';
import { LIMITS } from '../../commands/limits.ts';
import type { RouteNode } from './route-nodes.ts';

export interface GroupIdentity {
  /** The key of its row: unique, even where two routes have equal matchers. */
  readonly key: string;
  /** The key that receivers see. */
  readonly text: string;
  readonly labels: Labels;
}

/** How many groups of a route are cached; with more, the cache is cleared. */
const IDENTITIES_MAX = 4_096;

/** Groups by the values of the labels that make them, one label after the other. */
interface Identities {
  readonly byValue: Map<string, Identities>;
  identity: GroupIdentity | null;
}

interface KnownGroups {
  readonly first: Identities;
  count: number;
}

/** Nearly all alerts join an existing group. */
const knownGroups = new WeakMap<RouteNode, KnownGroups>();

export function groupOf(node: RouteNode, labels: Labels): GroupIdentity {
  const { groupBy, groupByAll } = node.route;
  if (groupByAll) return identityOf(node, labels);
  let known = knownGroups.get(node);
  if (known === undefined || known.count >= IDENTITIES_MAX) {
    known = { first: noIdentities(), count: 0 };
    knownGroups.set(node, known);
  }
  let at = known.first;
  for (const name of groupBy) {
    const value = labelValue(labels, name);
    let next = at.byValue.get(value);
    if (next === undefined) {
      next = noIdentities();
      at.byValue.set(value, next);
    }
    at = next;
  }
  if (at.identity === null) {
    const own = [...labelPairs(labels)].filter(([name]) => groupBy.includes(name));
    at.identity = identityOf(node, labelsFrom(own));
    known.count++;
  }
  return at.identity;
}

function noIdentities(): Identities {
  return { byValue: new Map(), identity: null };
}

function identityOf(node: RouteNode, own: Labels): GroupIdentity {
  const text = `${node.key}:${labelsText(own)}`;
  return { key: rowKey(groupKeyOf(node, text), own), text, labels: own };
}

/** The key of the group of a route whose text is known; a long one is found by its labels only. */
export function groupKeyOf(node: RouteNode, text: string): string {
  return `${node.index} ${text}`;
}

/** Labels may be of any length and a decision names its group, so a long key is cut. */
function rowKey(whole: string, labels: Labels): string {
  if (whole.length <= LIMITS.groupKey) return whole;
  const suffix = `… ${fingerprint(labels)}`;
  return whole.slice(0, LIMITS.groupKey - suffix.length).toWellFormed() + suffix;
}
