/** A node works on while it reads a configuration of many receivers, which may take seconds. */

import { writeFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { configFile, scratch, start } from './program.ts';

/** So many that the shortest of the requests takes several times as long as the probes, also on a busy machine. */
const RECEIVERS = 600;
/** Probes one after the other; a node that is busy with the file answers two or three meanwhile. */
const PROBES = 10;

function configuration(comment: string): string {
  const names = Array.from({ length: RECEIVERS }, (_, i) => `team-${i}`);
  const routes = names.map((name) => `  - {receiver: ${name}, matchers: ['team="${name}"']}`);
  const receivers = names.map(
    (name) => `- {name: ${name}, webhook_configs: [{url: 'http://127.0.0.1:9/${name}'}]}`,
  );
  return [
    `# ${comment}`,
    'route:',
    '  receiver: team-0',
    '  routes:',
    ...routes,
    'receivers:',
    ...receivers,
  ].join('\n');
}

it('probes are answered during a reload, and while the configuration is shown', async () => {
  const folder = await scratch();
  const config = await configFile(folder, configuration('first'));
  const node = await start({ config, dataDir: `${folder}/n1` });

  const probesDuring = async (request: Promise<Response>): Promise<[number, number]> => {
    const running = { isOver: false };
    const status = request.then(async (response) => {
      await response.text();
      running.isOver = true;
      return response.status;
    });
    let probes = 0;
    while (!running.isOver && probes < PROBES) {
      await (await fetch(node.url('/-/healthy'))).text();
      probes++;
    }
    return [await status, probes];
  };

  await writeFile(config, configuration('second'));
  const requests = [
    () => node.post('/-/reload', ''),
    () => fetch(node.url('/api/v2/status')),
    () => fetch(node.url('/tocsin/v1/config')),
  ];
  for (const request of requests) {
    const [status, probes] = await probesDuring(request());
    expect(status).toBe(200);
    expect(probes).toBe(PROBES);
  }
  const { original } = (await node.get('/tocsin/v1/config')) as { original: string };
  expect(original).toContain('# second');
  expect(original).not.toContain('127.0.0.1:9/');
}, 180_000);
