/** What a newcomer meets first: the commands of the README beside the demo, and the sample company. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import path from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { readInstallation } from '../../../../src/io/tools/sample/installation.ts';
import { writeSample } from '../../../../src/io/tools/sample/sample.ts';
import { thorough } from '../../../support/thorough.ts';
import { foldWithoutFreezing, inProcess } from '../in-process.ts';
import { Page } from '../manual-page.ts';
import { command, PROGRAM, scratch, until } from '../program.ts';

const FREE_PORTS = ['http', 'peer', 'carbon'].map((name) => `--${name}=127.0.0.1:0`);
/** A command line without quotes, which need a shell, and without ages such as `-1h`, which `inProcess` takes for flags. */
const PLAIN_LINE = /^tocsin( (?!-\d)[\w./-]+)+$/;
/** The output has the same shape under a light load. cluster/chaos.test.ts runs the default load. */
const CHAOS_LOAD = thorough('', ' --alerts 2 --readings 2');
/** An environment without variables of Tocsin. */
const BARE_ENV = { PATH: process.env['PATH'], NODE_OPTIONS: process.env['NODE_OPTIONS'] };
const README = await readFile(path.resolve(import.meta.dirname, '../../../../README.md'), 'utf8');

/** Runs a line as the README or the demo's welcome shows it. */
async function run(folder: string, line: string) {
  const program = line.replace(/^(npx )?tocsin/, () => `'${PROGRAM.join("' '")}'`);
  const { code, stdout, stderr } = await command('bash', '-c', `cd '${folder}' && ${program}`);
  return { code, text: stdout + stderr };
}

async function startDemo(folder: string, flags: readonly string[], env = {}) {
  const [node = '', main = ''] = PROGRAM;
  const child = spawn(node, [main, 'demo', ...flags, ...FREE_PORTS], {
    cwd: folder,
    env: { ...BARE_ENV, ...env },
  });
  const closed = once(child, 'close');
  const stop = async () => (child.kill('SIGINT'), (await closed)[0]);
  onTestFinished(stop);
  const printed = { text: '' };
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk) => (printed.text += chunk));
  await until(() => printed.text.includes('its log') || child.exitCode !== null);
  const url = /look +(\S+)/.exec(printed.text)?.[1];
  const get = async (route: string) => (await fetch(`${url}${route}`)).json();
  return { get, printed, stop, url };
}

/** Opens a guide for the sample in `folder`, whose node listens on `port`. */
async function openGuide(name: string, folder: string, port: string): Promise<Page> {
  const page = await Page.open(`guides/${name}`, { 9093: port });
  await symlink(path.join(folder, '.tocsin'), path.join(page.folder, '.tocsin'));
  if (thorough(false, true)) {
    page.shortcut = (line) =>
      PLAIN_LINE.test(line) ? runInProcess(page.folder, port, line) : null;
  }
  return page;
}

/** Runs a plain line in this process, with `folder` as the working directory, and the node on `port` as the default. */
async function runInProcess(folder: string, port: string, line: string) {
  const before = process.cwd();
  process.chdir(folder);
  vi.stubEnv('TOCSIN_URL', `http://127.0.0.1:${port}`);
  vi.stubEnv('TOCSIN_TIMEOUT', '1m');
  try {
    const result = await inProcess(...line.split(' ').slice(1));
    // The program exits with 0 if a command sets no exit code.
    return { ...result, code: result.code ?? 0 };
  } finally {
    vi.unstubAllEnvs();
    process.chdir(before);
  }
}

