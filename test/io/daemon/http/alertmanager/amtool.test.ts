/** The real amtool (Debian's prometheus-alertmanager), unmodified, against the server. */

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { hasTool } from '../../../../support/tools.ts';
import { openHarness, type ApiHarness } from '../harness.ts';

const hasAmtool = hasTool('amtool');
const execute = promisify(execFile);

/** amtool sends and compares the time of day, so the clock of the server follows it. */
async function amtool(harness: ApiHarness, ...args: readonly string[]): Promise<string> {
  harness.clock.advance(Math.max(0, Date.now() - harness.clock.now()));
  const { stdout } = await execute('amtool', [`--alertmanager.url=${harness.url}`, ...args]);
  return stdout;
}

describe.skipIf(!hasAmtool)('amtool', () => {
  it('adds alerts and finds them by matcher', async () => {
    const harness = await openHarness();
    await amtool(
      harness,
      'alert',
      'add',
      'alertname=Down',
      'job=db',
      '--annotation=summary=it is down',
    );
    await amtool(harness, 'alert', 'add', 'alertname=Slow', 'job=web');
    const found = JSON.parse(
      await amtool(harness, 'alert', 'query', '-o', 'json', 'job=~"d.*"'),
    ) as unknown;
    expect(found).toMatchObject([
      {
        labels: { alertname: 'Down', job: 'db' },
        annotations: { summary: 'it is down' },
        status: { state: 'active' },
        receivers: [{ name: 'team' }],
      },
    ]);
    expect(await amtool(harness, 'alert', 'query', '-o', 'extended')).toContain('Slow');
  });

  it('silences an alert, lists the silence, makes it longer, and ends it', async () => {
    const harness = await openHarness();
    await amtool(harness, 'alert', 'add', 'alertname=Down', 'job=db');
    const added = await amtool(
      harness,
      'silence',
      'add',
      'job=db',
      '--author=ann',
      '--comment=work',
    );
    const id = added.trim();
    expect(await amtool(harness, 'silence', 'query', '-q')).toContain(id);
    expect(await amtool(harness, 'alert', 'query')).not.toContain('Down');
    expect(await amtool(harness, 'alert', 'query', '--silenced')).toContain('Down');
    await amtool(harness, 'silence', 'update', '-d', '3h', id);
    expect((await harness.get('/api/v2/silences')).json()).toMatchObject([{ id, comment: 'work' }]);
    await amtool(harness, 'silence', 'expire', id);
    expect(await amtool(harness, 'silence', 'query', '-q')).not.toContain(id);
    expect(await amtool(harness, 'silence', 'query', '--expired', '-q')).toContain(id);
    expect(await amtool(harness, 'alert', 'query')).toContain('Down');
  });

  it('prints why a silence is refused', async () => {
    const harness = await openHarness();
    await expect(
      amtool(harness, 'silence', 'add', 'job=~".*"', '--author=ann', '--comment=all'),
    ).rejects.toThrow(/must not match the empty string/);
  });

  it('shows the cluster and the routes of the configuration', async () => {
    const harness = await openHarness();
    expect(await amtool(harness, 'cluster', 'show')).toMatch(/Cluster Status:\s+ready/);
    expect(await amtool(harness, 'config', 'routes', 'test', 'job=db')).toBe('team\n');
  });
});
