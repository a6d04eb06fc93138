import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import type { Config } from '../../../src/commands/config/config.ts';
import { replayAgainst, type AgainstArgs } from '../../../src/io/cli/history/replay-against.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { check, config, receiver, route } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { inProcess } from '../../system/blackbox/in-process.ts';
import { Captured, record, temporaryFolder } from './recording.ts';

const USUAL = config({ route: route({ wait: '10s', interval: '1m' }) });

/** Records the log of a scenario, and returns the directory. */
async function recorded(scenario: Scenario, snapshotsAt: readonly number[] = []): Promise<string> {
  const folder = path.join(await temporaryFolder(), 'data');
  await mkdir(folder);
  await record(folder, { batches: scenario.log, snapshotsAt });
  return folder;
}

const EVERYTHING = {
  from: null,
  to: null,
  alert: null,
  toleranceMs: 30_000,
  isOtherCluster: false,
  format: 'table',
} as const;

async function compared(a: string, b: string, args: Partial<AgainstArgs> = {}) {
  const stdout = new Captured();
  const stderr = new Captured();
  const code = await replayAgainst({ a, b, ...EVERYTHING, ...args }, { stdout, stderr });
  const lines = stdout.lines.map((line) =>
    line.replace(/ {2,}/g, ' | ').replaceAll('2026-01-05T', ''),
  );
  return { code, lines, talk: stderr.text, verdict: stderr.lines.at(-1) };
}

function at(clock: string): number {
  return Date.parse(`2026-01-05T${clock}Z`);
}

/** Two alerts, one after the other, and the first one's end. */
function evening(model: Config = USUAL, startsAt = '2026-01-05T00:00:00Z'): Scenario {
  const scenario = new Scenario({ config: model, startsAt });
  scenario.at('1:00').push({ alertname: 'Disk', host: 'a' });
  scenario.at('5:00').push({ alertname: 'Load', host: 'a' });
  scenario.push({ alertname: 'Load', host: 'b' }).at('6:30');
  return scenario.push({ alertname: 'Disk', host: 'a' }, { until: '6:30' }).at('10:00');
}

describe('the same decisions', () => {
  test('a log differs in nothing from itself', async () => {
    const folder = await recorded(evening(), [3, 8]);

    const { code, lines, talk, verdict } = await compared(folder, folder);

    expect(lines).toEqual([]);
    expect(verdict).toBe('3 notifications the same, 0 only in A, 0 only in B, 0 later than 30s');
    expect(talk).toContain('A: replayed ');
    expect(talk).toContain('B: replayed ');
    expect(code).toBe(0);
  });

  test('a few seconds are not a difference, and neither is the outcome of an attempt', async () => {
    const slow = evening(USUAL, '2026-01-05T00:00:07Z');
    const failing = new Scenario({ config: USUAL });
    failing.answers('team', 503, 503, 'ok');
    failing.at('1:00').push({ alertname: 'Disk', host: 'a' });
    failing.at('5:00').push({ alertname: 'Load', host: 'a' });
    failing.push({ alertname: 'Load', host: 'b' }).at('6:30');
    failing.push({ alertname: 'Disk', host: 'a' }, { until: '6:30' }).at('10:00');

    const { code, verdict } = await compared(await recorded(slow), await recorded(failing));

    expect(verdict).toBe('3 notifications the same, 0 only in A, 0 only in B, 0 later than 30s');
    expect(code).toBe(0);
  });

  test('decisions of one log from before the other began are not compared', async () => {
    const old = new Scenario({ config: USUAL });
    old.push({ alertname: 'Ancient' }).at('3:00').push({ alertname: 'Load' }).at('5:00');
    const young = new Scenario({ config: USUAL, startsAt: '2026-01-05T00:02:00Z' });
    young.at('1:00').push({ alertname: 'Load' }).at('3:00');

    const { code, talk, verdict } = await compared(await recorded(old), await recorded(young));

    expect(verdict).toBe('1 notification the same, 0 only in A, 0 only in B, 0 later than 30s');
    expect(talk).toContain('compared from 2026-01-05T00:02:00.000Z on\n');
    expect(code).toBe(0);
  });

  test('a notification at the end of the range is paired with one beyond it', async () => {
    const a = evening();
    const b = evening(USUAL, '2026-01-05T00:00:07Z');
    const folders = [await recorded(a), await recorded(b, [2, 5])] as const;

    const first = await compared(...folders, { from: at('00:01:15'), to: at('00:02:00') });
    const last = await compared(...folders, { to: at('00:01:12') });

    for (const { code, verdict } of [first, last]) {
      expect(verdict).toBe('1 notification the same, 0 only in A, 0 only in B, 0 later than 30s');
      expect(code).toBe(0);
    }
  });
});

