/** `tocsin oncall away` covers a person for a while, and `tocsin oncall leave` replaces a person for good. */

import { TOCSIN_API } from '../../../api/operation.ts';
import {
  awaySchema,
  leaveSchema,
  type PostedAway,
  type ResultingCalendar,
} from '../../../api/people/absences.ts';
import { onCallSchema, type OnCallAnswer } from '../../../api/schedules.ts';
import { counted } from '../../../lib/text/counted.ts';
import { timeText, timeTextIn } from '../../../lib/time/time-text.ts';
import { askNode, type NodeFlags, type NodeResponse } from '../../shared/ask-node.ts';
import type { Terminals } from '../../shared/command-io.ts';
import { Output } from '../../shared/render-output.ts';
import { listLines, type Column } from '../../shared/render-table.ts';
import type { WrittenTime } from '../oncall-times.ts';

export interface AwayFlags extends NodeFlags {
  readonly cover: string;
  readonly start?: WrittenTime;
  readonly end?: WrittenTime;
  readonly duration?: number;
  readonly author: string;
  readonly comment?: string;
  readonly dryRun?: true;
}

export interface LeaveFlags extends NodeFlags {
  readonly successor: string;
  readonly dryRun?: true;
}

type Lines = NodeResponse<readonly string[]>;

const DRY_RUN = 'This was a dry run, so nothing has changed.';

export async function away(person: string, flags: AwayFlags, io: Terminals): Promise<Lines> {
  const onCall = await askOnCall(flags);
  if (!onCall.ok) return onCall;
  const { schedules } = onCall.value;
  const own = schedules.find(({ people }) => people.includes(person)) ?? schedules[0];
  const [now, zone] = [Date.parse(onCall.value.now), own?.location ?? 'UTC'];
  const { author, comment, cover, dryRun = false, duration = 0 } = flags;
  const from = flags.start?.(zone, now) ?? now;
  const to = flags.end?.(zone, from) ?? from + duration;
  const times = { startsAt: timeText(from), endsAt: timeText(to) };
  const body: PostedAway = { ...times, cover, author, comment, dryRun };
  const path = pathOf(person, 'away');
  const asked = await askNode({ method: 'POST', path, body }, awaySchema, flags);
  if (!asked.ok) return asked;
  const { overrides, warnings } = asked.value;
  await new Output(io.stderr).lines(warnings.map((each) => `warning: ${each}`));
  if (overrides.length === 0)
    return { ok: true, value: [`${person} has no shift in that time, so no override is needed.`] };
  const summary = `${cover} covers for ${person}, with ${counted(overrides.length, 'override')}.`;
  const calendar = calendarLines(asked.value.schedules, onCall.value);
  return { ok: true, value: [...calendar, summary, ...(dryRun ? [DRY_RUN] : [])] };
}

export async function leave(person: string, flags: LeaveFlags, io: Terminals): Promise<Lines> {
  const onCall = await askOnCall(flags);
  if (!onCall.ok) return onCall;
  const { dryRun = false, successor } = flags;
  const [path, body] = [pathOf(person, 'leave'), { successor, dryRun }];
  const asked = await askNode({ method: 'POST', path, body }, leaveSchema, flags);
  if (!asked.ok) return asked;
  const { changed, ended, handedOver, schedules, warnings } = asked.value;
  await new Output(io.stderr).lines(warnings.map((each) => `warning: ${each}`));
  const definitions = changed.map(({ kind, name }) => `${kind}/${name}`).join(', ') || 'none';
  const lines = [
    ...calendarLines(schedules, onCall.value),
    `Deleted: people/${person}`,
    `Changed: ${definitions}`,
    `Taken by ${successor}: ${counted(handedOver.overrides, 'override')}, ${counted(handedOver.pages, 'open page')}`,
    `Ended: ${counted(ended.acknowledgements, 'acknowledgement')}, ${counted(ended.sessions, 'session')}, ${counted(ended.calendarLinks, 'calendar link')}`,
  ];
  return { ok: true, value: dryRun ? [...lines, DRY_RUN] : lines };
}

/** The answer has the node's clock, and the time zone of each schedule. */
function askOnCall(flags: NodeFlags): Promise<NodeResponse<OnCallAnswer>> {
  return askNode({ method: 'GET', path: `${TOCSIN_API}/on-call` }, onCallSchema, flags);
}

function pathOf(person: string, action: string): string {
  return `${TOCSIN_API}/people/${encodeURIComponent(person)}/${action}`;
}

/** Returns a table of the shifts, each in the time zone of its schedule, followed by an empty line. */
function calendarLines(
  calendars: readonly ResultingCalendar[],
  { schedules }: OnCallAnswer,
): readonly string[] {
  const rows = calendars.flatMap(({ name, shifts }) => {
    const zone = schedules.find((each) => each.name === name)?.location ?? 'UTC';
    return shifts.map((shift) => ({ ...shift, name, zone }));
  });
  const local = (time: string, zone: string): string =>
    timeTextIn(Date.parse(time), zone).replace(/\.\d{3}/, '');
  const columns: readonly Column<(typeof rows)[number]>[] = [
    { title: 'SCHEDULE', text: ({ name }) => name },
    { title: 'STARTS', text: ({ startsAt, zone }) => local(startsAt, zone) },
    { title: 'ENDS', text: ({ endsAt, zone }) => local(endsAt, zone) },
    { title: 'PERSON', text: ({ people }) => people.join(', ') },
    { title: 'OVERRIDE', text: ({ override }) => override ?? '' },
  ];
  return rows.length === 0 ? [] : [...listLines('shifts', columns, rows, 'table'), ''];
}
