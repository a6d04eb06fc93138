/** Continues the alerts of expression checks that fired on the former shard of a series. */

import { fingerprint } from '../../commands/labels.ts';
import type { MovedSeries } from '../../commands/senders.ts';
import { makePending } from '../life-cycle/life-cycle.ts';
import { listeningTime } from '../series/gaps.ts';
import type { Instance, LevelAlert } from '../tables/conditions.ts';
import type { Transaction } from '../transaction.ts';
import { checkWithId, expressionChecksOf } from './compiled-checks.ts';
import { alertOfLevel, fireLevel, labelsOf, lowestBits, type Subject } from './levels.ts';
import { subjectOf } from './named-instances.ts';
import { EVALUATION_MARGIN_MS } from './instance-timers.ts';
import { subjectOfSeries } from './tracks.ts';
import { NEVER, READ_AT } from './windows.ts';

/** Changes nothing if the series has had a reading, or if its instance has had a value or has an alert. */
export function continueLevels(tx: Transaction, id: number, moved: MovedSeries['alerts']): void {
  const tracks = tx.rowAt('tracks', id)?.map((track) => {
    const { checkId, instance, samples } = track;
    if (samples[READ_AT] !== NEVER) return track;
    const compiled = checkWithId(expressionChecksOf(tx), checkId);
    if (typeof instance !== 'string') {
      const subject = subjectOfSeries(tx, compiled, id);
      return { ...track, instance: continued(tx, subject, instance, moved) };
    }
    const row = tx.get('instances', instance);
    if (row === undefined) return track;
    tx.put('instances', instance, continued(tx, subjectOf(compiled, row), row, moved));
    return track;
  });
  if (tracks !== undefined) tx.setRow('tracks', id, tracks);
}

function continued<Row extends Instance>(
  tx: Transaction,
  subject: Subject,
  instance: Row,
  moved: MovedSeries['alerts'],
): Row {
  // Other series of the instance have been judged here.
  if (instance.hadValue || instance.alerts.length > 0) return instance;
  const { among, levels } = subject.compiled.check;
  const { longestMs } = subject.compiled.formula;
  const now = listeningTime(tx.facts, tx.at);
  const alerts: LevelAlert[] = [];
  // The highest level first, so that it inhibits the others from their first moment.
  for (let level = levels.length - 1; level >= 0; level--) {
    const own = fingerprint(labelsOf(subject, { level }));
    const value = moved.find((each) => each.fingerprint === own)?.value;
    if (value === undefined) continue;
    const alert: LevelAlert = {
      level,
      phase: 'pending',
      isInBreach: true,
      changedAt: now,
      since: tx.at,
      // Windows that are not full yet would end it falsely.
      coolsUntil: longestMs === 0 ? 0 : now + longestMs + EVALUATION_MARGIN_MS,
      recent: among === null ? 0 : lowestBits(-1, among.readings),
      value,
    };
    makePending(tx, alertOfLevel(subject, alert), { value, firesAt: tx.at, isTakenOver: true });
    const phase = fireLevel(tx, subject, alert);
    alerts.unshift({ ...alert, phase, coolsUntil: phase === 'firing' ? alert.coolsUntil : 0 });
  }
  return { ...instance, alerts };
}
