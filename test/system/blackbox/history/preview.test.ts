/** The preview of a check on a running node. */

import { writeFile } from 'node:fs/promises';
import { expect, it, vi } from 'vitest';
import { z } from 'zod';
import { DOCUMENTS } from '../../../../src/io/cli/shared/documents.ts';
import { previewSchema } from '../../../../src/io/service/api/preview.ts';
import { inProcess } from '../in-process.ts';
import { configFile, Receiver, scratch, start, tocsin, until } from '../program.ts';

const FILE = `receivers: [{name: coming, webhook_configs: [{url: 'URL'}]}]
checks:
  - name: Hot
    series: 'rack.*'
    above: 50
    routes: [{receiver: coming}]
`;

/** A webhook writes a time as Go does, without trailing zeros; the preview has three decimals. */
const instant = z.iso.datetime().transform((text) => Date.parse(text));
const comparable = (alerts: unknown): unknown =>
  z.array(z.object({ labels: z.unknown(), startsAt: instant, endsAt: instant })).parse(alerts);

it('gives what a check has done, by HTTP and on the command line, and sends nothing', async () => {
  const folder = await scratch();
  const inbox = await Receiver.listen();
  const check = { name: 'Hot', series: 'rack.*', above: 90 };
  const text = JSON.stringify({
    route: { receiver: 'team', group_by: ['...'], group_wait: '0s', group_interval: '1s' },
    receivers: [{ name: 'team', webhook_configs: [{ url: inbox.url }] }],
    checks: [check],
  });
  const n1 = await start({ config: await configFile(folder, text), dataDir: `${folder}/n1` });
  const push = (body: string) => fetch(n1.url('/tocsin/v1/observations'), { method: 'POST', body });
  await until(async () => (await push('rack.a 95\nrack.b 60\nother.a 99')).ok);
  await until(() => inbox.notifications.length === 1);
  await push('rack.a 5');
  await until(() => inbox.notifications.length === 2);

  const answer = await n1.post('/tocsin/v1/preview', { check, from: '-1h' });
  const preview = previewSchema.parse(await answer.json());
  expect(preview.alerts).toMatchObject([{ value: 95 }]);
  expect(comparable(inbox.notifications[1]?.alerts)).toEqual(comparable(preview.alerts));
  expect(preview).toMatchObject({ series: 2, truncated: false });
  // The tick of the virtual leader may be a few milliseconds after the real one.
  await until(async () => {
    const again = await n1.post('/tocsin/v1/preview', { check, from: '-1h' });
    return previewSchema.parse(await again.json()).notifications['team'] === 2;
  });

  const file = `${folder}/hot.yml`;
  const run = (...flags: readonly string[]) =>
    tocsin('definition', 'preview', file, '--url', n1.url(''), ...flags);
  const written = FILE.replace('URL', inbox.url);
  await writeFile(file, written);
  const [table, json] = await Promise.all([run('--from', '-1h'), run('-o', 'json')]);
  expect(table.stdout).toMatch(/^Hot: 2 series, 2 alerts from .*\nnotifications: \d to coming\n/);
  expect(DOCUMENTS['preview']?.parse(JSON.parse(json.stdout))).toMatchObject({ series: 2 });
  // Only the flag moves a time without a zone. Read in the zone of the variable, this time would be in the future.
  vi.stubEnv('TOCSIN_TZ', 'America/New_York');
  const from = new Date(Date.now() - 3_600_000).toISOString().slice(0, 16);
  const args = ['definition', 'preview', file, '--url', n1.url(''), '--from', from];
  expect((await inProcess(...args)).stdout).toContain('2 alerts');
  vi.unstubAllEnvs();
  await writeFile(file, written.replace('above: 50', 'above: high'));
  expect(await run()).toMatchObject({ code: 1, stderr: expect.stringContaining('hot.yml:5:5') });
  expect(inbox.notifications).toHaveLength(2);
});
