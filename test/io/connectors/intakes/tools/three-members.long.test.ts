/** The real senders use a cluster of three real processes, whose members are killed with SIGKILL. */

import { expect, it } from 'vitest';
import { lasting } from '../../../../support/ports.ts';
import { PATIENCE_MS } from '../../../../system/blackbox/cluster/site.ts';
import { leaderOf, together, until, type Daemon } from '../../../../system/blackbox/program.ts';
import { Alertmanager, hasAlertmanager } from './alertmanager.ts';
import { opsgenieClient } from './opsgenie-sdk.ts';
import { acknowledgers, firingAlerts, KEYS, Team } from './team.ts';
import { sendFromZabbix } from './zabbix.ts';

const HOST_DOWN = { alertname: 'HostDown', host: 'web-1' };
const BACKUP = { alias: 'backup', message: 'The backup has failed' };
const INTAKES = ['alertmanager', 'scripts', 'zabbix'];

/** Starts three members. `restart` starts them again, with their data and at their peer addresses. */
async function startThree(team: Team) {
  const first = await team.start('n1', ...(await lasting('--peer')));
  const join = async (name: string): Promise<Daemon> =>
    team.start(name, '--join', first.addresses.peer, ...(await lasting('--peer')));
  const members = [first, await join('n2'), await join('n3')];
  await together(members);
  const restart = async (): Promise<readonly Daemon[]> => {
    const again = await Promise.all(
      members.map(({ addresses }, i) => team.start(`n${i + 1}`, '--peer', addresses.peer)),
    );
    await together(again);
    return again;
  };
  const leader = await leaderOf(members);
  const [a = first, b = first] = members.filter((each) => each !== leader);
  return { members, leader, followers: [a, b] as const, restart };
}

/**
 * Returns the intake of each message with this status that the person on call has got, sorted. A new leader sends the
 * messages in flight again, with a mark; such a copy does not count if its original has arrived.
 */
function notified({ webhook }: Team, status: 'firing' | 'resolved'): readonly string[] {
  const intakes: string[] = [];
  for (const { groupLabels, headers } of webhook.notifications.filter(
    (each) => each.status === status,
  )) {
    const intake = groupLabels['intake'] ?? '';
    const isCopy = headers['tocsin-possible-duplicate'] !== undefined && intakes.includes(intake);
    if (!isCopy) intakes.push(intake);
  }
  return intakes.toSorted();
}

async function openIds(node: Daemon): Promise<readonly string[]> {
  return (await firingAlerts(node)).map(({ labels }) => labels['intake_id'] ?? '').toSorted();
}

it.runIf(hasAlertmanager)(
  'three senders page once each although the leader is killed, their closes resolve, and second closes change nothing',
  { timeout: PATIENCE_MS },
  async () => {
    const team = await Team.open();
    const { leader, followers } = await startThree(team);
    const [a, b] = followers;
    // Alertmanager sends each close once, so the second close comes from a second Alertmanager.
    const pair = [
      await Alertmanager.start('pagerduty', { node: a, key: KEYS.alertmanager }),
      await Alertmanager.start('pagerduty', { node: b, key: KEYS.alertmanager }),
    ] as const;
    const closeAll = async (node: Daemon, alertmanager: Alertmanager): Promise<void> => {
      await alertmanager.resolve(HOST_DOWN);
      await sendFromZabbix('Opsgenie', { node, key: KEYS.zabbix }, 'recovery');
      await opsgenieClient(node, KEYS.scripts).act('close', BACKUP.alias);
    };

    await Promise.all(pair.map((each) => each.fire(HOST_DOWN)));
    await sendFromZabbix('Opsgenie', { node: b, key: KEYS.zabbix }, 'problem');
    await opsgenieClient(leader, KEYS.scripts).create(BACKUP);
    await leader.kill('SIGKILL');

    await leaderOf(followers);
    await until(() => notified(team, 'firing').length >= INTAKES.length);
    for (const node of followers) await expect.poll(() => openIds(node)).toHaveLength(3);

    await closeAll(a, pair[0]);
    await until(() => notified(team, 'resolved').length >= INTAKES.length);
    for (const node of followers) await expect.poll(() => openIds(node)).toEqual([]);
    expect(notified(team, 'firing')).toEqual(INTAKES);
    expect(notified(team, 'resolved')).toEqual(INTAKES);

    await closeAll(b, pair[1]);
    // Any message that the second closes had caused would be decided before this page.
    await opsgenieClient(b, KEYS.scripts).create({ alias: 'last', message: 'The last alert' });
    await until(() => team.webhook.notifications.at(-1)?.groupLabels['intake_id'] === 'last');
    expect(await openIds(b)).toEqual(['last']);
    expect(notified(team, 'firing')).toEqual([...INTAKES, 'scripts'].toSorted());
    expect(notified(team, 'resolved')).toEqual(INTAKES);
  },
);

it(
  'each trigger, acknowledgement and close that got a 2xx survives the death of all members',
  { timeout: PATIENCE_MS },
  async () => {
    const team = await Team.open();
    const { members, followers, leader, restart } = await startThree(team);
    const zabbix = { node: followers[0], key: KEYS.zabbix };
    await sendFromZabbix('PagerDuty', zabbix, 'problem');
    await sendFromZabbix('PagerDuty', zabbix, 'acknowledgement');
    await opsgenieClient(leader, KEYS.scripts).create(BACKUP);
    const triggered = new Set<string>();
    const closed = new Set<string>();
    /** Whether the node has answered 202. These requests use `fetch`, because the SDK would retry them after the kill. */
    const isAccepted = (node: Daemon, action: string, id: string): Promise<boolean> =>
      node
        .post('/in/pagerduty/v2/enqueue', {
          routing_key: KEYS.scripts,
          event_action: action,
          dedup_key: id,
          payload: { summary: `Job ${id} has failed` },
        })
        .then(
          ({ status }) => status === 202,
          () => false,
        );
    // Each member gets requests until it dies, so that the kill comes between a commit and its answer.
    const senders = members.map(async (node, sender) => {
      for (let i = 0; node.process.signalCode === null; i++) {
        const id = `job-${sender}-${i}`;
        if (!(await isAccepted(node, 'trigger', id))) continue;
        if (i % 2 === 0) triggered.add(id);
        else if (await isAccepted(node, 'resolve', id)) closed.add(id);
      }
    });
    await until(() => closed.size >= 15);

    await Promise.all(members.map((each) => each.kill('SIGKILL')));
    await Promise.all(senders);
    const again = await restart();

    for (const node of again) {
      const open = await openIds(node);
      expect(open).toEqual(expect.arrayContaining(['4711', BACKUP.alias, ...triggered]));
      expect(open.filter((id) => closed.has(id))).toEqual([]);
      expect(await acknowledgers(node)).toEqual(['zabbix']);
    }
    const paged = () =>
      team.webhook.notifications.map(({ groupLabels }) => groupLabels['intake_id']);
    await expect.poll(paged).toEqual(expect.arrayContaining([BACKUP.alias, ...triggered]));
  },
);
