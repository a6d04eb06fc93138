/** `tocsin what-if` needs a change, and exits with 1 if the change makes a difference. */

import { expect, test } from 'vitest';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import { ask, incident, recorded } from '../replay/incident.ts';

test('what-if lists a notification that the change would prevent', async () => {
  const folder = await recorded(incident());
  const flags = ['--with-silence', 'alertname=~".+"@2..@4102444800'];

  const answer = await ask(whatIfCommand, folder, ...flags);

  expect(answer).toMatchObject({ code: 1, text: expect.stringContaining('only A') });
});

test('what-if without a change says which flags describe a change', async () => {
  await expect(ask(whatIfCommand, 'data')).rejects.toThrow('--set, --config');
});