/** Runs the commands of the guide on the sample in `folder`, whose node listens on `port`. */
async function followInspectTheState(folder: string, port: string): Promise<void> {
  const page = await openGuide('inspect-the-state.md', folder, port);
  expect(await page.follow('Show one moment')).toMatch(/^RaidDegraded on archive-1 +\w+ .*Disk 3/m);
  expect(await page.follow('Find the right table')).toMatch(/^breaches +The [^]*RaidDegraded/m);
  const changes = await page.follow('See what has changed');
  expect(changes).toContain('CheckoutDown on checkout-1: ok → firing\n');
  expect(changes).toMatch(/^RaidDegraded on archive-1: acknowledged by \w+ until \S+: "Disk 3/m);
  expect(await page.follow('Look into a backup')).toMatch(
    / good\n[^]*Disk 3 has[^]*^silence \w+ \(alertname="CheckoutDown"\): added by ana/m,
  );
}

/** Like {@link followInspectTheState}, for the guide to the history. */
async function followAfterAnIncident(folder: string, port: string): Promise<void> {
  const page = await openGuide('history.md', folder, port);
  const [, id = ''] =
    /^\S+ +27m +resolved .* (\d{8}-\d{4}-\w+)/m.exec(await page.follow('Find the incident')) ?? [];
  expect(
    await page.follow('Start the postmortem', { '20261231-1530-132e2a0a97c44578': id }),
  ).toMatch(/^# RaidDegraded on archive-1[^]* \| raj acknowledged \| 21m30s \|[^]*Disk 2 failed/m);
  const story = await page.follow('See who was paged, and why');
  const [, index = '', second] = /#(\d+) +(\w+) was paged .*step 2/.exec(story) ?? [];
  expect(await page.follow('Why somebody was not notified')).toMatch(/^why not pia: /m);
  const copied = { 7956: index };
  expect(await page.follow('Look at one moment', copied)).toMatch(
    /has lost a disk[^]* firing [^]* outcome /,
  );
  expect(await page.follow('See what else happened', copied)).toMatch(
    new RegExp(`^${index} .* ${second} was paged[^]*^from the log: replayed `, 'm'),
  );
  const [whatIf = ''] = /^tocsin what-if \.tocsin.*/m.exec(page.text) ?? [];
  expect(await page.attempt(whatIf)).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(new RegExp(`only A +${second}/ntfy.*RaidDegraded`)),
  });
  expect(await page.follow('Keep the evidence', copied)).toContain(`${second} acknowledged`);
  await page.run(`tocsin export .tocsin/sample/data --around ${index} --redact --out redacted`);
  expect(await readFile(path.join(page.folder, 'incident.html'), 'utf8')).toContain(
    'Disk 2 failed',
  );
}

/** Leaves out what differs between two runs: numbers, which a table prints as `-` if they are 0, and the width of columns. */
const shapeOf = (line: string) =>
  line.replaceAll(/\d+(\.\d+)?|(?<= )-(?= |$)/g, '0').replaceAll(/ +/g, ' ');

