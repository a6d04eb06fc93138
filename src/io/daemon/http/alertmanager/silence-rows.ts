/** Lists silences in the format of API v2, in the same order as Alertmanager. */

import { alertmanagerTime } from '#base/lib/time/alertmanager-times.ts';
import type { Matcher } from '#commands/matchers.ts';
import { silenceStatus, type SilenceStatus } from '#fold/alerting/muting/silences.ts';
import type { SilenceAnswer } from '#service/api/alertmanager.ts';
import type { Silence, State } from '#state/state.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import { entries } from '#state/store/table.ts';
import { labelsObject } from '#views/views.ts';

export interface SilenceQuery {
  /** Selects silences that contain every one of these matchers exactly. */
  readonly matchers: readonly Matcher[];
  readonly shows: Readonly<Record<SilenceStatus, boolean>>;
}

export function* silenceRows(
  state: State,
  now: number,
  query: SilenceQuery,
): Generator<SilenceAnswer | void> {
  const isWanted = (silence: Silence): boolean =>
    query.shows[silenceStatus(silence, now)] &&
    query.matchers.every((matcher) => contains(silence, matcher));
  for (const [id, silence] of yield* silencesInOrder(state, now, isWanted)) {
    yield silenceJson(id, silence, now);
  }
}

/**
 * Returns the wanted silences in Alertmanager's order: active silences by their end, then pending silences by their
 * start, then expired silences, most recent first.
 */
export function* silencesInOrder(
  state: State,
  now: number,
  isWanted: (silence: Silence) => boolean,
): Interruptible<readonly (readonly [id: string, silence: Silence])[]> {
  const wanted: (readonly [id: string, silence: Silence])[] = [];
  for (const entry of entries(state.silences)) {
    yield;
    if (isWanted(entry[1])) wanted.push(entry);
  }
  return yield* sortInterruptibly(wanted, ([, a], [, b]) => byUse(a, b, now));
}

export function silenceJson(id: string, silence: Silence, now: number): SilenceAnswer {
  const { annotations, matchers, comment, createdBy, user } = silence;
  return {
    id,
    status: { state: silenceStatus(silence, now) },
    updatedAt: alertmanagerTime(silence.updatedAt),
    ...(annotations.length === 0 ? {} : { annotations: labelsObject(annotations) }),
    comment,
    createdBy,
    ...(user !== undefined && { user }),
    endsAt: alertmanagerTime(silence.endsAt),
    matchers: matchers.map(matcherJson),
    startsAt: alertmanagerTime(silence.startsAt),
  };
}

export function matcherJson({ name, op, value }: Matcher): SilenceAnswer['matchers'][number] {
  return { isEqual: !op.startsWith('!'), isRegex: op.endsWith('~'), name, value };
}

function contains({ matchers }: Silence, { name, op, value }: Matcher): boolean {
  return matchers.some((own) => own.name === name && own.op === op && own.value === value);
}

const ORDER: readonly SilenceStatus[] = ['active', 'pending', 'expired'];

function byUse(a: Silence, b: Silence, now: number): number {
  const status = silenceStatus(a, now);
  const byStatus = ORDER.indexOf(status) - ORDER.indexOf(silenceStatus(b, now));
  if (byStatus !== 0) return byStatus;
  switch (status) {
    case 'active':
      return a.endsAt - b.endsAt;
    case 'pending':
      return a.startsAt - b.startsAt;
    case 'expired':
      return b.endsAt - a.endsAt;
  }
}
