/** The guides quote the sample's incidents, so the sample must tell the same story whenever it is written. */

import path from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { writeSample } from '../../../../src/io/tools/sample/sample.ts';
import { sampled } from '../../../support/thorough.ts';
import { foldWithoutFreezing, inProcess } from '../in-process.ts';
import { scratch } from '../program.ts';

/** Writes the sample at `now`, and lists its incidents. Each incident begins with its age in minutes. */
async function incidentsOfSample(now: string): Promise<readonly string[]> {
  const folder = path.join(await scratch(), 'sample');
  vi.setSystemTime(now);
  onTestFinished(() => void vi.useRealTimers());
  await writeSample(folder, 1);
  const flags = ['--from=15d', '--limit=1000', '--output=csv'];
  const { stdout } = await inProcess('incidents', path.join(folder, 'data'), ...flags);
  const age = (time: string) => String(Math.round((Date.parse(now) - Date.parse(time)) / 60_000));
  // An id has a date. The page that adds a responder has an id as a label, so its fingerprint depends on the date too.
  return stdout
    .replaceAll(/\d{8}-\d{4}-(?=[\da-f]{16})/g, '')
    .replaceAll(/.*,Page from .*/g, (line) => line.replaceAll(/\b[\da-f]{16}\b/g, ''))
    .split('\n')
    .map((line) => line.replace(/^\d[^,]+/, age));
}

const OTHER_DATES = [
  // A Sunday night, one week after the clocks of Europe went forward.
  '2027-04-04T23:30:31.250Z',
  // The clocks of Europe and of New York go back during the story.
  '2027-11-09T06:29:59.999Z',
  // The clocks of New York went forward on the day before.
  '2027-03-15T13:00:00.000Z',
];

it('has the same incidents, pages and answers on every date', { timeout: 600_000 }, async () => {
  foldWithoutFreezing();
  const incidents = await incidentsOfSample('2027-01-06T15:00:00.000Z');
  // docs/guides/history.md follows this incident.
  expect(incidents).toContainEqual(expect.stringMatching(/^2016,.*RaidDegraded.*"quin, raj"/));
  expect(incidents.filter((line) => /^1680,.*HostDown.*rack 7/.test(line))).toHaveLength(60);
  expect(incidents).toContainEqual(expect.stringMatching(/^1192,.*payments-backlog.*settlement/));
  for (const date of sampled(OTHER_DATES, 3))
    expect({ date, incidents: await incidentsOfSample(date) }).toEqual({ date, incidents });
});
