/** A host that has left, in the default texts of plain receivers, which have no summary, and in the history tools. */

import path from 'node:path';
import type { Command } from 'commander';
import { expect, onTestFinished, test } from 'vitest';
import { timeZones } from '../../../src/io/base/lib/time/template-zones.ts';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { exportCommand } from '../../../src/io/cli/history/export.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import type { CommandIo } from '../../../src/io/cli/shared/command-io.ts';
import { createNotifiers } from '../../../src/io/connectors/notify/notifiers.ts';
import { notifiedAlert } from '../../../src/projections/fold/alerting/notifications/contents.ts';
import type { Notification } from '../../../src/projections/fold/state/state.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import { Captured, record, temporaryFolder } from '../../io/cli/recording.ts';
import { HandClock } from '../../support/hand-clock.ts';
import {
  check,
  config,
  expressionCheck,
  type ExpressionSketch,
} from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { onOtherChannels } from './other-channels.ts';

function afterHostLeft(annotations: readonly string[] = []): Scenario {
  const model = config({ checks: [{ ...check({ above: 90 }), annotations }] });
  const scenario = new Scenario({ config: model }).reading('servers.gone.cpu', 95).at('30:00');
  return scenario.reading('other', 1);
}

function forget(scenario: Scenario): Scenario {
  const actor = { kind: 'token', name: 'deployer' } as const;
  const byHand = { subject: 'servers.gone.*', generation: 0, author: 'anabel', actor };
  return scenario.append({ kind: 'forgetSeries', ids: Int32Array.of(0), knownUntil: 0, byHand });
}

/** Renders a notification that is decided now about the scenario's alert. */
async function textsOf({ now, state }: Scenario): Promise<readonly string[]> {
  const notifiers = createNotifiers(
    { version: '1' },
    { clock: new HandClock(now), zones: timeZones },
  );
  onTestFinished(() => notifiers.close());
  const [[id, first]] = [...entries(state.notifications)] as [[string, Notification]];
  const alerts = Array.from(entries(state.alerts), ([key, row]) =>
    notifiedAlert(key, row, row.resolved, 95),
  );
  const texts = await onOtherChannels(notifiers.byType, {
    id,
    notification: { ...first, alerts, decidedAt: now },
    try: 1,
    idempotencyKey: id,
    settings: '',
    externalUrl: 'http://127.0.0.1:1',
    config: state.config?.command.config,
    state: () => state,
    confirm: () => Promise.reject(new Error('nothing is sent')),
  });
  return Array.from(texts, ([type, text]) => `${type}: ${text}`);
}

test.each([[[]], [['summary', 'Too hot']]])(
  'with the annotations %j, every channel says since when there is no data, and who forgot the series',
  async (annotations) => {
    const scenario = afterHostLeft(annotations);
    for (const text of await textsOf(scenario))
      expect(text).toContain('No data since 00:05 UTC (25 minutes ago).');
    for (const text of await textsOf(forget(scenario)))
      expect(text).toContain(
        'Ended by anabel, who told Tocsin to forget its series. The problem may remain.',
      );
  },
);

/** Six hosts report every 10 seconds. `web0` stops after two minutes, and `stopping` more hosts stop after four. */
function fleet(sketch: ExpressionSketch, stopping: number): Scenario {
  const series = { load: 'collectd.<dc>.web*.load' };
  const scenario = new Scenario({
    config: config({ expressionChecks: [expressionCheck({ series, ...sketch })] }),
  });
  for (let step = 0; step < 42; step++) {
    const hosts = [0, 1, 2, 3, 4, 5].slice(step < 12 ? 0 : step < 24 ? 1 : 1 + stopping);
    scenario.wait('10s').points(hosts.map((i) => [`collectd.eu.web${i}.load`, 9, scenario.now]));
  }
  return scenario;
}

test.each([
  [{ value: 'count(load)', below: 5 }, 1, 'web1, web0'],
  [{ when: 'count(load) < 5' }, 1, 'web1, web0'],
  [{ value: 'sum(load)', below: 40 }, 4, 'web1, web2, web3 and 2 more'],
])('with %j, every channel names the silent hosts of a fleet', async (sketch, stopping, hosts) => {
  for (const text of await textsOf(fleet(sketch, stopping)))
    expect(text).toContain(`No data from ${hosts} since 00:04 UTC (3 minutes ago)`);
});

test('a total that is too high names no silent host, because silence is not its cause', async () => {
  for (const text of await textsOf(fleet({ value: 'sum(load)', above: 20 }, 1)))
    expect(text).not.toContain('No data');
});

async function ask(
  command: (io: CommandIo) => Command,
  ...args: readonly string[]
): Promise<string> {
  const io = { stdout: new Captured(), stderr: new Captured(), finish: () => undefined };
  await command(io).parseAsync(args, { from: 'user' });
  return io.stdout.text + io.stderr.text;
}

async function recorded(scenario: Scenario): Promise<string> {
  const folder = await temporaryFolder();
  await record(folder, { batches: scenario.log, snapshotsAt: [scenario.log.length] });
  return folder;
}

test('explain and the timeline have the time, the author and the actor, and a redacted export has no name', async () => {
  const scenario = afterHostLeft();
  expect(await ask(explainCommand, await recorded(scenario), 'series=servers.gone.cpu')).toMatch(
    /still fires, no data since \S+00:05/,
  );
  const folder = await recorded(forget(scenario).at('31:00').reading('other', 1));
  expect(await ask(explainCommand, folder, 'series=servers.gone.cpu')).toContain(
    'ended without a recovery: anabel (with the token deployer) forgot its series',
  );
  expect(await ask(replayCommand, folder)).toMatch(
    /forget +servers.gone.\* +anabel \(with the token deployer\) forgot 1 series, actor: token deployer\n.*resolved.*anabel .*forgot its series/,
  );
  const copy = path.join(await temporaryFolder(), 'copy');
  await ask(exportCommand, folder, '--out', copy, '--redact');
  const redacted = await ask(replayCommand, copy);
  expect(redacted).toContain('forgot 1 series');
  expect(redacted).not.toMatch(/anabel|deployer|gone/);
});
