/** The journal records a push that only refreshes an alert some entries later. That delay is no difference from the log. */

import { expect, it } from 'vitest';
import { DAY_MS } from '../../../../src/io/base/lib/time/durations.ts';
import { verifyJournal } from '../../../../src/io/replay/verify/journal.ts';
import { temporaryFolder } from '../../cli/recording.ts';
import { scenarioWith } from '../incident.ts';
import { recordingOf, writeJournal } from './journals.ts';

/** A script pushes an alert twice before midnight, with an end and without a start. Each push moves the start. */
function logWith(secondEndMs: number): readonly Uint8Array[] {
  const scenario = scenarioWith();
  const midnight = (Math.floor(scenario.now / DAY_MS) + 1) * DAY_MS;
  for (const [beforeMs, endMs] of [
    [2_000, 600_000],
    [1_000, secondEndMs],
  ]) {
    const until = scenario.clock(midnight + endMs);
    scenario.until(midnight - beforeMs).push({ alertname: 'Backup' }, { from: 'unset', until });
  }
  return scenario.until(midnight).reading('servers.a.cpu', 95).log;
}

it('a file may open with an alert whose last push is not recorded yet', async () => {
  const directory = await temporaryFolder();
  const log = logWith(700_000);
  await writeJournal(directory, log);
  expect(await verifyJournal(recordingOf(log, [directory]), true)).toMatchObject({
    files: 2,
    differences: [],
  });
});

it('an alert that differs from the log when a file opens is still found', async () => {
  const directory = await temporaryFolder();
  const log = logWith(700_000);
  await writeJournal(directory, logWith(800_000), { from: log.length });
  expect(await verifyJournal(recordingOf(log, [directory]), true)).toMatchObject({
    differences: [expect.stringContaining('of alerts')],
  });
});
