/** Commits the events of one request, in as many commands as their size needs. */

import { proposeInTurn } from '#base/lib/proposals.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import type { Intake, IntakeEvent, IntakeRequest } from '#commands/input/intakes.ts';
import { lengthOfEvent } from '#connectors/intakes/event.ts';
import type { Translation } from '#connectors/intakes/translate.ts';
import { intakesOf, intakeWithKey } from '#state/config/intakes.ts';
import { failureOfProposal, type Failure } from '../body/responses.ts';
import { HTTP_LIMITS } from '../limits.ts';

/**
 * Resolves to null once the events are committed, or else to the failure for the sender.
 *
 * Resolves to `stale` if the attempt relied on an outdated state. The caller should then look up the intake again, and
 * repeat the request. That is safe, because an event that is applied twice pages nobody twice.
 */
export async function commitEvents(
  node: NodeHandle,
  intake: Intake,
  translation: Translation,
  isRepeat: boolean,
): Promise<Failure | 'stale' | null> {
  const proposed = await proposeInTurn(node, commandsOf(intake.name, translation));
  if (proposed === null) return null;
  if (proposed.ok) {
    // The fold ignores the events of a name that no intake has, and the intake may have been renamed or removed since
    // the lookup. If only its key has changed, the events were applied.
    const { state } = node.view();
    const current = intakeWithKey(state, intake.keyHash) ?? intakesOf(state).get(intake.name);
    return current?.name === intake.name ? null : 'stale';
  }
  if (proposed.code !== 'over-limit' || isRepeat || node.isServing())
    return failureOfProposal(proposed);
  // A follower may not have applied the closes that have freed capacity, or the trigger that this event repeats.
  const behind = await node.linearizableRead();
  return behind === null ? 'stale' : failureOfProposal(behind);
}

function* commandsOf(intake: string, { events, format }: Translation): Generator<IntakeRequest> {
  let part: IntakeEvent[] = [];
  let length = 0;
  for (const event of events) {
    const added = lengthOfEvent(event);
    const isFull =
      length + added > HTTP_LIMITS.textPerCommand || part.length === HTTP_LIMITS.alertsPerCommand;
    if (isFull && part.length > 0) {
      yield { kind: 'intake', intake, format, events: part };
      [part, length] = [[], 0];
    }
    part.push(event);
    length += added;
  }
  if (part.length > 0) yield { kind: 'intake', intake, format, events: part };
}
