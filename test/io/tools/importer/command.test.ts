/** `tocsin import VENDOR` against the mock of Opsgenie: its flags, its files, its exit codes, and bad input. */

import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { parse } from 'yaml';
import { ProgressLines } from '../../../../src/io/cli/vendors/progress.ts';
import { inProcess } from '../../../system/blackbox/in-process.ts';
import { scratch } from '../../../system/blackbox/program.ts';
import { Captured } from '../../cli/recording.ts';
import type { MockAccount } from './opsgenie/description.ts';
import {
  escalation,
  exampleAccount,
  KEYS,
  named,
  NOW,
  person,
  rotation,
  rule,
  schedule,
  user,
} from './opsgenie/example.ts';
import { opsgenieMock } from './opsgenie/mock.ts';
import { pathsBelow, textBelow } from './support/files.ts';
import { serveVendor, type Mock } from './support/vendor-server.ts';

const DAY_MS = 86_400_000;

beforeEach(() => void vi.useFakeTimers({ now: NOW, toFake: ['Date'] }));
afterEach(() => void vi.useRealTimers());

/** An account with one weekly schedule, so that a conversion takes little time. */
function smallAccount(
  changes: Partial<MockAccount> = {},
  participants = [user('ana'), user('ben')],
): MockAccount {
  const example = exampleAccount();
  const rotations = [rotation('week', 'weekly', '2024-01-01T09:00:00Z', participants)];
  return {
    ...example,
    schedules: [
      { ...named(schedule('platform')), timezone: 'Europe/London', enabled: true, rotations },
    ],
    teams: example.teams.slice(0, 1),
    escalations: [{ ...named(escalation('platform')), rules: [rule(0, schedule('platform'))] }],
    integrations: example.integrations.slice(0, 1),
    forwardings: [],
    heartbeats: [],
    ...changes,
  };
}

async function scene(account = smallAccount(), wrap: (mock: Mock) => Mock = (mock) => mock) {
  const home = await scratch();
  const folder = path.join(home, 'moved');
  const tokenFile = path.join(home, 'token');
  writeFileSync(tokenFile, `${account.token}\n`);
  const server = await serveVendor(wrap(opsgenieMock(account)));
  onTestFinished(() => server.close());
  const flags = ['--api-url', `${server.url}/v2/`, '--token-file', tokenFile, '--save', folder];
  const file = (name: string): string => path.join(folder, name);
  return {
    home,
    folder,
    file,
    server,
    tokenFile,
    read: (name: string) => readFileSync(file(name), 'utf8'),
    fetch: (...more: string[]) => inProcess('import', 'opsgenie', ...flags, ...more),
    convert: (...more: string[]) => inProcess('import', 'opsgenie', '--saved', folder, ...more),
  };
}

/** Joins the lines of a report, which wraps its paragraphs. */
const unwrapped = (text: string): string => text.replace(/\s+/g, ' ');

