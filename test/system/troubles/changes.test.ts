/** Troubles whose circumstances change: they return, get worse, or meet an edit. */

import { describe, expect, test } from 'vitest';
import { fingerprint } from '../../../src/commands/labels.ts';
import { troubleLabels } from '../../../src/io/service/queries/troubles/reports.ts';
import { passes, REFUSED } from './cases.ts';
import { MINUTE, Watch } from './watch.ts';

describe('a trouble with a last resort', () => {
  async function withoutSubscriptions(): Promise<Watch> {
    const watch = await Watch.start();
    const all = (await watch.asks('GET', '/definitions/subscriptions')) as { name: string }[];
    for (const { name } of all) await watch.asks('DELETE', `/definitions/subscriptions/${name}`);
    return watch;
  }

  test.each([false, true])('pages again if it ends and returns (reload: %s)', async (reloads) => {
    const watch = await withoutSubscriptions();
    watch.troubles = [REFUSED];
    expect(await passes(watch, 5 * MINUTE)).toEqual([expect.stringMatching(/^ana page/)]);
    watch.troubles = [];
    expect(await passes(watch, 5 * MINUTE)).toEqual([expect.stringMatching(/RESOLVED/)]);
    if (reloads) await watch.load('inhibit_rules: [{source_matchers: [a=b], equal: [c]}]');
    watch.troubles = [REFUSED];
    expect(await passes(watch, 16 * MINUTE)).toEqual([
      expect.stringMatching(/^ana page/),
      expect.stringMatching(/^ben page/),
    ]);
  });

  test.each([true, false])(
    "goes to the backup at once if Ana's channel rejects it (critical: %s)",
    async (isCritical) => {
      const watch = await withoutSubscriptions();
      watch.team.breaksPhoneOf('ana', 403);
      watch.troubles = [{ ...REFUSED, kind: 'disk-space', isCritical }];
      expect(await passes(watch, 3 * MINUTE)).toContainEqual(
        expect.stringMatching(/^ben .*disk-space/),
      );
    },
  );

  test('outlasts a file without any policy, and follows a renamed policy', async () => {
    const watch = await Watch.withoutSetup();
    const file = (policy?: string): string => `
route: {receiver: nobody}
receivers: [{name: nobody}]
people: [{name: ana, ntfy_configs: [{api_url: '${watch.team.ntfyOrigin}', topic: ana}]}]
${policy === undefined ? '' : `escalations: [{name: ${policy}, steps: [{notify: [ana], wait: 5m}]}]`}`;
    watch.troubles = [REFUSED];
    for (const policy of ['one', 'two', undefined, 'three']) {
      watch.loadFile(file(policy));
      const messages = await watch.pass(7 * MINUTE);
      expect(messages.some(({ isLoud }) => isLoud)).toBe(policy !== undefined);
    }
  });
});

