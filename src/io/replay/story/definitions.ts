/** Selects the changes of definitions that belong in the history of an alert. */

import { singular, SOURCE_KINDS } from '#commands/config/definitions.ts';
import { INTAKE_LABEL } from '#commands/input/intakes.ts';
import { fingerprint, labelValue, type Labels } from '#commands/labels.ts';
import { peopleInRotations } from '#commands/on-call/schedules.ts';
import { directoryOf } from '#fold/alerting/on-call/directory.ts';
import { bySuffix } from '#service/queries/wording/sentences.ts';
import { hasRule } from '#state/fold-rules.ts';
import { routesOfLabels, routingOf } from '#state/match/routing.ts';
import type { AlertingState } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { actorSuffix } from '../timeline/event-fields.ts';
import { detailText, type EventOf } from '../timeline/timeline-event.ts';
import type { LineContent } from './story-lines.ts';

/**
 * Returns the line for a changed definition. Returns null unless the definition is the alert's source, or is
 * used by the alert's routes or by their escalation policies.
 */
export function definitionLine(
  event: EventOf<'definition'>,
  labels: Labels,
  check: string | null,
  state: AlertingState | null,
): LineContent | null {
  const { kind, name } = event;
  const isOfIntake = labelValue(labels, INTAKE_LABEL) === check;
  const ownKinds = isOfIntake ? ['intakes'] : ['checks', 'heartbeats'];
  const isOwn = ownKinds.includes(kind) && name === check;
  if (!isOwn && (state === null || !isOnRoutes(event, labels, state))) return null;
  const change = detailText(event).replace(actorSuffix(event.actor), () => bySuffix(event.actor));
  return { what: 'config', text: `its ${singular(kind)} ${name} was ${change}` };
}

/** Returns the line for a reload that has changed the alert's check, or null. */
export function reloadLine(
  { actor, changes }: EventOf<'config'>,
  check: string | null,
): LineContent | null {
  if (check === null) return null;
  // Releases have stored `changes` in their journals only as sentences, so the start of these sentences can never change.
  // If several checks have one name, their labels follow the name.
  const prefix = `check ${check}`;
  const own =
    changes?.filter((each) => [': ', '{'].some((next) => each.startsWith(prefix + next))) ?? [];
  if (own.length === 0) return null;
  const change = own.map((each) => each.slice(prefix.length).replace(/^: /, '')).join('; ');
  return { what: 'config', text: `its check ${check} was changed: ${change}${bySuffix(actor)}` };
}

/** Returns whether the routes of an alert, or their escalation policies, use a definition. */
export function isOnRoutes(
  { kind, name }: Pick<EventOf<'definition'>, 'kind' | 'name'>,
  labels: Labels,
  state: AlertingState,
): boolean {
  if (state.config === null || SOURCE_KINDS.includes(kind)) return false;
  const { config } = state.config.command;
  const { policies, schedules } = directoryOf(config);
  const row = get(state.alerts, fingerprint(labels));
  return routesOfLabels(routingOf(config), labels, row).some(({ route }) => {
    if (kind === 'escalations') return route.escalation === name;
    if (kind === 'subscriptions') return route.subscription === name;
    const steps = policies.get(route.escalation ?? '')?.steps ?? [];
    const notified = steps.flatMap(({ notify }) => notify);
    const rotations = notified.flatMap((each) => schedules.get(each)?.rotations ?? []);
    if (kind === 'time_intervals')
      return [route, ...rotations].some((each) =>
        [...each.muteIntervals, ...each.activeIntervals].includes(name),
      );
    return [route.receiver, ...notified, ...peopleInRotations(rotations)].includes(name);
  });
}

/**
 * Returns whether the alert keeps its receivers across a reload. That is so for a resolved alert that was not pushed:
 * its resolution goes to the receivers that were notified of it, whatever the routes say now.
 */
export function keepsReceivers(state: AlertingState | null, key: string): boolean {
  if (state === null || !hasRule(state, 'successors')) return false;
  const row = get(state.alerts, key);
  return row?.resolved === true && row.origin !== null;
}
