/** `tocsin explain` answers the questions of a person who was paged, or was not. */

import { expect, it } from 'vitest';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { end } from '../../projections/on-call/scenario.ts';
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
