/** The guides quote the sample's incidents, so the sample must tell the same story whenever it is written. */

import path from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { writeSample } from '../../../../src/io/tools/sample/sample.ts';
import { sampled } from '../../../support/thorough.ts';
import { foldWithoutFreezing, inProcess } from '../in-process.ts';
import { scratch } from '../program.ts';

/** Writes the sample at `now`, and returns what the guides quote from it. */
async function storyOfSample(now: string) {
  const folder = path.join(await scratch(), 'sample');
  vi.setSystemTime(now);
  onTestFinished(() => void vi.useRealTimers());
  await writeSample(folder, 1);
  const data = path.join(folder, 'data');
  return { incidents: await listIncidents(data, now), stages: await stagesOfRaidIncident(data) };
}

/** Returns the stages of the incident that docs/guides/history.md follows, each with its duration. */
async function stagesOfRaidIncident(data: string): Promise<readonly string[]> {
  const list = await inProcess('incidents', data, '--from=2d', '--to=1d');
  const [, id = ''] = /RaidDegraded.* (\d{8}-\d{4}-\w+)/.exec(list.stdout) ?? [];
  const { stdout } = await inProcess('report', id, '--data-dir', data);
  const [, table = ''] = /## Where the time went([^#]*)/.exec(stdout) ?? [];
  return [...table.matchAll(/^\| [\d :-]+ \| (.*) \|$/gm)].map(([, stage = '']) => stage);
}

/** Each incident begins with its age in minutes. */
async function listIncidents(data: string, now: string): Promise<readonly string[]> {
  const flags = ['--from=15d', '--limit=1000', '--output=csv'];
  const { stdout } = await inProcess('incidents', data, ...flags);
  const endsAt = new Date(now).setUTCMilliseconds(0);
  const age = (time: string) => String(Math.round((endsAt - Date.parse(time)) / 60_000));
  // An id has a date.
  return stdout
    .replaceAll(/\d{8}-\d{4}-(?=[\da-f]{16})/g, '')
    .split('\n')
    .map((line) => line.replace(/^\d[^,]+/, age));
}

const OTHER_DATES = [
  // A Sunday night, one week after the clocks of Europe went forward. The second is almost over, so a page that
  // takes just over 30 seconds could be shown with 31 seconds.
  '2027-04-04T23:30:31.990Z',
  // The clocks of Europe and of New York go back during the story.
  '2027-11-09T06:29:59.999Z',
  // The clocks of New York went forward on the day before.
  '2027-03-15T13:00:00.000Z',
];

it('has the same incidents, pages and answers on every date', { timeout: 600_000 }, async () => {
  foldWithoutFreezing();
  const { incidents, stages } = await storyOfSample('2027-01-06T15:00:00.000Z');
  // docs/guides/history.md follows this incident.
  expect(stages).toContain('The first page was sent | 30s');
  expect(stages).toContain('raj acknowledged | 21m30s');
  expect(incidents).toContainEqual(expect.stringMatching(/^2016,.*RaidDegraded.*"quin, raj"/));
  // The last two columns say that the incident has 60 alerts, and began in the range.
  expect(incidents).toContainEqual(expect.stringMatching(/^1680,.*HostDown.*rack 7.*,60,false$/));
  expect(incidents).toContainEqual(expect.stringMatching(/^1192,.*payments-backlog.*settlement/));
  for (const date of sampled(OTHER_DATES, 3))
    expect({ date, ...(await storyOfSample(date)) }).toEqual({ date, incidents, stages });
});
