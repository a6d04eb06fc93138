/** What today's commands say to a member that still runs the previous release. */

import { expect, it } from 'vitest';
import { errorIn, errorText } from '../../src/io/cli/shared/node-errors.ts';
import { inProcess } from '../system/blackbox/in-process.ts';
import { configFile, scratch, start, until } from '../system/blackbox/program.ts';
import { releasedBuild } from './builds.ts';

const FILE = `
route: {receiver: team, escalation: ops}
receivers: [{name: team}]
people: [{name: ana, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]
escalations: [{name: ops, steps: [{notify: [ana]}]}]
`;

it(
  'a command that the member lacks fails, and says why',
  { timeout: 300_000 },
  async ({ skip }) => {
    const [main, folder] = [await releasedBuild('bbe85f4c', skip), await scratch()];
    const config = await configFile(folder, FILE);
    const daemon = await start({ config, dataDir: `${folder}/data`, main });
    const run = (...args: readonly string[]) => inProcess(...args, '--url', daemon.url(''));
    await until(async () => (await daemon.post('/api/v2/alerts', [{ labels: { a: 'b' } }])).ok);
    expect((await run('alert', 'ack', 'a=b', '-a', 'ana')).code).toBe(0);

    const failure = { code: 1, stdout: '', stderr: expect.stringContaining('an earlier release') };
    expect(await run('alert', 'ack', 'a=b', '-a', 'ben', '--take')).toMatchObject(failure);
    expect(await run('oncall', 'absences')).toMatchObject(failure);
    expect(await run('series', 'forget', 'web7.*')).toMatchObject(failure);
  },
);

it('a method that the member lacks gets the same hint', () => {
  const answerOf050 = errorIn('"method GET is not allowed; use POST"', 405);
  expect(errorText('/people/ana/away', answerOf050)).toContain('an earlier release');
});

it.each([
  ['"not accepted, retry later: the leader is busy"', 'not-applied'],
  ['"not accepted: the log cannot be written"', 'not-applied'],
  ['"not applied, retry later: no leader just now"', 'not-applied'],
  ['"outcome unknown: the leader has changed"', undefined],
  ['"route not found: POST /tocsin/v1/series/forget"', 'unknown-route'],
])('the error %j of release 0.6.0 counts as the code %s', (body, code) => {
  expect(errorIn(body, 503).code).toBe(code);
});
