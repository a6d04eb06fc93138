/**
 * `npm run bench -- teams` measures what 200 teams and `otherwise` cost a node with 2,000 people. The node without them
 * has the same people, schedules, policies and subscriptions, and its catch-alls exclude the teams by a matcher. So both
 * nodes put each alert into the same groups.
 *
 * The nodes take turns, and the processor time of their main threads counts, so other load on the machine matters little.
 * The run fails if a speed is below 0.9 of the speed without teams.
 *
 * With `--release=COMMIT`, the other node runs that release, and has the teams too.
 */

import { Cluster, type Member } from './cluster/members.ts';
import { inScratch, mainThreadMs, pause } from './cluster/process.ts';
import { BUNDLED_MAIN, programToMeasure } from './cluster/program.ts';
import { Pushes } from './cluster/pushes.ts';

const TEAMS = 200;
const PEOPLE_PER_TEAM = 10;
const RATIO_MIN = 0.9;
/** In each round, both nodes do the same work. The time of all rounds together counts. */
const ROUNDS = 40;
/** These rounds come first and do not count, because V8 still compiles. */
const WARM_ROUNDS = 3;
/** The wait for the work that a node does after its answer. */
const AFTER_MS = 500;
const ALERTS_PER_ROUND = 1_024;

const otherMain = await programToMeasure();
const isOfRelease = otherMain !== BUNDLED_MAIN;

/** The first team has the label of the pushed alerts, so a catch-all yields each of them. */
const teamAt = (i: number): string => (i === 0 ? 'shop-platform' : `team-${i}`);
const peopleOf = (team: string): string[] =>
  Array.from({ length: PEOPLE_PER_TEAM }, (_, i) => `${team}-person-${i}`);
const personKeys = (name: string) => ({ webhook_configs: [{ url: `http://127.0.0.1:1/${name}` }] });
const scheduleKeys = (team: string, shift = '1w') => ({
  rotations: [{ people: peopleOf(team), start: '2020-01-06T09:00', shift }],
});

function configOf(hasTeams: boolean): string {
  const teams = Array.from({ length: TEAMS }, (_, i) => teamAt(i));
  const owned = (team: string, name: string) => ({ name, ...(hasTeams && { team }) });
  const kinds = [
    { suffix: '', urgency: 'high', matcher: 'severity!="warning"' },
    { suffix: '-quiet', urgency: 'low', matcher: 'severity="warning"' },
  ];
  const perKind = (make: (team: string, kind: (typeof kinds)[number]) => object): object[] =>
    teams.flatMap((team) => kinds.map((kind) => make(team, kind)));
  return JSON.stringify({
    // No page is sent during the run.
    route: { receiver: 'nobody', group_by: ['alertname', 'cluster'], group_wait: '1h' },
    receivers: [{ name: 'nobody' }],
    people: teams.flatMap(peopleOf).map((name) => ({ name, ...personKeys(name) })),
    ...(hasTeams && { teams: teams.map((name) => ({ name, people: peopleOf(name) })) }),
    schedules: teams.map((team) => ({ ...owned(team, team), ...scheduleKeys(team) })),
    escalations: perKind((team, { suffix, urgency }) => ({
      ...owned(team, team + suffix),
      urgency,
      steps: [{ notify: [team] }],
    })),
    subscriptions: [
      ...perKind((team, { matcher, suffix }) => ({
        ...owned(team, team + suffix),
        matchers: [`team="${team}"`, matcher],
        escalation: team + suffix,
      })),
      ...kinds.map(({ matcher, suffix }) => ({
        name: `rest${suffix}`,
        escalation: teamAt(1) + suffix,
        ...(hasTeams
          ? { matchers: [matcher], otherwise: true }
          : { matchers: [matcher, 'team=""'] }),
      })),
    ],
  });
}