describe('other decisions', () => {
  test('a silence on one side: the notification is missing there, and the reason is shown', async () => {
    const silenced = new Scenario({ config: USUAL });
    silenced.silence('s1', ['alertname=Disk'], { until: '30:00' });
    silenced.at('1:00').push({ alertname: 'Disk', host: 'a' }).at('2:00');
    const plain = new Scenario({ config: USUAL });
    plain.at('1:00').push({ alertname: 'Disk', host: 'a' }).at('2:00');
    const a = await recorded(plain);
    const b = await recorded(silenced);

    const forth = await compared(a, b);
    const back = await compared(b, a);

    expect(forth.lines).toEqual([
      'TIME | WHAT | WHO | GROUP | ALERTS | WHY',
      '00:01:10.000Z | only in A | team/webhook[0] | {alertname="Disk"} | Disk firing | ' +
        'B did not notify at 00:01:10.000Z: every alert is muted (silence:s1)',
    ]);
    expect(forth.verdict).toBe(
      '0 notifications the same, 1 only in A, 0 only in B, 0 later than 30s',
    );
    expect(forth.code).toBe(1);
    expect(back.lines[1]).toContain('| only in B | team/webhook[0] |');
    expect(back.lines[1]).toContain('| A did not notify at 00:01:10.000Z: every alert is muted');
    expect(back.code).toBe(1);
  });

  test('another group_by: each side has notifications that the other lacks, and each names its group', async () => {
    const other = config({ route: route({ by: ['host'], wait: '10s', interval: '1m' }) });

    const { code, lines, verdict } = await compared(
      await recorded(evening()),
      await recorded(evening(other)),
    );

    expect(verdict).toBe('0 notifications the same, 3 only in A, 4 only in B, 0 later than 30s');
    expect(lines).toContain(
      '00:05:10.000Z | only in A | team/webhook[0] | {alertname="Load"} | Load firing, Load firing | ' +
        'B notified {host="b"} at 00:05:10.000Z: first notification, without Load{host="a"} firing',
    );
    expect(code).toBe(1);
  });

  test('another group_wait: the notification comes later', async () => {
    const patient = config({ route: route({ wait: '90s', interval: '1m' }) });
    const a = await recorded(evening());
    const b = await recorded(evening(patient));

    const { code, lines } = await compared(a, b);
    const lenient = await compared(a, b, { toleranceMs: 120_000 });

    expect(lines[1]).toBe(
      '00:01:10.000Z | later in B | team/webhook[0] | {alertname="Disk"} | Disk firing | by 1m20s; first notification',
    );
    expect(code).toBe(1);
    expect(lenient.verdict).toBe(
      '3 notifications the same, 0 only in A, 0 only in B, 0 later than 2m',
    );
    expect(lenient.code).toBe(0);
  });

  test('another repeat_interval: only the repeats that one side left out are listed, not all that follow', async () => {
    const every = (repeat: string): Config =>
      config({ checks: [check()], route: route({ wait: '10s', interval: '1m', repeat }) });
    const often = every('1h');
    const seldom = every('2h');
    const night = (model: Config): Scenario =>
      new Scenario({ config: model }).reading('servers.a.cpu', 99).at('4:30:00');

    const { lines, verdict } = await compared(
      await recorded(night(often)),
      await recorded(night(seldom)),
    );

    expect(verdict).toBe('3 notifications the same, 2 only in A, 0 only in B, 0 later than 30s');
    expect(lines.slice(1).map((line) => line.slice(0, 8))).toEqual(['01:00:10', '03:00:10']);
    expect(lines[1]).toContain('B did not notify at 00:01:10.000Z to ');
    expect(lines[1]).toContain(': nothing new, repeat interval not elapsed');
  });

  test('another receiver: the other side decided nothing about it', async () => {
    const web = config({
      route: route({ to: 'web', wait: '10s', interval: '1m' }),
      receivers: [receiver('web')],
    });
    const load = (model: Config): Scenario =>
      new Scenario({ config: model }).push({ alertname: 'Load' }).at('0:30');

    const { lines } = await compared(await recorded(load(USUAL)), await recorded(load(web)));

    expect(lines.slice(1).map((line) => line.split(' | ').slice(1))).toEqual([
      [
        'only in A',
        'team/webhook[0]',
        '{alertname="Load"}',
        'Load firing',
        'B decided nothing about it',
      ],
      [
        'only in B',
        'web/webhook[0]',
        '{alertname="Load"}',
        'Load firing',
        'A decided nothing about it',
      ],
    ]);
  });

  test('a log that ends early: notifications after its end are counted in a note', async () => {
    const short = new Scenario({ config: USUAL });
    short.at('1:00').push({ alertname: 'Disk', host: 'a' }).at('2:00');
    const a = await recorded(evening());
    const b = await recorded(short);

    const all = await compared(a, b);
    const shared = await compared(a, b, { to: at('00:01:10') });

    expect(all.verdict).toBe('1 notification the same, 2 only in A, 0 only in B, 0 later than 30s');
    expect(all.talk).toContain(
      'note: 2 of them are later than the last entry of B; --to 2026-01-05T00:01:10.000Z leaves them out\n',
    );
    expect(all.code).toBe(1);
    expect(shared.verdict).toBe(
      '1 notification the same, 0 only in A, 0 only in B, 0 later than 30s',
    );
    expect(shared.code).toBe(0);
  });

  test('a notification while the other log has no entries counts, also when the replay begins in that time', async () => {
    const quiet = new Scenario({ config: USUAL })
      .at('59:00')
      .push({ alertname: 'Load' })
      .at('1:00:00');
    const loud = new Scenario({ config: USUAL }).at('40:00').push({ alertname: 'Disk' });
    loud.at('59:00').push({ alertname: 'Load' }).at('1:00:00');
    const a = await recorded(quiet, [1]);
    const b = await recorded(loud, [1]);

    const { lines, verdict } = await compared(a, b, { from: at('00:30:00') });

    expect(verdict).toBe('1 notification the same, 0 only in A, 2 only in B, 0 later than 30s');
    expect(lines[1]).toContain('00:40:10.000Z | only in B | team/webhook[0] | {alertname="Disk"}');
  });

  test('with --alert only the notifications of that alert are compared', async () => {
    const silenced = evening();
    const other = new Scenario({ config: USUAL });
    other.at('1:00').push({ alertname: 'Disk', host: 'a' }).at('10:00');
    const load = {
      kind: 'matchers',
      matchers: [{ name: 'alertname', op: '=', value: 'Load' }],
    } as const;

    const { verdict } = await compared(await recorded(silenced), await recorded(other), {
      alert: load,
    });

    expect(verdict).toBe('0 notifications the same, 1 only in A, 0 only in B, 0 later than 30s');
  });
});

