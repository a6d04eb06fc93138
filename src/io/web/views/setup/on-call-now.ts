/** Asks the server who would be on call with some turns, so that overrides and absences count. */

import type { Warning } from '#service/api/problems.ts';
import type { ListedShift } from '#service/api/schedules.ts';
import { call } from '../../core/request.ts';
import { useAnswer, type Answer } from '../definitions/editor/use-answer.ts';
import type { Cluster } from './cluster.ts';
import { scheduleOf, secondaryTurns, shiftMs, type Turns } from './rotation.ts';
import { takesBackupKey } from './team.ts';

/** The fewest and the most turns for which shifts are asked. Between these limits, everybody's turn is shown. */
const TURNS_MIN = 4;
const TURNS_MAX = 12;

/**
 * Returns the coming shifts that the primary and the secondary schedule would have with these turns, each from the
 * running shift on. A team of one has only the first list. Returns null until the server has answered.
 */
export function useComingShifts(
  turns: Turns,
  names: readonly string[],
  cluster: Cluster,
): readonly (readonly ListedShift[])[] | null {
  const drafts = draftsOf(turns, names);
  const key = drafts.length === 0 ? null : JSON.stringify([drafts, cluster.onCall]);
  const count = Math.min(TURNS_MAX, Math.max(TURNS_MIN, turns.people.length));
  const { isBusy, value } = useAnswer(key, 0, (signal) => {
    const to = new Date(Date.now() + count * shiftMs(turns.shift)).toISOString();
    return Promise.all(
      drafts.map((schedule, i) => {
        const backup = i === 1 && takesBackupKey(names, cluster) && { backedUp: drafts[0] };
        const options = { body: { schedule, to, ...backup }, signal };
        return call('POST /schedule-preview', options);
      }),
    );
  });
  return isBusy ? null : value;
}

/**
 * Asks who in these turns has never opened their invitation, and who would get a shift while they are away, also after the
 * end of the coming shifts.
 */
export function useTurnWarnings(
  turns: Turns,
  names: readonly string[],
): Answer<readonly Warning[]> {
  const drafts = draftsOf(turns, names);
  return useAnswer(JSON.stringify(drafts), 0, async (signal) => {
    const previews = await Promise.all(
      drafts.map((definition) => {
        const body = { kind: 'schedules', name: definition.name, definition } as const;
        return call('POST /on-call-preview', { body, signal });
      }),
    );
    return previews.flatMap((each) => [
      ...(each.invitationParts ?? []),
      ...(each.absenceParts ?? []),
    ]);
  });
}

function draftsOf(turns: Turns, names: readonly string[]) {
  return [turns, secondaryTurns(turns)]
    .slice(0, turns.people.length)
    .map((each, i) => ({ ...scheduleOf(each), name: names[i] ?? '' }));
}