/** The commands of the README, each with the lines that the README shows of its output. */
const USES = [...README.matchAll(/^\$ (.*)\n((?:(?!```|\$ ).*\n)*)/gm)].map(
  ([, line = '', shown = '']) => ({
    line,
    shown: shown.split('\n').filter((each) => each !== '  …' && each !== ''),
  }),
);

async function expectAsShown(
  folder: string,
  { line, shown }: (typeof USES)[number],
  flags: string,
) {
  const { code, text } = await run(folder, line.replace(/ \||$/, `${flags}$&`));
  expect({ code, lines: text.split('\n').map(shapeOf) }).toEqual({
    code: line.includes('tocsin plan') ? 1 : 0,
    lines: expect.arrayContaining(shown.map(shapeOf)),
  });
}

it('the demo, the file and the chaos run of the README work', { timeout: 300_000 }, async () => {
  const folder = await scratch();
  const names = USES.map(({ line }) => line.split(' ')[2]);
  expect(names).toEqual(['explain', 'chaos', 'definition', 'plan', 'snapshot']);

  const demo = await startDemo(folder, []);
  expect(demo.printed.text).toContain('tocsin demo --sample');

  await writeFile(path.join(folder, 'readme.yml'), /```yaml\n(.*?)```/s.exec(README)?.[1] ?? '');
  expect(await run(folder, 'tocsin check config readme.yml')).toEqual({
    code: 0,
    text: expect.stringMatching(/^readme.yml is good: .*2 people.*1 check.*\n$/),
  });

  await expectAsShown(folder, USES[1], CHAOS_LOAD);

  await expect
    .poll(() => demo.printed.text, { interval: 1_000, timeout: 120_000 })
    .toMatch(/the demo wave is at \d/);
});

it(
  'the sample has a past, pages only its terminal, and goes on',
  { timeout: 900_000 },
  async () => {
    foldWithoutFreezing();
    const folder = await scratch();
    // An emptied folder counts as no sample.
    await mkdir(path.join(folder, '.tocsin/sample'), { recursive: true });
    const real = { TOCSIN_DATA_DIR: 'real', TOCSIN_WEB_CONFIG: 'missing.yml' };
    const starting = startDemo(folder, ['--sample'], real);
    await until(() => existsSync(path.join(folder, '.tocsin/sample-unfinished/sample')));
    expect(await run(folder, `tocsin demo --sample ${FREE_PORTS.join(' ')}`)).toEqual({
      code: 1,
      text: expect.stringMatching(/^error: another demo is writing .*\(hint: /m),
    });
    const first = await starting;
    expect(first.printed.text).toContain('runs a sample company');
    await expect
      .poll(() => first.printed.text)
      .toMatch(/push message to pages-of-abe .*checkout-1/);

    const advised = new Map(
      [...first.printed.text.matchAll(/^  (\S+(?: if)?) +(tocsin .*)/gm)].map(([, a, b]) => [a, b]),
    );
    const advice = (name: string) => run(folder, advised.get(name) ?? 'false');
    expect(await advice('explain')).toEqual({ code: 0, text: expect.stringMatching(/Disk 3 has/) });
    expect(await advice('noise')).toEqual({ code: 0, text: expect.stringMatching(/HostDown/) });
    expect(await advice('what if')).toEqual({ code: 0, text: expect.stringMatching(/^30m /m) });
    const { teams } = await first.get('tocsin/v1/history/review');
    // The time in which the sample was written is no outage, so the node's first entry follows an entry of that moment.
    const { endsAt } = (await readInstallation(path.join(folder, '.tocsin/sample'))).ledger;
    const { outages = [] } = await first.get('tocsin/v1/history/incidents?from=1h');
    expect(outages.filter(({ from }) => Date.parse(from) <= endsAt)).toEqual([]);
    expect(teams.map(({ current }) => current.incidents > 5)).toEqual([true, true, true, true]);
    for (const use of USES.filter(({ line }) => !line.includes('chaos')))
      await expectAsShown(folder, use, ` --url ${first.url}`);
    await followAfterAnIncident(folder, new URL(first.url ?? '').port);
    await followInspectTheState(folder, new URL(first.url ?? '').port);
    expect(first.printed.text).not.toContain('work only on this machine');
    expect(await first.stop()).toBe(0);

    // A demo that gets the lock just after the first demo has finished keeps the finished sample.
    expect(await writeSample(path.join(folder, '.tocsin/sample'), 1)).toBeNull();

    // The kept sample pages the port that it took at first, so it must not start while another program has that port.
    const config = await readFile(path.join(folder, '.tocsin/sample/tocsin.yml'), 'utf8');
    const port = Number(/127\.0\.0\.1:(\d+)/.exec(config)?.[1]);
    expect(port).not.toBe(9095);
    const other = createServer().listen(port, '127.0.0.1');
    onTestFinished(() => void other.close());
    await once(other, 'listening');
    const refused = await startDemo(folder, ['--sample']);
    expect(refused.printed.text).toMatch(new RegExp(`^error: .* port ${port}\\b.*\\(hint: `));
    expect(await refused.stop()).toBe(1);
    await once(other.close(), 'close');

    const second = await startDemo(folder, ['--sample']);
    expect(second.printed.text).not.toContain('Writing');
    await run(folder, `tocsin page ana 'Are you there?' --url ${second.url}`);
    await expect.poll(() => second.printed.text).toMatch(/push message to pages-of-ana /);
    await expect
      .poll(() => second.get('api/v2/alerts?filter=severity=critical'))
      .toHaveProperty('length', 2);
    expect(await readdir(folder)).toEqual(['.tocsin', 'new.yml']);
    expect(await readdir(path.join(folder, '.tocsin'))).toEqual(['sample', 'sample.log']);
  },
);

it.runIf(process.platform === 'linux')(
  'the sample starts no node if its terminal closes while it is written',
  { timeout: 120_000 },
  async () => {
    const folder = await scratch();
    const line = `echo "pid $$"; exec '${PROGRAM.join("' '")}' demo --sample ${FREE_PORTS.join(' ')}`;
    // `script` runs the line in a terminal, which closes when `script` is killed.
    const terminal = spawn('script', ['-qc', line, '/dev/null'], {
      cwd: folder,
      env: BARE_ENV,
    });
    onTestFinished(() => void terminal.kill('SIGKILL'));
    let printed = '';
    terminal.stdout.on('data', (chunk) => (printed += chunk));
    await until(() => printed.includes('Writing'));

    terminal.kill('SIGKILL');

    // A process that has ended has no command line, even while it is a zombie.
    const file = `/proc/${/pid (\d+)/.exec(printed)?.[1]}/cmdline`;
    await expect.poll(() => readFile(file, 'utf8').catch(() => ''), { timeout: 100_000 }).toBe('');
    expect(await readdir(path.join(folder, '.tocsin'))).not.toContain('sample');
  },
);

it.each(['--config=real.yml', '--data-dir real', '--join 127.0.0.1:1'])(
  'the sample refuses %s, and writes nothing',
  async (flag) => {
    const folder = await scratch();
    expect(await run(folder, `tocsin demo --sample ${flag}`)).toEqual({
      code: 2,
      text: expect.stringMatching(/^error: --\S+ cannot be used with --sample \(hint: .*--http/),
    });
    expect(await readdir(folder)).toEqual([]);
  },
);
