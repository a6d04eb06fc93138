/** Continues the alerts of expression checks that were firing on the previous shard of a series. */

import type { MovedSeries } from '#commands/input/senders.ts';
import { fingerprint } from '#commands/labels.ts';
import type { Instance, LevelAlert } from '#state/tables/conditions.ts';
import type { Transaction } from '#state/transaction.ts';
import { makePending } from '../../alerting/life-cycle/life-cycle.ts';
import { NEVER, READ_AT } from '../windows/samples.ts';
import { checkWithId, expressionChecksOf } from './compiled-checks.ts';
import { subjectOf } from './instance-rows.ts';
import {
  alertOfLevel,
  fireLevel,
  hasFired,
  labelsOf,
  movedAlert,
  subjectOfSeries,
  withLevel,
  type Subject,
} from './levels.ts';

/**
 * Fires the `moved` alerts on the instances of the series `id`. If an instance has already had a reading, a value or an
 * alert here, it continues only its presumed alerts (see `mayPresume`).
 */
export function continueLevels(tx: Transaction, id: number, moved: MovedSeries['alerts']): void {
  const tracks = tx.rowAt('tracks', id)?.map((track) => {
    const { checkId, instance, samples } = track;
    const isRead = samples[READ_AT] !== NEVER;
    const compiled = checkWithId(expressionChecksOf(tx), checkId);
    if (typeof instance !== 'string') {
      const subject = subjectOfSeries(tx, compiled, id);
      return { ...track, instance: continueMovedAlerts(tx, subject, instance, isRead, moved) };
    }
    const row = tx.get('instances', instance);
    if (row === undefined) return track;
    tx.put(
      'instances',
      instance,
      continueMovedAlerts(tx, subjectOf(compiled, row), row, isRead, moved),
    );
    return track;
  });
  if (tracks !== undefined) tx.setRow('tracks', id, tracks);
}

function continueMovedAlerts<Row extends Instance>(
  tx: Transaction,
  subject: Subject,
  instance: Row,
  isRead: boolean,
  moved: MovedSeries['alerts'],
): Row {
  const { compiled } = subject;
  const isNew = !isRead && !instance.hadValue && instance.alerts.length === 0;
  const candidates = isNew
    ? compiled.check.levels.map((_, level) => movedAlert(tx, compiled, instance, level))
    : (instance.presumed ?? []);
  let { alerts } = instance;
  // Begin with the highest level, so that it inhibits the lower levels as soon as they fire.
  for (const candidate of candidates.toReversed()) {
    const { level } = candidate;
    const own = fingerprint(labelsOf(subject, { level }));
    const value = moved.find((each) => each.fingerprint === own)?.value;
    const before = alerts.find((each) => each.level === level);
    if (value === undefined || (before !== undefined && hasFired(before))) continue;
    const alert: LevelAlert = { ...candidate, phase: 'pending', since: tx.at, value };
    makePending(tx, alertOfLevel(subject, alert), { value, firesAt: tx.at, isTakenOver: true });
    const phase = fireLevel(tx, subject, alert);
    const coolsUntil = phase === 'firing' ? alert.coolsUntil : 0;
    alerts = withLevel(alerts, level, [{ ...alert, phase, coolsUntil }]);
  }
  return { ...instance, alerts };
}
