/** A shadow with another configuration, and what keeps shadows and other nodes apart. */

import { writeFile } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { Page } from '../manual-page.ts';
import { refused, start, tocsin, until } from '../program.ts';
import { open, PATIENCE_MS, push, untilComparable, untilDelivered } from './shadow.ts';

describe('a shadow', () => {
  it('gets the silences and definitions of production by the commands of shadow.md', async () => {
    const page = await Page.open('guides/shadow.md');
    await writeFile(`${page.folder}/new.yml`, 'route: {receiver: team}\nreceivers: [{name: team}]');
    await page.run('tocsin start --config new.yml');
    await page.nodes[0]?.define('checks/Hot', { series: 'rack.*', above: 30 });
    await page.run('tocsin silence add Hot --duration 1h --comment repairs');

    await page.follow('Start a shadow');
    await page.follow('Copy silences and definitions');

    const [, shadow] = page.nodes;
    expect(await shadow?.get('/api/v2/silences')).toMatchObject([{ comment: 'repairs' }]);
    expect(await shadow?.get('/tocsin/v1/checks/Hot')).toMatchObject({ owner: 'api' });
  });

  it(
    'another configuration on the shadow shows the difference before production uses it',
    async () => {
      const { configuration, folder, options, receiver } = await open();
      const byHost = await configuration('by-host', 'host');
      const production = await start(options('prod'));
      const shadow = await start(options('shadow', ['--shadow'], byHost));
      const both = [production, shadow];
      const quiet = await shadow.post('/api/v2/silences', {
        matchers: [{ name: 'alertname', value: 'Load', isRegex: false, isEqual: true }],
        startsAt: new Date().toISOString(),
        endsAt: new Date(Date.now() + 3_600_000).toISOString(),
        createdBy: 'alice',
        comment: 'what if',
      });
      const { silenceID } = (await quiet.json()) as { silenceID: string };
      await push(both, 'Disk', 'a');
      await untilDelivered(both, 1);
      await push(both, 'Load', 'b');
      await untilDelivered([production], 2);
      const differ = () =>
        tocsin('replay', `${folder}/prod`, '--against', `${folder}/shadow`, '-o', 'jsonl');
      await until(async () => (await differ()).stdout.includes('every alert is muted'));

      await untilComparable();
      const { code, stderr, stdout } = await differ();

      const rows = stdout
        .trimEnd()
        .split('\n')
        .map((line) => JSON.parse(line) as Readonly<Record<string, unknown>>);
      const summary = rows.pop();
      expect(rows.map(({ what, group }) => `${String(what)} ${String(group)}`)).toEqual(
        expect.arrayContaining([
          'only in A {alertname="Disk"}',
          'only in B {host="a"}',
          'only in A {alertname="Load"}',
        ]),
      );
      expect(rows.find(({ group }) => group === '{alertname="Load"}')).toMatchObject({
        instead: {
          what: 'withhold',
          reason: 'every alert is muted',
          muted: [{ by: [`silence:${silenceID}`] }],
        },
      });
      expect(summary).toMatchObject({ same: 0, onlyInA: 2, onlyInB: 1, later: 0 });
      expect(stderr).toContain(
        '0 notifications the same, 2 only in A, 1 only in B, 0 later than 30s',
      );
      expect(code).toBe(1);
      expect(receiver.notifications).toHaveLength(2);
    },
    PATIENCE_MS,
  );
});

describe('shadows and others', () => {
  it(
    'are never members of one cluster, whichever of them sends the join request; two shadows can be',
    async () => {
      const { folder, options } = await open();
      const production = await start(options('prod'));
      const shadow = await start(options('shadow', ['--shadow']));

      const lost = await start(options('s2', ['--shadow', '--join', production.addresses.peer]));
      await until(() => lost.log.some((line) => /\bis a shadow\b/.test(line)));
      const stray = await start(options('p2', ['--join', shadow.addresses.peer]));
      await until(() => stray.log.some((line) => /\bnot a shadow\b/.test(line)));
      for (const daemon of [production, shadow]) {
        expect(await daemon.get('/tocsin/v1/members')).toHaveLength(1);
      }

      const second = await start(options('s3', ['--shadow', '--join', shadow.addresses.peer]));
      await until(async () => (await fetch(second.url('/-/ready'))).status === 200);
      expect(await second.get('/tocsin/v1/members')).toHaveLength(2);
      expect(await second.get('/tocsin/v1/status')).toMatchObject({ shadow: true });

      await push([second], 'Disk', 'a');
      await untilDelivered([shadow, second], 1);
      await untilComparable();
      const members = [`${folder}/shadow`, '--against', `${folder}/s3`];
      expect((await tocsin('replay', ...members)).stderr).toContain(
        '1 notification the same, 0 only in A, 0 only in B, 0 later than 30s',
      );
    },
    PATIENCE_MS,
  );

  it(
    'do not start with data of each other',
    async () => {
      const { options } = await open();
      const production = await start(options('prod'));
      const shadow = await start(options('shadow', ['--shadow']));
      await production.kill('SIGTERM');
      await shadow.kill('SIGKILL');

      const silent = await refused(options('prod', ['--shadow']));
      const loud = await refused(options('shadow'));
      const again = await start(options('shadow', ['--shadow']));

      expect(silent.stderr).toContain('without --shadow');
      expect(silent.code).toBe(1);
      expect(loud.stderr).toContain('with --shadow');
      expect(loud.code).toBe(1);
      expect(await again.get('/tocsin/v1/status')).toMatchObject({ shadow: true });
    },
    PATIENCE_MS,
  );
});