describe('one notification is one message that a person gets', () => {
  const A = { alertname: 'A' };
  const LONG = { until: '99:00:00' };

  test('decided anew every minute while its receiver is down, it counts once', async () => {
    const down = new Scenario({ config: USUAL }).answers('team', ...Array<number>(200).fill(503));
    down.at('1:00').push(A, LONG).at('13:00');
    const up = new Scenario({ config: USUAL }).at('1:00').push(A, LONG).at('13:00');
    const silenced = new Scenario({ config: USUAL }).silence('s1', ['alertname=A'], {
      until: '30:00',
    });
    silenced.at('1:00').push(A, LONG).at('13:00');
    const folder = await recorded(down);

    const same = await compared(folder, await recorded(up));
    const alone = await compared(folder, await recorded(silenced), { format: 'jsonl' });

    expect(same.verdict).toBe(
      '1 notification the same, 0 only in A, 0 only in B, 0 later than 30s',
    );
    expect(same.code).toBe(0);
    expect(alone.verdict).toBe(
      '0 notifications the same, 1 only in A, 0 only in B, 0 later than 30s',
    );
    const difference = JSON.parse(alone.lines[0] ?? '') as { a: Record<string, unknown> };
    expect(difference.a).toMatchObject({ index: 4, at: '00:01:10.000Z', until: '00:12:10.000Z' });
    expect(difference.a['times']).toBe(12);
  });

  test('rejected repeatedly, it also counts once', async () => {
    const rejecting = new Scenario({ config: USUAL }).answers(
      'team',
      ...Array<number>(100).fill(400),
    );
    rejecting.at('1:00').push(A, LONG).at('13:00');
    const up = new Scenario({ config: USUAL }).at('1:00').push(A, LONG).at('13:00');

    const { verdict } = await compared(await recorded(rejecting), await recorded(up));

    expect(verdict).toBe('1 notification the same, 0 only in A, 0 only in B, 0 later than 30s');
  });

  test('of an alert that ended undelivered and fired again, it is another one', async () => {
    const flapping = (scenario: Scenario): Scenario => {
      scenario.at('1:00').push(A, LONG).at('2:00').push(A, { until: '2:00' });
      return scenario.at('4:00').push(A, LONG).at('4:30');
    };
    const down = new Scenario({ config: USUAL }).answers('team', ...Array<number>(100).fill(503));
    const up = new Scenario({ config: USUAL });

    const { verdict } = await compared(
      await recorded(flapping(down)),
      await recorded(flapping(up)),
    );

    // B could notify of the end of the first one.
    expect(verdict).toBe('2 notifications the same, 0 only in A, 1 only in B, 0 later than 30s');
  });

  test('the first one of A is paired with the first one of B, even if a repeat is nearer in time', async () => {
    const hourly = config({ route: route({ wait: '10s', interval: '1m', repeat: '10m' }) });
    const loud = new Scenario({ config: hourly }).at('1:00').push(A, LONG).at('12:00');
    const quiet = new Scenario({ config: hourly }).silence('s1', ['alertname=A'], {
      until: '11:00',
    });
    quiet.at('1:00').push(A, LONG).at('12:00');

    const { lines, verdict } = await compared(await recorded(loud), await recorded(quiet));

    expect(verdict).toBe('0 notifications the same, 1 only in A, 0 only in B, 1 later than 30s');
    expect(lines[1]).toContain('| later in B |');
    expect(lines[1]).toContain('| by 10m; first notification');
    expect(lines[2]).toContain('00:11:10.000Z | only in A |');
  });

  test('of one incident is not paired with that of the next one', async () => {
    const two = (scenario: Scenario): Scenario => {
      scenario.at('1:00').push(A, LONG).at('3:00').push(A, { until: '3:00' });
      return scenario.at('9:00').push(A, LONG).at('10:00');
    };
    const loud = two(new Scenario({ config: USUAL }));
    const quiet = new Scenario({ config: USUAL }).silence('s1', ['alertname=A'], { until: '5:00' });

    const { lines } = await compared(await recorded(loud), await recorded(two(quiet)));

    expect(lines.slice(1).map((line) => line.split(' | ').slice(0, 2).join(' '))).toEqual([
      '00:01:10.000Z only in A',
      '00:03:10.000Z only in A',
    ]);
  });

  test('of before the time that is compared is not listed as late', async () => {
    const early = new Scenario({ config: USUAL }).at('1:00').push(A, LONG).at('20:00');
    const late = new Scenario({ config: USUAL }).silence('s1', ['alertname=A'], { until: '10:00' });
    late.at('1:00').push(A, LONG).at('20:00');

    const { lines, verdict } = await compared(await recorded(early), await recorded(late), {
      from: at('00:05:00'),
    });

    expect(lines).toEqual([]);
    expect(verdict).toBe('0 notifications the same, 0 only in A, 0 only in B, 0 later than 30s');
  });
});

