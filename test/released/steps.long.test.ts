/** A real cluster is upgraded from the last release without steps, while checks with windows fire or are pending. */

import { writeFile } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import type { EvaluationAnswer } from '../../src/io/service/api/evaluations.ts';
import {
  leaderOf,
  PROGRAM,
  Receiver,
  tocsin,
  until,
  type Daemon,
} from '../system/blackbox/program.ts';
import { releasedBuild } from './builds.ts';
import { Cluster } from './cluster.ts';

const TODAY = PROGRAM[1] as string;
const INTERVAL_MS = 2_000;
/** The `for` of the pending alerts. It must outlast the whole upgrade, on a busy machine too. */
const FOR_MS = 135_000;
const FLEET = Array.from({ length: 100 }, (_, i) => `web${i}`);

type Fields = Readonly<Record<string, unknown>>;

const ERRORS = { errors: '<host>.errors', requests: '<host>.requests' };
const QUOTA = { series: { used: '<host>.used', limit: '<host>.limit' }, value: 'used / limit' };

/** Each of these conditions has one instance that is in breach while the host `sick` has its problem. */
const CONDITIONS: Readonly<Record<string, Fields>> = {
  Cpu: { series: '*.cpu', value: 'avg(series, 10s)', above: 90 },
  Ratio: { series: ERRORS, value: 'sum(errors, 10s) / sum(requests, 10s)', above: 0.1 },
  Fleet: { series: { errors: '*.errors' }, value: 'sum(errors)', above: FLEET.length + 10 },
  Rate: { series: '*.restarts', value: 'rate(series, 10s)', above: 2 },
  Smoothed: { series: ERRORS, value: 'avg(errors / requests, 10s)', above: 0.1 },
  Held: { series: { cpu: '<host>.cpu' }, when: 'held(cpu > 90, 6s)' },
  Quota: { ...QUOTA, above: 0.9, stale_after: '10m' },
};
const DEFINED: Readonly<Record<string, Fields>> = {
  Defined: { series: '*.cpu', value: 'min(series, 10s)', above: 90 },
  DefinedQuota: CONDITIONS['Quota'] as Fields,
};
/** This check fires if a total ever lacks a host, or counts a host twice. */
const TRAFFIC = {
  name: 'Traffic',
  series: { requests: '*.requests' },
  value: 'sum(requests)',
  outside: [100 * (FLEET.length + 1) - 1, 100 * (FLEET.length + 1) + 1],
};

/** Returns two checks for each condition. The first fires at once, and the second is pending during the upgrade. */
function checksOf(conditions: Readonly<Record<string, Fields>>) {
  return Object.entries(conditions).flatMap(([name, condition]) => [
    { name, ...condition },
    { name: `${name}For`, ...condition, for: `${FOR_MS / 1_000}s` },
  ]);
}

const FIRING = Object.keys({ ...CONDITIONS, ...DEFINED }).toSorted();
const PENDING = FIRING.map((name) => `${name}For`);
const ALL = [...FIRING, ...PENDING].toSorted();

const NEW_SETTINGS: readonly Fields[] = [
  { value: 'avg(series, 10s)', step: '2s' },
  { value: 'avg(series, 10s)', delay: '5s' },
  { value: 'percentile(series, 95, 10s)' },
];

it(
  'no receiver hears of the upgrade from bbe85f4c to steps',
  { timeout: 600_000 },
  async ({ skip }) => {
    // Given a cluster of the release, with firing and pending alerts.
    const old = await releasedBuild('bbe85f4c', skip);
    const team = await Receiver.listen();
    // A node at its retention limit drops readings, and these checks need every reading.
    const cluster = await Cluster.create(old, 3, configOf(team), '100MB');
    const { daemons } = cluster;
    const first = await leaderOf(daemons);
    for (const check of checksOf(DEFINED)) await first.define(`checks/${check.name}`, check);
    const relay = new Relay(first);
    await expect.poll(() => told(team, 'firing')).toEqual(FIRING);
    const pendingSince = await sinceOfPending(first);

    // When its members are replaced, and the upgrade is finalized.
    for (const i of daemons.keys()) {
      await relay.moveTo(daemons[(i + 1) % daemons.length] as Daemon);
      await cluster.replace(i, TODAY, 'SIGTERM');
    }
    const leader = await leaderOf(daemons);
    const reload = async (...more: readonly Fields[]): Promise<Response> => {
      await writeFile(cluster.config, configOf(team, more));
      return leader.post('/-/reload', {});
    };
    const define = (check: Fields): Promise<Response> =>
      fetch(leader.url(`/tocsin/v1/checks/${String(check['name'])}`), {
        method: 'PUT',
        body: JSON.stringify(check),
      });
    const newChecks = NEW_SETTINGS.map((each, i) => ({
      name: `New${i}`,
      series: '*.cpu',
      above: 100,
      ...each,
    }));
    for (const check of newChecks) {
      for (const answer of [await reload(check), await define(check)]) {
        expect(answer.ok).toBe(false);
        expect(await answer.text()).toMatch(
          /step, delay or percentile in a check: this needs reducer version 10\b.*tocsin members finalize/,
        );
      }
    }
    const kept = { ...QUOTA, above: 2, stale_after: '10m' };
    expect((await reload({ name: 'KeptByFile', ...kept })).status).toBe(200);
    expect((await define({ name: 'KeptByApi', ...kept })).status).toBe(201);
    await relay.sendLimits();
    await expect
      .poll(() => tocsin('members', 'finalize', '--url', leader.url('')))
      .toMatchObject({ code: 0 });

    // Then steps close, the pending alerts go on waiting, and a written `stale_after` keeps the value of `limit`.
    const finalizedAt = Date.now();
    for (const name of [...ALL, 'KeptByFile', 'KeptByApi']) {
      await expect
        .poll(async () => Date.parse((await sickInstance(leader, name)).step?.endsAt ?? ''), {
          message: `the newest step of ${name}`,
        })
        .toBeGreaterThan(finalizedAt + 2 * INTERVAL_MS);
    }
    for (const name of ['Quota', 'KeptByFile', 'DefinedQuota', 'KeptByApi'])
      expect.soft((await sickInstance(leader, name)).value, name).toBe(0.95);
    expect(await sinceOfPending(leader)).toEqual(pendingSince);
    expect(told(team, 'firing')).toEqual(FIRING);
    for (const check of newChecks) expect((await define(check)).status).toBe(201);

    // Each pending alert fires once, when its `for` is over.
    await until(() => Date.now() > Math.max(...pendingSince) + FOR_MS);
    await expect.poll(() => told(team, 'firing')).toEqual(ALL);
    const alerts = (await leader.get('/api/v2/alerts')) as readonly ListedAlert[];
    for (const [i, name] of PENDING.entries()) {
      const { startsAt = '' } = alerts.find(({ labels }) => labels.alertname === name) ?? {};
      const waitedMs = Date.parse(startsAt) - (pendingSince[i] as number);
      expect(waitedMs, `${name} waited`).toBeGreaterThanOrEqual(FOR_MS - 2 * INTERVAL_MS);
      // A `for` that began again at the switch would end later than this.
      expect(Date.parse(startsAt), `${name} fired`).toBeLessThan(
        finalizedAt + FOR_MS - 2 * INTERVAL_MS,
      );
    }
    expect(told(team, 'resolved')).toEqual([]);

    // And the true recoveries arrive.
    relay.isSick = false;
    await expect.poll(() => told(team, 'resolved')).toEqual(ALL);
    expect(told(team, 'firing')).toEqual(ALL);
    await relay.stop();
    for (const i of daemons.keys()) await cluster.stop(i, 'SIGTERM');
    const folders = daemons.map((_, i) => cluster.dataDir(i));
    expect(await tocsin('verify', ...folders)).toMatchObject({ code: 0 });
  },
);

