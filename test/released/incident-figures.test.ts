/** By default, the JSON and the CSV of `incidents` and `review` have every field and figure that the real release 0.6.0 prints. */

import { expect, it } from 'vitest';
import { recorded } from '../io/replay/incident.ts';
import { StormyDays } from '../io/replay/review/storms.ts';
import { inProcess } from '../system/blackbox/in-process.ts';
import { command } from '../system/blackbox/program.ts';
import { releasedBuild, RELEASES } from './builds.ts';

it('lists and counts firings as 0.6.0 does', { timeout: 300_000 }, async ({ skip }) => {
  const main = await releasedBuild('9b162487b', skip);
  const { ledger, scenario } = new StormyDays(1, 12, RELEASES['9b162487b'].reducers);
  // The range begins in the middle of a storm.
  const from = new Date(ledger[1]!.acknowledged!.at).toISOString();
  const directory = await recorded(scenario);
  const outputs = async (tool: string, ...flags: readonly string[]) => {
    const args = [tool, directory, '--from', from, ...flags];
    const theirs = (await command(process.execPath, main, ...args)).stdout;
    expect(theirs.trim()).toContain('\n');
    return { theirs, ours: (await inProcess(...args)).stdout };
  };

  for (const tool of ['incidents', 'review']) {
    const { ours, theirs } = await outputs(tool, '-o', 'json');
    const isAdded = (key: string): boolean => key === 'incidentId' || key === 'availability';
    const kept: unknown = JSON.parse(ours, (key, value) => (isAdded(key) ? undefined : value));
    expect(kept).toEqual(JSON.parse(theirs));
  }
  const list = await outputs('incidents', '-o', 'csv');
  expect(list.ours.replaceAll(/,(?:incident_id|[\da-f-]{30})$/gm, '')).toBe(list.theirs);
  for (const [tool = '', ...flags] of [
    ['incidents', '-o', 'wide'],
    ['review', '--table', 'summary', '-o', 'csv'],
    ['review', '--table', 'alerts', '-o', 'csv'],
  ]) {
    const { ours, theirs } = await outputs(tool, ...flags);
    expect(ours).toBe(theirs);
  }
});
