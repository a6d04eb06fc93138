/**
 * `tocsin config`: which configuration was in force at which time, and what a reload did to the
 * alerts firing then.
 */

import { describe, expect, it } from 'vitest';
import type { Config } from '../../../src/commands/config/config.ts';
import { configCommand } from '../../../src/io/cli/history/config.ts';
import {
  changesBetween,
  type Applied,
} from '../../../src/io/replay/timeline/configuration-changes.ts';
import { check, config, receiver, route } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { Captured, record, temporaryFolder } from './recording.ts';

const receivers = [receiver('ops'), receiver('db')];
const OLD = config({
  checks: [check({ for: '10s' })],
  route: route({ to: 'ops', routes: [route({ to: 'db', when: ['team=db'] })] }),
  receivers,
});
const NEW = config({
  checks: [check({ for: '40s' })],
  route: route({ to: 'ops', routes: [route({ to: 'db', when: ['team=database'] })] }),
  receivers,
});

function applied(model: Config): Applied {
  return { origin: 'tocsin.yml', source: '', externalUrl: null, config: model };
}

/** At 1:00 a typing error moves the alerts of the database from db to ops; at 2:00 it is rolled back. */
async function incident(): Promise<string> {
  const scenario = new Scenario({ config: null });
  const apply = (model: Config, name: string): Scenario =>
    scenario.append({
      kind: 'config',
      origin: 'tocsin.yml',
      source: `# ${name}\nroute: {receiver: ops}\nglobal: {slack_api_url: https://slack.example/token}\n`,
      externalUrl: null,
      config: model,
    });
  apply(OLD, 'first');
  scenario.push({ alertname: 'DiskLow', team: 'db' }, { until: '1:00:00' }).at('1:00');
  apply(NEW, 'second').at('2:00');
  apply(OLD, 'first').at('3:00');
  const folder = await temporaryFolder();
  await record(folder, { batches: scenario.log });
  return folder;
}

async function run(...args: readonly string[]) {
  const stdout = new Captured();
  const stderr = new Captured();
  let exit = -1;
  const command = configCommand({ stdout, stderr, finish: (code) => (exit = code) });
  await command.exitOverride().parseAsync([...args], { from: 'user' });
  return { exit, stdout: stdout.text, stderr: stderr.text };
}

describe('tocsin config', () => {
  it('treats a configuration from a snapshot, whose keys are in another order, as the same', () => {
    const reversed = (value: unknown): unknown => {
      if (Array.isArray(value)) return value.map(reversed);
      if (typeof value !== 'object' || value === null) return value;
      return Object.fromEntries(
        Object.entries(value)
          .reverse()
          .map(([key, each]) => [key, reversed(each)]),
      );
    };
    expect(changesBetween(applied(OLD), applied(reversed(OLD) as Config))).toEqual([]);
  });

  it('says what changed with the words of the configuration file', () => {
    const { checks, route: root } = OLD;
    const [first] = checks;
    if (first === undefined) throw new Error('there is a check');
    const condition = { ...first.condition, high: 95, recoverHigh: 80 };
    const changed = {
      ...OLD,
      resolveTimeoutMs: 60_000,
      checks: [{ ...first, condition, labels: [...first.labels, 'team', 'db'] }],
      route: { ...root, groupWaitMs: 90_000, muteIntervals: ['night'] },
    };
    expect(changesBetween(applied(OLD), applied(changed))).toEqual([
      'check HighCpu: above 90 → above 95, recover 80',
      'check HighCpu: label team none → db',
      'default route: group_wait 30s → 1m30s',
      'default route: mute_time_intervals [] → ["night"]',
      'global: resolve_timeout 5m → 1m',
    ]);
  });

  it('log says what each configuration changed', async () => {
    const { exit, stdout } = await run('log', await incident(), '-o', 'json');
    expect(exit).toBe(0);
    expect(JSON.parse(stdout).configurations).toMatchObject([
      { number: 1, changes: ['first'] },
      {
        number: 2,
        changes: ['check HighCpu: for 10s → 40s', 'route 1: matchers team="db" → team="database"'],
      },
      { number: 3, sameAs: 1 },
    ]);
  });

  it('show finds the one that was in force at a time, without its secrets', async () => {
    const folder = await incident();
    const at = await run('show', folder, '2026-01-05T00:01:30Z');
    expect(at).toMatchObject({ exit: 0 });
    expect(at.stdout).toContain('# second');
    expect(at.stdout).not.toContain('token');
    expect((await run('show', folder, 'config:1')).stdout).toContain('# first');
    expect((await run('show', folder)).stderr).toContain('config:3');
  });

  it('diff says which receivers lost alerts that fired', async () => {
    const { exit, stdout } = await run('diff', await incident(), 'config:1', 'config:2');
    expect(exit).toBe(0);
    expect(stdout).toContain('-# first\n+# second\n');
    expect(stdout).toContain('# db/webhook[0] no longer gets 1 of the alerts that fired then\n');
    expect(stdout).toContain('# ops/webhook[0] now gets 1 of the alerts that fired then\n');
  });

  it('diff follows an alert whose check gives it another label', async () => {
    const scenario = new Scenario({ config: OLD });
    scenario.reading('servers.a.cpu', 99).at('1:00');
    const checks = [check({ for: '10s', labels: { team: 'db' } })];
    const folder = await temporaryFolder();
    await record(folder, { batches: scenario.config({ ...OLD, checks }).at('2:00').log });
    const { stderr, stdout } = await run('diff', folder, 'config:1', 'config:2');
    expect(stdout).toContain('# check HighCpu: label team none → db\n');
    expect(stdout).toContain('# db/webhook[0] now gets 1 of the alerts that fired then\n');
    expect(stderr).toContain('note: the files are identical\n');
  });

  it('a point without a configuration, and an invalid point, are refused', async () => {
    const folder = await incident();
    const early = await run('show', folder, '2020-01-01');
    expect(early).toMatchObject({ exit: 1, stdout: '' });
    expect(early.stderr).toContain('config:1 to config:3');
    expect(await run('show', folder, 'soon')).toMatchObject({ exit: 2, stdout: '' });
    expect(await run('show', '/nowhere')).toMatchObject({ exit: 1, stdout: '' });
  });
});
