/** From the defaults, each trouble of Tocsin reaches a person. `watch.ts` describes the team. */

import { describe, expect, test } from 'vitest';
import { PEOPLE } from '../week/team.ts';
import { passes, REFUSED, WATCHDOG, withLostPrometheus } from './cases.ts';
import { DAY, HOUR, MINUTE, Watch } from './watch.ts';

const CPU = `checks: [{name: HighCpu, series: 'servers.*.cpu', above: 90, severity: critical}]`;
const GRAPHITE = `monitors: [{name: graphite, graphite: {url: 'http://graphite.invalid', targets: ['servers.*.cpu']}}]`;

describe('Prometheus', () => {
  test('stops: the person on call is paged, and then her backup', async () => {
    const watch = await withLostPrometheus();
    expect(await passes(watch, 8 * MINUTE)).toEqual([]);
    expect(await passes(watch, 20 * MINUTE)).toMatchInlineSnapshot(`
      [
        "ana page: [FIRING:1] TocsinTrouble on Watchdog (critical) | Prometheus has not sent its alert Watchdog since 2024-04-03 12:19 UTC. | Its other alerts do not arrive either. Check that Prometheus runs, and that it can reach Tocsin. If it is gone for good, close this alert. | Labels: kind=lost-source | Escalation on-call, step 1.",
        "ben page: [FIRING:1] TocsinTrouble on Watchdog (critical) | Prometheus has not sent its alert Watchdog since 2024-04-03 12:19 UTC. | Its other alerts do not arrive either. Check that Prometheus runs, and that it can reach Tocsin. If it is gone for good, close this alert. | ana has not answered for 15 minutes. | Labels: kind=lost-source | Escalation on-call, step 2.",
      ]
    `);
    watch.every(MINUTE, () => watch.pushes(WATCHDOG));
    expect(await passes(watch, 5 * MINUTE)).toMatchInlineSnapshot(`
      [
        "ana quiet: [RESOLVED] TocsinTrouble on Watchdog (critical) | 1 alert is resolved. | The problem was: Prometheus has not sent its alert Watchdog since 2024-04-03 12:19 UTC.",
        "ben quiet: [RESOLVED] TocsinTrouble on Watchdog (critical) | 1 alert is resolved. | The problem was: Prometheus has not sent its alert Watchdog since 2024-04-03 12:19 UTC.",
      ]
    `);
  });

  test('returns with other labels: nobody hears of it', async () => {
    const watch = await withLostPrometheus();
    await watch.pass(2 * MINUTE);
    watch.every(MINUTE, () => watch.pushes({ ...WATCHDOG, replica: 'b' }));
    expect(await passes(watch, HOUR)).toEqual([]);
  });

  test('is one of two, and stops: the page names it', async () => {
    const watch = await Watch.start();
    watch.every(MINUTE, () => watch.pushes({ ...WATCHDOG, cluster: 'eu' }));
    const stop = watch.every(MINUTE, () => watch.pushes({ ...WATCHDOG, cluster: 'us' }));
    await watch.pass(3 * MINUTE);
    stop();
    expect(await passes(watch, 12 * MINUTE)).toEqual([
      expect.stringMatching(/^ana page.*Watchdog\{cluster="us"\}/),
    ]);
  });

  test.each([
    ['cluster', 'us', 0],
    ['alertname', 'Watchdog', 1],
    ['type', 'heartbeat', 1],
  ])('stops under a silence of %s=%s: %i pages', async (name, value, pages) => {
    const watch = await Watch.start();
    const labels = { ...WATCHDOG, cluster: 'us', type: 'heartbeat' };
    const stop = watch.every(MINUTE, () => watch.pushes(labels));
    await watch.pass(3 * MINUTE);
    const now = watch.harness.clock.now();
    const silence = { matchers: [{ name, value, isRegex: false }], createdBy: 'ana', comment: 'c' };
    const times = { startsAt: new Date(now), endsAt: new Date(now + HOUR) };
    await watch.harness.post('/api/v2/silences', { ...silence, ...times });
    stop();
    expect(await passes(watch, 12 * MINUTE)).toHaveLength(pages);
  });

  test('is rolled to new labels while Tocsin restarts: nobody hears of it', async () => {
    const watch = await Watch.start();
    const stop = watch.every(MINUTE, () => watch.pushes({ ...WATCHDOG, pod: 'old' }));
    await watch.pass(10 * MINUTE);
    watch.every(MINUTE, () => watch.pushes({ ...WATCHDOG, pod: 'new' }));
    await watch.pass(2 * MINUTE);
    stop();
    await watch.pass(2 * MINUTE);
    watch.restart(3 * MINUTE);
    expect(await passes(watch, 30 * MINUTE)).toEqual([]);
  });

  test('is lost: only its own return ends the trouble, and not another new sender', async () => {
    const watch = await Watch.start();
    const sends = (cluster: string, pod: string) =>
      watch.every(MINUTE, () => watch.pushes({ ...WATCHDOG, cluster, pod }));
    const stopEu = sends('eu', 'a');
    const stopUs = sends('us', 'b');
    await watch.pass(3 * MINUTE);
    stopEu();
    expect(await passes(watch, 12 * MINUTE)).toHaveLength(1);
    sends('asia', 'c');
    stopUs();
    sends('us', 'd');
    expect(await passes(watch, 12 * MINUTE)).toEqual([]);
    sends('eu', 'e');
    expect(await passes(watch, 2 * MINUTE)).toEqual([
      expect.stringMatching(/^ana quiet: \[RESOLVED.*"eu"/),
    ]);
  });

  test('returns with new labels for a single push, and dies again: a page', async () => {
    const watch = await withLostPrometheus();
    await watch.pass(5 * MINUTE);
    await watch.pushes({ ...WATCHDOG, pod: 'new' });
    expect(await passes(watch, 12 * MINUTE)).toEqual([
      expect.stringMatching(/^ana page.*Watchdog/),
    ]);
  });

  test('is gone for good: closing the trouble forgets it', async () => {
    const watch = await withLostPrometheus();
    await watch.pass(12 * MINUTE);
    await watch.asks('POST', '/alerts/close', {
      filter: '{alertname="TocsinTrouble"}',
      author: 'ana',
    });
    expect(await passes(watch, 5 * HOUR)).toMatchInlineSnapshot(`
      [
        "ana quiet: [CLOSED] TocsinTrouble on Watchdog (critical) was closed by ana. The problem may remain. | No recovery was reported. | The problem was: Prometheus has not sent its alert Watchdog since 2024-04-03 12:19 UTC.",
      ]
    `);
  });

  test.each([
    ['alertname="Watchdog"', 0],
    ['alertname=~"Watchdog|DeadMansSwitch"', 0],
    ['alertname=~".+"', 1],
    ['cluster="eu"', 1],
    ['severity!="critical"', 1],
  ])(
    'stops, and the route %s takes its Watchdog to a channel: %i troubles',
    async (matcher, count) => {
      const watch = await Watch.withoutSetup();
      watch.loadFile(`
trouble_alerts: true
route: {receiver: nobody, routes: [{matchers: ['${matcher}'], receiver: chat}]}
receivers: [{name: nobody}, {name: chat, ntfy_configs: [{api_url: '${watch.team.ntfyOrigin}', topic: chat}]}]`);
      const stop = watch.every(MINUTE, () => watch.pushes({ ...WATCHDOG, cluster: 'eu' }));
      await watch.pass(10 * MINUTE);
      stop();
      await watch.pass(12 * MINUTE);
      expect(watch.harness.node.view().state.troubles.size).toBe(count);
    },
  );

  test('is refused: one page, although its Watchdog stops too', async () => {
    const watch = await withLostPrometheus();
    watch.troubles = [REFUSED];
    expect(await passes(watch, 14 * MINUTE)).toMatchInlineSnapshot(`
      [
        "ana page: [FIRING:1] TocsinTrouble on refused-sender (critical) | n1 refuses alerts from Prometheus at 10.0.0.7, which sends no credentials. | Nobody is notified of what a refused sender reports. Give it a token. | Labels: kind=refused-sender | Escalation on-call, step 1.",
      ]
    `);
  });

  test('stops while another sender has long been refused: a page of its own', async () => {
    const watch = await Watch.start();
    const stop = watch.every(MINUTE, () => watch.pushes(WATCHDOG));
    watch.troubles = [REFUSED];
    await watch.pass(10 * MINUTE);
    await watch.asks('POST', '/acks', { filter: '{alertname="TocsinTrouble"}', author: 'ana' });
    stop();
    expect(await passes(watch, 12 * MINUTE)).toContainEqual(
      expect.stringMatching(/^ana page.*Watchdog/),
    );
  });

  test('cannot deliver while Tocsin is down: that time is no silence', async () => {
    const watch = await withLostPrometheus();
    watch.restart(3 * HOUR);
    expect(await passes(watch, 3 * MINUTE)).toEqual([]);
    watch.every(MINUTE, () => watch.pushes(WATCHDOG));
    expect(await passes(watch, HOUR)).toEqual([]);
  });

  test('has no Watchdog, and its alert expires: a quiet message', async () => {
    const watch = await Watch.start();
    await watch.pushes({ alertname: 'Slow', severity: 'info' });
    expect(await passes(watch, 30 * MINUTE)).toMatchInlineSnapshot(`
      [
        "ana quiet: [FIRING:1] TocsinTrouble on silent-sender (warning) | The sender of Slow has stopped sending, and has reported no recovery. | These problems may remain, and new alerts may not arrive. Check that the sender runs. If Prometheus sends an alert named Watchdog, its loss pages. | Labels: kind=silent-sender | Escalation can-wait, step 1.",
        "ana quiet: [EXPIRED] TocsinTrouble on silent-sender (warning) is no longer detected. The problem may remain. | No recovery was reported. | The problem was: The sender of Slow has stopped sending, and has reported no recovery.",
      ]
    `);
  });
});

describe('Graphite', () => {
  async function polled(
    sections: string,
  ): Promise<{ watch: Watch; answer: (error: string | null) => void }> {
    const watch = await Watch.start();
    await watch.load(`${GRAPHITE}\n${sections}`);
    let error: string | null = null;
    watch.every(MINUTE, () => watch.polls('graphite', error ?? { 'servers.a.cpu': 1 }));
    return { watch, answer: (next) => void (error = next) };
  }

  test('answers 502 after it has worked: one page after ten minutes, for a thousand checks', async () => {
    const checks = Array.from(
      { length: 1_000 },
      (_, i) => `{name: C${i}, series: servers.a.cpu, above: 90}`,
    );
    const { answer, watch } = await polled(`checks: [${checks.join()}]`);
    watch.stepMs = MINUTE;
    expect(await passes(watch, 40 * MINUTE)).toEqual([]);
    answer('answered 502');
    expect(await passes(watch, 10 * MINUTE)).toEqual([]);
    expect(await passes(watch, 3 * MINUTE)).toMatchInlineSnapshot(`
      [
        "ana page: [FIRING:1] TocsinTrouble on monitor graphite (critical) | The monitor graphite fails: answered 502. | The checks that need its data cannot fire. Repair its target, or correct the monitor. If it is gone for good, close this alert. | Labels: kind=lost-source | Escalation on-call, step 1.",
      ]
    `);
    await watch.pass(HOUR);
    expect(watch.harness.node.view().state.troubles.size).toBe(1);
  });

  test('has never worked: a quiet message', async () => {
    const { answer, watch } = await polled(CPU);
    answer('connection refused');
    expect(await passes(watch, 30 * MINUTE)).toMatchInlineSnapshot(`
      [
        "ana quiet: [FIRING:1] TocsinTrouble on graphite (warning) | The monitor graphite fails: connection refused. | The checks that need its data cannot fire. Repair its target, or correct the monitor. | Labels: kind=failing-monitor | Escalation can-wait, step 1.",
      ]
    `);
  });

  test("fails, and the user's own check watches it: only that check fires", async () => {
    const { answer, watch } = await polled('checks: [{name: Down, series: graphite.up, below: 1}]');
    await watch.pass(2 * MINUTE);
    answer('answered 502');
    expect(await passes(watch, 14 * MINUTE)).toEqual([expect.stringMatching(/^ana page.* Down /)]);
  });

  test.each([
    "series: '*.*', above: 90",
    'series: graphite.up, missing: 5m, keep_firing_for: 5m',
    'series: {up: graphite.up, cpu: servers.a.cpu}, value: cpu, above: 90, when: up == 1',
  ])('fails, and a check on its series does not fire: a page (%s)', async (keys) => {
    const { answer, watch } = await polled(`checks: [{name: Other, ${keys}}]`);
    await watch.pass(2 * MINUTE);
    answer('answered 502');
    expect(await passes(watch, 14 * MINUTE)).toEqual([
      expect.stringMatching(/^ana page.*monitor graphite/),
    ]);
  });

  test('fails, and a check that also reads its series fires for another reason: a page', async () => {
    const inputs = 'series: {up: graphite.up, cpu: servers.a.cpu}, when: "max(up, 1h) == 1"';
    const { answer, watch } = await polled(
      `checks: [{name: Cpu, ${inputs}, value: cpu, above: 0}]`,
    );
    await watch.pass(5 * MINUTE);
    answer('answered 502');
    expect(await passes(watch, 14 * MINUTE)).toContainEqual(
      expect.stringMatching(/^ana page.*monitor graphite/),
    );
  });

  test('is closed by hand: it is silent until it has worked again', async () => {
    const { answer, watch } = await polled('');
    await watch.pass(2 * MINUTE);
    answer('answered 502');
    await watch.pass(12 * MINUTE);
    await watch.asks('POST', '/alerts/close', {
      filter: '{alertname="TocsinTrouble"}',
      author: 'ana',
    });
    expect((await passes(watch, HOUR)).filter((line) => /FIRING/.test(line))).toEqual([]);
    answer(null);
    await watch.pass(2 * MINUTE);
    answer('answered 502');
    expect(await passes(watch, 12 * MINUTE)).toEqual([expect.stringMatching(/^ana page/)]);
  });
});

describe('the carbon stream', () => {
  async function stoppedAfter(ms: number, sections = CPU): Promise<Watch> {
    const watch = await Watch.start();
    await watch.load(sections);
    watch.stepMs = ms > HOUR ? 5 * MINUTE : MINUTE;
    const stop = watch.every(MINUTE, () => watch.reads({ 'servers.a.cpu': 1 }));
    expect(await passes(watch, ms)).toEqual([]);
    watch.stepMs = MINUTE;
    stop();
    return watch;
  }

  test('stops after an hour: one quiet message', async () => {
    expect(await passes(await stoppedAfter(HOUR), HOUR)).toMatchInlineSnapshot(`
      [
        "ana quiet: [FIRING:1] TocsinTrouble on carbon (warning) | No readings have arrived on the carbon port since 2024-04-03 13:14 UTC. | The checks of these readings cannot fire. Look at the relay or the senders, and at the network. If it is gone for good, close this alert. | Labels: kind=lost-source | Escalation can-wait, step 1.",
      ]
    `);
  });

  test("stops after a day: a page, although the node's host monitor still writes to the port", async () => {
    const watch = await stoppedAfter(DAY + HOUR, `${CPU}\nmonitors: [{name: host, host: {}}]`);
    watch.every(MINUTE, () => watch.reads({ 'host.load': 1 }));
    expect(await passes(watch, 20 * MINUTE)).toMatchInlineSnapshot(`
      [
        "ana page: [FIRING:1] TocsinTrouble on carbon (critical) | No readings have arrived on the carbon port since 2024-04-04 13:10 UTC. | The checks of these readings cannot fire. Look at the relay or the senders, and at the network. If it is gone for good, close this alert. | Labels: kind=lost-source | Escalation on-call, step 1.",
      ]
    `);
  });

  test('stops after a day in which Tocsin was down again and again: a page', async () => {
    const watch = await Watch.start(CPU);
    watch.stepMs = 5 * MINUTE;
    const stop = watch.every(MINUTE, () => watch.reads({ 'servers.a.cpu': 1 }));
    for (let i = 0; i < 13; i++) {
      await watch.pass(2 * HOUR);
      watch.restart(20 * MINUTE);
    }
    await watch.pass(10 * MINUTE);
    stop();
    expect(await passes(watch, 20 * MINUTE)).toEqual([
      expect.stringMatching(/^ana page.*on carbon \(critical\)/),
    ]);
  });

  test('is a nightly job: no trouble', async () => {
    const watch = await Watch.start();
    await watch.load(CPU);
    watch.stepMs = 5 * MINUTE;
    watch.every(DAY, () => watch.reads({ 'servers.a.cpu': 1 }));
    expect(await passes(watch, 3 * DAY)).toEqual([]);
  });
});

describe('checks', () => {
  test('a misspelt pattern: a quiet message within 15 minutes, and its end', async () => {
    const watch = await Watch.start();
    watch.every(MINUTE, () => watch.reads({ 'servers.a.cpu': 1 }));
    await watch.load(CPU.replace('servers', 'server'));
    expect(await passes(watch, 15 * MINUTE)).toMatchInlineSnapshot(`
      [
        "ana quiet: [FIRING:1] TocsinTrouble on HighCpu (warning) | The check HighCpu has a pattern that matches no series: server.*.cpu | The check cannot fire until a series matches. Correct the pattern, or look at its senders. | Labels: kind=blind-check | Escalation can-wait, step 1.",
      ]
    `);
    await watch.load(CPU);
    expect(await passes(watch, 5 * MINUTE)).toEqual([
      expect.stringMatching(/^ana quiet: \[RESOLVED/),
    ]);
  });

  test('steady series stop: a quiet message; but none for one host, a rare counter, or no_data', async () => {
    const watch = await Watch.start();
    await watch.load(`checks:
  - {name: HighCpu, series: 'servers.*.cpu', above: 90}
  - {name: Errors, series: app.errors, above: 5}
  - {name: Queue, series: app.queue, above: 5}
  - {name: Optional, series: app.optional, value: 'avg(series, 5m)', above: 5, no_data: resolve}`);
    watch.stepMs = MINUTE;
    watch.every(MINUTE, () => watch.reads({ 'servers.a.cpu': 1 }));
    watch.every(2 * HOUR, () => watch.reads({ 'app.errors': 1 }));
    const stop = watch.every(MINUTE, () =>
      watch.reads({ 'servers.b.cpu': 1, 'app.queue': 1, 'app.optional': 1 }),
    );
    await watch.pass(HOUR);
    stop();
    expect(await passes(watch, 3 * HOUR)).toMatchInlineSnapshot(`
      [
        "ana quiet: [FIRING:1] TocsinTrouble on Queue (warning) | All series of the check Queue have stopped. | The check cannot fire. Look at its senders, or delete the check. | Labels: kind=blind-check | Escalation can-wait, step 1.",
      ]
    `);
  });

  test('a shard says nothing of a check that matches no series', async () => {
    const watch = await Watch.start(`${CPU}\nshard: {name: a, of: [a, b]}`);
    expect(await passes(watch, HOUR)).toEqual([]);
  });
});

test('a broken file is reloaded: a quiet message, which does not quote the file', async () => {
  const watch = await Watch.start();
  watch.harness.failedReloads = [
    { file: 'config', at: 0, result: 'refused', problems: 'the secret' },
  ];
  expect(await passes(watch, 15 * MINUTE)).toMatchInlineSnapshot(`
    [
      "ana quiet: [FIRING:1] TocsinTrouble on --config (warning) | n1 could not apply its file of --config. | The earlier content of the file is still in force. Correct the file, and reload. \`tocsin status\` has the details. | Labels: kind=failed-reload | Escalation can-wait, step 1.",
    ]
  `);
});

test('a critical check is routed to a receiver without a channel: a page names the alert', async () => {
  const watch = await Watch.start();
  await watch.load(CPU.replace('}]', ', routes: [{receiver: default}]}]'));
  watch.every(MINUTE, () => watch.reads({ 'servers.a.cpu': 99 }));
  expect(await passes(watch, 2 * MINUTE)).toMatchInlineSnapshot(`
    [
      "ana page: [FIRING:1] TocsinTrouble on HighCpu (critical) | The alert HighCpu fires, but reaches nobody: the receiver default has no channel. | Nobody has been told of its problem. Look at that alert now. Then give its route a channel or a policy. | Labels: kind=unreached-alert | Escalation on-call, step 1.",
    ]
  `);
});

describe('a trouble that reaches nobody', () => {
  const endRotations = async (watch: Watch, end: string): Promise<void> => {
    for (const name of ['primary', 'secondary'])
      await watch.edits('schedules', name, ({ rotations }) => ({
        rotations: [{ ...rotations[0], end }],
      }));
  };

  test.each(['', 'delivery_failures: {severity: warning}'])(
    "goes quietly to the backup if Ana's only channel is broken (%s)",
    async (key) => {
      const watch = await Watch.start(key);
      watch.team.breaksPhoneOf('ana');
      watch.every(MINUTE, () => watch.pushes({ alertname: 'DiskFilling', severity: 'warning' }));
      const name = key === '' ? 'TocsinTrouble' : 'TocsinDeliveryFailing';
      expect((await passes(watch, HOUR)).filter((line) => !line.startsWith('ana'))).toEqual([
        expect.stringMatching(`^ben quiet: .*${name}.*ana.*ntfy`),
      ]);
    },
  );

  test('pages by the urgent policy if no subscription takes it', async () => {
    const watch = await withLostPrometheus();
    for (const { name } of (await watch.asks('GET', '/definitions/subscriptions')) as {
      name: string;
    }[])
      await watch.asks('DELETE', `/definitions/subscriptions/${name}`);
    expect(await passes(watch, 30 * MINUTE)).toMatchInlineSnapshot(`
      [
        "ana page: [FIRING:1] TocsinTrouble on Watchdog (critical) | Prometheus has not sent its alert Watchdog since 2024-04-03 12:19 UTC. | Its other alerts do not arrive either. Check that Prometheus runs, and that it can reach Tocsin. If it is gone for good, close this alert. | Labels: kind=lost-source | Escalation (last resort), step 1.",
        "ben page: [FIRING:1] TocsinTrouble on Watchdog (critical) | Prometheus has not sent its alert Watchdog since 2024-04-03 12:19 UTC. | Its other alerts do not arrive either. Check that Prometheus runs, and that it can reach Tocsin. If it is gone for good, close this alert. | ana has not answered for 15 minutes. | Labels: kind=lost-source | Escalation (last resort), step 2.",
      ]
    `);
    expect(await watch.pingsSwitch()).toBe(true);
  });

  test("goes quietly to all people if nobody is on call, and stops the dead man's switch", async () => {
    const watch = await withLostPrometheus();
    await endRotations(watch, '2024-04-02T09:00');
    const messages = await watch.pass(15 * MINUTE);
    expect(messages.filter(({ isLoud }) => isLoud)).toEqual([]);
    const told = messages.filter(({ text }) => text.includes('Watchdog')).map(({ to }) => to);
    expect(new Set(told)).toEqual(new Set(PEOPLE));
    expect(await watch.pingsSwitch()).toBe(false);
    await watch.asks('POST', '/acks', { filter: '{alertname="TocsinTrouble"}', author: 'ben' });
    expect(await watch.pingsSwitch()).toBe(true);
  });

  test('a rotation ends: a quiet message seven days ahead', async () => {
    const watch = await Watch.start();
    await endRotations(watch, '2024-04-10T15:00');
    watch.stepMs = 5 * MINUTE;
    expect(await passes(watch, 2 * HOUR)).toEqual([]);
    expect(await passes(watch, 2 * HOUR)).toMatchInlineSnapshot(`
      [
        "ana quiet: [FIRING:2] TocsinTrouble on primary, secondary (warning) | Nobody is on call in the schedule primary from Wed 2024-04-10 15:00 (UTC), because a rotation ends. | Nobody is on call in the schedule secondary from Wed 2024-04-10 15:00 (UTC), because a rotation ends. | Alerts then wake nobody there. Move the end of the rotation, or add a rotation. | Details of primary: | Labels: kind=schedule-gap | Escalation can-wait, step 1.",
      ]
    `);
  });

  test('the alert of the key gaps reaches people, although its own schedule has nobody', async () => {
    const watch = await Watch.start();
    await watch.edits('schedules', 'primary', () => ({ gaps: { warn_before: '1d' } }));
    const body = { people: [], endsAt: '2024-04-05T09:00:00Z', author: 'ana' };
    await watch.asks('POST', '/schedules/primary/overrides', body);
    expect(await passes(watch, 10 * MINUTE)).toContainEqual(
      expect.stringMatching(/^\w+ quiet: .*TocsinScheduleGap/),
    );
  });

  test('an override without a person is meant, unless it leaves the whole policy empty', async () => {
    const watch = await Watch.start();
    const empty = (name: string) =>
      watch.asks('POST', `/schedules/${name}/overrides`, {
        people: [],
        endsAt: '2024-04-05T09:00:00Z',
        author: 'ana',
      });
    await empty('primary');
    expect((await passes(watch, HOUR)).filter((line) => /TocsinTrouble/.test(line))).toEqual([]);
    await empty('secondary');
    expect((await passes(watch, 10 * MINUTE)).filter((line) => /TocsinTrouble/.test(line)))
      .toMatchInlineSnapshot(`
      [
        "ana quiet: [FIRING:1] TocsinTrouble on policy on-call (warning) | Nobody is on call in any step of the policy on-call, because of an override in the schedule primary. | Alerts then wake nobody there. Cancel the override, or put somebody on call. | Labels: kind=schedule-gap | Escalation (quiet last resort), step 3.",
        "ben quiet: [FIRING:1] TocsinTrouble on policy on-call (warning) | Nobody is on call in any step of the policy on-call, because of an override in the schedule primary. | Alerts then wake nobody there. Cancel the override, or put somebody on call. | Labels: kind=schedule-gap | Escalation (quiet last resort), step 3.",
        "cem quiet: [FIRING:1] TocsinTrouble on policy on-call (warning) | Nobody is on call in any step of the policy on-call, because of an override in the schedule primary. | Alerts then wake nobody there. Cancel the override, or put somebody on call. | Labels: kind=schedule-gap | Escalation (quiet last resort), step 3.",
        "dia quiet: [FIRING:1] TocsinTrouble on policy on-call (warning) | Nobody is on call in any step of the policy on-call, because of an override in the schedule primary. | Alerts then wake nobody there. Cancel the override, or put somebody on call. | Labels: kind=schedule-gap | Escalation (quiet last resort), step 3.",
        "eli quiet: [FIRING:1] TocsinTrouble on policy on-call (warning) | Nobody is on call in any step of the policy on-call, because of an override in the schedule primary. | Alerts then wake nobody there. Cancel the override, or put somebody on call. | Labels: kind=schedule-gap | Escalation (quiet last resort), step 3.",
      ]
    `);
  });
});
