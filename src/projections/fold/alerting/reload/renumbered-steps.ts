/** Renumbers the steps in escalations, acknowledgements and dips, after an edit has moved the steps of a policy. */

import type { Group } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Ack } from '#state/tables/on-call/acks.ts';
import type { Transaction } from '#state/transaction.ts';
import { updateEscalation } from '../on-call/group-parts.ts';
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
  // A recipe would skip an unchanged row, but the order of writes determines the order of later scans in this entry.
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
  const { owed, told } = group;
  // Only the position of the escalation can be 0. A notification always belongs to a step.
  const numberOf = (step: number): number => Math.max(1, positions[step] ?? step);
  updateEscalation(tx, key, (escalation) => {
    escalation.step = positions[escalation.step] ?? escalation.step;
    for (const reach of escalation.reached) reach.step = numberOf(reach.step);
  });
  // If one of these notifications fails later, its number says whether the current step has failed.
  const unconfirmed = Object.values(told).flatMap((each) => each.unconfirmed?.notifications ?? []);
  for (const id of new Set([...Object.values(owed), ...unconfirmed])) {
    if (tx.get('notifications', id) === undefined) continue;
    tx.update('notifications', id, ({ onCall }) => {
      if (onCall?.step !== undefined) onCall.step = numberOf(onCall.step);
    });
  }
}
