/** The real relay gives the same points to Graphite and to a running node, with stalls, spools and swapped points. */

import { expect, it } from 'vitest';
import { instancesSchema } from '../../../src/io/service/api/watched.ts';
import { freePorts } from '../../support/ports.ts';
import { hasTool } from '../../support/tools.ts';
import { written } from '../blackbox/cluster/sharded.ts';
import { scratch, start, until, type Daemon } from '../blackbox/program.ts';
import { DELIVERIES } from './points.ts';
import { GRAPHITE, RealGraphite } from './real-graphite.ts';
import { differences, WINDOW_CHECKS, WINDOWS, type Values } from './windows.ts';

const CONFIG = JSON.stringify({
  route: { receiver: 'nobody' },
  receivers: [{ name: 'nobody' }],
  checks: [
    ...WINDOW_CHECKS,
    { name: 'Arrived', series: 'app.*', value: 'count(series, 1d)', above: 1e9 },
  ],
});

async function valuesOf(node: Daemon, check: string): Promise<Values> {
  const { instances } = instancesSchema.parse(
    await node.getWhenReady(`/tocsin/v1/instances?check=${check}&readings=false`),
  );
  return Object.fromEntries(instances.map(({ name, value }) => [name, value]));
}

it.skipIf(![GRAPHITE, 'carbon-cache', 'carbon-c-relay'].every(hasTool))(
  "the windows of a node equal Graphite's moving functions after each delivery",
  { timeout: 600_000 },
  async () => {
    const carbon = `127.0.0.1:${(await freePorts(1))[0]}`;
    const options = {
      config: await written(CONFIG),
      dataDir: await scratch(),
      flags: ['--carbon', carbon],
    };
    let node = await start(options);
    const graphite = await RealGraphite.start(carbon);
    const seen: { step: number; values: readonly Values[] }[] = [];
    let sent = 0;

    for (const { fault, points, step } of DELIVERIES) {
      if (fault === 'stall') graphite.relay.kill('SIGSTOP');
      if (fault === 'spool') await node.kill('SIGTERM');
      await graphite.send(points);
      if (fault === 'stall') graphite.relay.kill('SIGCONT');
      if (fault === 'spool') node = await start(options);
      sent += points.filter(({ series }) => series.startsWith('app.')).length;
      await until(async () => {
        const counts = Object.values(await valuesOf(node, 'Arrived'));
        return counts.reduce((sum: number, count) => sum + (count ?? 0), 0) >= sent;
      });
      const values: Values[] = [];
      for (const { name } of WINDOWS) values.push(await valuesOf(node, name));
      seen.push({ step, values });
    }

    await graphite.hasAllPoints();
    const found: string[] = [];
    for (const [i, { name, target }] of WINDOWS.entries()) {
      const rendered = await graphite.render(target);
      found.push(
        ...seen.flatMap(({ step, values }) => differences(name, step, values[i] ?? {}, rendered)),
      );
    }
    expect(found).toEqual([]);
  },
);
