/** What-ifs over recorded scenarios: what the command prints, and that it is true. */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import { whatIfSchema } from '../../../src/io/service/api/what-if.ts';
import { Captured } from '../cli/recording.ts';
import { ask, scenarioWith, FILE, incident, recorded } from './incident.ts';

let folder = '';

/** A file next to the recording. */
async function file(name: string, source: string): Promise<string> {
  const written = path.join(folder, '..', name);
  await writeFile(written, source);
  return written;
}

const INCIDENT = incident();

beforeEach(async () => {
  folder = await recorded(INCIDENT, [3, 9]);
});

describe('another configuration', () => {
  test('a longer `for`: what fires later is notified later, and what would not fire is not named', async () => {
    const { code, lines, talk } = await ask(
      whatIfCommand,
      folder,
      '--set',
      'checks.HighCpu.for=15s',
    );

    expect(lines).toEqual([
      'notifications: 2 in A, 2 in B; 2 would differ; 2 attempts are modelled',
      '',
      'RECEIVER | A | B | ONLY-A | ONLY-B | EARLIER-B | LATER-B',
      'web-pager/webhook[0] | 2 | 2 | - | - | - | 2',
      '',
      'TIME | WHAT | WHO | ALERTS | BECAUSE',
      '01:15 | later B | web-pager/webhook[0] | A: HighCpu servers.a.cpu firing; HighCpu servers.b.cpu resolved' +
        ' / B: HighCpu servers.a.cpu firing' +
        ' | 5s later; only in A: HighCpu{series="servers.b.cpu", team="web"} resolved; B: HighCpu servers.a.cpu waits for the next tick of its group at 01:20',
      '05:15 | later B | web-pager/webhook[0] | HighCpu servers.a.cpu resolved' +
        ' | 5s later; B: HighCpu servers.a.cpu waits for the next tick of its group at 05:20',
    ]);
    expect(talk).toContain('B is A with checks.HighCpu.for=15s');
    expect(talk).toContain('without the change, B matches 1 of 1 recorded snapshot');
    expect(code).toBe(1);
  });

  test('the same file: nothing would differ', async () => {
    const { code, lines } = await ask(
      whatIfCommand,
      folder,
      '--config',
      await file('same.yml', FILE),
    );

    expect(lines[0]).toBe('notifications: 2 in A, 2 in B; nothing would differ');
    expect(code).toBe(0);
  });

  test('a new first route changes the key of every group, and no notification', async () => {
    const front = FILE.replace(
      'routes:',
      `routes:\n    - {matchers: ['team="db"'], receiver: chat}`,
    );

    const { code, lines } = await ask(
      whatIfCommand,
      folder,
      '--config',
      await file('front.yml', front),
    );

    expect(lines[0]).toBe('notifications: 2 in A, 2 in B; nothing would differ');
    expect(code).toBe(0);
  });

  test('a series that must exist shifts the ids of all others, and nothing else', async () => {
    const missing = FILE.replace(
      'checks:',
      'checks:\n  - {name: Gone, series: never.seen, missing: 2m}',
    );

    const { lines } = await ask(
      whatIfCommand,
      folder,
      '--config',
      await file('missing.yml', missing),
    );

    expect(lines.filter((line) => line.includes('only') || line.includes('later B |'))).toEqual([
      '02:17.104Z | only B | chat/webhook[0] | Gone never.seen firing' +
        ' | B: first notification; A: Gone never.seen does not fire',
    ]);
  });

  test('from a point on: a reload, which routes anew what fires', async () => {
    const chat = await file('chat.yml', FILE.replace('receiver: web-pager}', 'receiver: chat}'));

    const { lines, talk } = await ask(
      whatIfCommand,
      folder,
      '--config',
      `${chat}@2026-01-05T00:03:00Z`,
    );

    expect(lines.filter((line) => line.includes('| only'))).toEqual([
      '03:00.104Z | only B | chat/webhook[0] | HighCpu servers.a.cpu firing' +
        ' | B: first notification; A: no route leads there: HighCpu servers.a.cpu goes to web-pager',
      // The former receiver gets the resolution in both histories.
      '05:00.104Z | only B | chat/webhook[0] | HighCpu servers.a.cpu resolved' +
        ' | B: all alerts resolved; A: no route leads there: HighCpu servers.a.cpu goes to web-pager',
    ]);
    expect(talk).toContain('without the change, B matches 2 of 2 recorded snapshots');
  });
});

