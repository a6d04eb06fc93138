/** Selects the changes of definitions that belong in the history of an alert. */

import { singular } from '../../../commands/definitions.ts';
import { fingerprint, type Labels } from '../../../commands/labels.ts';
import { routesOfLabels, routingOf } from '../../../projections/match/routing.ts';
import { hasRule } from '../../../projections/rules.ts';
import type { State } from '../../../projections/state.ts';
import { get } from '../../../projections/store/table.ts';
import { detailText, type EventOf } from '../timeline/timeline-event.ts';
import type { LineContent } from './story-lines.ts';

/**
 * Returns the line for a changed definition. Returns null unless the definition is the alert's check or heartbeat, or a
 * receiver or time interval on the alert's routes.
 */
export function definitionLine(
  event: EventOf<'definition'>,
  labels: Labels,
  check: string | null,
  state: State | null,
): LineContent | null {
  const { kind, name } = event;
  const isOwn = (kind === 'checks' || kind === 'heartbeats') && name === check;
  if (!isOwn && (state === null || !isOnRoutes(event, labels, state))) return null;
  return { what: 'config', text: `its ${singular(kind)} ${name} was ${detailText(event)}` };
}

function isOnRoutes({ kind, name }: EventOf<'definition'>, labels: Labels, state: State): boolean {
  if (state.config === null || (kind !== 'receivers' && kind !== 'time_intervals')) return false;
  const row = get(state.alerts, fingerprint(labels));
  return routesOfLabels(routingOf(state.config.command.config), labels, row).some(({ route }) =>
    kind === 'receivers'
      ? route.receiver === name
      : [...route.muteIntervals, ...route.activeIntervals].includes(name),
  );
}

/**
 * Returns whether the alert keeps its receivers across a reload. That is so for a resolved alert that was not pushed:
 * its resolution goes to the receivers that were notified of it, whatever the routes say now.
 */
export function keepsReceivers(state: State | null, key: string): boolean {
  if (state === null || !hasRule(state, 'successors')) return false;
  const row = get(state.alerts, key);
  return row?.resolved === true && row.origin !== null;
}