describe('a monitor', () => {
  const monitor = (name: string): string =>
    `{name: ${name}, graphite: {url: 'http://graphite.invalid', targets: [a.b, c.d]}}`;
  const monitors = (...names: string[]): string => `monitors: [${names.map(monitor).join()}]`;

  test('that is renamed while it is lost is reported again under its new name', async () => {
    const watch = await Watch.start(monitors('graphite'));
    watch.polls('graphite', { 'a.b': 1 });
    let name = 'graphite';
    watch.every(MINUTE, () => watch.polls(name, 'answered 502'));
    expect(await passes(watch, 13 * MINUTE)).toEqual([expect.stringMatching(/^ana page/)]);
    name = 'metrics';
    await watch.load(monitors(name));
    expect(await passes(watch, 15 * MINUTE)).toContainEqual(
      expect.stringMatching(/FIRING.*The monitor metrics fails/),
    );
  });

  test.each([
    ['is lost', { 'a.b': 1 }],
    ['has never worked', 'answered 401'],
  ])('that %s, and is removed, has not recovered', async (_, firstPoll) => {
    const watch = await Watch.start(monitors('graphite'));
    watch.polls('graphite', firstPoll);
    const stop = watch.every(MINUTE, () => watch.polls('graphite', 'answered 401'));
    expect(await passes(watch, 13 * MINUTE)).toEqual([expect.stringMatching(/FIRING/)]);
    stop();
    await watch.load('');
    expect(await passes(watch, 6 * MINUTE)).toEqual([
      expect.stringMatching(/^ana quiet: \[ENDED.*The problem may remain/),
    ]);
  });

  async function withLostMonitor(): Promise<Watch> {
    const watch = await Watch.start(monitors('graphite'));
    watch.polls('graphite', { 'a.b': 1 });
    const stop = watch.every(MINUTE, () => watch.polls('graphite', 'answered 401'));
    expect(await passes(watch, 13 * MINUTE)).toEqual([expect.stringMatching(/FIRING/)]);
    stop();
    return watch;
  }

  test.each([0, 2])(
    'that is lost, and is removed by a restart with another file, has not recovered after %i further restarts',
    async (restarts) => {
      const watch = await withLostMonitor();
      watch.restart();
      await watch.load('');
      for (let i = 0; i < restarts; i++) {
        expect(await passes(watch, 2 * MINUTE)).toEqual([]);
        watch.restart();
      }
      expect(await passes(watch, 6 * MINUTE)).toEqual([
        expect.stringMatching(/^ana quiet: \[ENDED.*The problem may remain/),
      ]);
    },
  );

  test('that is lost, and works again after a restart with a corrected file, has recovered', async () => {
    const watch = await withLostMonitor();
    watch.restart();
    await watch.load(monitors('graphite').replace('c.d', 'e.f'));
    watch.every(MINUTE, () => watch.polls('graphite', { 'a.b': 1 }));
    expect(await passes(watch, 6 * MINUTE)).toEqual([expect.stringMatching(/RESOLVED/)]);
  });

  test('that is removed does not hide the recovery of another monitor at the same moment', async () => {
    const watch = await Watch.start(monitors('removed', 'repaired'));
    const stop = watch.every(MINUTE, () => {
      for (const name of ['removed', 'repaired']) watch.polls(name, 'answered 401');
    });
    expect(await passes(watch, 13 * MINUTE)).toEqual([expect.stringMatching(/FIRING:2/)]);
    stop();
    await watch.load(monitors('repaired'));
    watch.every(MINUTE, () => watch.polls('repaired', { 'a.b': 1 }));
    expect(await passes(watch, 6 * MINUTE)).toEqual([
      expect.stringMatching(/removed .*was ended by a change/),
      expect.stringMatching(/RESOLVED.*repaired/),
    ]);
  });

  test('that fails in part, and then wholly, is not reported as resolved, even if its loss is closed', async () => {
    const watch = await Watch.start(monitors('graphite'));
    const stop = watch.every(MINUTE, () => {
      watch.reads({ 'a.b': 1, 'graphite.up': 0 }, 'graphite');
      const results = [{ monitor: 'graphite', part: '', problem: 'c.d: answered 400' }];
      watch.fold({ kind: 'polls', node: 'n1', results });
    });
    expect(await passes(watch, 20 * MINUTE)).toEqual([expect.stringMatching(/^ana quiet/)]);
    stop();
    watch.every(MINUTE, () => watch.polls('graphite', 'answered 502'));
    expect(await passes(watch, 14 * MINUTE)).toEqual([expect.stringMatching(/^ana page/)]);
    const loss = troubleLabels({ kind: 'lost-source', subject: 'monitor graphite' }, true);
    watch.fold({ kind: 'closePage', fingerprint: fingerprint(loss), closedBy: 'ana' });
    expect(await passes(watch, 10 * MINUTE)).toEqual([expect.stringMatching(/CLOSED/)]);
  });
});