/** For each kind, the keys of the definition that change number `n` saves. */
const CHANGES: Readonly<Record<string, (n: number) => object>> = {
  checks: (n) => ({ series: 'shop.load', above: n }),
  people: (n) => personKeys(String(n)),
  schedules: (n) => scheduleKeys(teamAt(2), `${1 + (n % 2)}w`),
  escalations: (n) => ({ steps: [{ notify: [teamAt(2)], wait: `${n + 1}m` }] }),
  subscriptions: (n) => ({ matchers: [`service="s${n}"`], escalation: teamAt(2) }),
};

interface Side {
  readonly node: Member;
  readonly hasTeams: boolean;
  readonly pushes: Pushes;
}

type Work = (side: Side, round: number) => Promise<unknown>;

function changing(kind: string, keysOf: (n: number) => object): Work {
  return async ({ hasTeams, node }, round) => {
    const team = hasTeams && kind !== 'people' && { team: teamAt(2) };
    const body = JSON.stringify({ ...keysOf(round), ...team });
    const url = `${node.url}/tocsin/v1/definitions/${kind}/changed-${kind}`;
    const answer = await fetch(url, { method: 'PUT', body });
    const text = await answer.text();
    if (!answer.ok) throw new Error(`${kind}: ${answer.status} ${text}`);
  };
}

function pushing(again: number): Work {
  return ({ pushes }, round) =>
    pushes.push({ from: round * ALERTS_PER_ROUND, count: ALERTS_PER_ROUND, round: again });
}

/** The changes come first. With thousands of alerts, the walk over the alerts would hide what teams add to a change. */
const WORKS: readonly (readonly [name: string, work: Work, count: number])[] = [
  ...Object.entries(CHANGES).map(
    ([kind, keysOf]) => [`a change of ${kind}`, changing(kind, keysOf), 1] as const,
  ),
  ['a new alert', pushing(0), ALERTS_PER_ROUND],
  ['a repeated alert', pushing(1), ALERTS_PER_ROUND],
];

function withSide<T>(hasTeams: boolean, main: string, use: (side: Side) => Promise<T>): Promise<T> {
  return inScratch(async (folder) => {
    const cluster = await Cluster.start(folder, configOf(hasTeams), [], 1, main);
    const node = await cluster.leader();
    const pushes = new Pushes([node.url]);
    try {
      return await use({ node, hasTeams, pushes });
    } finally {
      await pushes.close();
      await cluster.stop();
    }
  });
}

async function compare(sides: readonly Side[]): Promise<void> {
  const titles = isOfRelease ? 'RELEASE  THIS     ' : 'WITHOUT  WITH     ';
  console.log(`MICROSECONDS FOR           ${titles}SPEED`);
  for (const [name, work, count] of WORKS) {
    const spentAfter = async (from: number, to: number): Promise<readonly number[]> => {
      for (let round = from; round < to; round++)
        for (const side of round % 2 === 0 ? sides : sides.toReversed()) await work(side, round);
      await pause(AFTER_MS);
      return sides.map(({ node }) => mainThreadMs(node.child));
    };
    const before = await spentAfter(0, WARM_ROUNDS);
    const after = await spentAfter(WARM_ROUNDS, WARM_ROUNDS + ROUNDS);
    const [without = 0, withTeams = 0] = after.map(
      (ms, i) => (1_000 * (ms - (before[i] ?? 0))) / (ROUNDS * count),
    );
    const ratio = without / withTeams;
    const cells = [without, withTeams].map((each) => each.toFixed(0).padEnd(9)).join('');
    console.log(`${name.padEnd(27)}${cells}${ratio.toFixed(2)}`);
    console.log(JSON.stringify({ bench: 'teams', name, without, with: withTeams, ratio }));
    if (ratio < RATIO_MIN) process.exitCode = 1;
  }
}

await withSide(isOfRelease, otherMain, (other) =>
  withSide(true, BUNDLED_MAIN, (teamed) => compare([other, teamed])),
);
