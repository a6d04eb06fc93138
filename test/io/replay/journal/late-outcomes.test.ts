/** An attempt can end after its alert has left the state. The history of the alert still has that outcome. */

import { expect, it } from 'vitest';
import { explainCommand } from '../../../../src/io/cli/history/explain.ts';
import type { AlertQuery } from '../../../../src/io/replay/timeline/alert-filter.ts';
import { temporaryFolder } from '../../cli/recording.ts';
import { ask, FILE, recorded, scenarioWith } from '../incident.ts';
import { ALL, recordingOf, reportIn, storiesIn, writeJournal } from './journals.ts';

/** The message about the end of an alert hangs until Tocsin has dropped the alert. After two more readings, the message is delivered. */
const SCENARIO = scenarioWith(FILE.replace('group_interval: 1m', 'group_interval: 1h'))
  .reading('servers.a.cpu', 95)
  .at('5:00')
  .answers('web-pager', 'hangs')
  .reading('servers.a.cpu', 20)
  .at('28:00:00');
const DROPPED = SCENARIO.log.length;
SCENARIO.wait('1s')
  .reading('other', 1)
  .wait('1s')
  .reading('other', 1)
  .answersNow('web-pager', 'ok');

const HIGH_CPU: AlertQuery = {
  kind: 'matchers',
  matchers: [{ name: 'alertname', op: '=', value: 'HighCpu' }],
};
const AFTER_DROP = { from: { kind: 'index', index: DROPPED + 2 }, to: null } as const;
const TOLD = 'web-pager was told by webhook that it resolved';

it.each([
  ['the range begins after the alert has left', AFTER_DROP, []],
  ['the range and a file begin after the alert has left', AFTER_DROP, [DROPPED]],
  ['two files begin after the alert has left', ALL, [DROPPED, DROPPED + 1]],
])('the journal has the outcome if %s', async (_, range, restarts: number[]) => {
  const directory = await temporaryFolder();
  const { log } = SCENARIO;
  for (const [i, to] of [...restarts, log.length].entries())
    await writeJournal(directory, log, { from: (restarts[i - 1] ?? 0) + 1, to });

  const { stories } = await storiesIn(recordingOf(log, [directory]), range, HIGH_CPU);

  expect(stories.map(({ lines, state }) => [state, lines.at(-1)?.shortText])).toEqual([
    ['resolved', TOLD],
  ]);
  expect(stories).toEqual((await storiesIn(recordingOf(log), range, HIGH_CPU)).stories);
  expect(await reportIn(recordingOf(log, [directory]), range)).toEqual(
    await reportIn(recordingOf(log), range),
  );
});

it('a replay has the outcome if its snapshot was taken after the alert has left', async () => {
  const folder = await recorded(SCENARIO, [DROPPED]);

  const { lines } = await ask(explainCommand, folder, 'HighCpu', '--from', String(DROPPED + 2));

  expect(lines.join('\n')).toContain(TOLD);
});
