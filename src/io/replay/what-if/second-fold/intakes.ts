/**
 * Adapts recorded commands about intakes for the second fold (B). A sender knows only its key, so its events go to the
 * intake that has this key in B, whatever that intake's name is. A person's request follows the alert's id.
 */

import type { Intake, IntakeRequest } from '#commands/input/intakes.ts';
import { fingerprint } from '#commands/labels.ts';
import { intakeOriginOf } from '#fold/alerting/life-cycle/shared-alerts.ts';
import { withIntakeName } from '#fold/sources/intakes/edits.ts';
import { intakesOf, intakeWithKey, openAlertKey } from '#state/config/intakes.ts';
import type { State } from '#state/state.ts';
import { isSameData } from '#state/store/collections.ts';
import { get } from '#state/store/table.ts';

/** The recorded state (`a`) and the state of the second fold (`b`). */
interface States {
  readonly a: State;
  readonly b: State;
  /** See relabelled.ts. */
  readonly relabelled?: ReadonlyMap<string, string>;
}

/** Returns the intake of B that gets the events of the recorded intake `name`, or undefined if B has none. */
function intakeInB(name: string, { a, b }: States): Intake | undefined {
  return intakesOf(b).get(name) ?? intakeWithKey(b, intakesOf(a).get(name)?.keyHash ?? '');
}

export function requestInB(command: IntakeRequest, states: States): IntakeRequest {
  const intake = intakeInB(command.intake, states)?.name ?? command.intake;
  if (intake === command.intake) return command;
  const events = command.events.map((event) => ({
    ...event,
    labels: withIntakeName(event.labels, command.intake, intake),
  }));
  return { ...command, intake, events };
}

/**
 * Returns the fingerprint in B of the alert that has the fingerprint `key` in the record. The two differ if an intake
 * has another name in B, if an earlier trigger has opened the alert there, or if its check has other labels there.
 */
export function alertInB(key: string, states: States): string {
  const alert = get(states.a.alerts, key);
  const origin = alert?.resolved === false ? intakeOriginOf(alert) : undefined;
  const intake = origin && intakeInB(origin.check, states);
  const row =
    intake && get(states.b.intakeAlerts, openAlertKey(intake.name, origin.intakeId ?? ''));
  if (row !== undefined) return fingerprint(row.labels);
  return get(states.b.alerts, key)?.resolved === false ? key : (states.relabelled?.get(key) ?? key);
}

/** Returns the command with the fingerprints that its alerts have in B. Returns the same object if none differs. */
export function withAlertsInB<Request extends { readonly alerts: readonly string[] }>(
  command: Request,
  states: States,
): Request {
  const alerts = command.alerts.map((key) => alertInB(key, states));
  return alerts.every((key, i) => key === command.alerts[i]) ? command : { ...command, alerts };
}

/**
 * Returns the settings, such as `intakes.zabbix.mapping`, that differ in B but cannot take effect there. A member applies
 * these settings before it appends an event to the log.
 */
export function ineffectiveSettings(states: States): readonly string[] {
  return [...intakesOf(states.a).values()].flatMap((a) => {
    const b = intakeInB(a.name, states) ?? a;
    const differs = {
      mapping: !isSameData(a.mapping, b.mapping),
      labels: !isSameData(a.labels, b.labels),
      severity: a.severity !== b.severity,
      max_open: a.maxOpen !== b.maxOpen,
    };
    return Object.entries(differs).flatMap(([key, isOther]) =>
      isOther ? [`intakes.${b.name}.${key}`] : [],
    );
  });
}
