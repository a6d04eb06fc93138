/** Several what-ifs that answer one question: which value a check should have, and which edit changed who is notified. */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { bisectCommand } from '../../../src/io/cli/what-if/bisect.ts';
import { tuneCommand } from '../../../src/io/cli/what-if/tune.ts';
import { ask, scenarioWith, FILE, incident, recorded } from './incident.ts';

let folder = '';

beforeEach(async () => {
  folder = await recorded(incident(), [3, 9]);
});

async function file(name: string, source: string): Promise<string> {
  const written = path.join(folder, '..', name);
  await writeFile(written, source);
  return written;
}

describe('tocsin tune', () => {
  test('shows what each value of `for` would have done', async () => {
    const { code, lines } = await ask(
      tuneCommand,
      folder,
      '--check',
      'HighCpu',
      '--for',
      '5s,15s,5m',
    );

    expect(lines).toEqual([
      'FOR | FIRINGS | NOTIFIED | DELAY | NOT-FIRED | LONGEST | NOW',
      '10s | 2 | web-pager 2 | 15s | - | - | now',
      '5s | 2 | web-pager 3 | 10s | - | - | -',
      '15s | 1 | web-pager 2 | 20s | 1 | 12s | -',
      '5m | - | - | - | 2 | 4m | -',
    ]);
    expect(code).toBe(0);
  });

  test('names the alerts that a value would have added or lost', async () => {
    const scenario = scenarioWith(FILE)
      .reading('servers.web1.cpu', 85)
      .reading('servers.web2.cpu', 95)
      .wait('2m');
    const quiet = await recorded(scenario.reading('servers.web1.cpu', 1), []);

    const { talk } = await ask(tuneCommand, quiet, '--check', 'HighCpu', '--above', '82,90,99');

    expect(talk.split('\n').filter((line) => line.includes('have fired'))).toEqual([
      'note: with 82, HighCpu on servers.web1.cpu would also have fired',
      'note: with 99, HighCpu on servers.web2.cpu would not have fired',
    ]);
  });

  test('gives each value the same row, also if there are too many values for one fold', async () => {
    const tune = (values: string) =>
      ask(tuneCommand, folder, '--check', 'HighCpu', '--for', values);

    const many = await tune('1s,2s,3s,4s,5s,15s,5m');
    const few = await tune('5s,15s,5m');

    expect(many.lines.toSpliced(2, 4)).toEqual(few.lines);
  });

  test.for([
    [['--check', 'HighCpu'], 'name one thing to try'],
    [['--check', 'HighCpu', '--for', ','], '--for names no value'],
    [['--check', 'Nobody', '--for', '5s'], 'there is no check Nobody'],
    [['--check', 'HighCpu', '--for', '5s,soon,later'], '"soon" is not a duration'],
    [['--check', 'HighCpu', '--for', 'soon'], '"soon" is not a duration'],
  ] as const)('refuses %s', async ([flags, message]) => {
    const { code, talk } = await ask(tuneCommand, folder, ...flags).catch((error: Error) => {
      return { code: 2, talk: error.message };
    });

    expect(talk).toContain(message);
    expect(code).toBe(2);
  });
});

describe('tocsin bisect', () => {
  test('finds the edit that takes a notification away, among others', async () => {
    const after = FILE.replace('group_wait: 5s', 'group_wait: 6s')
      .replace('team="web"', 'team="website"')
      .replace('above: 90', 'above: 91')
      .replace('for: 10s', 'for: 9s');
    const files = [await file('a.yml', FILE), await file('b.yml', after)];

    const { code, lines } = await ask(
      bisectCommand,
      folder,
      ...files,
      '--expect',
      'page to=web-pager alertname=HighCpu',
    );

    expect(lines.map((line) => line.replace(/^\S*b\.yml/, 'b.yml'))).toEqual([
      'b.yml loses the notification to=web-pager alertname=HighCpu by 1 of 4 edits (5 what-ifs):',
      ' | route.routes.0.matchers: ["team=\\"web\\""] → ["team=\\"website\\""]',
    ]);
    expect(code).toBe(0);
  });

  test('says so when no edit decides it', async () => {
    const files = [
      await file('a.yml', FILE),
      await file('b.yml', FILE.replace('for: 10s', 'for: 9s')),
    ];

    const { code, talk } = await ask(bisectCommand, folder, ...files, '--expect', 'to=web-pager');

    expect(talk).toContain('both files lead to the notification to=web-pager');
    expect(code).toBe(1);
  });
});

test('bisect prints no secret of the edit that it finds', async () => {
  const after = FILE.replace(/name: web-pager, .*/, 'name: web-pager}');
  const files = [await file('a.yml', FILE), await file('b.yml', after)];

  const { lines } = await ask(bisectCommand, folder, ...files, '--expect', 'to=web-pager');

  expect(lines.slice(1)).toEqual([
    ' | receivers.web-pager.webhook_configs: [{"url":"<secret>"}] → nothing',
  ]);
});

describe('a wait that is open at the end of the log', () => {
  beforeEach(async () => {
    folder = await recorded(scenarioWith().reading('servers.a.cpu', 95).at('3:00'));
  });

  test.for(['--for', '--group-wait'])('tune %s names the value', async (flag) => {
    const { code, talk } = await ask(tuneCommand, folder, '--check', 'HighCpu', flag, '20s,1h');

    expect(talk).toContain('unknown: with 1h, a notification still waits');
    expect(code).toBe(3);
  });

  test.for([
    ['10s', '1h', 'delays or loses'],
    ['1h', '10s', 'adds or sends earlier'],
    ['1h', '2h', 'neither file leads to the notification to=chat so far'],
  ] as const)('bisect between %s and %s', async ([a, b, sentence]) => {
    // The record has no notification of this receiver.
    const source = FILE.replace('receiver: web-pager', 'receiver: chat');
    const files = [
      await file('a.yml', source.replace('10s', a)),
      await file('b.yml', source.replace('10s', b)),
    ];

    const { code, lines, talk } = await ask(bisectCommand, folder, ...files, '--expect', 'to=chat');

    expect(lines[0] ?? talk).toContain(sentence);
    expect(talk).toContain('still waits');
    expect(code).toBe(3);
  });
});
