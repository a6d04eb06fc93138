/**
 * Runs three or five members under crashes, partitions and flapping links, while problems begin and end. Beside the laws of
 * site.ts, a law is broken if:
 * - a member stays alone and has heard a problem, but nobody is paged within 30 seconds and the group's wait;
 * - a page without a majority names a job or a series that is healthy, and only silent for that member;
 * - an alert resolves while its problem lasts;
 * - after healing, the cluster has not paged a lasting problem that a surviving member has paged alone.
 */

import { ok } from 'node:assert/strict';
import { SeededRandom } from '../../../../src/io/base/lib/seeded-random.ts';
import { check, expressionCheck, heartbeat } from '../../../support/scenario-config.ts';
import { configWith, GROUP_WAIT_MS } from './config.ts';
import { Site } from './site.ts';

const PHASES = 5;
const PAGED_WITHIN_MS = GROUP_WAIT_MS + 1_500;

const CONFIG = configWith(
  {
    checks: [
      check({ name: 'High', series: 'cpu.*' }),
      check({ name: 'Healthy', series: 'up.*', missing: '15s' }),
    ],
    expressionChecks: [
      expressionCheck({
        name: 'HealthySum',
        series: { x: 'up.*' },
        value: 'sum(x)',
        below: 2,
        staleAfter: '20s',
      }),
    ],
    heartbeats: [heartbeat({ name: 'HealthyJob', interval: '10s', grace: '5s' })],
  },
  '20s',
);

interface Problem {
  readonly alert: string;
  readonly report: (member: string, isOver: boolean) => void;
  /** When each member has heard the problem. */
  readonly heardAtMs: ReadonlyMap<string, number>;
  isOver: boolean;
}

/** Throws if a law is broken. Returns how many pages were sent alone. */
export async function randomRun(seed: number): Promise<number> {
  const random = new SeededRandom(seed);
  const site = await Site.start({ seed, config: CONFIG, members: seed % 2 === 0 ? 5 : 3 });
  const below = (count: number): number => Math.floor(random.next() * count);
  const some = (count: number): readonly string[] =>
    site.names
      .map((name) => [random.next(), name] as const)
      .toSorted(([a], [b]) => a - b)
      .slice(0, count)
      .map(([, name]) => name);
  const running = (): readonly string[] => site.names.filter((name) => site.isUp(name));
  const problems: Problem[] = [];
  const killedAtMs = new Map<string, number>();
  const kill = (...names: readonly string[]): void => {
    site.kill(...names);
    for (const name of names) killedAtMs.set(name, site.nowMs);
  };

  site.every(5, () => {
    for (const name of running()) {
      site.read(name, 'up.a', 1);
      if (!site.node(name).isServing()) continue;
      site.read(name, 'up.b', 1);
      site.ping(name, 'HealthyJob', 'success');
    }
  });
  const stopProblems = site.every(7, () => {
    const hearers = some(1 + below(site.names.length)).filter((name) => site.isUp(name));
    const problem = problemOf(
      site,
      problems.length,
      new Map(hearers.map((name) => [name, site.nowMs])),
    );
    problems.push(problem);
    for (const name of hearers) problem.report(name, false);
    if (random.next() < 0.5) return;
    site.cluster.time.after(50_000 + below(60_000), () => {
      problem.isOver = true;
      for (const name of hearers) if (site.isUp(name)) problem.report(name, true);
    });
  });
  const second = async (): Promise<void> => {
    await site.run(1);
    for (const { alert, heardAtMs, isOver } of problems) {
      ok(
        isOver || !site.resolutions.some((each) => each.startsWith(`${alert} `)),
        `${alert} has resolved, but lasts`,
      );
      const isDue = [...heardAtMs].some(([name, atMs]) => {
        const sinceMs = site.aloneSinceMs(name);
        return sinceMs < atMs && site.nowMs > Math.max(sinceMs + 30_000, atMs) + PAGED_WITHIN_MS;
      });
      ok(
        isOver || !isDue || site.pages.some(({ firing }) => firing.includes(alert)),
        `${alert} has paged nobody at ${site.nowMs} ms`,
      );
    }
  };

  const majority = (site.names.length + 1) / 2;
  for (let phase = 0; phase < PHASES; phase++) {
    const fault = below(6);
    const side = some(majority - 1);
    if (fault === 0) kill(...some(majority + below(majority - 1)));
    if (fault === 1) site.cut(side);
    if (fault === 2) site.cut(side, { peerPortOnly: true });
    if (fault === 3) for (const name of site.names) site.cut([name]);
    for (let left = 35 + below(45); left > 0; left--) {
      // A flapping link, or members that crash and return while they are cut off.
      const flaps = fault === 4 && random.next() < 0.08;
      if (flaps && site.cluster.network.isCut) site.heal();
      else if (flaps || fault === 5) site.cut(side);
      if ((fault === 5 || fault === 3) && random.next() < 0.02) {
        kill(side[0] as string);
        await site.boot(side[0] as string);
      }
      await second();
    }
    if (random.next() < 0.3) continue;
    site.heal();
    await site.boot(...site.names);
    for (let left = below(15); left > 0; left--) await second();
  }
  stopProblems();
  await site.recover(30);
  await second();

  const alone = site.pages.filter(({ by }) => by !== undefined);
  for (const { atMs, by = '', firing } of alone) {
    ok(
      !firing.some((name) => name.startsWith('Healthy')) || wasFiring(site, firing),
      `silence has paged ${firing.join()}`,
    );
    for (const { alert, heardAtMs, isOver } of problems) {
      const isOwed =
        !isOver && firing.includes(alert) && (killedAtMs.get(by) ?? 0) < (heardAtMs.get(by) ?? 0);
      const hasPaged = site.pages.some(
        (each) => each.by === undefined && each.firing.includes(alert),
      );
      ok(!isOwed || hasPaged, `${alert}, which ${by} has paged at ${atMs} ms, was not handed over`);
    }
  }
  ok(!site.errors.some((each) => each.includes('alone')), site.errors.join('\n'));
  return alone.length;
}

/** Whether the cluster itself has raised these alerts. A flapping leader may miss the healthy senders for long enough. */
function wasFiring(site: Site, alerts: readonly string[]): boolean {
  return alerts.every((name) => site.resolutions.some((each) => each.startsWith(`${name} `)));
}

function problemOf(site: Site, number: number, heardAtMs: Problem['heardAtMs']): Problem {
  const id = `p${number}`;
  const kinds: readonly Pick<Problem, 'alert' | 'report'>[] = [
    { alert: id, report: (member, isOver) => site.push(member, id, isOver ? 0 : 3_600) },
    {
      alert: `High(cpu.${id})`,
      report: (member, isOver) => site.read(member, `cpu.${id}`, isOver ? 1 : 99),
    },
    {
      alert: `Tool(tool,${id})`,
      report: (member, isOver) => site.event(member, isOver ? 'close' : 'trigger', id),
    },
  ];
  return { ...(kinds[number % kinds.length] as (typeof kinds)[number]), heardAtMs, isOver: false };
}
