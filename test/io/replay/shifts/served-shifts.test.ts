/** Shifts as they were served, from the log and from a journal that is whole, thin or incomplete. */

import { rm } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { ABSENCES } from '../../../../src/commands/on-call/overrides.ts';
import { rewrite } from '../../../../src/io/daemon/app/journal/folder.ts';
import { rebuild } from '../../../../src/io/daemon/app/journal/rebuild.ts';
import { listJournal } from '../../../../src/io/replay/journal/files.ts';
import { openRecording, type Recording } from '../../../../src/io/replay/recording/recording.ts';
import {
  servedShifts,
  type ServedQuestion,
} from '../../../../src/io/replay/shifts/served-shifts.ts';
import { override } from '../../../support/schedules.ts';
import { record, temporaryFolder } from '../../cli/recording.ts';
import { scenarioWith } from '../incident.ts';
import { recordingOf } from '../journal/journals.ts';

/** Parses a day of January 2026 with its hour, such as `05T09`. */
const at = (text: string): number => Date.parse(`2026-01-${text}:00Z`);
const short = (ms: number): string => new Date(ms).toISOString().slice(8, 13);

function file({ ana = 'ana', hours = '00:00', second = 'ben', name = 'primary' } = {}): string {
  const person = (who: string, phone: string) =>
    `{name: ${who}, webhook_configs: [{url: 'http://127.0.0.1:1/${phone}'}]}`;
  return `
route: {receiver: team}
receivers: [{name: team}]
people: [${person(ana, 'ana')}, ${person(second, second)}]
time_intervals: [{name: staffed, time_intervals: [{times: [{start_time: '${hours}', end_time: '24:00'}]}]}]
schedules:
  - name: ${name}
    rotations: [{people: [${ana}, ${second}], start: 2026-01-05T00:00, shift: 1d, active_time_intervals: [staffed]}]
`;
}

const scenario = scenarioWith(file());
const reload = (when: string, source: string): void => {
  const { command } = scenarioWith(source).state.config!;
  scenario.until(at(when)).append({ ...command, kind: 'config' });
};
const renamed = { ana: 'anna', name: 'first' };
// The override is backdated by two hours, and cancelled six hours before its end.
scenario.until(at('05T10')).append(override('o', 'ben', at('05T08'), at('05T18')));
scenario.until(at('05T12')).append({ kind: 'cancelOverride', schedule: 'primary', id: 'o' });
reload('06T12', file({ second: 'cy' }));
reload('07T12', file({ second: 'cy', ...renamed }));
reload('08T03', file({ second: 'cy', hours: '09:00', ...renamed }));
const BEFORE_DELETION = scenario.until(at('09T01')).push({ alertname: 'Disk' }).log.length;
reload('09T12', file({ second: 'cy', ...renamed }).replace(/schedules:[^]*/, ''));
scenario.until(at('10T00')).push({ alertname: 'Disk' });

const SERVED = [
  'first 05T00 05T10 anna',
  'first 05T10 05T12 ben',
  'first 05T12 06T00 anna',
  'first 06T00 06T12 ben',
  'first 06T12 07T00 cy',
  'first 07T00 08T00 anna',
  'first 08T00 08T03 cy',
  'first 08T03 08T09 ',
  'first 08T09 09T00 cy',
  'first 09T00 09T09 ',
  'first 09T09 09T12 anna',
];

async function linesOf(
  recording: Recording,
  from: string,
  to: string,
  more: Partial<ServedQuestion> = {},
): Promise<string[]> {
  const question = { from: at(from), to: at(to), onProgress: () => undefined, ...more };
  const served = await servedShifts(recording, question);
  if (!served.ok) throw new Error(served.message);
  return [
    ...served.value.schedules.flatMap(({ name, shifts }) =>
      shifts.map((it) => `${name} ${short(it.startsAt)} ${short(it.endsAt)} ${it.people.join()}`),
    ),
    ...served.value.unknown.map((it) => `unknown ${short(it.from)} ${short(it.to)}`),
  ];
}

/** Writes a data directory whose log has only the last day. */
async function site() {
  const directory = await temporaryFolder();
  const options = { batches: scenario.log, snapshotsAt: [BEFORE_DELETION], segmentBytesMax: 100 };
  const log = await record(directory, options);
  const order = { dataDirectory: directory, clusterId: 'cluster', dayBytesMax: Infinity };
  await rebuild({ ...order, from: 1, fromAt: 0, to: scenario.log.length }, () => undefined);
  await log.prune(BEFORE_DELETION);
  const { files } = await listJournal([directory]);
  const lines = async (from: string, to: string, more?: Partial<ServedQuestion>) => {
    const opened = await openRecording(directory);
    if (!opened.ok) throw new Error(opened.message);
    return linesOf(opened.recording, from, to, more).finally(() => opened.recording.close());
  };
  return { files, lines };
}

describe('after an override, a successor, renames, an edited interval and a deletion', () => {
  it('the log gives the shifts as they were served', async () => {
    expect(await linesOf(recordingOf(scenario.log), '05T00', '10T00')).toEqual(SERVED);
  });

  it('the journal gives the same shifts, also if its files are thin', async () => {
    const { files, lines } = await site();
    expect(await lines('05T00', '10T00')).toEqual(SERVED);

    for (const each of files) await rewrite(each, 'pages');
    expect(await lines('05T00', '10T00')).toEqual(SERVED);
  });

  it('a period without an entry has its shifts, under the latest names', async () => {
    const { lines } = await site();
    expect(await lines('05T14', '05T16', { schedule: 'first' })).toEqual([
      'first 05T14 05T16 anna',
    ]);
    expect(await lines('05T14', '05T16', { schedule: 'primary' })).toEqual([]);
  });

  it('a missing file is unknown time, and the time around it is known', async () => {
    const { files, lines } = await site();
    await rm(files.find(({ day }) => day === '2026-01-06')!.path);

    expect(await lines('05T00', '10T00')).toEqual([
      ...SERVED.slice(0, 2),
      ...SERVED.slice(4),
      'unknown 05T12 06T12',
    ]);
  });

  it('the time before the cluster and after its last entry is unknown, unless the node runs', async () => {
    const { lines } = await site();
    expect(await lines('04T00', '05T01')).toEqual([
      'first 05T00 05T01 anna',
      'unknown 04T00 05T00',
    ]);
    expect(await lines('02T00', '03T00')).toEqual(['unknown 02T00 03T00']);
    expect(await lines('09T12', '11T00')).toEqual(['unknown 10T00 11T00']);
    expect(await lines('10T06', '11T00', { now: at('12T00') })).toEqual([]);
  });
});

it('keeps the shifts that a cover has served after the absence is ended', async () => {
  const absence = { person: 'ana', startsAt: at('05T10'), endsAt: at('05T18') };
  const away = { ...override('a', 'ben', absence.startsAt, absence.endsAt), absence };
  const own = scenarioWith(file())
    .until(at('05T09'))
    .append({ ...away, schedule: ABSENCES });
  own.until(at('05T12')).append({ kind: 'cancelOverride', schedule: ABSENCES, id: 'a' });
  const directory = await temporaryFolder();
  await record(directory, { batches: own.until(at('05T20')).push({ alertname: 'Disk' }).log });
  const opened = await openRecording(directory);
  if (!opened.ok) throw new Error(opened.message);
  const lines = linesOf(opened.recording, '05T09', '05T19').finally(() => opened.recording.close());
  expect(await lines).toEqual([
    'primary 05T09 05T10 ana',
    'primary 05T10 05T12 ben',
    'primary 05T12 05T19 ana',
  ]);
});
