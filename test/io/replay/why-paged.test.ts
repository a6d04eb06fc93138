/** `tocsin explain` answers the questions of a person who was paged, or was not. */

import { expect, it } from 'vitest';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { end } from '../../projections/on-call/scenario.ts';
import { idOf } from './incident-document/opening.ts';
import { ask, recorded } from './incident.ts';
import { company, down } from './incidents/company.ts';

it.for([
  ['before the next tick', '2:30', false],
  ['after the next tick', '5:00', false],
  ['after its end', '5:00', true],
] as const)(
  'names the silence of an alert that has joined an escalating group, %s',
  async ([, clock, hasEnded]) => {
    const scenario = company().silence('s-1', ['host="db2"'], { until: '9:00:00' });
    scenario.at('1:00').push(down('db1')).at('2:00').push(down('db2')).at(clock);
    const directory = await recorded(hasEnded ? end(scenario, down('db2')) : scenario);

    for (const person of ['ana', 'ben']) {
      const { lines } = await ask(explainCommand, directory, 'host=db2', '--why-not', person);
      expect(lines.at(-1)).toContain(`why not ${person}: the alert is muted by silence s-1`);
    }
  },
);

/** db1 and db2 are down from 00:01 to 00:20, beside another alert. db1 is down again two hours later. */
function twoIncidents(): Promise<string> {
  const scenario = company().at('1:00').push(down('db1')).at('2:00').push(down('db2'));
  end(end(scenario.push({ alertname: 'Other' }).at('20:00'), down('db1')), down('db2'));
  return recorded(scenario.at('2:00:00').push(down('db1')).wait('1m'));
}

it('explains the alerts of an incident, from its id or its link', async () => {
  const directory = await twoIncidents();
  const id = idOf(down('db1'));

  for (const text of [id, `https://tocsin.example/#/incidents/${id}?tab=x`]) {
    const { code, lines } = await ask(explainCommand, directory, text);
    expect([code, ...lines.filter((line) => /^\w/.test(line))]).toEqual([
      0,
      expect.stringMatching(/db1.* fired 01:00, resolved 20:00/),
      expect.stringMatching(/db2.* fired 02:00, resolved 20:00/),
    ]);
  }
  expect(await ask(explainCommand, directory, idOf(down('db3')))).toMatchObject({
    code: 1,
    talk: expect.stringContaining('there is no incident'),
  });
});

it('does not say that an alert still fires if only the range has ended before the alert', async () => {
  const range = ['--around', '2026-01-05 00:05', '--within', '5m'];

  const { lines } = await ask(explainCommand, await twoIncidents(), 'host=db2', ...range);

  expect(lines[0]).toContain('fired 02:00, still fired at the end of the range');
});