describe('the files', () => {
  it('are written for their owner alone, also into a folder that was open, and the report is printed', async () => {
    const { fetch, folder, read } = await scene();
    mkdirSync(folder);
    chmodSync(folder, 0o755);

    const { code, stderr, stdout } = await fetch();

    expect([code, stdout]).toEqual([0, read('report.txt')]);
    expect(stderr).toMatch(
      /^Without --person-template[^]*smtp_smarthost and smtp_from[^]*Fetching from Opsgenie/,
    );
    expect(stderr.split('\n').length).toBeLessThan(25);
    expect(parse(read('definitions.yml')).intakes[0].key).toBe(KEYS.prometheus);
    for (const each of [folder, ...pathsBelow(folder)]) {
      const found = statSync(each);
      expect([each, found.mode & 0o777]).toEqual([each, found.isDirectory() ? 0o700 : 0o600]);
    }
  });

  it('have the same bytes after a conversion on a later day, which asks the vendor nothing', async () => {
    const { convert, fetch, file, folder, server } = await scene(
      smallAccount({ revealsKeys: false }),
    );
    await fetch();
    const before = textBelow(folder);
    const asked = server.requests.length;
    chmodSync(file('keys.yml'), 0o644);
    vi.setSystemTime(NOW + 500 * DAY_MS);

    expect((await convert()).code).toBe(0);

    expect([textBelow(folder), server.requests.length]).toEqual([before, asked]);
    expect(statSync(file('keys.yml')).mode & 0o777).toBe(0o600);
  });

  it('keep the generated keys and secrets when the account is fetched again a week later', async () => {
    const { fetch, home, read } = await scene(smallAccount({ revealsKeys: false }));
    const template = path.join(home, 'person.yml');
    writeFileSync(template, "app: {ntfy_configs: [{topic: '${secret}'}]}\n");
    const { stderr } = await fetch('--person-template', template);
    const before = { keys: read('keys.yml'), definitions: parse(read('definitions.yml')) };
    vi.setSystemTime(NOW + 7 * DAY_MS);

    await fetch('--person-template', template);

    expect(stderr).not.toContain('smtp_smarthost');
    expect(read('definitions.yml')).toContain(parse(before.keys).people[0].secret);
    expect(read('keys.yml')).toBe(before.keys);
    expect(parse(read('definitions.yml')).intakes).toEqual(before.definitions.intakes);
    expect(read('answers/index.json')).toContain('2027-01-20T');
    expect(readdirSync(path.join(home, 'moved')).join()).not.toContain('edited');
  });

  it('get the old key that a user pastes into keys.yml, and the report no longer asks for a new key', async () => {
    const { convert, fetch, file, read } = await scene(smallAccount({ revealsKeys: false }));
    expect((await fetch()).stdout).toMatch(/key +new/);
    writeFileSync(
      file('keys.yml'),
      read('keys.yml').replace(/key: "\w+"/, `key: ${KEYS.prometheus}`),
    );

    const { stdout } = await convert();

    expect(parse(read('definitions.yml')).intakes[0].key).toBe(KEYS.prometheus);
    expect(stdout).toMatch(/key +the same/);
    expect(unwrapped(stdout)).not.toContain('new key');
  });

  it('get the name that a user writes into names.yml, and a mistake there is reported before a fetch', async () => {
    const { convert, fetch, file, read, server } = await scene();
    await fetch();
    const rename = (from: string, to: string): void =>
      writeFileSync(
        file('names.yml'),
        read('names.yml').replace(`name: "${from}"`, `name: "${to}"`),
      );

    rename('platform-prometheus', 'metrics');
    await convert();
    expect(parse(read('definitions.yml')).intakes[0].name).toBe('metrics');

    rename('metrics', 'two words');
    const asked = server.requests.length;
    expect((await fetch()).stderr).toMatch(/names.yml:\d+:.*cannot be a name/);
    expect(server.requests).toHaveLength(asked);
  });

  it('do not have the token, even if it is the key of an integration, and the report says why', async () => {
    const { fetch, folder } = await scene(smallAccount({ token: KEYS.prometheus }));

    const { code, stderr, stdout } = await fetch();

    expect(code).toBe(0);
    expect(textBelow(folder) + stdout + stderr).not.toContain(KEYS.prometheus);
    expect(unwrapped(stdout)).toMatch(/never saves its token[^]*- intake platform-prometheus/);
  });

  it('that were edited by hand are kept under another name', async () => {
    const { convert, fetch, file, read } = await scene();
    await fetch();
    const written = read('definitions.yml');

    for (const number of [1, 2]) {
      writeFileSync(file('definitions.yml'), `${written}# edit ${number}\n`);
      expect((await convert()).stderr).toContain(
        `That version is now ${file(`definitions.edited-${number}.yml`)}`,
      );
      expect(read(`definitions.edited-${number}.yml`)).toBe(`${written}# edit ${number}\n`);
    }
    expect(read('definitions.yml')).toBe(written);
  });

  it('go to --out, and with - to standard output while the report goes to stderr', async () => {
    const { convert, fetch, file, home, read } = await scene();
    const out = path.join(home, 'people.yml');

    const toFile = await fetch('--out', out);
    const toPipe = await convert('--out', '-');

    expect(toFile.stdout).toContain(`tocsin definition apply ${out}`);
    expect([statSync(out).mode & 0o777, existsSync(file('definitions.yml'))]).toEqual([
      0o600,
      false,
    ]);
    expect(toPipe.stdout).toBe(readFileSync(out, 'utf8'));
    expect(toPipe.stderr).toContain(read('report.txt'));
  });

  it('are still written if a schedule differs from the vendor, and the exit code is 1', async () => {
    const computing = opsgenieMock(smallAccount({}, [user('ana'), user('ben'), user('eve')]));
    const { fetch, read } = await scene(
      smallAccount(),
      (mock) => (request) =>
        request.path.endsWith('/timeline') ? computing(request) : mock(request),
    );

    const { code, stderr, stdout } = await fetch();

    expect([code, parse(read('definitions.yml')).schedules.length]).toEqual([1, 1]);
    expect(stdout).toContain('DIFFERS');
    expect(stderr).toContain('error: 1 schedule could not be shown to agree with Opsgenie');
    expect(stderr).toMatch(/^error: .*The definitions were written all the same/m);
    expect(stderr).not.toContain('\n\n\n');
  });
});

