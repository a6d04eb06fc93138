/** The pages of the manual about Graphite and clusters, run as they are written. */

import { once } from 'node:events';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { freePort } from '../../support/ports.ts';
import { Page } from './manual-page.ts';
import { Receiver, until } from './program.ts';

const ROOT = path.resolve(import.meta.dirname, '../../..');

it('from-graphite.md fires alerts from carbon, from HTTP and from a poll', async () => {
  const graphite = createServer((_, response) => {
    const now = Math.floor(Date.now() / 60_000) * 60;
    const datapoints = [40, 40, 1].map((value, step) => [value, now + (step - 2) * 60]);
    response.end(JSON.stringify([{ target: 'web.rps', datapoints }]));
  });
  const port = await freePort();
  await once(graphite.listen(port, '127.0.0.1'), 'listening');
  onTestFinished(() => void graphite.close());
  const inbox = await Receiver.listen();
  const page = await Page.open('guides/from-graphite.md', {
    8080: String(port),
    9095: new URL(inbox.url).port,
  });
  await page.follow('Write checks');
  await page.follow('Send the carbon stream');
  await page.lists(
    'root.free_percent is down to 4 %',
    'data.free_percent is down to 7 %',
    '8% of requests fail in eu',
  );
  expect(await page.follow('Poll Graphite')).not.toContain('warning');
  await page.lists('TrafficLow');
});

it('cluster.md makes a cluster of three that `tocsin status` shows', async () => {
  const page = await Page.open('guides/cluster.md');
  // The example's receiver is a fixed port, which may be another program's.
  const inbox = await Receiver.listen();
  const example = await readFile(path.join(ROOT, 'examples/quickstart.yml'), 'utf8');
  await mkdir(path.join(page.folder, 'examples'));
  await writeFile(
    path.join(page.folder, 'examples/quickstart.yml'),
    example.replace('http://127.0.0.1:9095/', inbox.url),
  );
  await page.follow('Three members on one machine');
  expect(page.nodes).toHaveLength(3);
  // A pause of n1 may have made another member the leader.
  let status = '';
  await until(async () => {
    status = (await page.attempt('tocsin status')).stdout;
    return status.match(/^n\d +(leader|follower) +n\d +yes /gm)?.length === 3;
  });
  // The firing alerts, if there are any by now, come before the table.
  page.showsHeaderOf(status.slice(status.indexOf('NAME')));
});
