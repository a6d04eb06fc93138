/**
 * A store whose first segments the retention has removed, and what `tocsin replay` reports about
 * it.
 */

import { cp } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { inProcess } from '../in-process.ts';
import { configFile, Receiver, scratch, start, tocsin, until, type Daemon } from '../program.ts';

const PATIENCE_MS = 120_000;

/** With this limit a segment is closed at 256 KiB. Only closed ones are dropped. */
const BYTES_MAX = '8MB';
const ANNOTATION = 'x'.repeat(60_000);
const FILLERS = 8;

async function push(daemon: Daemon, alertname: string): Promise<void> {
  const answer = await daemon.post('/api/v2/alerts', [{ labels: { alertname, host: 'a' } }]);
  expect(answer.status).toBe(200);
}

/** Fills the segment with alerts that are over, of which nobody is notified. */
async function fill(daemon: Daemon): Promise<void> {
  const [startsAt, endsAt] = [60_000, 30_000].map((ms) => new Date(Date.now() - ms).toISOString());
  for (let i = 0; i < FILLERS; i++) {
    // Each push has another text, because a repetition takes no space.
    const annotations = { text: ANNOTATION + i };
    const filler = { labels: { alertname: 'Filler' }, annotations, startsAt, endsAt };
    expect((await daemon.post('/api/v2/alerts', [filler])).status).toBe(200);
  }
}

/** Three alerts: one before the cut, one behind it but before the first snapshot, one behind that. */
async function cutStore() {
  const folder = await scratch();
  const receiver = await Receiver.listen();
  const config = await configFile(
    folder,
    `
route: {receiver: team, group_by: [alertname], group_wait: 0s, group_interval: 10m}
receivers: [{name: team, webhook_configs: [{url: '${receiver.url}'}]}]
`,
  );
  const data = `${folder}/data`;
  // Only one process has the short retention, because each new minute brings a snapshot and then a cut.
  const keeping = (age: string): Promise<Daemon> =>
    start({ config, dataDir: data, flags: ['--retention', `${age},${BYTES_MAX}`] });
  const notified = (count: number) => until(() => receiver.notifications.length === count);

  const first = await keeping('1d');
  await push(first, 'DiskLow');
  await notified(1);
  const between = new Date().toISOString();
  await fill(first);
  await push(first, 'Cpu');
  await notified(2);
  // A clean stop takes a snapshot, below which the next process may drop history.
  await first.kill('SIGTERM');
  await cp(data, `${folder}/whole`, { recursive: true });
  const second = await keeping('1s');
  await second.logged('old log segments deleted');
  await second.kill('SIGTERM');
  const third = await keeping('1d');
  await push(third, 'Latency');
  const [{ updatedAt: known }] = (await third.get('/api/v2/alerts?filter=alertname=Latency')) as [
    { readonly updatedAt: string },
  ];
  await third.kill('SIGTERM');
  return { data, whole: `${folder}/whole`, between, known };
}

interface Line {
  readonly what: string;
  readonly cause?: string;
  readonly labels?: { readonly alertname: string };
}

function moments(stdout: string): readonly Line[] {
  return stdout
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Line)
    .slice(0, -1);
}

describe('a store that the retention has cut', () => {
  it(
    'before its beginning, across it and behind it: exit codes 3, 3 and 0',
    async () => {
      const { data, whole, between, known } = await cutStore();
      const asked = (...flags: readonly string[]) =>
        inProcess('replay', data, '-o', 'jsonl', ...flags);

      const before = await asked('--to', between);
      const across = await asked('--from', between);
      const after = await asked('--from', known, '--verbose');
      const all = await asked();
      const denied = await asked('--alert', 'DiskLow');
      const table = await tocsin('replay', data, '--to', between);

      expect([before, across, after, all, denied].map(({ code }) => code)).toEqual([3, 3, 0, 3, 3]);
      for (const { stdout } of [before, across, all, denied])
        expect(moments(stdout)[0]).toMatchObject({ what: 'gap', cause: 'before the log' });
      expect(moments(after.stdout).some(({ what }) => what === 'gap')).toBe(false);
      expect(after.stderr).not.toContain('unknown');
      const fired = moments(after.stdout).filter(({ what }) => what === 'firing');
      expect(fired.map(({ labels }) => labels?.alertname)).toEqual(['Latency']);
      expect(denied.stderr).toMatch(/^note: .*unknown/m);
      expect(denied.stderr).not.toContain('no matching alert fired');
      expect(table.stdout).toMatch(/gap .*entry \d+/);

      // The copy from before the cut has everything, and the comparison with it reports the unknown
      // part as unknown.
      const wasWhole = await inProcess('replay', whole, '-o', 'jsonl', '--to', between);
      expect(wasWhole.code).toBe(0);
      expect(moments(wasWhole.stdout).map(({ what }) => what)).toContain('firing');
      for (const sides of [
        [whole, data],
        [data, whole],
      ] as const) {
        const [a, b] = sides;
        const against = await inProcess('replay', a, '--against', b, '--to', between);
        expect(against).toMatchObject({ code: 3, stdout: '' });
      }
    },
    PATIENCE_MS,
  );
});
