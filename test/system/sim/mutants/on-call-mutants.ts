/** Bugs of acknowledgements and escalations: one for each of their laws. */

import type { Mutant } from './mutants.ts';

function mutant(name: string, file: string, was: string, becomes: string): Mutant {
  const edit = { file: `src/projections/${file}.ts`, was, becomes };
  return { name, attack: 'on-call', edits: [edit] };
}

export const ON_CALL_MUTANTS: readonly Mutant[] = [
  mutant(
    'only the first tick of a group starts an escalation',
    'decisions/on-call/escalation-plan',
    '!(goesOn || isTick)',
    '!(goesOn || (isTick && group.last === null))',
  ),
  mutant(
    'a tick drops a step that is not delivered yet',
    'decisions/on-call/escalation-verdicts',
    'owedStep(each, key)',
    'null',
  ),
  mutant(
    'a later round skips the step that names a schedule',
    'fold/alerting/on-call/step-targets',
    '{ round: last.round + 1, step: 0 }',
    '{ round: last.round + 1, step: 1 }',
  ),
  mutant(
    'each decision takes a step',
    'decisions/on-call/escalation-plan',
    'if (isStepDue) this.#takeStep();',
    'this.#takeStep();',
  ),
  mutant(
    'a dip ends an escalation',
    'fold/alerting/on-call/pauses',
    'return policy?.resumeWithinMs ?? RESUME_WITHIN_MS_DEFAULT;',
    'return policy?.resumeWithinMs ?? 0 * RESUME_WITHIN_MS_DEFAULT;',
  ),
  mutant(
    'somebody who has gone off call is told of new alerts',
    'fold/alerting/on-call/announced',
    "status !== 'waiting' && isOffCall !== true",
    "status !== 'waiting' || isOffCall === true",
  ),
  mutant(
    'an acknowledgement takes whichever occurrence fires',
    'fold/alerting/on-call/ack-commands',
    'isOccurrenceBefore(alert, command.before)',
    'isOccurrenceBefore(alert, Infinity)',
  ),
  // The seeds from 201 on have `ack_hold`, and the seeds from 301 on also have low urgency.
  {
    ...mutant(
      'a hold lasts twice as long as ack_hold',
      'fold/alerting/on-call/ack-holds',
      'tx.at + policy.ackHoldMs',
      'tx.at + 2 * policy.ackHoldMs',
    ),
    firstSeed: 201,
  },
  {
    ...mutant(
      'a held alert is announced by a page',
      'decisions/on-call/hold-verdicts',
      'notify ? COVERED : STILL_SENDING',
      "notify ? 'new alerts added' : STILL_SENDING",
    ),
    firstSeed: 201,
  },
  {
    ...mutant(
      'a policy of low urgency uses an integration with after',
      'fold/alerting/on-call/urgency',
      'integration.afterMs === undefined && ',
      '',
    ),
    firstSeed: 301,
  },
];