describe('before it fetches, the command refuses', () => {
  it.each([
    ['', 'missing --api-url, --token-file, --save: to fetch'],
    ['--api-url a.invalid --save d', 'missing --token-file: to fetch'],
    ['--saved d --save d', '--save cannot be used with --saved'],
    ['--saved d --api-url a.invalid', '--api-url cannot be used with --saved'],
    ['--overrides', '--overrides needs --saved DIR'],
    ['--saved d --overrides --out f', '--out cannot be used with --overrides'],
    ['--url a.invalid --token-file t --save d', 'the address of PagerDuty belongs in --api-url'],
    ['--api-url ftp://a.invalid --token-file t --save d', '--api-url is no HTTP address'],
    ['--api-url https://u:pw@a.invalid --token-file t --save d', 'must not contain credentials'],
    ['--api-url a.invalid --token-file - --person-template - --save d', 'can be standard input'],
    ['--saved=', '--saved is empty'],
  ])('the flags "%s"', async (flags, words) => {
    const { code, stderr } = await inProcess(
      'import',
      'pagerduty',
      ...flags.split(' ').filter(Boolean),
    );

    expect([code, stderr]).toEqual([2, expect.stringContaining(words)]);
  });

  it('an address of Jira Service Management', async () => {
    const { home, server, tokenFile } = await scene();
    const flags = ['--token-file', tokenFile, '--save', path.join(home, 'moved')];

    const url = `${server.url}/jsm/ops/api/1`;
    const { code, stderr } = await inProcess('import', 'opsgenie', '--api-url', url, ...flags);

    expect([code, server.requests]).toEqual([1, []]);
    expect(stderr).toContain('is an address of Jira Service Management');
  });

  it('a file that is unusable, and never quotes a token', async () => {
    const { fetch, home, server, tokenFile } = await scene();
    const { token } = smallAccount();
    const errorOf = async (...more: string[]): Promise<string> => {
      const { code, stderr } = await fetch(...more);
      expect([code, server.requests.length, stderr.includes(token)]).toEqual([1, 0, false]);
      return stderr;
    };

    writeFileSync(path.join(home, 'person.yml'), 'email: {email_configs: [{}]}\nsmss: {}\n');
    expect(await errorOf('--person-template', path.join(home, 'person.yml'))).toContain(
      'person.yml:2:',
    );
    expect(await errorOf('--out', path.join(home, 'none/x.yml'))).toContain(
      'its directory does not exist',
    );
    expect(await errorOf('--out', path.join(home, 'moved/keys.yml'))).toContain(
      'needs keys.yml for itself',
    );
    expect(await errorOf('--token-file', token)).toContain(
      'cannot be read: no such file or directory',
    );
    writeFileSync(tokenFile, `GenieKey ${token}`);
    expect(await errorOf()).toContain('Write only the token');
    writeFileSync(tokenFile, '\n');
    expect(await errorOf()).toContain('is empty. Create a key under');
  });

  it('a folder with other files, and leaves it as it is', async () => {
    const { convert, fetch, file, folder } = await scene();
    expect((await convert()).stderr).toContain('moved does not exist');
    mkdirSync(folder);
    chmodSync(folder, 0o755);
    writeFileSync(file('notes.txt'), '');

    expect((await fetch()).stderr).toContain(
      'has files that are not from tocsin import, such as notes.txt',
    );
    expect((await convert()).stderr).toContain('moved has no saved answers');
    expect([readdirSync(folder), statSync(folder).mode & 0o777]).toEqual([['notes.txt'], 0o755]);
  });

  it('the folder of another vendor, and a mistake in keys.yml', async () => {
    const { fetch, file, folder, server, tokenFile } = await scene();
    await fetch();
    const asked = server.requests.length;
    const fetching = ['--api-url', server.url, '--token-file', tokenFile, '--save', folder];

    for (const flags of [
      fetching,
      ['--saved', folder],
      ['--saved', folder, '--overrides', '--url', server.url],
    ]) {
      const { code, stderr } = await inProcess('import', 'oncall', ...flags);
      expect([code, stderr]).toEqual([
        1,
        expect.stringContaining('has the answers of "tocsin import opsgenie"'),
      ]);
    }
    writeFileSync(file('keys.yml'), 'intakes:\n  - {id: a, key: short}\n');
    expect((await fetch()).stderr).toContain('keys.yml:2:18: intakes[0].key');
    expect(server.requests.length).toBe(asked);
  });
});

