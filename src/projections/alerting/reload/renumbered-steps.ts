/** Renumbers the steps in escalations, acknowledgements and dips, after an edit has moved the steps of a policy. */

import type { Group } from '../../state/state.ts';
import type { Interruptible } from '../../state/store/interruptible.ts';
import type { Ack } from '../../state/tables/on-call/acks.ts';
import type { Transaction } from '../../state/transaction.ts';
import type { Pairing } from './pairing.ts';
import type { StepPositions } from './step-positions.ts';

/** Call this before the policies are renamed. The time of each next step stays the same. */
export function* renumberSteps(tx: Transaction, { steps }: Pairing): Interruptible<void> {
  if (steps.size === 0) return;
  for (const row of tx.walk('groups')) {
    yield;
    const positions = steps.get(row?.[1].escalation?.name ?? '');
    if (row !== undefined && positions !== undefined) renumberGroup(tx, positions, ...row);
  }
  const renumbered = <Row extends Pick<Ack, 'lastSteps'>>(row: Row): Row => {
    const lastSteps = row.lastSteps?.map((last) => ({
      ...last,
      step: steps.get(last.name)?.[last.step] ?? last.step,
    }));
    return { ...row, ...(lastSteps && { lastSteps }) };
  };
  for (const [fingerprint, ack] of tx.entries('acks')) {
    yield;
    if (ack.lastSteps !== undefined) tx.put('acks', fingerprint, renumbered(ack));
  }
  for (const [fingerprint, alert] of yield* tx.selected('alerts', ({ dip }) => dip !== undefined)) {
    yield;
    if (alert.dip === undefined) continue;
    const { handBack, suspended } = alert.dip;
    const dip = {
      ...alert.dip,
      ...(handBack && { handBack: renumbered(handBack) }),
      ...(suspended && { suspended: { ...suspended, ack: renumbered(suspended.ack) } }),
    };
    tx.put('alerts', fingerprint, { ...alert, dip });
  }
}

function renumberGroup(tx: Transaction, positions: StepPositions, key: string, group: Group): void {
  const { escalation: before, owed, told } = group;
  if (before === undefined) return;
  // Only the position of the escalation can be 0. A notification always belongs to a step.
  const numberOf = (step: number): number => Math.max(1, positions[step] ?? step);
  const escalation = {
    ...before,
    step: positions[before.step] ?? before.step,
    reached: before.reached.map((reach) => ({ ...reach, step: numberOf(reach.step) })),
    // Changing `index` makes the fold ignore any decision that still uses the old numbers.
    index: tx.index,
  };
  tx.put('groups', key, { ...group, escalation });
  // If one of these notifications fails later, its number says whether the current step has failed.
  const unconfirmed = Object.values(told).flatMap((each) => each.unconfirmed?.notifications ?? []);
  for (const id of new Set([...Object.values(owed), ...unconfirmed])) {
    const row = tx.get('notifications', id);
    if (row?.onCall?.step === undefined) continue;
    tx.put('notifications', id, {
      ...row,
      onCall: { ...row.onCall, step: numberOf(row.onCall.step) },
    });
  }
}
