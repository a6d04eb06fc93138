/** The queries of the shipped dashboard, asked of the real graphite-web about the metrics that real nodes have pushed. */

import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, it } from 'vitest';
import { TROUBLE_KINDS } from '../../../src/io/base/ports/troubles.ts';
import { hasCarbon } from '../../io/daemon/metrics/carbon.ts';
import { hasTool } from '../../support/tools.ts';
import {
  configFile,
  Receiver,
  scratch,
  start,
  together,
  type Daemon,
} from '../blackbox/program.ts';
import { GRAPHITE, render, startGraphite } from './real-graphite.ts';

interface Dashboard {
  readonly panels: readonly {
    readonly title: string;
    readonly targets?: readonly { readonly target: string }[];
  }[];
  readonly templating: {
    readonly list: readonly { readonly name: string; readonly query: string }[];
  };
}

const file = path.resolve(import.meta.dirname, '../../../docs/grafana/tocsin-graphite.json');
const { panels, templating } = JSON.parse(await readFile(file, 'utf8')) as Dashboard;

/** The prefix has a dot, which shifts every position in a path. */
const PREFIX = 'ops.alerting';
const POLL = { interval: 5_000, timeout: 150_000 };

/** Fills in the variables as Grafana does. It writes several chosen values as `{a,b}`. */
function filled(query: string, node = '*'): string {
  return query
    .replaceAll('$prefix', PREFIX)
    .replaceAll('$cluster', 'prod')
    .replaceAll('$node', node);
}

/** Returns the newest value of each series of a panel, by the name in its legend. */
async function shown(url: string, title: string, node?: string): Promise<Record<string, number>> {
  const now = Math.floor(Date.now() / 1_000);
  const values: Record<string, number> = {};
  for (const { target } of panels.find((panel) => panel.title === title)?.targets ?? []) {
    for (const [name, points] of Object.entries(
      await render(url, filled(target, node), now - 300, now),
    )) {
      const newest = points.findLast((value) => value !== null);
      if (newest !== undefined) values[name] = newest;
    }
  }
  return values;
}

const hasPrograms = hasCarbon && hasTool(GRAPHITE) && hasTool('carbon-c-relay');

it.skipIf(!hasPrograms)(
  'every panel shows the cluster, and the loss of its members',
  { timeout: 600_000 },
  async () => {
    const { relayPort, url } = await startGraphite(10, 'ops', []);
    const folder = await scratch();
    const receiver = await Receiver.listen();
    const config = await configFile(
      folder,
      `route: {receiver: team, group_wait: 0s}\nreceivers: [{name: team, webhook_configs: [{url: '${receiver.url}'}]}]`,
    );
    const pushing = [
      '--graphite',
      `127.0.0.1:${relayPort}`,
      '--graphite-prefix',
      PREFIX,
      '--cluster',
      'prod',
    ];
    const node = (name: string, ...flags: readonly string[]): Promise<Daemon> =>
      start({ config, dataDir: `${folder}/${name}`, name, flags: [...pushing, ...flags] });
    const a = await node('a');
    const nodes = [
      a,
      await node('b', '--join', a.addresses.peer),
      await node('c', '--join', a.addresses.peer),
    ];
    await together(nodes);
    await a.post('/api/v2/alerts', [
      { labels: { alertname: 'One' } },
      { labels: { alertname: 'Two' } },
    ]);
    const figures = async (...titles: readonly string[]): Promise<readonly number[]> =>
      (await Promise.all(titles.map((title) => shown(url, title)))).flatMap((each) =>
        Object.values(each),
      );
    const legend = async (title: string, chosen?: string): Promise<readonly string[]> =>
      Object.keys(await shown(url, title, chosen)).toSorted();

    // The mean time of a snapshot is the last to have a value, because the first snapshot comes after a minute.
    const snapshotsShown = async (): Promise<readonly string[]> => {
      await a.carbon('some.series 1\n');
      return legend('Time of a snapshot');
    };
    await expect.poll(snapshotsShown, POLL).toEqual(['a', 'b', 'c']);

    for (const { title } of panels.filter(({ targets }) => targets !== undefined)) {
      expect([title, await legend(title)]).not.toEqual([title, []]);
    }
    const glance = [
      'Leaders',
      'Members ready',
      'Members missing',
      'Firing alerts',
      'Pages owed',
      'Configuration',
    ];
    await expect.poll(() => figures(...glance), POLL).toEqual([1, 3, 0, 2, 0, 1]);
    expect(await shown(url, 'Alerts')).toMatchObject({ firing: 2, pending: 0 });
    expect(await shown(url, 'Series')).toEqual({ series: 1 });
    expect(await shown(url, 'Groups and silences')).toMatchObject({
      groups: 1,
      'silences.active': 0,
    });
    expect(await legend('Attempts to notify')).toContain('webhook.delivered');
    expect(await legend('Trouble')).toEqual(TROUBLE_KINDS.toSorted());
    expect(await legend('Readings lost')).toContain('queue-full');
    expect(await legend('Roles')).toEqual(
      expect.arrayContaining([expect.stringMatching(/^[abc]\.leader$/)]),
    );
    for (const title of [
      'Term',
      'Entries behind',
      'Entries since the snapshot',
      'Time until an entry is durable',
      'Lateness of the event loop',
    ]) {
      expect([title, await legend(title, '{a,c}')]).toEqual([title, ['a', 'c']]);
    }
    const choices = async (name: string): Promise<readonly string[]> => {
      const query = filled(templating.list.find((each) => each.name === name)?.query ?? '');
      const answer = await fetch(
        `${url}/metrics/find?${new URLSearchParams({ query }).toString()}`,
      );
      return ((await answer.json()) as { text: string }[]).map(({ text }) => text);
    };
    expect([await choices('cluster'), await choices('node')]).toEqual([['prod'], ['a', 'b', 'c']]);

    await nodes[2]?.kill('SIGKILL');
    await expect.poll(() => figures(...glance.slice(0, 3)), POLL).toEqual([1, 2, 1]);
    await Promise.all(nodes.map((each) => each.kill('SIGKILL')));
    await expect.poll(() => figures(...glance.slice(0, 2)), POLL).toEqual([0, 0]);
  },
);
