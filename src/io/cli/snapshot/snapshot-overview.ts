/** The default text of `tocsin snapshot show`: what fires, who has taken it, who is on call, and what is silenced. */

import { alertTitle } from '#base/lib/text/alert-title.ts';
import { numberText } from '#base/lib/text/evaluation-text.ts';
import { localTimeIn } from '#base/lib/time/zone.ts';
import { peopleOnCall } from '#fold/alerting/on-call/schedules/on-call-now.ts';
import { entries, get } from '#state/store/table.ts';
import { TABLES, type State } from '#state/tables.ts';
import type { SectionRows } from '#state/tables/layout.ts';
import { sizesOf } from '#state/tables/snapshot-pages.ts';
import { waitingAlerts } from '#views/sources/registry.ts';
import type { StateNames } from './snapshot-names.ts';
import { sectionLines } from './snapshot-tables.ts';

/** The most rows in a section of the overview. */
const ROWS_MAX = 20;

/** `at` is the time for which schedules and silences are evaluated. `width` is the width of the terminal. */
export function* overviewLines(
  state: State,
  at: number,
  names: StateNames,
  width: number | undefined,
): Generator<string> {
  // oxlint-disable-next-line walks/interruptible -- runs in a command-line tool, where no other work waits
  const firing = [...entries(state.alerts)]
    .filter(([, { resolved }]) => !resolved)
    .sort(([, a], [, b]) => b.startsAt - a.startsAt)
    .map(([key, { startsAt }]) => [
      names.alert(key),
      names.time(startsAt),
      get(state.acks, key)?.author ?? '',
    ]);
  const onCall = (state.config?.command.config.schedules ?? []).map((schedule) => [
    schedule.name,
    peopleOnCall(state, schedule, at, localTimeIn).join(', ') || 'nobody',
  ]);
  // oxlint-disable-next-line walks/interruptible -- runs in a command-line tool, where no other work waits
  const silences = [...entries(state.silences)]
    .filter(([, { endsAt, startsAt }]) => startsAt <= at && at < endsAt)
    .map(([id, { comment, createdBy, endsAt }]) => [
      names.silence(id),
      names.time(endsAt),
      createdBy,
      comment,
    ]);
  const first = (rows: readonly string[][]): SectionRows => ({
    rows: rows.slice(0, ROWS_MAX),
    count: rows.length,
  });
  yield* sectionLines('FIRING ALERTS', ['ALERT', 'SINCE', 'TAKEN-BY'], first(firing), {
    width,
    isAskedFor: true,
    more: '--table alerts,acks lists them',
  });
  // No table has the people on call, so this section is never cut.
  yield* sectionLines(
    'ON CALL',
    ['SCHEDULE', 'PEOPLE'],
    { rows: onCall, count: onCall.length },
    { width },
  );
  yield* sectionLines('ACTIVE SILENCES', ['SILENCE', 'ENDS', 'BY', 'COMMENT'], first(silences), {
    width,
    more: '--table silences lists them',
  });
  yield* sectionLines(
    'PENDING ALERTS',
    ['ALERT', 'SINCE', 'FIRES', 'VALUE'],
    pendingRows(state, names),
    {
      width,
      more: '--table breaches,tracks,instances,labelSets lists them',
    },
  );
  const { columns, print, title } = TABLES.failures.section;
  yield* sectionLines(title, columns, print(state, ROWS_MAX, names), {
    width,
    more: '--table failures lists them',
  });
  const sizes = Object.entries(sizesOf(state)).map(([table, rows]) => `${table} ${rows}`);
  yield* [
    '',
    `rows: ${sizes.join(', ')}`,
    '--table NAME shows one table, and -o wide shows the whole state.',
    '',
  ];
}

/** Returns the first pending or deferred alerts of all kinds of checks and rules, and counts the others. */
function pendingRows(state: State, { time }: StateNames): SectionRows {
  const rows: string[][] = [];
  let count = 0;
  for (const { deferredAt, firesAt, labels, newestValue, since } of waitingAlerts(state)) {
    if (++count > ROWS_MAX) continue;
    const withoutTime = deferredAt === null ? 'after more readings' : 'deferred';
    const fires = firesAt === null ? withoutTime : time(firesAt);
    rows.push([alertTitle(labels, {}), time(since), fires, numberText(newestValue)]);
  }
  return { rows, count };
}
