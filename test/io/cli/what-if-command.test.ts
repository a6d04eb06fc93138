/** `tocsin what-if` answers as the what-if flags of `tocsin replay` do. */

import { expect, test } from 'vitest';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import { ask, incident, recorded } from '../replay/incident.ts';

test('what-if and replay give the same answer and exit code', async () => {
  const folder = await recorded(incident());
  const flags = ['--with-silence', 'alertname=~".+"@2..@4102444800'];

  const answer = await ask(whatIfCommand, folder, ...flags);

  expect(answer).toMatchObject({ code: 1, text: expect.stringContaining('only A') });
  expect(await ask(replayCommand, folder, ...flags)).toMatchObject({ code: 1, text: answer.text });
});

test('what-if without a change says which flags describe a change', async () => {
  await expect(ask(whatIfCommand, 'data')).rejects.toThrow('--set, --config');
});
