/**
 * Which alerts of a group an integration knows as firing, and so which alerts its next notification has.
 *
 * Promise: somebody whom a step has reached learns of the end of what they were told, and of no other end. Decisions and
 * the fold both use this module, so a decision need not list alerts for each integration.
 */

import type { Config, Receiver } from '../../commands/config.ts';
import type { Reach } from '../../commands/decisions.ts';
import { certainlyNotified } from '../notifications/uncertain-deliveries.ts';
import { keepsIncidents } from '../reload/destinations.ts';
import type { Group, LastNotified } from '../state.ts';
import { recipientOf, type Recipient } from './directory.ts';
import { usesOnCall } from './group-parts.ts';

export interface Selection {
  readonly firing: readonly string[];
  readonly resolved: readonly string[];
}

/** The alerts of a decision: those that are not muted, and the muted or departed ones that have resolved. */
export interface DecidedAlerts extends Selection {
  readonly mutedEnds: readonly string[];
  /** The departed alerts that still fire. Only a leader lists them, when it decides whom to notify. */
  readonly departedFiring?: readonly string[];
}

/** The alerts that an integration may have been told of as firing, and not since as resolved. */
export function announcedTo({ doubts, told }: Group, key: string): ReadonlySet<string> {
  return new Set([
    ...(told[key]?.firing ?? []),
    ...(told[key]?.unresolved ?? []),
    ...(doubts?.[key]?.maybe ?? []),
  ]);
}

/** Whether an integration learns of the end of what it was told, even if that is muted or routed elsewhere. */
export function isPromisedEnds(
  { fallbacks, owesEnds }: Group,
  key: string,
  receiver: Receiver,
): boolean {
  return receiver.resolvesAlways === true || owesEnds === true || fallbacks?.[key] !== undefined;
}

/** Whether an integration gets the alerts of a decision as they are, as in Alertmanager. */
function takesAll(group: Group, key: string, receiver: Receiver): boolean {
  return receiver.name === group.receiver && !isPromisedEnds(group, key, receiver);
}

/** `isActive`: it is told of new alerts, as the receiver of the route always is. */
export function selectionFor(
  group: Group,
  key: string,
  receiver: Receiver,
  isActive: boolean,
  all: DecidedAlerts,
): Selection {
  if (takesAll(group, key, receiver)) return all;
  const isOwn = receiver.name === group.receiver;
  const announced = announcedTo(group, key);
  const known = (list: readonly string[]): readonly string[] =>
    list.filter((each) => announced.has(each));
  // A group with only departed alerts sends only resolutions, and the first resolution closes the whole incident.
  const isIncidentOpen =
    group.alerts.length === 0 && keepsIncidents(key) && known(all.departedFiring ?? []).length > 0;
  if (isIncidentOpen) return { firing: [], resolved: [] };
  return {
    firing: isOwn || isActive ? all.firing : known(all.firing),
    resolved: [
      ...(isOwn ? all.resolved : known(all.resolved)),
      ...(isPromisedEnds(group, key, receiver) ? known(all.mutedEnds) : []),
    ],
  };
}

/** A delivery with the alerts that its integration was told of before, and that it does not name. */
export function withUnresolved(
  config: Config,
  group: Group,
  key: string,
  told: LastNotified,
): LastNotified {
  const recipient = usesOnCall(config, group) ? recipientOf(config, key) : undefined;
  if (recipient === undefined || takesAll(group, key, recipient.receiver)) return told;
  const named = new Set([...told.firing, ...told.resolved]);
  const unresolved = [...announcedTo(group, key)].filter((each) => !named.has(each));
  return unresolved.length === 0 ? told : { ...told, unresolved };
}

/** Called when resolved alerts leave a group: notes, for each integration of its escalation, those whose end it was not told. */
export function withLeftUntold(group: Group, left: ReadonlySet<string>): Group {
  if (group.escalation === undefined || left.size === 0) return group;
  const awaited = new Set(group.escalation.alerts);
  const told = { ...group.told };
  for (const { integration } of group.escalation.reached) {
    const last = told[integration];
    const untold = last?.firing.filter((each) => left.has(each)) ?? [];
    if (last === undefined || untold.length === 0) continue;
    const leftUntold = [...(last.leftUntold ?? []), ...untold].filter((each) => awaited.has(each));
    told[integration] = { ...last, leftUntold };
  }
  return { ...group, told };
}

/** The alerts that an integration certainly takes for firing. Without `send_resolved` it does not notice a dip. */
export function takenForFiring(
  { doubts, told }: Group,
  key: string,
  { integration }: Recipient,
): readonly string[] {
  const last = told[key];
  if (last === undefined) return [];
  const notified = certainlyNotified(last, doubts?.[key]);
  return integration.sendResolved ? notified : notified.concat(last.leftUntold ?? []);
}

/** The keys of all integrations of which a group has a record. */
export function recordedKeys({ doubts = {}, owed, told }: Group): readonly string[] {
  return [...new Set([...Object.keys(told), ...Object.keys(doubts), ...Object.keys(owed)])].sort();
}

/** Those of `ends` for which none of the integrations that `waits` selects still waits. */
export function withoutAwaited(
  config: Config,
  group: Group,
  ends: readonly string[],
  waits: (key: string, recipient: Recipient) => boolean,
): readonly string[] {
  if (ends.length === 0 || !usesOnCall(config, group)) return ends;
  return recordedKeys(group).reduce((rest, key) => {
    const recipient = recipientOf(config, key);
    if (recipient?.integration.sendResolved !== true || takesAll(group, key, recipient.receiver))
      return rest;
    if (!waits(key, recipient)) return rest;
    const announced = announcedTo(group, key);
    return rest.filter((each) => !announced.has(each));
  }, ends);
}

/** Whether an integration that an escalation has named is told of the alerts that join its group. */
export function isToldOfNewAlerts({ isOffCall, status }: Reach): boolean {
  return status !== 'waiting' && isOffCall !== true;
}
