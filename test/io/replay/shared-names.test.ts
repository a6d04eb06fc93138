/** What the tools say about checks that share a name, such as a warning and a critical one. */

import { expect, test } from 'vitest';
import { noiseCommand } from '../../../src/io/cli/history/noise.ts';
import { tuneCommand } from '../../../src/io/cli/what-if/tune.ts';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import { ask, scenarioWith, recorded } from './incident.ts';

const FILE = `
route: {receiver: ok, group_by: [severity], group_wait: 2s}
receivers: [{name: ok, webhook_configs: [{url: 'http://127.0.0.1:1/ok'}]}]
checks:
  - {name: Hi, series: s, above: 5, for: 30s, severity: warning}
  - {name: Hi, series: s, above: 8, for: 10s, severity: critical}
`;

/** The warning is in breach from 1:00 on, the critical one from 1:05 on. */
function rising() {
  return scenarioWith(FILE).at('1:00').reading('s', 6).at('1:05').reading('s', 9);
}

async function pagesOf(folder: string, ...flags: readonly string[]) {
  const { lines } = await ask(whatIfCommand, folder, ...flags, '-o', 'jsonl');
  return lines.map((line): unknown => JSON.parse(line));
}

test('a what-if takes the latency of each alert from its own breach', async () => {
  const folder = await recorded(rising().at('3:00').reading('other', 1));
  expect(await pagesOf(folder, '--set', 'route.group_wait=20s')).toMatchObject([
    { a: { latency: { forMs: 10_000 } }, b: { latency: { forMs: 10_000 } } },
    { a: { latency: { forMs: 30_000 } }, b: { latency: { forMs: 30_000 } } },
  ]);
});

test('a what-if does not take a pending alert for lost because the other check fires', async () => {
  const folder = await recorded(rising().at('3:00').reading('other', 1));
  const { code, lines } = await ask(whatIfCommand, folder, '--set', 'checks.0.for=1h');
  expect(lines.join('\n')).not.toContain('only A');
  expect(code).toBe(3);
});

test('tune measures each breach from its own beginning, and says which check it changes', async () => {
  const folder = await recorded(rising().at('1:08').reading('s', 1).at('3:00').reading('other', 1));
  const { lines, talk } = await ask(tuneCommand, folder, '--check', 'Hi', '--for', '20s');
  expect(lines[1]).toBe('30s | - | - | - | 2 | 8s | now');
  expect(talk).toContain('2 checks have the name Hi: the values come from the first check');
});

test('noise takes the `for` of the check whose alert flaps', async () => {
  const scenario = scenarioWith(FILE.replace('for: 30s', 'for: 1h'));
  for (const minute of [1, 2]) {
    scenario.at(`${minute}:00`).reading('s', 9).at(`${minute}:15`).reading('s', 1);
  }
  const { lines } = await ask(
    noiseCommand,
    await recorded(scenario.at('4:00').reading('other', 1)),
  );
  expect(lines[1]).toMatch(/^Hi \| 2 \| 5s \| 1 \| 16s \|/);
});
