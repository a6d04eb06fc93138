/**
 * The situations in which real members lose their majority, and who is paged in each of them.
 * To play only some situations, set `TOCSIN_TEST_SITUATION` to a regular expression for their names.
 */

import { writeFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { setDefaultCACertificates } from 'node:tls';
import { expect } from 'vitest';
import { buildFromGit, LAST_RELEASE } from '../../../released/from-git.ts';
import { libfaketime } from '../../../support/libfaketime.ts';
import { freePorts } from '../../../support/ports.ts';
import { hasTool } from '../../../support/tools.ts';
import { webCertificate } from '../../../support/web-certificates.ts';
import { inProcess } from '../in-process.ts';
import {
  configFile,
  isReady,
  members,
  Receiver,
  scratch,
  start,
  startAsAlertmanager,
  together,
  until,
} from '../program.ts';
import {
  everySecond,
  INTAKE_KEY,
  lineOf,
  Member,
  Outage,
  playAtOnce,
  printSecondsSince,
  routeTo,
  untilPagesWereDue,
} from './outage.ts';

const HOUR_MS = 3_600_000;

/** Pushes an alert for long enough to be paged, and checks that the member stays quiet, with its carbon port closed. */
async function expectQuiet(outage: Outage, member: Member): Promise<void> {
  everySecond(() => member.push('Unheard'));
  await untilPagesWereDue();
  expect(await member.push('Unheard')).toBe(503);
  expect(await member.send({ 'load.web': 99 })).toBe(false);
  expect([member.hasBeenAlone, await member.gauge()]).toEqual([false, 0]);
  expect(outage.pages()).toEqual([]);
}

/** Each of these members hears the same alert, and pages it once. */
async function expectOnePageFromEach(outage: Outage, lone: readonly Member[]): Promise<string[]> {
  await Promise.all(lone.map((member) => member.untilAlone()));
  const stop = everySecond(() => Promise.all(lone.map((member) => member.push('Down'))));
  const pages = lone.map(({ name }) => `firing Down from ${name}`);
  await outage.expectPages(...pages);
  stop();
  const keys = outage.receiver.notifications.map(({ headers }) => headers['idempotency-key']);
  expect(new Set(keys).size).toBe(lone.length);
  return pages;
}

playAtOnce('the network is cut', {
  async 'a switch reboots, and one member hears nothing'() {
    const outage = await Outage.open();
    const [alpha, , charlie] = outage.members;
    await alpha.define('heartbeats/job', { interval: '15s', grace: '5s' });
    await alpha.define('definitions/checks/Gone', { series: 'pulse.*', missing: '20s' });
    everySecond(() => alpha.push('Known', { endsAt: new Date(Date.now() + 20_000) }));
    everySecond(() => alpha.send({ 'pulse.web': 1 }));
    everySecond(() => alpha.post('/ping/job', {}));
    expect((await alpha.post('/ping/job', {})).status).toBe(200);
    await outage.expectPages('firing Known');

    outage.cut(charlie);
    await charlie.untilAlone();
    await sleep(10_000);
    await outage.heal();
    await outage.expectPages('firing Known');
  },

  async 'only the peer port is blocked, with TLS and a path prefix'() {
    const folder = await scratch();
    const { cert, certFile, keyFile } = await webCertificate(folder, 'tocsin');
    setDefaultCACertificates([cert]);
    const web = `${folder}/web.yml`;
    await writeFile(web, `tls_server_config: {cert_file: ${certFile}, key_file: ${keyFile}}`);
    const outage = await Outage.open({
      flags: [`--web-config=${web}`, '--http-prefix=/alerts'],
      access: { scheme: 'https', prefix: '/alerts' },
    });
    const [, , charlie] = outage.members;

    outage.blockPeerPorts(charlie);
    await expectQuiet(outage, charlie);

    // The answers of the other members were all that kept it quiet.
    outage.cut(charlie);
    await outage.expectPages('firing Unheard from charlie');
  },

  async 'a sender reaches both sides of a cut, and a silence comes after the cut'() {
    const outage = await Outage.open();
    const [alpha, , charlie] = outage.members;
    const silence = (value: string) =>
      until(async () => {
        const startsAt = new Date();
        const endsAt = new Date(Date.now() + HOUR_MS);
        const matchers = [{ name: 'alertname', value, isRegex: false }];
        const body = { matchers, startsAt, endsAt, comment: 'known', createdBy: 'ana' };
        return (await alpha.post('/api/v2/silences', body)).ok;
      });
    await silence('SilencedBefore');
    await until(async () => JSON.stringify(await charlie.get('/api/v2/silences')).includes('ana'));

    outage.cut(charlie);
    await silence('SilencedAfter');
    for (const name of ['Down', 'SilencedBefore', 'SilencedAfter'])
      for (const member of [alpha, charlie]) everySecond(() => member.push(name));
    const pages = ['firing Down', 'firing Down from charlie', 'firing SilencedAfter from charlie'];
    await outage.expectPages(...pages);

    // The cluster has all these alerts, so the return pages nobody.
    await outage.heal();
    await outage.expectPages(...pages);
    expect(await outage.recordsOf(charlie)).toEqual(['Down', 'SilencedAfter']);
  },

  async 'all three are apart'() {
    const outage = await Outage.open();
    for (const member of outage.members) outage.cut(member);
    const pages = await expectOnePageFromEach(outage, outage.members);

    await outage.heal();
    await outage.expectPages(...pages, 'firing Down');
    for (const member of outage.members) await outage.recordsOf(member);
    await expect.poll(() => outage.recordsOf(outage.members[0])).toEqual(['Down', 'Down', 'Down']);
  },

  async 'an election, a rolling restart and a short cut'() {
    const outage = await Outage.open();
    everySecond(() => Promise.all(outage.members.map((member) => member.push('Known'))));
    await outage.expectPages('firing Known');
    const processes = [...outage.members];

    for (const [i, member] of [...outage.members].entries()) {
      await member.kill(i === 0 ? 'SIGKILL' : 'SIGTERM');
      await outage.bringBack(member);
    }
    for (const member of outage.members) outage.cut(member);
    await sleep(12_000);
    await outage.heal();
    await untilPagesWereDue();

    expect(outage.pages()).toEqual(['firing Known']);
    expect([...processes, ...outage.members].some((each) => each.hasBeenAlone)).toBe(false);
  },
});

playAtOnce('members die or restart', {
  async 'two of five run'() {
    const outage = await Outage.open({ size: 5 });
    const dead = outage.members.slice(0, 3);
    const lone = outage.members.slice(3);
    await outage.kill(...dead);
    const pages = await expectOnePageFromEach(outage, lone);

    await outage.bringBack(...dead);
    await outage.expectPages(...pages, 'firing Down');
  },

  async 'three of five run, but two of them have lost their votes'() {
    const outage = await Outage.open({ size: 5 });
    const [alpha, bravo, charlie, delta, echo] = outage.members;
    await outage.kill(delta, echo);
    await until(async () => {
      const roles = (await members(alpha)).map(({ role }) => role);
      return roles.filter((role) => role === 'leader' || role === 'follower').length === 3;
    });

    await outage.kill(bravo, charlie);
    const restarted = await Promise.all([outage.start(delta), outage.start(echo)]);
    await expectOnePageFromEach(outage, [alpha, ...restarted]);
  },

  async 'the lone member crashes, and later runs with --standalone'() {
    const outage = await Outage.open();
    const [alpha, bravo, charlie] = outage.members;
    const intake = { key: INTAKE_KEY, routes: [{ receiver: 'team' }] };
    await charlie.define('definitions/intakes/zabbix', intake);
    await outage.kill(alpha, bravo);
    everySecond(() => outage.members[2].push('Down'));
    await charlie.untilAlone();
    await charlie.post(`/in/webhook/${INTAKE_KEY}`, { alert_uid: '4711', title: 'Disk is full' });
    const pages = ['firing Down from charlie', 'firing zabbix from charlie'];
    await outage.expectPages(...pages);

    // The new copy pages the alert that is pushed again. The event came only once.
    await outage.kill(charlie);
    const restarted = await outage.start(charlie);
    await outage.expectPages(...pages, 'firing Down from charlie');

    expect(await restarted.kill('SIGTERM')).toBe(0);
    const standalone = await outage.start(charlie, { flags: ['--standalone'] });
    await outage.expectPages(...pages, 'firing Down from charlie', 'firing Down');
    expect(await outage.recordsOf(standalone)).toEqual(['Down', 'Down', 'zabbix']);
  },

  async 'a site starts slowly'() {
    const outage = await Outage.open();
    const [alpha, bravo, charlie] = outage.members;
    await outage.kill(alpha, bravo, charlie);

    const first = await outage.start(charlie);
    const startedAt = Date.now();
    everySecond(() => first.push('Down'));
    everySecond(() => first.send({ 'load.web': 99 }));
    await until(() => outage.pages().length > 0);
    printSecondsSince(startedAt, 'from the start of the first member to its first page');
    const pages = ['firing Down from charlie', 'firing High from charlie'];
    await outage.expectPages(...pages);

    await outage.bringBack(alpha, bravo);
    await outage.expectPages(...pages, 'firing Down', 'firing High');
  },
});

playAtOnce('a member must not page alone', {
  async 'a boot after months'() {
    if (!hasTool('faketime')) return;
    const outage = await Outage.open();
    await outage.kill(...outage.members);
    const env = { LD_PRELOAD: libfaketime(), FAKETIME: '+90d' };
    await expectQuiet(outage, await outage.start(outage.members[2], { env }));
  },

  async 'a removed member, also after a restart'() {
    const outage = await Outage.open();
    const [alpha, bravo, charlie] = outage.members;
    const removal = await inProcess('members', 'remove', 'charlie', '--url', alpha.url(''));
    expect(removal).toMatchObject({ code: 0 });
    await charlie.logged('was removed from the cluster');
    await outage.kill(alpha, bravo);
    await expectQuiet(outage, charlie);

    await outage.kill(charlie);
    await expectQuiet(outage, await outage.start(charlie));
  },

  async 'a shadow'() {
    const outage = await Outage.open({ flags: ['--shadow'] });
    await outage.kill(...outage.members.slice(0, 2));
    await expectQuiet(outage, outage.members[2]);
  },

  async '--pages-need-majority'() {
    const outage = await Outage.open({ flags: ['--pages-need-majority'] });
    await outage.kill(...outage.members.slice(0, 2));
    await expectQuiet(outage, outage.members[2]);
  },

  async 'the peer port is blocked, and the other members run the last release'() {
    const main = await buildFromGit(process.cwd(), LAST_RELEASE, scratch);
    // A checkout without its history cannot build the release.
    if (main === null) return;
    const outage = await Outage.open({
      main,
      config: (url) => routeTo(url).replace(/^trouble_alerts.*/, ''),
    });
    await outage.members[2].kill('SIGTERM');
    await outage.bringBack(outage.members[2]);

    outage.blockPeerPorts(outage.members[2]);
    await expectQuiet(outage, outage.members[2]);
  },

  async 'a restored backup leads its own cluster'() {
    const outage = await Outage.open();
    const backup = `${outage.folder}/backup`;
    const dataDir = `${outage.folder}/restored`;
    const url = outage.members[0].url('');
    expect(await inProcess('backup', backup, '--url', url)).toMatchObject({ code: 0 });
    await outage.kill(...outage.members);
    expect(await inProcess('restore', backup, dataDir)).toMatchObject({ code: 0 });

    const config = `${outage.folder}/tocsin.yml`;
    const restored = new Member('restored', await start({ config, dataDir }));
    await until(() => isReady(restored));
    expect(await restored.push('Down')).toBe(200);
    await untilPagesWereDue();
    expect([outage.pages(), restored.hasBeenAlone]).toEqual([['firing Down'], false]);
  },
});

playAtOnce('the members run with other command lines', {
  async 'tocsin alertmanager'() {
    const folder = await scratch();
    const receiver = await Receiver.listen();
    const ports = await freePorts(3);
    const config = await configFile(
      folder,
      `route: {receiver: team, group_wait: 2s}
receivers: [{name: team, webhook_configs: [{url: '${receiver.url}'}]}]`,
    );
    const all = await Promise.all(
      ports.map((port, i) =>
        startAsAlertmanager([
          `--config.file=${config}`,
          `--storage.path=${folder}/${port}`,
          '--web.listen-address=127.0.0.1:0',
          `--cluster.listen-address=127.0.0.1:${port}`,
          `--cluster.peer-name=am${i}`,
          ...ports.map((each) => `--cluster.peer=127.0.0.1:${each}`),
        ]),
      ),
    );
    await together(all);

    await Promise.all(all.slice(1).map((each) => each.kill('SIGKILL')));
    expect(await new Member('am0', all[0]).push('Down')).toBe(503);
    await until(() => receiver.notifications.length > 0);
    expect(receiver.notifications.map(lineOf)).toEqual(['firing Down from am0']);
  },

  async '--accounts, and input with a token'() {
    const headers = { authorization: '' };
    const outage = await Outage.open({
      flags: ['--accounts'],
      access: { headers },
      async prepare(first) {
        await until(() => isReady(first));
        const add = ['token', 'add', 'prometheus', '--scope=push,read', '--url', first.url('')];
        headers.authorization = `Bearer ${(await inProcess(...add)).stdout.trim()}`;
      },
    });
    const [alpha, bravo, charlie] = outage.members;
    const pushWith = async (authorization: string): Promise<number> => {
      const body = JSON.stringify([{ labels: { alertname: 'Stranger' } }]);
      const init = { method: 'POST', body, headers: { authorization } };
      return (await fetch(charlie.url('/api/v2/alerts'), init)).status;
    };

    // The question to the other members needs no login.
    outage.blockPeerPorts(charlie);
    await untilPagesWereDue();
    expect(charlie.hasBeenAlone).toBe(false);

    await outage.kill(alpha, bravo);
    await charlie.untilAlone();
    expect(await pushWith('')).toBe(401);
    expect(await pushWith(`${headers.authorization}x`)).toBeOneOf([401, 503]);
    expect(await charlie.push('Down')).toBe(503);
    await outage.expectPages('firing Down from charlie');
  },

  async 'after ten minutes the member pages about itself, and the cluster reports the outage'() {
    if (!hasTool('faketime')) return;
    const outage = await Outage.open({
      config: (url) => routeTo(url).replace('trouble_alerts: false', 'trouble_alerts: true'),
    });
    const [alpha, bravo, charlie] = outage.members;
    const troubles = (kind: string) =>
      outage.receiver.notifications.filter(({ alerts }) =>
        alerts.some(({ labels }) => labels['kind'] === kind),
      );
    await outage.kill(alpha, bravo, charlie);

    const env = { LD_PRELOAD: libfaketime(), FAKETIME: '+0 x10' };
    const fast = await outage.start(charlie, { env });
    await until(() => troubles('no-majority').length > 0);
    await sleep(10_000);
    expect(troubles('no-majority').map(lineOf)).toEqual(['firing TocsinTrouble from charlie']);
    expect(troubles('no-majority')[0]?.alerts).toMatchObject([
      { labels: { severity: 'critical' } },
    ]);

    await outage.kill(fast);
    await outage.bringBack(alpha, bravo, charlie);
    await until(() => troubles('past-outage').length > 0);
    expect(troubles('past-outage').map(lineOf)).toEqual(['firing TocsinTrouble']);
  },
});
