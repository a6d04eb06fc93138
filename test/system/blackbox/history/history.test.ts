/** Queries to a running node about its history. */

import { readFile } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { readingsSchema, timelineLineSchema } from '../../../../src/io/service/api/history.ts';
import { storiesSchema } from '../../../../src/io/service/api/stories.ts';
import { longDescribe } from '../../../support/long.ts';
import { inProcess } from '../in-process.ts';
import { configFile, scratch, start, tocsin, type Daemon, type Finished } from '../program.ts';

async function node(): Promise<Daemon> {
  const folder = await scratch();
  const text = 'route: {receiver: team, group_wait: 1h}\nreceivers: [{name: team}]\n';
  return start({ config: await configFile(folder, text), dataDir: `${folder}/n1` });
}

const namesOf = (alerts: unknown): readonly string[] =>
  (alerts as readonly { readonly labels: { readonly alertname: string } }[]).map(
    ({ labels }) => labels.alertname,
  );

async function asked(daemon: Daemon, path: string) {
  const response = await fetch(daemon.url(path));
  return {
    status: response.status,
    headers: response.headers,
    body: await response.json(),
  };
}

longDescribe('the log of a running node', () => {
  it('gives the readings of a series for a plot, from closed segments and from the open segment', async () => {
    const folder = await scratch();
    const config = await configFile(
      folder,
      'route: {receiver: team}\nreceivers: [{name: team}]\nchecks: [{name: Hot, series: "rack.*", above: 90}]\n',
    );
    // Segments of 256 KiB, so that several are closed.
    const dataDir = `${folder}/n1`;
    const n1 = await start({ config, dataDir, flags: ['--retention', '1d,8MB'] });
    const others = Array.from({ length: 2_500 }, (_, i) => `other.${i} ${Math.random()}`);
    const from = new Date().toISOString();
    const values = Array.from({ length: 30 }, (_, i) => 80 + ((i * 7) % 20));
    for (const value of values) {
      const body = [`rack.a ${value}`, ...others].join('\n');
      expect(
        (await fetch(n1.url('/tocsin/v1/observations'), { method: 'POST', body })).status,
      ).toBe(200);
    }
    const plot = async (query: string) => {
      const url = `/tocsin/v1/readings?series=rack.a&from=${from}${query}`;
      return readingsSchema.parse(await n1.get(url));
    };
    for (const query of ['&step=1s', '&step=1m', '&step=1m', '']) {
      const { at, last, max, min } = await plot(query);
      expect([Math.min(...min), Math.max(...max), last.at(-1)]).toEqual([80, 99, values.at(-1)]);
      expect(at).toEqual(at.toSorted((a, b) => a - b));
    }
    expect(readingsSchema.parse(await n1.get('/tocsin/v1/readings?series=rack.b')).at).toEqual([]);
    expect(await asked(n1, '/tocsin/v1/readings')).toMatchObject({ status: 400 });

    const { body } = await asked(n1, `/tocsin/v1/history/explain?alert=Hot&from=${from}`);
    expect(storiesSchema.parse(body).stories).toMatchObject([{ labels: { series: 'rack.a' } }]);
    const text = await (
      await fetch(n1.url('/tocsin/v1/history/timeline?alert=Hot&limit=3'))
    ).text();
    const lines = text
      .trim()
      .split('\n')
      .map((line) => timelineLineSchema.parse(JSON.parse(line)));
    expect(lines.map(({ what }) => what)).toEqual(['breach', 'firing', 'resolved', 'end']);

    // The tools print the same from the directory and from the node.
    const eventsOf = ({ stdout }: Finished) =>
      stdout.split('\n').filter((line) => !line.includes('"summary"'));
    const flags = ['--alert', 'Hot', '--to', '20', '-o', 'jsonl'];
    const here = await inProcess('replay', dataDir, ...flags);
    const there = await tocsin('replay', '--url', n1.url(''), ...flags);
    expect(there.code).toBe(here.code);
    expect(eventsOf(there)).toEqual(eventsOf(here));
    expect(eventsOf(there).length).toBeGreaterThan(3);
    const shown = await tocsin('config', 'show', `--url=${n1.url('')}`, 'config:1');
    expect(shown).toMatchObject({ code: 0, stdout: await readFile(config, 'utf8') });
    for (const tool of [
      ['report', '--to', '20', '-o', 'json'],
      ['noise', '--to', '20', '-o', 'json'],
    ]) {
      const [name = '', ...rest] = tool;
      const read = await inProcess(name, dataDir, ...rest);
      expect(await inProcess(name, '--url', n1.url(''), ...rest)).toMatchObject({
        code: read.code,
        stdout: read.stdout,
      });
    }
    const rows = await inProcess('snapshot', 'diff', '--url', n1.url(''), '5', '20', '-o', 'json');
    expect(rows).toMatchObject({ code: 0 });
    expect(rows.stdout).toContain('"change"');
    const file = `${dataDir}/../report.md`;
    const written = await inProcess('report', '--url', n1.url(''), '--to', '20', '--out', file);
    expect(written).toMatchObject({ code: 0, stdout: '' });
    expect(await readFile(file, 'utf8')).toMatch(/^# Incident/);
    const other = await inProcess('replay', '--url', n1.url(''), '--against', '/etc');
    expect(other).toMatchObject({ code: 1, stdout: '' });
    expect(other.stderr).toContain('--against cannot be used with --url');
  });
});

describe('the past of a running node', () => {
  it('has the alerts, silences and reasons that the API showed at that time', async () => {
    const n1 = await node();
    const push = (alertname: string, endsAt?: string) =>
      n1.post('/api/v2/alerts', [{ labels: { alertname }, endsAt }]);
    await push('Early');
    const made = await n1.post('/api/v2/silences', {
      matchers: [{ name: 'alertname', value: 'Early', isRegex: false, isEqual: true }],
      // Log time may be behind this clock, and the silence must be active in its own entry.
      startsAt: new Date(Date.now() - 60_000).toISOString(),
      endsAt: new Date(Date.now() + 3_600_000).toISOString(),
      createdBy: 'ann',
      comment: 'planned',
    });
    const { silenceID } = (await made.json()) as { readonly silenceID: string };
    const { appliedIndex } = (await n1.get('/tocsin/v1/status')) as {
      readonly appliedIndex: number;
    };
    const live = await n1.get('/api/v2/alerts');
    const { updatedAt: then } = (await n1.get(`/api/v2/silence/${silenceID}`)) as {
      readonly updatedAt: string;
    };
    // The next entry must not have the same millisecond of log time.
    await delay(5);
    await push('Early', then);
    await fetch(n1.url(`/api/v2/silence/${silenceID}`), { method: 'DELETE' });
    await push('Late');
    expect(namesOf(await n1.get('/api/v2/alerts'))).toEqual(['Late']);

    const past = await asked(n1, `/api/v2/alerts?at=${appliedIndex}`);
    expect(past).toMatchObject({ status: 200, body: live });
    expect(past.headers.get('tocsin-index')).toBe(String(appliedIndex));
    expect(namesOf((await asked(n1, `/api/v2/alerts?at=${then}`)).body)).toEqual(['Early']);
    expect(await asked(n1, `/api/v2/silence/${silenceID}?at=${then}`)).toMatchObject({
      body: { status: { state: 'active' } },
    });
    expect(await asked(n1, `/tocsin/v1/explain?alert=alertname=Early&at=${then}`)).toMatchObject({
      body: { alerts: [{ state: 'firing', silencedBy: [silenceID] }] },
    });
    expect(
      await asked(n1, `/api/v2/alerts?at=${appliedIndex}&filter=alertname=Late`),
    ).toMatchObject({
      status: 200,
      body: [],
    });
  });

  it('is refused where it is not known, with the earliest point that is', async () => {
    const n1 = await node();
    const early = await asked(n1, '/api/v2/alerts?at=2020-01-01T00:00:00Z');
    expect(early).toMatchObject({
      status: 410,
      body: expect.stringContaining('the earliest is at'),
    });
    const first = early.headers.get('tocsin-earliest') ?? '';
    expect(await asked(n1, `/api/v2/alerts?at=${first}`)).toMatchObject({ status: 200, body: [] });
    for (const [at, message] of [
      ['soon', 'is not a point in the log'],
      ['2222-01-01T00:00:00Z', 'is in the future'],
      ['99999999', 'is beyond the log'],
    ] as const) {
      expect(await asked(n1, `/api/v2/alerts?at=${at}`)).toMatchObject({
        status: 400,
        body: expect.stringContaining(message),
      });
    }
    expect(await asked(n1, '/tocsin/v1/members?at=1')).toMatchObject({ status: 400 });
  });
});