test('a label that moves an alert: the other side has it with the other label', async () => {
  const named = await file('named.yml', FILE.replace('{team: web}', '{team: website}'));

  const { lines } = await ask(whatIfCommand, folder, '--config', named);

  const only = lines.filter((line) => line.includes('| only') && line.includes(' firing'));
  expect(only).toEqual([
    expect.stringMatching(/B: HighCpu servers.a.cpu fires with team="website", and goes to chat$/),
    expect.stringMatching(/A: HighCpu servers.a.cpu fires with team="web", and goes to web-pager$/),
  ]);
});

describe('silences', () => {
  test('without one: what it withheld is only in B', async () => {
    const { code, lines, talk } = await ask(whatIfCommand, folder, '--without', 'silence:s-1');

    expect(lines.filter((line) => line.includes('| only'))).toEqual([
      '02:15.102Z | only B | chat/webhook[0] | InstanceDown firing' +
        ' | B: first notification; A: InstanceDown is muted by silence s-1 of alice on alertname="InstanceDown"',
    ]);
    expect(talk).toContain('without the change, B matches 1 of 1 recorded snapshot');
    expect(code).toBe(1);
  });

  test('with one more: its alerts are notified when it has ended, so none is lost', async () => {
    const silence = 'team="web"@2026-01-05T00:01:00Z..00:04';

    const { code, lines } = await ask(
      whatIfCommand,
      folder,
      '--with-silence',
      silence,
      '--fail-if-lost',
    );

    expect(lines.find((line) => line.includes('| later B |'))).toContain(
      ' is muted by silence what-if-1 of what-if',
    );
    expect(code).toBe(0);
  });
});

describe('receivers', () => {
  test('a drill: the outage delays a notification until the next try behind it', async () => {
    const outage = 'down:web-pager@2026-01-05T00:01:00Z..2026-01-05T00:04:00Z';

    const { lines, talk } = await ask(whatIfCommand, folder, '--outcomes', outage);

    expect(lines.find((line) => line.includes('| later B |'))).toMatch(/\| 2m5\ds later$/);
    expect(talk).toContain('B is A with web-pager down from 2026-01-05T00:01:00.000Z to');
  });

  test('a drill of a receiver that does not exist is refused', async () => {
    const outage = 'down:web-pagre@2026-01-05T00:01:00Z..2026-01-05T00:04:00Z';

    const { code, lines, talk } = await ask(whatIfCommand, folder, '--outcomes', outage);

    expect({ code, lines }).toEqual({ code: 2, lines: [] });
    expect(talk).toContain('there is no receiver web-pagre (hint: there are chat, web-pager)');
  });

  test('without one: an alert is lost that reaches nobody else', async () => {
    const { code, lines } = await ask(
      whatIfCommand,
      folder,
      '--without',
      'receiver:web-pager',
      '--fail-if-lost',
    );

    expect(lines[0]).toContain('1 notification of A is about alerts of which B notifies nobody');
    expect(code).toBe(1);
  });
});

test('the document has the schema that is published', async () => {
  const stdout = new Captured();
  const stderr = new Captured();
  const io = { stdout, stderr, finish: () => undefined };
  const flags = [folder, '--without', 'silence:s-1', '-o', 'json'];
  await whatIfCommand(io).parseAsync(flags, { from: 'user' });

  const document = whatIfSchema.strict().parse(JSON.parse(stdout.text));

  expect(document.pages).toMatchObject([
    { what: 'only B', a: null, b: { reason: 'first notification' } },
  ]);
});

