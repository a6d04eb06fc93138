/**
 * The command `forgetSeries` removes series that have had no reading for `series_expiry`.
 *
 * The leader finds these series and appends the command, so that all members free the same ids at the same entry.
 */

import { LIMITS } from '../limits.ts';
import { bytesOf, column } from './observe.ts';
import { MalformedCommand, time, type Schema } from '../schema.ts';

export interface ForgetSeries {
  readonly kind: 'forgetSeries';
  readonly ids: Int32Array;
  /** The leader had seen all readings up to this log time. A series is not removed if a breach of it began later. */
  readonly knownUntil: number;
}

export const forgetSeriesSchema: Schema<ForgetSeries> = {
  encode: ({ ids, knownUntil }, where) => {
    checkIds(ids, where);
    return [bytesOf(ids), time.encode(knownUntil, `${where}.knownUntil`)];
  },
  decode: (wire, where) => {
    if (!Array.isArray(wire) || wire.length !== 2) {
      throw new MalformedCommand(where, 'is not a list of 2 fields');
    }
    const ids = new Int32Array(column(wire[0], 4, `${where}.ids`));
    checkIds(ids, where);
    return { kind: 'forgetSeries', ids, knownUntil: time.decode(wire[1], `${where}.knownUntil`) };
  },
};

function checkIds(ids: Int32Array, where: string): void {
  if (ids.length > LIMITS.forgottenPerCommand) {
    throw new MalformedCommand(where, `has over ${LIMITS.forgottenPerCommand} ids`);
  }
  const at = ids.findIndex((id) => id < 0);
  if (at >= 0) throw new MalformedCommand(`${where}.ids[${at}]`, 'is not the id of a series');
}