describe('the clusters of the two logs', () => {
  const DISK = (): Scenario => evening();
  const of = async (clusterId: string): Promise<string> => {
    const folder = path.join(await temporaryFolder(), 'data');
    await mkdir(folder);
    await record(folder, { batches: DISK().log, clusterId });
    return folder;
  };

  test.each([
    ['one cluster', 'c1', 'c1'],
    ['a cluster and its recovery as a cluster of one', 'c1', 'c1~1'],
    ['two recoveries', 'c1~2', 'c1~1'],
  ])('%s: no note', async (_, a, b) => {
    const { code, talk } = await compared(await of(a), await of(b));

    expect(code).toBe(0);
    expect(talk).not.toContain('cluster');
  });

  test.each([
    ['a cluster and a shadow', 'c1', 'shadow-c2'],
    ['two shadows', 'shadow-c1', 'shadow-c2'],
  ])('%s: compared, with a note that the same input is not proven', async (_, a, b) => {
    const { code, talk } = await compared(await of(a), await of(b));

    expect(code).toBe(0);
    expect(talk).toContain(
      `A is of cluster ${a} and B of cluster ${b}; whether both received the same`,
    );
  });

  test.each(['replay', 'incidents', 'noise'])(
    '%s says that a shadow has sent nothing',
    async (command) => {
      expect((await inProcess(command, await of('shadow-c1'))).stderr).toContain(
        'history of a shadow',
      );
      expect((await inProcess(command, await of('c1'))).stderr).not.toContain('shadow');
    },
  );

  test('two unrelated clusters: refused, and compared only with --other-cluster', async () => {
    const a = await of('c1');
    const b = await of('c2');

    const refused = await compared(a, b);
    const asked = await compared(a, b, { isOtherCluster: true });

    expect(refused.code).toBe(2);
    expect(refused.lines).toEqual([]);
    expect(refused.talk).toContain('error: A is of cluster c1 and B of cluster c2');
    expect(refused.talk).toContain('--other-cluster compares them anyway');
    expect(asked.code).toBe(0);
    expect(asked.talk).toContain('note: A is of cluster c1 and B of cluster c2');
  });

  test('two logs without a common time: nothing was compared, which is not reported as agreement', async () => {
    const later = evening(USUAL, '2026-01-06T00:00:00Z');

    const { code, lines, talk } = await compared(await recorded(evening()), await recorded(later));

    expect(lines).toEqual([]);
    expect(talk).toContain('0 only in A, 0 only in B');
    expect(talk).not.toContain('neither log has');
    expect(talk).toContain('unknown: the logs do not overlap in the range');
    expect(code).toBe(3);
  });
});