describe('bad input gets a message:', () => {
  it('a wrong token', async () => {
    const { fetch, folder, tokenFile } = await scene();
    writeFileSync(tokenFile, 'a-token-of-another-account');

    const { code, stderr, stdout } = await fetch();

    expect([code, stdout, readdirSync(folder)]).toEqual([1, '', []]);
    expect(stderr).toMatch(/answered 401 \(Could not authenticate\)\n.*Create a key under/);
  });

  it('a 429', async () => {
    let count = 0;
    const busy = { status: 429, body: {}, headers: { 'retry-after': '1' } };
    const { fetch } = await scene(
      smallAccount(),
      (mock) => (request) => (++count === 3 ? busy : mock(request)),
    );

    const { code, stderr } = await fetch();

    expect([code, stderr]).toEqual([
      0,
      expect.stringContaining('answered 429 (too many requests). Waiting 1s.'),
    ]);
  });

  it('a page that fails half way', async () => {
    let isDown = true;
    const users = Array.from({ length: 150 }, (_, i) => ({
      ...person(`p${i}`, `P ${i}`),
      rules: [],
    }));
    const account = smallAccount({ users: [...users, ...exampleAccount().users] });
    const { convert, fetch, file, read } = await scene(
      account,
      (mock) => (request) =>
        isDown && request.path === '/v2/users' && Number(request.query.get('offset')) > 0
          ? { status: 503, body: {}, headers: { 'retry-after': '0' } }
          : mock(request),
    );

    const failed = await fetch();
    expect([failed.code, existsSync(file('definitions.yml'))]).toEqual([4, false]);
    expect(failed.stderr).toMatch(
      /gave up after 5 attempts: GET .*offset=100.*\nNothing was converted/,
    );
    expect(await convert()).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('no complete fetch'),
    });
    isDown = false;
    expect(await fetch()).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('Continuing the fetch'),
    });
    expect(parse(read('definitions.yml')).people).toHaveLength(155);
  });

  it('a link to the next page that leads in a circle', async () => {
    const { fetch, file } = await scene(smallAccount(), () => ({ origin }) => ({
      status: 200,
      body: { data: [{ id: 'u-ana' }], paging: { next: `${origin}/v2/users?offset=1` } },
    }));

    const { code, stderr } = await fetch();

    expect([code, existsSync(file('definitions.yml'))]).toEqual([1, false]);
    expect(stderr).toContain('the list /v2/users does not end');
  });

  it('a deleted user in a rotation', async () => {
    const { fetch } = await scene(smallAccount({}, [user('ana'), user('gone')]));

    expect(unwrapped((await fetch()).stdout)).toMatch(
      /NEEDS YOUR ATTENTION.*- schedule platform[^-]*gone@example\.com/,
    );
  });

  it('two people with one name', async () => {
    const users = [
      person('ana', 'Sam Lee'),
      { ...person('ben', 'Sam Lee'), username: 'ana@other.example' },
    ];
    const { fetch, read } = await scene(smallAccount({ users }));

    const { code, stdout } = await fetch();

    const names = parse(read('definitions.yml')).people.map(({ name }: { name: string }) => name);
    expect([code, new Set(names).size]).toEqual([0, 2]);
    for (const name of names) expect(stdout).toContain(`- person ${name} ("Sam Lee")`);
  });

  it('a name that is no valid name here', async () => {
    const name = '../Équipe "DB" \u001b[31m/ 24×7';
    const { schedules } = smallAccount();
    const { fetch, read } = await scene(
      smallAccount({ schedules: schedules.map((each) => ({ ...each, name })) }),
    );

    const { code, stdout } = await fetch();

    const [written] = parse(read('definitions.yml')).schedules;
    expect([code, written.name]).toEqual([0, expect.stringMatching(/^[\w-]+$/)]);
    expect(stdout).toContain(`- schedule ${written.name} ("../Équipe`);
    expect(stdout).not.toContain('\u001b');
  });

  it('an unknown kind of step', async () => {
    const rules = [rule(0, schedule('platform')), rule(5, { type: 'robot', id: 'r2', name: 'R2' })];
    const { fetch } = await scene(
      smallAccount({ escalations: [{ ...named(escalation('platform')), rules }] }),
    );

    expect(unwrapped((await fetch()).stdout)).toMatch(
      /NEEDS YOUR ATTENTION.*- policy platform[^-]*robot/,
    );
  });
});

it('progress is a bar on a terminal, and otherwise one line for each step', () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const shown = (isTTY: boolean): string => {
    const stderr = new Captured({ isTTY });
    const progress = new ProgressLines(stderr);
    for (const done of [0, 1, 2]) {
      progress.count('Reading', done, 2);
      vi.advanceTimersByTime(1_000);
    }
    progress.count('More', 0, 9);
    progress.end();
    return stderr.text.replaceAll('\u001b[K', '');
  };

  expect(shown(true).split('\r')).toEqual([
    '',
    '[###############...............] Reading: 1 of 2',
    'Reading: 2 of 2\n',
    '[..............................] More: 0 of 9',
    '',
  ]);
  expect(shown(false)).toBe('Reading: 2 of 2\n');
});
