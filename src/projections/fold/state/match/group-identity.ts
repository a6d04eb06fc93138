/**
 * Determines which group an alert belongs to on a route. The group keys that receivers see are formatted exactly as in
 * Alertmanager.
 */

import {
  fingerprint,
  labelPairs,
  labelsFrom,
  labelValue,
  labelsText,
  type Labels,
} from '#commands/labels.ts';
import { LIMITS } from '#commands/limits.ts';
import type { RouteNode } from './route-nodes.ts';

export interface GroupIdentity {
  /** The key of the group's row. It is unique even if two routes have the same matchers. */
  readonly key: string;
  /** The Alertmanager group key, which receivers see. */
  readonly text: string;
  readonly labels: Labels;
}

/** The most groups that are cached for one route. The cache is cleared when it is full. */
const IDENTITIES_MAX = 4_096;

/** A trie of groups, with one level for the value of each `group_by` label. */
interface Identities {
  readonly byValue: Map<string, Identities>;
  identity: GroupIdentity | null;
}

interface KnownGroups {
  readonly first: Identities;
  count: number;
}

/** Caches the groups of each route, because nearly all alerts join an existing group. */
const knownGroups = new WeakMap<RouteNode, KnownGroups>();

/** Returns the group that an alert with these labels belongs to on a route. */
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

/**
 * Returns the row key of a group from its route and its Alertmanager group key. This does not find a group whose key
 * was truncated; that needs the labels.
 */
export function groupKeyOf(node: RouteNode, text: string): string {
  return `${node.index} ${text}`;
}

/**
 * Returns the row key of a group whose route a reload has removed. `position` lies beyond all routes, and no other group
 * has it, so a truncated key is still unique.
 */
export function formerGroupKey(position: number, text: string): string {
  return `${position} ${text}`.slice(0, LIMITS.groupKey).toWellFormed();
}

/**
 * Truncates a long key, and appends a fingerprint to keep it unique. Labels can be of any length, but the key must fit
 * into a decision.
 */
function rowKey(whole: string, labels: Labels): string {
  if (whole.length <= LIMITS.groupKey) return whole;
  const suffix = `… ${fingerprint(labels)}`;
  return whole.slice(0, LIMITS.groupKey - suffix.length).toWellFormed() + suffix;
}
