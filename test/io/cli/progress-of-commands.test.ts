/** Each command that reads the log shows how far it is, but only on a terminal, and with the same result. */

import { expect, test } from 'vitest';
import { COMMANDS } from '../../../src/io/cli/command-list.ts';
import { incident, recorded } from '../replay/incident.ts';
import { Captured } from './recording.ts';
import { slowClock } from './slow-clock.ts';

test.for([
  'verify DIR',
  'log DIR',
  'log DIR --series servers.*.cpu',
  'snapshot show DIR 100',
  'snapshot diff DIR 50 100',
  'message DIR 100.0',
  'config log DIR',
])('tocsin %s', async (line) => {
  const scenario = incident();
  for (let i = 0; i < 100; i++) scenario.push({ alertname: 'Disk', round: String(i % 2) });
  const [name, ...args] = line.replace('DIR', await recorded(scenario)).split(' ');
  const run = async (isTTY: boolean) => {
    const stdout = new Captured();
    const stderr = new Captured({ isTTY });
    const finish = (): void => undefined;
    const command = await COMMANDS[name].load({ stdout, stderr, finish }, finish);
    await command.exitOverride().parseAsync(args, { from: 'user' });
    return { out: stdout.text, err: stderr.text };
  };
  slowClock();

  const piped = await run(false);
  const shown = await run(true);

  expect(shown.err).toMatch(/\r\[[#.<=>]{30}\] entry \d+/);
  expect(piped.err).not.toContain('\r');
  expect(shown.out).toBe(piped.out);
});