interface ListedAlert {
  readonly labels: { readonly alertname: string };
  readonly startsAt: string;
}

function configOf({ url }: Receiver, more: readonly Fields[] = []): string {
  return JSON.stringify({
    checks: [...checksOf(CONDITIONS), TRAFFIC, ...more],
    route: { receiver: 'team', group_by: ['...'], group_wait: '100ms', group_interval: '1s' },
    receivers: [{ name: 'team', webhook_configs: [{ url }] }],
  });
}

/** Returns the name of the check for each notification with this status, sorted. Each alert is a group of its own. */
function told({ notifications }: Receiver, status: 'firing' | 'resolved'): readonly string[] {
  return notifications
    .filter((each) => each.status === status)
    .map(({ groupLabels }) => groupLabels['alertname'] ?? '')
    .toSorted();
}

/** Returns the instance of a check that includes the host `sick`. */
async function sickInstance(daemon: Daemon, check: string): Promise<EvaluationAnswer> {
  const search = check.startsWith('Fleet') ? '' : '&search=sick';
  const answer = await daemon.getWhenReady(`/tocsin/v1/instances?check=${check}${search}`);
  return (answer as { readonly instances: readonly [EvaluationAnswer] }).instances[0];
}

/** Returns the time at which each alert of `PENDING` became pending. Fails if one of these alerts is not pending. */
async function sinceOfPending(daemon: Daemon): Promise<readonly number[]> {
  const instances: EvaluationAnswer[] = [];
  for (const name of PENDING) instances.push(await sickInstance(daemon, name));
  expect(instances).toMatchObject(PENDING.map((check) => ({ check, state: 'pending' })));
  return instances.map(({ levels }) => Date.parse(levels[0]?.since ?? ''));
}

/** Sends the points of all hosts to one member, once in each interval. It repeats no `limit` by itself. */
class Relay {
  isSick = true;
  #member: Daemon;
  #sending: Promise<void> = Promise.resolve();
  #isStopped = false;
  #restarts = 0;
  readonly #running: Promise<void>;

  constructor(member: Daemon) {
    this.#member = member;
    this.#running = this.#run();
    onTestFinished(() => this.stop());
  }

  /** Resolves once the former member has got its last point. */
  moveTo(member: Daemon): Promise<void> {
    this.#member = member;
    return this.#sending;
  }

  sendLimits(): Promise<void> {
    return this.#member.carbon(`sick.limit 100 ${Math.floor(Date.now() / 1_000)}\n`);
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#running;
  }

  async #run(): Promise<void> {
    await this.sendLimits();
    let due = Math.ceil(Date.now() / INTERVAL_MS) * INTERVAL_MS;
    for (; !this.#isStopped; due += INTERVAL_MS) {
      await pause(Math.max(0, due - Date.now()));
      await (this.#sending = this.#member.carbon(this.#linesAt(due / 1_000)));
    }
  }

  #linesAt(seconds: number): string {
    const healthy = { cpu: 20, errors: 1, requests: 100, restarts: 0, used: 10 };
    if (this.isSick) this.#restarts += 10;
    const sick = {
      ...healthy,
      ...(this.isSick && { cpu: 99, errors: 50, used: 95 }),
      restarts: this.#restarts,
    };
    return [...FLEET, 'sick']
      .flatMap((host) =>
        Object.entries(host === 'sick' ? sick : healthy).map(
          ([metric, value]) => `${host}.${metric} ${value} ${seconds}\n`,
        ),
      )
      .join('');
  }
}