describe('a part of the log', () => {
  test('its end: what one side decides only behind it is no difference', async () => {
    const short = await recorded(incident('5:17'));

    const { lines, talk } = await ask(whatIfCommand, short, '--set', 'checks.HighCpu.for=15s');

    expect(lines[0]).toContain('1 would differ');
    expect(talk).toContain('1 notification at the end of the log is not compared');
  });

  test('from a point on: B begins at the snapshot before it, with the ticks that groups had', async () => {
    const range = ['--from', '2026-01-05T00:03:00Z', '--warm-up', '10s'];

    const { code, lines, talk } = await ask(
      whatIfCommand,
      folder,
      '--set',
      'checks.HighCpu.for=9s',
      ...range,
    );

    expect(lines[0]).toBe('notifications: 1 in A, 1 in B; nothing would differ');
    expect(talk).toContain(
      '1 notification of A is about alerts that were already firing when B began',
    );
    expect(code).toBe(0);
  });

  test('what the retention has cut is not known, and no answer', async () => {
    const cut = await recorded(incident(), [9], 8);

    const { code, talk } = await ask(whatIfCommand, cut, '--set', 'checks.HighCpu.for=15s');

    expect(talk).toMatch(/the state is not known from entry 1 to 9 \(before the log\)/);
    expect(code).toBe(3);
  });

  test('the range behind it is known', async () => {
    const cut = await recorded(incident(), [9], 8);
    const range = ['--from', '2026-01-05T00:04:00Z'];

    const { code, lines } = await ask(whatIfCommand, cut, '--without', 'silence:s-1', ...range);

    expect(lines[0]).toContain('notifications: 1 in A');
    expect([0, 1]).toContain(code);
  });
});

describe('an invalid change is an error, and never an answer', () => {
  test.for([
    [
      ['--set', 'checks.Nobody.for=3s'],
      'no configuration of the range has what is to be changed: checks.Nobody',
    ],
    [['--set', 'checks.HighCpu.for=soon'], 'checks[0].for: "soon" is not a duration'],
    [['--set', 'checks'], 'names no value'],
    [
      ['--without', 'receiver:nobody'],
      'no configuration of the range has what is to be changed: no receiver:nobody',
    ],
    [
      ['--outcomes', 'down:chat/webhook@#3..#9'],
      'there is no channel chat/webhook (hint: there are chat/webhook[0])',
    ],
    [['--without', 'silence:s-1', '--receiver', 'chat/slack[0]'], 'there is no channel'],
    [['--without', 'nothing'], 'names nothing to leave out'],
    [['--without', 'config:9'], 'there is no config:9: the log holds config:1 to config:1'],
    [['--without', 'silence:none'], 'no silence none was created in this log'],
    [['--outcomes', 'down:web-pager'], 'has no time'],
    [['--config', 'no-such.yml'], 'there is no such file'],
  ] as const)('%s', async ([flags, message]) => {
    const { code, lines, talk } = await ask(whatIfCommand, folder, ...flags);

    expect(talk).toContain(message);
    expect([code, lines]).toEqual([2, []]);
  });
});

describe.for(['checks.HighCpu.for=1h', 'route.group_wait=1h'])(
  'a wait beyond the log: %s',
  (set) => {
    test('an alert that ended meanwhile is lost', async () => {
      const { code, lines } = await ask(whatIfCommand, folder, '--set', set, '--fail-if-lost');

      expect(lines[0]).toContain('1 notification of A is about alerts of which B notifies nobody');
      expect(code).toBe(1);
    });

    test.for([[], ['--fail-if-lost']])('one that still fires gives no answer %s', async (flags) => {
      const firing = await recorded(scenarioWith().reading('servers.a.cpu', 95).at('3:00'));

      const { code, lines } = await ask(whatIfCommand, firing, '--set', set, ...flags);

      expect(lines[0]).toBe(
        'notifications: 1 in A, 0 in B; 1 would come later on one side, or never',
      );
      expect(code).toBe(3);
    });
  },
);

test('an alert is lost also where the rest of its group is notified', async () => {
  const scenario = scenarioWith().readings({ 'servers.a.cpu': 99, 'servers.b.cpu': 92 });
  const flags = ['--set', 'checks.HighCpu.above=95', '--fail-if-lost'];

  const { code, lines } = await ask(whatIfCommand, await recorded(scenario.at('3:00')), ...flags);

  expect(lines[0]).toContain('1 notification of A is about alerts of which B notifies nobody');
  expect(code).toBe(1);
});

test('a what-if that changes only the outcomes has its proof', async () => {
  const scenario = incident();
  const whole = await recorded(scenario, [scenario.log.length]);

  for (const model of ['ideal', 'down:web-pager@2026-01-05T00:01:00Z..2026-01-05T00:04:00Z']) {
    const { talk } = await ask(whatIfCommand, whole, '--outcomes', model);
    expect(talk).toContain('without the change, B matches 1 of 1 recorded snapshot');
  }
});