describe('the formats', () => {
  test('JSON has the difference in all its fields, and a summary', async () => {
    const silenced = new Scenario({ config: USUAL });
    silenced.silence('s1', ['alertname=Disk'], { until: '30:00' });
    silenced.at('1:00').push({ alertname: 'Disk' }).at('2:00');
    const plain = new Scenario({ config: USUAL }).at('1:00').push({ alertname: 'Disk' }).at('2:00');
    const a = await recorded(plain);
    const b = await recorded(silenced);
    const out = async (format: 'json' | 'jsonl'): Promise<string> => {
      const stdout = new Captured();
      await replayAgainst({ a, b, ...EVERYTHING, format }, { stdout, stderr: new Captured() });
      return stdout.text;
    };

    const document = JSON.parse(await out('json')) as {
      differences: readonly Record<string, unknown>[];
      summary: Record<string, unknown>;
    };
    const lines = (await out('jsonl')).trimEnd().split('\n');

    const [difference] = document.differences;
    expect(difference).toMatchObject({
      what: 'only in A',
      at: '2026-01-05T00:01:10.000Z',
      integration: 'team/webhook[0]',
      group: '{alertname="Disk"}',
      alerts: [{ labels: { alertname: 'Disk' } }],
      resolved: [],
      a: { index: 4, reason: 'first notification' },
      b: null,
      instead: {
        what: 'withhold',
        reason: 'every alert is muted',
        firing: [],
        muted: [{ by: ['silence:s1'] }],
      },
    });
    expect(document.summary).toMatchObject({
      same: 0,
      onlyInA: 1,
      onlyInB: 0,
      later: 0,
      toleranceMs: 30_000,
      from: '2026-01-05T00:00:00.000Z',
      to: null,
      a: { directory: a, firstIndex: 1 },
      b: { directory: b, firstIndex: 1 },
    });
    expect(lines.map((line) => (JSON.parse(line) as { what: string }).what)).toEqual([
      'only in A',
      'summary',
    ]);
    expect(JSON.parse(lines[0] ?? '')).toEqual(difference);
  });
});

describe('wrong usage', () => {
  const parse = async (...args: readonly string[]) => {
    const io = { stdout: new Captured(), stderr: new Captured(), codes: [] as number[] };
    const command = replayCommand({ ...io, finish: (code) => io.codes.push(code) });
    command.exitOverride().configureOutput({ writeErr: (text) => void io.stderr.write(text) });
    await command.parseAsync(args, { from: 'user' });
    return io;
  };

  test('an index is refused, because it means nothing in the other log', async () => {
    const folder = await recorded(evening());

    await expect(parse(folder, '--against', folder, '--from', '3')).rejects.toThrow(
      'an index, config:N and silence:ID mean nothing in another log',
    );
    await expect(parse(folder, '--tolerance', '5s')).rejects.toThrow('requires --against');
    await expect(parse(folder, '--against', folder, '--tolerance', 'soon')).rejects.toThrow(
      "'soon' is invalid",
    );
    const io = await parse(folder, '--against', folder, '--tolerance', '5s', '--from=-90000d');
    expect(io.stderr.lines.at(-1)).toBe(
      '3 notifications the same, 0 only in A, 0 only in B, 0 later than 5s',
    );
    expect(io.codes).toEqual([0]);
  });

  test('a directory without a log is named before anything is folded', async () => {
    const folder = await recorded(evening());

    const { code, talk } = await compared(folder, `${folder}/nothing`);

    expect(talk).toBe(
      `error: ${folder}/nothing: there is no such directory, so there is nothing to replay. ` +
        'Give the directory that was passed to `tocsin start --data-dir`.\n',
    );
    expect(code).toBe(1);
  });
});
