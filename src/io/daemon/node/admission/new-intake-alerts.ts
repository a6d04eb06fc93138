/**
 * Admits the events of an intake within its `max_open` and the memory limit.
 *
 * Only a trigger with a new id is ever refused. An accepted trigger counts against the limit until it is folded, so
 * concurrent requests share the remaining capacity.
 */

import { counted } from '#base/lib/text/counted.ts';
import type { IntakeEvent, IntakeRequest } from '#commands/input/intakes.ts';
import { intakesOf, openAlertKey } from '#state/config/intakes.ts';
import { get } from '#state/store/table.ts';
import { noMemoryFor, refuse, type AdmissionContext, type Admitted } from './context.ts';

/** Returns a function that admits all events of a request, except the new alerts that do not fit. */
export function intakeReservations(): (
  request: IntakeRequest,
  context: AdmissionContext,
) => Admitted {
  /** By intake, the ids of the new alerts that are accepted but not yet folded. */
  const pendingByIntake = new Map<string, Set<string>>();

  return (request, context) => {
    const state = context.state();
    const intake = intakesOf(state).get(request.intake);
    if (intake === undefined) return { command: request, refusal: null };
    const { maxOpen, name } = intake;
    const pending = pendingByIntake.get(name) ?? new Set<string>();
    const hasRow = (id: string): boolean =>
      get(state.intakeAlerts, openAlertKey(name, id)) !== undefined;
    let free = maxOpen - (get(state.intakes, name)?.open ?? 0) - pending.size;
    // An alert that has just been folded is still pending, and must not count twice when capacity is short.
    if (free < request.events.length) free += [...pending].filter(hasRow).length;
    const isFull = context.budget.pressure === 'full';
    const reserved: string[] = [];
    /** The open alerts that earlier events of this request close. */
    const closed = new Set<string>();
    const fits = ({ action, id }: IntakeEvent): boolean => {
      if (action !== 'trigger' && action !== 'close') return true;
      const isOpen = !closed.has(id) && (pending.has(id) || hasRow(id));
      if (action === 'close') {
        if (isOpen) free++;
        closed.add(id);
      } else if (!isOpen) {
        if (isFull || free <= 0) return false;
        free--;
        closed.delete(id);
        if (!pending.has(id)) reserved.push(id);
        pending.add(id);
      }
      return true;
    };
    const events = request.events.filter(fits);
    if (reserved.length > 0) pendingByIntake.set(name, pending);
    const release = (): void => {
      for (const id of reserved) pending.delete(id);
      if (reserved.length > 0 && pending.size === 0) pendingByIntake.delete(name);
    };
    const leftOut = request.events.length - events.length;
    if (leftOut === 0) return { command: request, refusal: null, release };
    const exceeded = `the intake has reached its max_open of ${counted(maxOpen, 'open alert')} (close some alerts, or raise max_open)`;
    const refusal = isFull
      ? refuse(context, 'memory', leftOut, noMemoryFor('alerts'))
      : refuse(context, 'max_open', leftOut, exceeded);
    const command = events.length === 0 ? null : { ...request, events };
    return { command, refusal: { ...refusal, leftOut }, release };
  };
}
