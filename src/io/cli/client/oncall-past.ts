/** `tocsin oncall who --at TIME` shows who was on call at a past time, also in schedules that were deleted since. */

import { z } from 'zod';
import { EXIT } from '#base/exit.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import { SCHEDULE_OPERATIONS, type OnCallNow } from '#service/api/schedules.ts';
import { unknownName } from '#service/queries/on-call/schedules.ts';
import { isSameList } from '#state/store/collections.ts';
import { ask, type NodeFlags, type NodeResponse } from '../shared/ask-node.ts';
import { withAnswer } from '../shared/node-operations.ts';
import type { TimeFlag } from '../shared/time-flags.ts';
import type { ScheduleZoneFlags } from './people/absences.ts';

const zonesSchema = z.object({
  now: z.string(),
  schedules: z.array(
    z.object({ name: z.string(), location: z.string(), until: z.string().nullable() }),
  ),
});

export async function whoWasOnCall(
  name: string | undefined,
  written: TimeFlag,
  flags: NodeFlags & ScheduleZoneFlags,
): Promise<NodeResponse<readonly OnCallNow[]>> {
  const today = await ask(withAnswer(SCHEDULE_OPERATIONS.onCall, zonesSchema), {}, flags);
  if (!today.ok) return today;
  const { now, schedules } = today.value;
  const zones = schedules.filter((it) => it.name === (name ?? it.name)).map((it) => it.location);
  const instants = (zones.length > 0 ? zones : ['UTC']).map((zone) =>
    written.at(flags.inputZone ?? zone, Date.parse(now)),
  );
  const [at = 0] = instants;
  if (instants.some((each) => each !== at))
    return refused(
      'the schedules have different time zones: name one, or give --at an offset, or add --tz',
    );
  if (at >= Date.parse(now))
    return refused('--at is not in the past: for the future, use `tocsin oncall shifts`');
  const query = { from: timeText(at), to: now };
  const served = await ask(SCHEDULE_OPERATIONS.served, { query, readsHistory: true }, flags);
  if (!served.ok) return served;
  if (served.value.unknown[0]?.startsAt === timeText(at))
    return refused(
      `it is not known who was on call at ${timeText(at)}: the history lacks that time`,
    );
  const all = served.value.schedules.flatMap((each): OnCallNow[] => {
    const [first] = each.shifts;
    if (first?.startsAt !== timeText(at)) return [];
    const { people } = first;
    let until: string | null = first.startsAt;
    for (const shift of each.shifts)
      if (shift.startsAt === until && isSameList(shift.people, people)) until = shift.endsAt;
    const present = schedules.find((it) => it.name === each.name);
    if (until === now && present !== undefined) until = present.until;
    return [{ name: each.name, people, until }];
  });
  const rows = all.filter((each) => each.name === (name ?? each.name));
  if (name !== undefined && rows.length === 0) {
    const known = all.map((each) => each.name);
    return refused(`at ${timeText(at)}: ${unknownName('schedule', name, known)}`);
  }
  return { ok: true, value: rows };
}

function refused(message: string): NodeResponse<never> {
  return { ok: false, exit: EXIT.refused, message };
}
