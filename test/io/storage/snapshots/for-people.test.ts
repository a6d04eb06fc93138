/** `tocsin snapshot` speaks of alerts, series and people, and not of ids and numbers. */

import { describe, expect, it } from 'vitest';
import { redactedConfig } from '../../../../src/io/cli/snapshot/snapshot-redact.ts';
import { describeChanges } from '../../../../src/io/cli/snapshot/snapshot-sentences.ts';
import { snapshotCommand } from '../../../../src/io/cli/snapshot/snapshot.ts';
import { fileConfigOf } from '../../../../src/projections/fold/state/config/lists.ts';
import { INITIAL_STATE } from '../../../../src/projections/fold/state/initial.ts';
import { configOf } from '../../../../src/projections/fold/state/match/routing.ts';
import { TABLES } from '../../../../src/projections/fold/state/tables.ts';
import { A, ack, fingerprintOf, onCall } from '../../../projections/on-call/scenario.ts';
import { check, config, expressionCheck, heartbeat } from '../../../support/scenario-config.ts';
import { define, put } from '../../../support/scenario-definitions.ts';
import { Scenario } from '../../../support/scenario.ts';
import { override } from '../../../support/schedules.ts';
import { inProcess } from '../../../system/blackbox/in-process.ts';
import { Captured, record, temporaryFolder } from '../../cli/recording.ts';

const CHECKS = [check({ for: '1m' }), check({ name: 'Quiet', series: 'jobs.*', missing: '1h' })];
const EPOCH_MS = /\b1[78]\d{11}\b/;

/** Records what `act` adds to a scenario. The returned function runs a subcommand on the two snapshots around it. */
async function around(scenario: Scenario, act: () => unknown) {
  const from = scenario.log.length;
  act();
  const folder = await temporaryFolder();
  await record(folder, { batches: scenario.log, snapshotsAt: [from, scenario.log.length] });
  return (subcommand: string, ...flags: readonly string[]) =>
    inProcess('snapshot', subcommand, folder, ...flags);
}

function aMinuteInWhichAnAlertFires() {
  const scenario = new Scenario({ config: config({ checks: CHECKS }) });
  scenario.readings({ 'servers.web1.cpu': 99, 'servers.web2.cpu': 1, 'jobs.mail': 1 });
  return around(scenario, () =>
    scenario.at('7:00').readings({ 'servers.web2.cpu': 95, 'jobs.mail': 2 }),
  );
}

