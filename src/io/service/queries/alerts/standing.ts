/**
 * Says how an alert stands: whether it is open, held, acknowledged, muted or over. The lists, the pages behind links and the
 * messages with buttons all ask here, so that they agree on each alert.
 */

import { Suppressions } from '#decisions/suppressors/suppressions.ts';
import type { StateAtTime } from '#decisions/suppressors/suppressor.ts';
import type { Silence } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { existing, get } from '#state/store/table.ts';
import type { Ack } from '#state/tables/on-call/acks.ts';
import { causesOf, isFiring } from '#views/views.ts';
import { STANDING_KINDS, type StandingAnswer } from '../../api/standing.ts';
import { ackInForce, ackJson } from '../on-call/acks.ts';

export interface Standing extends Omit<StandingAnswer, 'ack'> {
  /** Completes words such as `held by`: the name of a person, or `another alert`. Empty if the alert is open or over. */
  readonly by: string;
  readonly ack?: Ack;
  /** An active silence of the alert. It is also present if the alert is acknowledged or held. */
  readonly silence?: Silence;
}

export const OPEN: Standing = { kind: 'open', by: '' };
const OVER: Standing = { kind: 'over', by: '' };

/**
 * Returns how an alert stands. An acknowledgement or a hold decides the kind, even if the alert is muted too. In a walk over
 * many alerts, call `suppressions.lookInto` first.
 */
export function standingOf(
  { now, state }: StateAtTime,
  suppressions: Suppressions,
  fingerprint: string,
): Standing {
  const alert = get(state.alerts, fingerprint);
  if (alert === undefined || !isFiring(alert, now)) return OVER;
  const causes = causesOf(state, fingerprint, alert, suppressions);
  const silenceId = causes.find(({ kind }) => kind === 'silence')?.subject;
  let unanswered = OPEN;
  if (silenceId !== undefined) {
    const silence = existing(state.silences, silenceId);
    unanswered = { kind: 'silenced', muting: 'silenced', by: silence.createdBy, silence };
  } else if (causes.some(({ kind }) => kind === 'inhibition')) {
    unanswered = { kind: 'inhibited', muting: 'inhibited', by: 'another alert' };
  } else if (causes.length > 0) {
    unanswered = { kind: 'muted', muting: 'muted', by: 'a time interval' };
  }
  const ack = ackInForce(state, now, fingerprint);
  if (ack === undefined) return unanswered;
  return { ...unanswered, kind: ack.isHeld ? 'held' : 'acknowledged', by: ack.author, ack };
}

/** Returns how each of these alerts stands, by fingerprint and in the given order. */
export function* standingsOf(
  at: StateAtTime,
  fingerprints: readonly string[],
): Interruptible<ReadonlyMap<string, Standing>> {
  const suppressions = yield* Suppressions.at(at);
  const standings = new Map<string, Standing>();
  for (const fingerprint of fingerprints) {
    yield* suppressions.lookInto(get(at.state.alerts, fingerprint)?.labels ?? []);
    standings.set(fingerprint, standingOf(at, suppressions, fingerprint));
    yield;
  }
  return standings;
}

/** Returns the standings of the one kind that needs attention most. */
export function mostUrgent(standings: readonly Standing[]): readonly Standing[] {
  const byKind = Map.groupBy(standings, ({ kind }) => kind);
  return STANDING_KINDS.map((kind) => byKind.get(kind)).find((some) => some !== undefined) ?? [];
}

export function standingJson({ ack, kind, muting }: Standing): StandingAnswer {
  return { kind, muting, ack: ack && ackJson(ack) };
}
