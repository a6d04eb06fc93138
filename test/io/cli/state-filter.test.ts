/** `--table` and `--where` of `tocsin snapshot`: the same rows from a snapshot and from the log. */

import { beforeEach, describe, expect, it } from 'vitest';
import { snapshotCommand } from '../../../src/io/cli/snapshot/snapshot.ts';
import { check, config } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { Captured, record, temporaryFolder } from './recording.ts';

let folder = '';
/** Where a snapshot is, and an entry without one that has the same alerts. */
let stored = 0;
let folded = 0;

beforeEach(async () => {
  const scenario = new Scenario({
    config: config({
      checks: [check({ name: 'Cpu', for: '5m' })],
    }),
  });
  scenario.reading('servers.a.cpu', 99);
  scenario.push({ alertname: 'Disk', host: 'db-1' }).push({ alertname: 'Disk', host: 'db-2' });
  scenario.push({ alertname: 'Down', host: 'web-1' });
  scenario.silence('s-db', ['host=~"db-.*"', 'rack="7"'], { until: '2:00:00' });
  scenario.silence('s-all', ['alertname=~"D.*"'], { until: '2:00:00' }).at('2:00');
  stored = scenario.log.length;
  folded = scenario.reading('servers.a.cpu', 98).log.length;
  folder = await temporaryFolder();
  await record(folder, { batches: scenario.log, snapshotsAt: [2, stored] });
});

async function snapshot(...args: readonly string[]) {
  const stdout = new Captured();
  const stderr = new Captured();
  let exit = -1;
  const command = snapshotCommand({ stdout, stderr, finish: (code) => (exit = code) });
  const all = [command, ...command.commands];
  for (const each of all) each.exitOverride().configureOutput({ writeErr: () => undefined });
  await command.parseAsync(args, { from: 'user' });
  return { exit, stdout: stdout.text, stderr: stderr.text };
}

async function rowsAt(index: number, ...args: readonly string[]) {
  const { exit, stdout } = await snapshot('show', folder, String(index), '-o', 'jsonl', ...args);
  expect(exit).toBe(0);
  const [, ...rows] = stdout.trimEnd().split('\n');
  return rows.map((row) => JSON.parse(row));
}

it('two points have the same differences whether or not a snapshot lies between them', async () => {
  const scenario = new Scenario().push({ alertname: 'Disk' }).at('2:00');
  const between = scenario.log.length + 1;
  for (let i = 0; i < 2; i++) scenario.commit({ kind: 'clock' });
  const differences = async (snapshotsAt: readonly number[]) => {
    const own = await temporaryFolder();
    await record(own, { batches: scenario.log, snapshotsAt });
    return (await snapshot('diff', own, String(between - 1), String(between + 1))).stdout;
  };

  expect(await differences([between])).toBe(await differences([]));
});

describe('tocsin snapshot show', () => {
  it.each(['stored', 'folded'])('shows some tables of a %s state', async (how) => {
    const index = how === 'stored' ? stored : folded;
    const rows = await rowsAt(index, '--table', 'alerts,silences');
    expect(new Set(rows.map(({ table }) => table))).toEqual(new Set(['alerts', 'silences']));
    expect(rows).toHaveLength(5);
    const { stdout } = await snapshot('show', folder, String(index), '--table', 'alerts,imported');
    expect(stdout).toMatch(/\n\nALERTS\nFINGERPRINT .*(?:\n.+){3}\n\nIMPORTED\nno rows\n$/);
  });

  it.each(['stored', 'folded'])('shows what concerns an alert of a %s state', async (how) => {
    const index = how === 'stored' ? stored : folded;
    const rows = await rowsAt(index, '--where', 'host=db-1');
    const found = (table: string) => rows.filter((row) => row.table === table);
    expect(found('alerts')).toMatchObject([
      { row: { labels: ['alertname', 'Disk', 'host', 'db-1'] } },
    ]);
    // Its group has another alert, too, and no label `host`.
    expect(found('groups')).toMatchObject([{ row: { labels: ['alertname', 'Disk'] } }]);
    expect(found('silences').map(({ key }) => key)).toEqual(['s-all']);
    expect(found('breaches')).toEqual([]);
    expect(found('config')).toEqual([]);
  });

  it('finds an alert that is still pending, by the name of its check', async () => {
    const { stdout } = await snapshot('show', folder, String(stored), '--where', 'Cpu');
    expect(stdout).toMatch(/WHERE +alertname="Cpu"/);
    expect(stdout).toMatch(/PENDING AND FIRING CHECKS\n.*\nservers\.a\.cpu .* 99 +\S*Cpu/);
  });

  it('names the empty tables in one line, and gives each a section only in the wide format', async () => {
    const args = ['show', folder, String(stored), '--where', 'Cpu'];
    const { stdout } = await snapshot(...args);
    expect(stdout).not.toContain('no rows');
    expect(stdout).toMatch(
      /\n\nNo row matches in: labelSets, intakeAlerts, alerts, .*notifications\n$/,
    );
    expect((await snapshot(...args, '-o', 'wide')).stdout).toContain('\nALERTS\nno rows\n');
  });

  it('finds a silence by its matchers where no alert is left', async () => {
    const rows = await rowsAt(stored, '--where', 'rack="7"');
    expect(rows.map(({ key }) => key)).toEqual(['s-db']);
  });

  it.each([
    [['--table', 'alert'], /there is no table "alert"\.\nYou may mean --table alerts\n/],
    [['--table', ''], /there is no table ""/],
    [['--table', 'alerts,series', '--where', 'Disk'], /series has none; these have: breaches, /],
    [['--where', '{'], /this brace is not closed/],
    [['--path', 'config', '--where', 'Disk'], /cannot be used with/],
  ])('refuses %j', async (args, message) => {
    await expect(snapshot('show', folder, 'latest', ...args)).rejects.toThrow(message);
  });
});

describe('tocsin snapshot diff', () => {
  it.each([
    ['two snapshots', () => ['2', String(stored)]],
    ['two points', () => ['2', String(folded)]],
  ])('compares the selected rows of %s', async (_, points) => {
    const args = [...points(), '--table', 'alerts,silences', '--where', 'host=db-2'];
    const { exit, stdout } = await snapshot('diff', folder, ...args);
    expect(stdout.trimEnd().split('\n')).toEqual([
      'Disk on db-2: not firing → firing',
      expect.stringMatching(/^silence s-all .*: added/),
      '',
      expect.stringContaining(': 2 rows differ'),
    ]);
    expect(exit).toBe(0);
  });
});