test('the warm-up covers a `for` that --set makes longer', async () => {
  const scenario = scenarioWith(FILE.replace('repeat_interval: 1h', 'repeat_interval: 2m'));
  const firing = scenario.at('1:00').reading('servers.a.cpu', 95).at('2:00').log.length;
  scenario.at('15:00').reading('servers.a.cpu', 5).at('17:00');
  const flags = ['--set', 'checks.HighCpu.for=20m', '--from', '2026-01-05T00:10:00Z'];

  const { code, lines } = await ask(whatIfCommand, await recorded(scenario, [firing]), ...flags);

  expect(lines[0]).toContain(' 0 in B');
  expect(code).toBe(1);
});

test.for([1, 40])(
  'a second firing is lost beside %i alerts that fire throughout',
  async (count) => {
    const scenario = scenarioWith();
    for (let i = 0; i < count; i++) scenario.reading(`servers.long-${i}.cpu`, 99);
    scenario.at('1:00').reading('servers.b.cpu', 99).at('3:00').reading('servers.b.cpu', 5);
    scenario.at('5:00').reading('servers.b.cpu', 92).at('7:00').reading('servers.b.cpu', 5);
    const flags = ['--set', 'checks.HighCpu.above=95', '--fail-if-lost'];

    const { code, lines } = await ask(whatIfCommand, await recorded(scenario.at('9:00')), ...flags);

    expect(lines[0]).toContain('1 notification of A is about alerts of which B notifies nobody');
    expect(code).toBe(1);
  },
);

describe('filters of a what-if', () => {
  test.for([
    ['series=servers.a.cpu', 0],
    ['series=servers.b.cpu', 1],
    ['Nobody', 2],
  ] as const)('--alert %s', async ([alert, expected]) => {
    const scenario = scenarioWith()
      .readings({ 'servers.a.cpu': 99, 'servers.b.cpu': 92 })
      .at('3:00');
    const flags = ['--set', 'checks.HighCpu.above=95', '--fail-if-lost', '--alert', alert];

    expect((await ask(whatIfCommand, await recorded(scenario), ...flags)).code).toBe(expected);
  });

  test.for([
    ['--receiver', 'chat'],
    ['--alert', 'InstanceDown'],
  ])('%s leaves out what others lose', async (filter) => {
    const flags = ['--without', 'check:HighCpu', '--fail-if-lost', ...filter];

    const { code, lines } = await ask(whatIfCommand, folder, ...flags);

    expect([code, lines]).toEqual([0, ['notifications: 0 in A, 0 in B; nothing would differ']]);
  });
});

test('the table has the times of --tz', async () => {
  const flags = ['--set', 'checks.HighCpu.for=15s', '--tz', 'Europe/Berlin'];

  const { lines, talk } = await ask(whatIfCommand, folder, ...flags);

  expect(lines[6]).toMatch(/^2026-01-05T01:01:15.000\+01:00 .* at 2026-01-05T01:01:20.000\+01:00$/);
  expect(talk).toMatch(/^with the change: first difference at entry \d+, \S+\+01:00/m);
});

test.for([
  ['--to', '2026-01-04T00:00:00Z', 'ends before'],
  ['--to', '2026-01-04T23:59:00Z', 'ends before'],
  ['--from', '2026-01-05T00:30:00Z', 'begins after'],
] as const)('a range outside of the log has no answer: %s %s', async ([flag, time, where]) => {
  const flags = ['--set', 'checks.HighCpu.for=15s', flag, time];

  const { code, lines, talk } = await ask(whatIfCommand, folder, ...flags);

  expect(code).toBe(3);
  expect(lines[0]).toContain('0 in B; whether anything would differ is not known');
  expect(talk).toContain(`the range ${where} what is known`);
  expect(talk).not.toContain('entry 0');
});

test('a notification that is never sent has a reason', async () => {
  const scenario = scenarioWith().reading('servers.a.cpu', 95).at('3:00');
  const down = 'down:web-pager@2026-01-05T00:00:00Z..2026-01-05T01:00:00Z';

  const { lines } = await ask(whatIfCommand, await recorded(scenario), '--outcomes', down);

  expect(lines[6]).toMatch(/never sent B .*B: not delivered by the end, after \d+ attempts$/);
});
