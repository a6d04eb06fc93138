/** An incident with more firings than the limit still has its present, and each of its links opens it. */

import { expect, it } from 'vitest';
import { labelsFrom } from '../../../../src/commands/labels.ts';
import { openIncident } from '../../../../src/io/replay/incident-document/open.ts';
import { FIRINGS_MAX } from '../../../../src/io/replay/incidents/incident.ts';
import { MINUTE, START } from '../../../projections/on-call/scenario.ts';
import { Scenario } from '../../../support/scenario.ts';
import { temporaryFolder } from '../../cli/recording.ts';
import { configOf } from '../incident.ts';
import { down } from '../incidents/company.ts';
import { recordingOf, writeJournal } from '../journal/journals.ts';
import { idOf } from './opening.ts';

const FILE = `
global: {resolve_timeout: 30d}
route: {receiver: chat, group_by: [alertname], group_wait: 0s, group_interval: 1d}
receivers: [{name: chat}]
`;
const HOSTS = 500;
const ROUNDS = FIRINGS_MAX / HOSTS + 4;

it('shows the alerts that fire now, and counts every firing', async () => {
  const scenario = new Scenario({ config: configOf(FILE), skipsInvariants: true });
  const pushAll = (endsAt: number): Scenario => {
    const alerts = Array.from({ length: HOSTS }, (_, i) => ({
      labels: labelsFrom(Object.entries(down(`h${i}`))),
      annotations: [],
      startsAt: scenario.now,
      endsAt,
      generatorUrl: '',
    }));
    return scenario.append({ kind: 'alerts', source: 'test', alerts }).wait('5m');
  };
  for (let round = 1; round < ROUNDS; round++) {
    pushAll(0);
    pushAll(scenario.now);
  }
  const lastFiredAt = scenario.now;
  pushAll(0);
  const folder = await temporaryFolder();
  await writeJournal(folder, scenario.log);
  const recording = recordingOf(scenario.log, [folder]);

  for (const at of [lastFiredAt - 20 * MINUTE, lastFiredAt]) {
    const link = idOf(down('h7'), at);
    expect(await openIncident(recording, link, { onProgress: () => undefined })).toMatchObject({
      startedAt: new Date(START).toISOString(),
      ending: null,
      firing: { length: HOSTS },
      firingCount: HOSTS * ROUNDS,
      alerts: { 0: { ending: null, firings: ROUNDS } },
      unknown: [],
    });
  }
}, 120_000);
