/** The fold of the command `troubles`, and the record of the sources that have worked. */

import { describe, expect, test } from 'vitest';
import { fingerprint } from '../../../src/commands/labels.ts';
import { readableCommands } from '../../../src/projections/decisions/readable-commands.ts';
import { NEW_RULES } from '../../../src/projections/fold/state/fold-rules.ts';
import { entries, get } from '../../../src/projections/fold/state/store/table.ts';
import { checkState } from '../../support/invariants/state.ts';
import { check, config } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { report, trouble } from '../../support/trouble-commands.ts';

const SINCE = NEW_RULES.troubleAlerts.since;
const MODEL = config({ checks: [check()] });
const BACKUP = trouble('backup-failed');

const heardIn = ({ state }: Scenario): readonly string[] =>
  [...entries(state.heardSources)].map(([key]) => key).toSorted();

function withSources(reducers: number): Scenario {
  const scenario = new Scenario({ config: MODEL, reducers });
  return scenario.reading('servers.a.cpu', 1).push({ alertname: 'Watchdog' }).at('1:00');
}

describe('a trouble that two members report', () => {
  const reported = (): Scenario =>
    new Scenario({ config: MODEL }).append(report('n1', [BACKUP]), report('n2', [BACKUP]));

  test('is one alert, which ends after the last member has withdrawn it', () => {
    const scenario = reported().at('1:00').append(report('n1', [])).at('10:00');
    expect(scenario.notifications.map(({ reason }) => reason)).toEqual(['first notification']);
    scenario.append(report('n2', [])).at('20:00');
    expect(scenario.notifications.map(({ reason }) => reason)).toEqual([
      'first notification',
      'all alerts resolved',
    ]);
    expect(scenario.state.troubles.size).toBe(0);
  });

  test('has the texts of the member that has reported it for longest', () => {
    const reworded = { ...BACKUP, annotations: ['summary', 'from n2'] };
    const scenario = reported().append(report('n2', [reworded]));
    const texts = () => get(scenario.state.alerts, fingerprint(BACKUP.labels))?.annotations;
    expect(texts()).toEqual(BACKUP.annotations);
    scenario.append(report('n1', []), report('n2', [reworded]));
    expect(texts()).toEqual(reworded.annotations);
  });

  test('breaks invariant 23 if it has lost its alert', () => {
    const { troubles } = reported().state;
    expect(() => checkState({ ...new Scenario({ config: MODEL }).state, troubles })).toThrow(/23/);
  });
});

describe('until the upgrade is finalized', () => {
  test('no node proposes `troubles`, and the fold ignores the command', () => {
    const scenario = new Scenario({ config: MODEL, reducers: SINCE - 1 });
    expect(readableCommands(scenario.state, [report('n1', [BACKUP])])).toEqual([]);
    expect(scenario.append(report('n1', [BACKUP])).firing()).toEqual([]);
  });

  test('no source is recorded', () => {
    const scenario = withSources(SINCE - 1);
    expect(heardIn(scenario)).toEqual([]);
    scenario.append({ kind: 'reducers', version: SINCE }).reading('servers.a.cpu', 1);
    expect(heardIn(scenario)).toEqual(['carbon']);
  });
});

test('`trouble_alerts: false` forgets the recorded sources', () => {
  const scenario = withSources(SINCE);
  expect(heardIn(scenario)).toEqual(['Watchdog', 'carbon']);
  scenario.config({ ...MODEL, troubleAlerts: false }).reading('servers.a.cpu', 1);
  expect(heardIn(scenario)).toEqual([]);
});
