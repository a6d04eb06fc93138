/** The newest readings of several series, read from the end of a real log. */

import { describe, expect, it, onTestFinished } from 'vitest';
import { RecentReader } from '../../../src/io/replay/readings/recent.ts';
import { limitedTo, openRecording } from '../../../src/io/replay/recording/recording.ts';
import { Scenario } from '../../support/scenario.ts';
import { record, temporaryFolder } from '../cli/recording.ts';

describe('recent readings', () => {
  it('leave out the readings of a series that had the same id a moment ago', async () => {
    const scenario = new Scenario()
      .reading('gone', 1)
      .reading('gone', 2)
      .at('1:00')
      .forgets('gone');
    scenario.at('2:00').reading('new', 3).at('3:00').reading('new', 4);
    const folder = await temporaryFolder();
    await record(folder, { batches: scenario.log });
    const opened = await openRecording(folder);
    if (!opened.ok) throw new Error(opened.message);
    onTestFinished(() => opened.recording.close());
    const query = { series: [{ name: 'new', id: 0, generation: 1 }] };
    const present = { appliedIndex: scenario.log.length, now: scenario.now };
    const found = await new RecentReader().read(opened.recording, query, present, () => undefined);
    expect(found[0]?.values).toEqual([3, 4]);
  });

  it('have the last hour and an older last value, over several segments and a second query', async () => {
    const scenario = new Scenario()
      .reading('rare', 7)
      .reading('earlier', 1)
      .reading('earlier', 2)
      .at('1:30:00')
      .reading('busy', 1);
    scenario.at('1:40:00').reading('busy', 2).reading('busy', 3);
    const first = { appliedIndex: scenario.log.length, now: scenario.now };
    scenario.at('2:35:00').reading('busy', 4);
    const folder = await temporaryFolder();
    await record(folder, { batches: scenario.log, snapshotsAt: [2, 3, 4], segmentBytesMax: 128 });
    const opened = await openRecording(folder);
    if (!opened.ok) throw new Error(opened.message);
    onTestFinished(() => opened.recording.close());
    expect(opened.recording.segments.length).toBeGreaterThan(1);
    const wanted = ['rare', 'successor', 'busy'].map((name, id) => ({
      name,
      id,
      generation: id === 1 ? 1 : 0,
    }));
    const recent = new RecentReader();
    const read = async (present: typeof first) => {
      const recording = limitedTo(opened.recording, present.appliedIndex);
      const query = { series: wanted };
      const found = await recent.read(recording, query, present, () => undefined);
      return found.map(({ last, values }) => [last?.value, values]);
    };
    expect(await read(first)).toEqual([
      [7, []],
      [undefined, []],
      [3, [1, 3]],
    ]);
    const later = await read({ appliedIndex: scenario.log.length, now: scenario.now });
    expect(later).toEqual([
      [7, []],
      [undefined, []],
      [4, [3, 4]],
    ]);
  });
});
