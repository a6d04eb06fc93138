/** `tocsin report`: one document about an incident, the same from every member. */

import { execFile } from 'node:child_process';
import { lstat, readdir, readFile, stat, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { report, type ReportArgs } from '../../../src/io/cli/history/report.ts';
import { reportSchema } from '../../../src/io/service/api/report.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import { config, receiver, route } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { stagedIncident } from '../../support/staged-incident.ts';
import { Captured, record, temporaryFolder } from '../cli/recording.ts';

const TITLE = 'Shop slow, databases paged the wrong team';

const INCIDENT = stagedIncident();
const at = (clock: string) => ({ kind: 'time', at: Date.parse(`2026-01-05T${clock}Z`) }) as const;

async function stored(scenario: Scenario, snapshotsAt: readonly number[] = []): Promise<string> {
  const folder = await temporaryFolder();
  await record(folder, { batches: scenario.log, snapshotsAt });
  return folder;
}

async function written(directory: string, args: Partial<ReportArgs> = {}) {
  const stdout = new Captured();
  const stderr = new Captured();
  const everything = { from: null, to: null };
  const code = await report({ directory, range: everything, ...args }, { stdout, stderr });
  return { code, text: stdout.text, talk: stderr.text };
}

function rowsOf(text: string, section: string): readonly string[] {
  const part = text.split('\n## ').find((each) => each.startsWith(section)) ?? '';
  return part
    .split('\n')
    .filter((line) => line.startsWith('|'))
    .slice(2);
}

describe('a report of a staged incident', () => {
  it('shows which receivers were notified, which were not and why, and all changes by users', async () => {
    const folder = await stored(INCIDENT);
    const { code, text } = await written(folder, { title: TITLE, output: 'md' });
    expect(code).toBe(0);
    const notified = rowsOf(text, 'Who was notified');
    expect(notified[0]).toBe(
      '| 03:05:40 | web-pager | HighCpu on servers.web-07.cpu | first notification | 1 |',
    );
    expect(notified[2]).toBe(
      '| 03:14:39 | web-pager | DatacenterDown on dc=fra | first notification | 41 |',
    );
    const held = rowsOf(text, 'Who was not notified,');
    expect(held[0]).toMatch(/ops-chat \| InstanceDown ×12 \| inhibited by DatacenterDown/);
    expect(held[1]).toMatch(/Latency ×5 \| resolved before this channel was told/);
    expect(held[2]).toMatch(/silence 2a6e1f00 of ben \(Known: rack 12 has no power\)/);
    expect(held[3]).toMatch(/Latency ×5 \| time interval deploy/);
    expect(text).toContain('+    - {matchers: [\'team="database"\'], receiver: db-pager}');
  });

  it('has no secret, no script and no other host, and is small', async () => {
    const folder = await stored(INCIDENT);
    for (const output of ['html', 'md', 'json'] as const) {
      const { text } = await written(folder, { title: TITLE, output });
      expect(text).not.toContain('f3a9c1');
      expect(text).not.toContain('77b2e0');
      if (output !== 'html') continue;
      expect(text).toContain('default-src &#39;none&#39;');
      expect(text).not.toMatch(
        /<script|<link|<img|style="|https?:\/\/(?!chat\.example|pager\.example)/,
      );
      expect(text.length).toBeLessThan(150_000);
    }
  });

  it('says what each silence and each reload did, the same from every directory', async () => {
    const one = await stored(INCIDENT);
    const other = await stored(INCIDENT, [20, 300]);
    const range = { from: at('03:05:00'), to: at('03:50:00') };
    const { text } = await written(one, { range, output: 'md', whatIf: true });
    const rows = rowsOf(text, 'What would have happened');
    expect(rows.map((row) => row.split(' | ').slice(0, 2).join(' '))).toEqual([
      '| silence Known: rack 12 has no power 03:14:30',
      '| the configuration of entry 621 03:36:00',
      '| the configuration of entry 728 03:43:30',
    ]);
    expect(text).not.toContain('proof');
    expect(text).not.toMatch(/ (\d+) instead of \1 /);
    expect(text).toMatch(/ \d+, unchanged /);
    expect((await written(other, { range, output: 'md', whatIf: true })).text).toBe(text);
  });

  it('is the same from every directory, and from the command that it names', async () => {
    const one = await stored(INCIDENT);
    const other = await stored(INCIDENT, [20, 90, 140]);
    const range = { from: at('03:10:00'), to: at('03:40:00') };
    const first = await written(one, { range });
    expect((await written(other, { range })).text).toBe(first.text);
    const [, from, to] = /tocsin report DATA-DIR --from (\d+) --to (\d+)/.exec(first.text) ?? [];
    const exact = { kind: 'index' } as const;
    const again = { from: { ...exact, index: Number(from) }, to: { ...exact, index: Number(to) } };
    const second = await written(other, { range: again });
    expect(second.text.split('\n')).toEqual(first.text.split('\n'));
    // What fired before the range is known all the same.
    expect(first.text).toContain('HighCpu');
  });
});

describe('a report', () => {
  const notNotified = async (scenario: Scenario) =>
    rowsOf((await written(await stored(scenario), { output: 'md' })).text, 'Who was not notified,');

  it('names an alert that resolved before its first notification, also among many other alerts', async () => {
    const scenario = new Scenario();
    for (let i = 0; i < 120; i++)
      scenario.push({ alertname: 'Standing', host: `h${i}` }, { until: '1:00:00' });

    scenario.at('2:00').push({ alertname: 'Blip' }, { until: '2:10' }).at('4:00');

    expect(await notNotified(scenario)).toEqual([
      '| 00:02:30 | team | Blip | resolved before this channel was told | 1 alert |',
    ]);
  });

  it('does not call a channel untold while another channel fails to take the resolution', async () => {
    const receivers = [receiver('team', true, true)];
    const scenario = new Scenario({
      config: config({ route: route({ interval: '1m' }), receivers }),
    });
    scenario.push({ alertname: 'Down' }, { until: '2:00' }).at('1:00');

    scenario.answers('team/webhook[1]', ...Array<number>(1_000).fill(503)).at('6:00');

    expect(scenario.withheld().join()).toContain('resolved before anyone was told');
    expect((await notNotified(scenario)).join()).not.toContain('resolved before');
  });

  it('counts a leader change only when another node takes over', async () => {
    const scenario = new Scenario()
      .leads('node-1')
      .at('1:00')
      .leads('node-1')
      .at('2:00')
      .leads('node-1');
    const textOf = async (args: Partial<ReportArgs> = {}) =>
      (await written(await stored(scenario), { output: 'md', ...args })).text;
    expect(await textOf()).toContain('0 leader changes');

    scenario.at('3:00').push({ alertname: 'Down' }).at('4:00').leads('node-2');

    expect(await textOf()).toMatch(/\b1 leader change\b/);
    const range = { from: at('00:02:30'), to: null };
    expect(await textOf({ range })).toMatch(/\b1 leader change\b/);
  });

  it('has one notification where an attempt begins between a decision and its entry', async () => {
    const scenario = new Scenario().answers('team', ...Array.from({ length: 100 }, () => 500));
    scenario.push({ alertname: 'Down' }, { until: '1:00:00' }).at('1:00');
    scenario.decidesWhile(() => {
      for (const [notification, { tries }] of entries(scenario.state.notifications)) {
        scenario.commit({ kind: 'attempt', notification, try: tries + 1, node: 'node-1' });
      }
    });
    scenario.answersNow('team', 'ok');
    const { text } = await written(await stored(scenario), { output: 'json' });
    const { notifications } = reportSchema.parse(JSON.parse(text));
    expect(notifications.map(({ decidedAt, result }) => [decidedAt, result])).toEqual([
      ['2026-01-05T00:00:30.000Z', 'delivered'],
    ]);
  });

  it('shows hostile, right-to-left and odd labels as text', async () => {
    const scenario = new Scenario();
    const names = [
      '<script>alert(1)</script>',
      '"><img src=x onerror=1>',
      'خادم معطل',
      '🔥 down',
      '| a | `b` |',
    ];
    for (const alertname of names) scenario.push({ alertname, host: '</svg></style>' });
    const folder = await stored(scenario.at('2:00'));
    const title = '</title><script>alert(2)</script>';
    const { text } = await written(folder, { title });
    expect(text).not.toMatch(/<script|<img/);
    expect(text.match(/<\/style>/g)).toHaveLength(1);
    expect(text).toContain('<bdi>خادم معطل</bdi>');
    expect(text).toContain('🔥 down');
    const { text: markdown } = await written(folder, { title, output: 'md' });
    // Inside of a fence it is text.
    expect(markdown.replace(/^```[^]*?^```/gm, '')).not.toMatch(/(?<!\\)<script/);
    expect(markdown).toContain('\\| a \\| \\`b\\` \\|');
  });

  it('of a thousand alerts in an hour stays below half a megabyte', async () => {
    const scenario = new Scenario({ config: config({ route: route({ interval: '15m' }) }) });
    for (let minute = 0; minute < 60; minute += 3) {
      const alerts = Array.from({ length: 50 }, (_, i) => ({
        labels: ['alertname', `Alert${i % 10}`, 'instance', `host-${minute}-${i}.example.com`],
        annotations: [],
        startsAt: scenario.now,
        endsAt: scenario.now + 100_000,
        generatorUrl: '',
      }));
      scenario.append({ kind: 'alerts', source: 'Prometheus', alerts });
      scenario.at(`${minute + 2}:59`);
    }
    const { text } = await written(await stored(scenario));
    expect(text).toContain('<dd>1,000</dd>');
    expect(text.length).toBeLessThan(500_000);
  });

  it('of nothing says so, and an unwritable file leaves nothing behind', async () => {
    const folder = await stored(new Scenario());
    const at = Date.parse('2027-01-01T00:00:00Z');
    const { code, text } = await written(folder, {
      range: { from: { kind: 'time', at }, to: null },
    });
    expect(code).toBe(3);
    expect(text).toContain('The range holds no entry of the log.');
    expect(text).not.toMatch(/alerts fired|--from 0/);
    const place = await temporaryFolder();
    expect((await written(folder, { out: path.join(place, 'missing', 'a.html') })).code).toBe(6);
    expect((await written(folder, { out: path.join(place, 'a.md') })).code).toBe(0);
    expect(await readdir(place)).toEqual(['a.md']);
    expect(await readFile(path.join(place, 'a.md'), 'utf8')).toMatch(/^# Incident\n/);
  });
  it('goes into a pipe and behind a link, and replaces neither', async () => {
    const folder = await stored(new Scenario());
    const place = await temporaryFolder();
    const [pipe, link, file] = ['pipe', 'link.md', 'file.md'].map((name) => path.join(place, name));
    if (pipe === undefined || link === undefined || file === undefined) throw new Error('no names');
    await promisify(execFile)('mkfifo', [pipe]);
    const [read, { code }] = await Promise.all([
      readFile(pipe, 'utf8'),
      written(folder, { out: pipe, output: 'md' }),
    ]);
    expect([code, read.startsWith('# Incident\n')]).toEqual([0, true]);
    expect((await stat(pipe)).isFIFO()).toBe(true);
    await writeFile(file, 'old');
    await symlink(file, link);
    expect((await written(folder, { out: link })).code).toBe(0);
    expect((await lstat(link)).isSymbolicLink()).toBe(true);
    expect(await readFile(file, 'utf8')).toMatch(/^# Incident\n/);
    expect(await written(folder, { out: place })).toMatchObject({
      code: 6,
      talk: `error: ${place} cannot be written: it is a directory\n`,
    });
  });
  it('shows the notes of people as text, in every format', async () => {
    const folder = await stored(new Scenario());
    const place = await temporaryFolder();
    const incident = path.join(place, 'notes.md');
    await writeFile(
      incident,
      '# Ann\r\n- 03:12 restarted `db` <script>x</script>\n\n| a |\u0007\n',
    );
    const html = (await written(folder, { notes: incident })).text;
    expect(html).toContain(
      '<p class="notes" dir="auto"># Ann\n- 03:12 restarted `db` &#60;script&#62;x&#60;/script&#62;\n\n| a |\ufffd</p>',
    );
    expect(html).toContain(' --notes NOTES --title');
    const markdown = (await written(folder, { notes: incident, output: 'md' })).text;
    expect(markdown).toContain(
      '\n## Notes\n\n> \\# Ann  \n> - 03:12 restarted \\`db\\` \\<script\\>x\\</script\\>  \n',
    );
    const json = (await written(folder, { notes: incident, output: 'json' })).text;
    expect(reportSchema.parse(JSON.parse(json)).notes).toMatch(/^# Ann\n- 03:12/);
  });

  it.each([
    ['a long one', 'x'.repeat(64 * 1024 + 1), /has more than 64 KiB/],
    ['an empty one', ' \n', /has no text/],
    ['a picture', Buffer.from([0x89, 0x50, 0xff]), /notes:1:1: is not UTF-8/],
    ['a missing one', null, /cannot be read: ENOENT: no such file or directory$/m],
  ])('refuses notes in %s', async (_, content, message) => {
    const folder = await stored(new Scenario());
    const incident = path.join(await temporaryFolder(), 'notes');
    if (content !== null) await writeFile(incident, content);
    const { code, talk, text } = await written(folder, { notes: incident });
    expect([code, text]).toEqual([2, '']);
    expect(talk).toMatch(message);
  });
});
