/**
 * The command `forgetSeries` removes series that have had no reading for `series_expiry`, or that a person wants
 * forgotten.
 *
 * The leader finds expired series and appends the command, so that all members free the same ids at the same entry. A
 * member that receives a person's request appends the command with the field `byHand`.
 */

import { actorSchema } from '../actor.ts';
import { LIMITS } from '../limits.ts';
import {
  MalformedCommand,
  omittable,
  optional,
  record,
  text,
  time,
  type Schema,
  type TypeOf,
} from '../schema.ts';
import { bytesOf, column, seriesGeneration } from './observe.ts';

const byHandSchema = record({
  /** What the person asked to forget: a pattern, or words that name an alert. It is only shown. */
  subject: text(LIMITS.auditText),
  /** The generation in which the ids were looked up. An id that has been freed since then is skipped. */
  generation: seriesGeneration,
  /** The person's name as the client gave it. */
  author: text(LIMITS.name),
  actor: optional(actorSchema),
});

const byHandField = omittable(byHandSchema);

export type ByHand = TypeOf<typeof byHandSchema>;

/** The person who has forgotten series. */
export type ForgottenBy = Pick<ByHand, 'actor' | 'author'>;

export interface ForgetSeries {
  readonly kind: 'forgetSeries';
  readonly ids: Int32Array;
  /** The leader had seen all readings up to this log time. A series is not removed if a breach of it began later. */
  readonly knownUntil: number;
  /** Present if a person forgets the series. They are then removed even if they still report. */
  readonly byHand?: ByHand | undefined;
}

export const forgetSeriesSchema: Schema<ForgetSeries> = {
  encode: ({ byHand, ids, knownUntil }, where) => {
    checkIds(ids, where);
    return [
      bytesOf(ids),
      time.encode(knownUntil, `${where}.knownUntil`),
      byHandField.encode(byHand, `${where}.byHand`),
    ];
  },
  decode: (wire, where) => {
    if (!Array.isArray(wire) || wire.length !== 3) {
      throw new MalformedCommand(where, 'is not a list of 3 fields');
    }
    const ids = new Int32Array(column(wire[0], 4, `${where}.ids`));
    checkIds(ids, where);
    const knownUntil = time.decode(wire[1], `${where}.knownUntil`);
    const byHand = byHandField.decode(wire[2], `${where}.byHand`);
    return { kind: 'forgetSeries', ids, knownUntil, ...(byHand && { byHand }) };
  },
};

function checkIds(ids: Int32Array, where: string): void {
  if (ids.length > LIMITS.forgottenPerCommand) {
    throw new MalformedCommand(where, `has over ${LIMITS.forgottenPerCommand} ids`);
  }
  const at = ids.findIndex((id) => id < 0);
  if (at >= 0) throw new MalformedCommand(`${where}.ids[${at}]`, 'is not the id of a series');
}