describe('tocsin snapshot diff', () => {
  it('begins with the alerts, counts the bookkeeping, and says nothing on stderr', async () => {
    const run = await aMinuteInWhichAnAlertFires();
    const { code, stderr, stdout } = await run('diff');
    expect(stdout.split('\n').slice(0, 3)).toEqual([
      'HighCpu on servers.web1.cpu: pending → firing',
      'HighCpu on servers.web2.cpu: ok → pending',
      expect.stringMatching(/^notification .* \(HighCpu on servers.web1.cpu; first .*: delivered$/),
    ]);
    expect(stdout).toMatch(/\nbookkeeping: \d+ rows \(.*seen 1.*-o wide/);
    expect([code, stderr]).toEqual([0, '']);
    expect((await run('diff', '--verbose')).stderr).toContain('reading ');
  });

  it.each([
    ['-o', 'wide'],
    ['--table', 'seen'],
  ])('lists the bookkeeping with %s %s', async (...flags) => {
    const { stdout } = await (await aMinuteInWhichAnAlertFires())('diff', ...flags);
    expect(stdout).toMatch(/\nchanged +seen +jobs\.mail +2026-\S+Z → 2026-\S+Z\n/);
    expect(stdout).not.toMatch(EPOCH_MS);
  });

  it('does not speak for the rows that a filter leaves out', async () => {
    const run = await aMinuteInWhichAnAlertFires();
    for (const flags of [
      ['--table', 'seen'],
      ['--where', 'Quiet'],
    ])
      expect((await run('diff', ...flags)).stdout).toMatch(/^The selected rows show no change/);
    // The table of alerts does not say that the alert was pending.
    expect((await run('diff', '--table', 'alerts')).stdout).toMatch(
      /^HighCpu on servers.web1.cpu: not firing → firing\n/,
    );
  });

  it('says that a firing alert has lost a note, and does not repeat the withdrawn text', async () => {
    const scenario = new Scenario({ config: onCall() }).push(A).at('1:00');
    const note = { author: 'ben', text: 'a wrong guess' };
    scenario.append({ kind: 'note', alerts: [fingerprintOf(A)], ...note, before: 2 ** 40 });
    const run = await around(scenario, () =>
      scenario.append({
        kind: 'withdrawNote',
        labels: ['alertname', 'A'],
        ...note,
        writtenBy: 'ben',
        writtenOn: fingerprintOf(A),
        writtenAt: scenario.now,
        incidentStartedAt: scenario.now - 60_000,
        incidentEndedAt: scenario.now,
      }),
    );
    const { stdout } = await run('diff');
    expect(stdout).toMatch(/^A: a note by ben was removed$/m);
    expect(stdout).not.toContain(note.text);
  });

  it('says what people have done, and lets their texts not control the terminal', async () => {
    const scenario = new Scenario({ config: onCall() }).push(A).push({ alertname: 'B' }).at('1:00');
    const run = await around(scenario, () => {
      ack(scenario, A, 'ana');
      scenario
        .append({
          kind: 'note',
          alerts: [fingerprintOf(A)],
          author: 'ben',
          text: 'a\u001b[2Jb',
          before: 2 ** 40,
        })
        .silence('5b9e3a52-0000-4000-8000-000000000001', ['host="db\u001b"'], { until: '9:00:00' })
        .append(override('o1', 'cy', scenario.now, scenario.now + 3_600_000))
        .append(define(put(check({ name: 'Load' }))))
        .at('30:00');
    });
    const { stdout } = await run('diff');
    for (const sentence of [
      /^A: acknowledged by ana/m,
      /^A: note by ben: "a \[2Jb"$/m,
      /^B, A for team: escalation ops: step 1 → step 2$/m,
      /^silence 5b9e3a52 \(host="db.*"\): added by \w+, from 2026-\S+ to 2026-/m,
      /^override of primary added: cy on call from 2026-/m,
      /^check Load: definition added$/m,
    ])
      expect(stdout).toMatch(sentence);
    expect(stdout).not.toContain('\u001b');
  });

  it('tells a recovery from an expiry, and names the changes of the configuration', async () => {
    const scenario = new Scenario({ config: config({ checks: [check()] }) });
    scenario
      .reading('servers.a.cpu', 99)
      .push({ alertname: 'Disk', host: 'db1' }, { until: '2:00' });
    const run = await around(scenario, () =>
      scenario
        .at('3:00')
        .reading('servers.a.cpu', 1)
        .config(config({ checks: [check({ for: '5m' })], heartbeats: [heartbeat()] })),
    );
    const { stdout } = await run('diff');
    expect(stdout).toContain('HighCpu on servers.a.cpu: firing → resolved\n');
    expect(stdout).toMatch(/^Disk on db1: firing → (resolved|expired)\n/);
    expect(stdout).toMatch(/^configuration: check HighCpu: for .*5m$/m);
    expect(stdout).toContain('heartbeat backup: not defined → new\n');
  });

  it('does not take an unknown table, or an unknown field of an alert, for bookkeeping', () => {
    const alert = { labels: ['alertname', 'A'], resolved: false, startsAt: 1 };
    const { bookkeeping, sentences } = describeChanges(
      [
        { change: 'added', table: 'holidays', key: 'easter', after: { at: 1_767_571_200_000 } },
        {
          change: 'changed',
          table: 'alerts',
          key: 'f',
          before: alert,
          after: { ...alert, owner: 'cy' },
        },
      ],
      [INITIAL_STATE, INITIAL_STATE],
      null,
    );
    expect(sentences).toEqual([
      'f: owner: - → cy',
      'holidays easter: added: at: 2026-01-05T00:00:00.000Z',
    ]);
    expect(bookkeeping).toEqual([]);
  });
});

describe('tocsin snapshot show', () => {
  it('names the series, checks and alerts of timers, also if only the timers are asked for', async () => {
    const run = await aMinuteInWhichAnAlertFires();
    for (const flags of [
      ['-o', 'wide'],
      ['--table', 'foldTimers,seen'],
    ]) {
      const { stderr, stdout } = await run('show', ...flags);
      expect(stdout).toContain('HighCpu on servers.web2.cpu: fire if still in breach');
      expect(stdout).toContain('Quiet on jobs.mail: look for missing readings');
      expect(stdout).not.toMatch(EPOCH_MS);
      expect(stderr).toBe('');
    }
  });

  it('prints times in the zone of --tz', async () => {
    const { stdout } = await (await aMinuteInWhichAnAlertFires())('show', '--tz', 'Asia/Tokyo');
    expect(stdout).toMatch(/\nAT +2026-01-05T09:07:00.000\+09:00\n/);
  });

  it.each([
    [
      'checks',
      /--table config,breaches,.*tracks,instances\n[^]*\nbreaches +The pending and firing/,
    ],
    ['alert', /--table alerts\n/],
    ['acknowledgements', /--table acks\n/],
    ['people', /--table config,notes,overrides,accounts\n/],
    ['timers', /--table foldTimers,flushTimers,/],
    ['oncall', /who is on call, run tocsin snapshot show without --table/],
    ['nodes', /--table .*members/],
    ['zzz', /These are the tables:\n[^]*\nsessions +The users who are signed in/],
  ])('leads from --table %s to the right tables', async (guess, advice) => {
    const { code, stderr } = await inProcess('snapshot', 'show', '.', '--table', guess);
    expect([code, stderr]).toEqual([2, expect.stringMatching(advice)]);
  });
});

it('tocsin snapshot tables has a sentence for each table', async () => {
  const { stdout } = await inProcess('snapshot', 'tables');
  // The other subcommands take a data directory, and a node that is asked adds its own directory.
  expect((await inProcess('snapshot', 'tables', '.')).stdout).toBe(stdout);
  for (const name of Object.keys(TABLES))
    expect(stdout).toMatch(new RegExp(`^${name} +[A-Z].*\\.$`, 'm'));
});

describe('a configuration with a secret, and with definitions of the API', () => {
  const withUrl = (url: string) => {
    const model = config({});
    const settings = JSON.stringify({ url });
    const receivers = model.receivers.map((each) => ({
      ...each,
      integrations: each.integrations.map((one) => ({ ...one, settings })),
    }));
    return { ...model, receivers };
  };
  const newScenario = () =>
    new Scenario({ config: withUrl('http://chat.example/hush1') }).append(define(put(check())));

  it.each([
    ['hush1', false],
    ['hush2', true],
  ])('has other integrations after a reload with %s: %s', async (token, isChanged) => {
    const scenario = newScenario();
    const from = scenario.log.length;
    const run = await around(scenario, () =>
      scenario
        .push(A)
        .config(withUrl(`http://chat.example/${token}`))
        .push(A),
    );
    for (const points of [[], [String(from + 1), String(from + 2)]]) {
      const { stdout } = await run('diff', ...points);
      expect(stdout).toContain('tocsin.yml was applied');
      expect(stdout.includes('in the channel webhook[0]')).toBe(isChanged);
      expect(stdout).not.toContain('hush');
    }
  });

  it('is not mixed up with its redacted copy', () => {
    const original = structuredClone(configOf(newScenario().state));
    const files = [redactedConfig(original, () => ''), original].map(({ command }) =>
      JSON.stringify(fileConfigOf(command.config)),
    );
    expect(files.map((text) => text.includes('hush'))).toEqual([false, true]);
  });
});

it('diff has one sentence for many alerts with the same name and change', async () => {
  const scenario = new Scenario({ config: onCall() });
  const run = await around(scenario, () => {
    for (const host of 'abcde') ack(scenario.push({ ...A, host }), { ...A, host }, 'ana');
  });
  const { stdout } = await run('diff');
  expect(stdout).toMatch(/^A ×5: ok → firing \(a, b, c and 2 more; .*\nA ×5: acknowledged by ana/);
  for (const flag of ['-owide', '--where=A'])
    expect((await run('diff', flag)).stdout).toContain('A on e: ok → firing\n');
});

it("diff counts the hash of a member's configuration as bookkeeping", () => {
  const before = { configHash: 'a' };
  const after = { configHash: 'b' };
  const changes = [{ change: 'changed', table: 'members', key: 'n1', before, after }] as const;
  expect(describeChanges(changes, [INITIAL_STATE, INITIAL_STATE], null).bookkeeping).toEqual(
    changes,
  );
});

it('compares --from with now, and warns of a comparison that goes backwards', async () => {
  const run = await aMinuteInWhichAnAlertFires();
  expect(await run('diff', '--from', '2')).toEqual(await run('diff', '2', 'now'));
  expect((await run('diff', '4', '2')).stderr).toContain('backwards in time');
  expect((await run('diff', '2', '4')).stderr).not.toContain('backwards');
});

it('takes points as --at, --from and --to, but not twice', async () => {
  const run = await aMinuteInWhichAnAlertFires();
  expect(await run('show', '--at', '3')).toEqual(await run('show', '3'));
  expect(await run('diff', '--from', '2', '--to', '4')).toEqual(await run('diff', '2', '4'));
  expect(await run('diff', '--from', '2', '4')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('--from cannot be combined with the argument 4'),
  });
});

it.each([['show'], ['show', 'now'], ['diff']])(
  '%s says how it has read a --where that matches nothing',
  async (name, ...point) => {
    const run = await aMinuteInWhichAnAlertFires();
    const meant = 'series="servers.web1.cpu"';
    expect((await run(name, ...point, '--where', 'web1')).stderr).toContain(
      `alertname="web1", which matches no alert (hint: write --where '${meant}')`,
    );
    expect((await run(name, ...point, '--where', meant)).stderr).not.toContain('--where');
  },
);

it('says that Tocsin was down at the requested time', async () => {
  const scenario = new Scenario({ config: onCall() }).push(A);
  const start = scenario.now;
  const run = await around(scenario, () =>
    scenario.at('0:20').append({ kind: 'lead', node: 'b', previousAt: start + 10_000 }),
  );
  const up = '2026-01-05T00:00:05Z';
  const down = '2026-01-05T00:00:15Z';
  const note = /lies in an outage.*recorded nothing from \S+:10.000Z to \S+:20.000Z/;
  expect((await run('show', down)).stderr).toMatch(note);
  expect((await run('diff', up, down)).stderr).toMatch(note);
  expect((await run('show', up)).stderr).not.toContain('outage');
});

it('show begins with the firing alerts, the people and the active silences', async () => {
  const scenario = new Scenario({ config: onCall() });
  for (let i = 0; i < 30; i++) scenario.push({ alertname: 'B', host: `web${i}` });
  const run = await around(scenario, () => {
    ack(scenario.at('0:05').push(A), A, 'ana');
    scenario
      .silence('5b9e3a52-0000-4000-8000-000000000001', ['host="db"'], { until: '0:10' })
      .append(override('o1', 'cy', scenario.now, scenario.now + 5_000));
  });
  const { stdout } = await run('show');
  expect(stdout).toMatch(
    /^INDEX.*\nAT.*\n\nFIRING ALERTS\n.*\nA +\S+ +ana\n(B.*\n){19}… and 11 more/,
  );
  expect(stdout).toMatch(/ACTIVE SILENCES\n.*\n5b9e3a52/);
  expect(stdout).toMatch(/ON CALL\n.*\nprimary +cy\n/);
  expect(stdout).not.toContain('TIMERS');
  expect((await run('show', '2026-01-05T00:00:15Z')).stdout).not.toContain('SILENCES');
});

it('show lists the pending alerts of plain checks and of checks with a window', async () => {
  const expressionChecks = [
    expressionCheck({
      name: 'HighMean',
      series: 'servers.*.cpu',
      value: 'avg(series, 1m)',
      above: 90,
      for: '5m',
    }),
  ];
  const scenario = new Scenario({
    config: { ...config({ checks: [check({ for: '5m' })] }), expressionChecks },
  });
  const run = await around(scenario, () => {
    for (const at of ['0:10', '0:20', '0:30']) scenario.at(at).readings({ 'servers.web1.cpu': 99 });
  });
  expect((await run('show')).stdout).toMatch(
    /PENDING ALERTS\n.*\nHighCpu on servers.web1.cpu .* 99\nHighMean on servers.web1.cpu .* 99\n/,
  );
});

it.each(['show', 'show --table alerts,groups,config', 'diff 1 latest', 'tables'])(
  '%s fits a terminal',
  async (line) => {
    const { log } = new Scenario({ config: onCall() }).push(A).at('1:00');
    const folder = await temporaryFolder();
    await record(folder, { batches: log, snapshotsAt: [log.length] });
    const stdout = Object.assign(new Captured(), { columns: 80 });
    const command = snapshotCommand({
      stdout,
      stderr: new Captured(),
      finish: (code) => expect(code).toBe(0),
    });
    await command.parseAsync(line.split(' ').toSpliced(1, 0, folder), { from: 'user' });
    expect(stdout.text.split('\n').filter(({ length }) => length > 80)).toEqual([]);
  },
);
