/** Alerts that flap all day must not push the incidents of earlier days out of the journal. */

import { expect, it } from 'vitest';
import { applyRetention, bytesOf } from '../../../../src/io/daemon/app/journal/retention.ts';
import { listJournal } from '../../../../src/io/replay/journal/files.ts';
import { verifyJournal } from '../../../../src/io/replay/verify/journal.ts';
import { journalEvents } from '../../../support/journal-files.ts';
import { temporaryFolder } from '../../cli/recording.ts';
import { scenarioWith, FILE } from '../incident.ts';
import { recordingOf, writeJournal } from './journals.ts';

const FLAPPING_SERIES = 300;

/** Two days with one incident each, and a day on which many series flap. Random names make the firings large. */
const SCENARIO = scenarioWith(
  FILE.replace(/\{name: HighCpu.*/, "{name: HighCpu, series: 'servers.*.cpu', above: 90}"),
);
for (const day of [0, 1])
  SCENARIO.reading(`servers.day${day}.cpu`, 95)
    .wait('4m')
    .reading(`servers.day${day}.cpu`, 20)
    .wait('1d');
const FIRST_FLAP = SCENARIO.log.length + 1;
for (let round = 0; round < 3; round++) {
  const names = Array.from({ length: FLAPPING_SERIES }, () => `servers.${crypto.randomUUID()}.cpu`);
  for (const value of [95, 20]) SCENARIO.points(names.map((name) => [name, value])).wait('1s');
}

async function firingsIn(directory: string): Promise<readonly string[]> {
  return (await journalEvents(directory)).filter((line) => line.includes(' events.firing '));
}

it("beyond a day's allowance, firings are not recorded, and the file does not claim its incidents", async () => {
  const directory = await temporaryFolder();
  await writeJournal(directory, SCENARIO.log, { to: FIRST_FLAP });
  await writeJournal(directory, SCENARIO.log, { from: FIRST_FLAP + 1, dayBytesMax: 10_000 });

  const last = (await listJournal([directory])).files.at(-1);
  expect([last?.detail, last?.hasIncidents]).toEqual(['pages', undefined]);
  expect(await firingsIn(directory)).toHaveLength(2 + FLAPPING_SERIES);
  expect(await verifyJournal(recordingOf(SCENARIO.log, [directory]), true)).toMatchObject({
    differences: [],
  });
});

it('retention drops the firings of an oversized day before it deletes a day, and ordinary days keep theirs', async () => {
  const directory = await temporaryFolder();
  await writeJournal(directory, SCENARIO.log);
  const { files } = await listJournal([directory]);

  const retained = await applyRetention(files, {
    expiredAt: 0,
    bytesMax: 2 * bytesOf(files.slice(0, 2)),
  });

  expect(retained).toMatchObject({ deletedIndex: 0, lostUntilAt: files.at(-1)?.reach.at });
  expect(retained.files.map(({ hasIncidents }) => hasIncidents)).toEqual([true, true, undefined]);
  expect(await firingsIn(directory)).toEqual([
    expect.stringContaining('servers.day0.cpu'),
    expect.stringContaining('servers.day1.cpu'),
  ]);
  expect(await verifyJournal(recordingOf(SCENARIO.log, [directory]), true)).toMatchObject({
    differences: [],
  });
});
