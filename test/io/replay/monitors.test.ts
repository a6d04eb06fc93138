/** Pollers and the results of polls in the tools that read a log. */

import path from 'node:path';
import { expect, test } from 'vitest';
import { exportCommand } from '../../../src/io/cli/history/export.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { snapshotCommand } from '../../../src/io/cli/snapshot/snapshot.ts';
import { Scenario } from '../../support/scenario.ts';
import { temporaryFolder } from '../cli/recording.ts';
import { BASE, configOf } from '../config/reading.ts';
import { ask, recorded } from './incident.ts';

test.for([[], ['--from', '2026-01-05T00:30:00Z']])(
  'a replay shows a failing monitor, and a redacted export %j none of its names',
  async (range) => {
    const monitors = "[{name: private-db, poll_from: any, tcp: {address: 'private:1'}}]";
    const scenario = new Scenario({ config: configOf(`${BASE}monitors: ${monitors}`) });
    for (const [i, node] of ['private-a', 'private-b'].entries()) {
      const results = [{ monitor: 'private-db', part: '', problem: `private problem ${i}` }];
      scenario.wait('20m').append({ kind: 'pollers', voters: [node], learners: [] });
      scenario.append({ kind: 'polls', node, results });
    }
    const folder = await recorded(scenario);
    const { text } = await ask(replayCommand, folder);
    expect(text).toContain('monitors run on private-a');
    expect(text).toContain('fails on private-b: private problem 1');

    const out = path.join(await temporaryFolder(), 'out');
    const exported = await ask(exportCommand, folder, '--out', out, '--redact', ...range);
    expect(exported).toMatchObject({ code: 0 });
    const replayed = await ask(replayCommand, out, '-o', 'json');
    const state = await ask(snapshotCommand, 'show', out, '-o', 'json');
    expect(replayed.text).toContain('"pollers"');
    expect(replayed.text + state.text).not.toContain('private');
  },
);
