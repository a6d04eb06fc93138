/**
 * A month of churn in virtual time, with the leader and the expiry of series that a node has: no table of the state
 * grows. A new table is measured without a change here.
 */

import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Command } from '../../src/commands/command.ts';
import type { PushedAlert } from '../../src/commands/input/alerts.ts';
import { timesField } from '../../src/commands/input/observe.ts';
import { fingerprint, labelPairs, labelsFrom } from '../../src/commands/labels.ts';
import { localTimeIn } from '../../src/io/base/lib/time/zone.ts';
import { SeriesExpiry } from '../../src/io/daemon/node/admission/series-expiry.ts';
import type { Outcomes } from '../../src/io/replay/what-if/outcome-models.ts';
import { VirtualLeader } from '../../src/io/replay/what-if/virtual-leader.ts';
import { Projection } from '../../src/projections/fold/projection.ts';
import { seriesGenerationOf } from '../../src/projections/fold/sources/series/series-ids.ts';
import { INITIAL_STATE } from '../../src/projections/fold/state/initial.ts';
import { REDUCERS_MAX } from '../../src/projections/fold/state/reducers.ts';
import type { State } from '../../src/projections/fold/state/state.ts';
import { entries, get } from '../../src/projections/fold/state/store/table.ts';
import { TABLES } from '../../src/projections/fold/state/tables.ts';
import { tableOf } from '../../src/projections/fold/state/tables/snapshot-pages.ts';
import { freezeStates } from '../../src/projections/fold/state/transaction.ts';
import { credentials } from '../support/accounts.ts';
import { closing, intake, trigger } from '../support/intake-commands.ts';
import { checkState } from '../support/invariants/state.ts';
import { evaluationOf, ruleMonitors } from '../support/rule-groups.ts';
import {
  check,
  config,
  expressionCheck,
  heartbeat,
  interval,
  matchers,
  receiver,
  route,
  span,
} from '../support/scenario-config.ts';
import { define, ownRoute, put, remove } from '../support/scenario-definitions.ts';
import { pageBytes } from '../support/scenario-fold.ts';
import { calendarLink, override, PEOPLE, rotation, triedCode } from '../support/schedules.ts';
import { thorough } from '../support/thorough.ts';
import { report, trouble } from '../support/trouble-commands.ts';

const HOUR = span('1h');
const START = Date.parse('2026-01-01T00:00:00Z');

const MODEL = config({
  route: route({
    interval: '2h',
    routes: [
      route({ to: 'sound', when: ['alertname="Storm"'], interval: '1h' }),
      route({ to: 'down', when: ['alertname="Crashing"'], interval: '2h' }),
      route({ to: 'chat', when: ['alertname="Asking"'], by: ['pod'], interval: '12h' }),
      route({ when: ['alertname="JobFailed"'], by: ['pod'], interval: '12h' }),
    ],
  }),
  receivers: [
    receiver('team', true, true),
    { ...receiver('down', true, true), digest: { limit: 1_000, perMs: span('7d'), except: [] } },
    receiver('sound'),
    // No route leads here, so no delivery ends the obstacle of this receiver.
    {
      name: 'idle',
      integrations: [{ type: 'webhook', position: 0, sendResolved: true, settings: '{"url":"i"}' }],
    },
    {
      name: 'chat',
      integrations: [
        { type: 'webhook', position: 0, sendResolved: true, settings: '{"interactive":true}' },
      ],
    },
  ],
  checks: [
    check({ series: 'pods.*.cpu', for: '10m' }),
    check({ name: 'Silent', series: 'pods.*.cpu', missing: '2h' }),
  ],
  expressionChecks: [
    expressionCheck({ name: 'Busy', series: 'pods.*.cpu', value: 'avg(series, 1h)', above: 100 }),
    expressionCheck({
      name: 'Busiest',
      series: { cpu: 'pods.<pod>.cpu', all: 'pods.*.cpu' },
      when: 'held(cpu >= max(all), 90m)',
      step: '30m',
      staleAfter: '2h',
      noData: 'resolve',
      cooldown: '1h',
    }),
  ],
});

/** The second webhook of `team` rejects resolved alerts, and that of `down` fails, slowly so that there are few attempts. */
const outcomes: Outcomes = ({ notification: { integration, resolved } }) => {
  const answer = { detail: '', tookMs: 0 };
  if (integration === 'down/webhook[1]') {
    return { ...answer, result: 'retry', status: 503, tookMs: span('100m') };
  }
  // It never reports the end of what it accepts.
  if (integration === 'team/webhook[0]' && resolved.length > 0)
    return { ...answer, result: 'accepted', status: 201 };
  const isRejected = integration === 'team/webhook[1]' && resolved.length > 0;
  return isRejected
    ? { ...answer, result: 'rejected', status: 400 }
    : { ...answer, result: 'delivered', status: 200 };
};

class Cluster {
  readonly #projection = new Projection(INITIAL_STATE);
  readonly #leader = new VirtualLeader(
    { node: 'node-1', integrationTypes: new Set(['webhook']) },
    { log: this, localTimeIn, outcomes },
  );
  readonly #expiry = new SeriesExpiry({
    state: () => this.state,
    isLeading: () => true,
    now: () => this.now,
    propose: (commands) => {
      this.append(this.now, commands);
      return Promise.resolve({ ok: true, index: this.#index, at: this.now });
    },
  });
  #index = 0;
  now = START;

  constructor() {
    this.append(START, [{ kind: 'reducers', version: REDUCERS_MAX }]);
    this.#leader.start(START);
  }

  get state(): State {
    return this.#projection.state;
  }

  append(at: number, commands: readonly Command[]): void {
    const before = this.#projection.state;
    this.#expiry.applied(this.#projection.fold(++this.#index, { at, commands }).batch, before);
  }

  async advanceTo(at: number): Promise<void> {
    this.#leader.advanceTo(at);
    this.now = at;
    this.#expiry.tick();
    // The expiry learns the result of its proposal.
    await Promise.resolve();
  }

  readings(series: readonly string[], value: (name: string) => number): Command {
    const names: string[] = [];
    const ids = Int32Array.from(series, (name) => {
      const known = this.#projection.seriesId(name);
      return known >= 0 ? known : -names.push(name);
    });
    const values = Float64Array.from(series, value);
    const generation = seriesGenerationOf(this.state.facts);
    const times = timesField(series.map(() => this.now));
    return { kind: 'observe', source: 'carbon', generation, names, ids, values, ...times };
  }
}

/** Names of all hours have one length, so that equal numbers of rows are equal numbers of bytes. */
function podsOf(hour: number, count: number): readonly string[] {
  return Array.from({ length: count }, (_, i) => `p${10_000 + hour}-${i}`);
}

function alerts(alertname: string, pods: readonly string[], at: number, lastsMs: number): Command {
  const alertOf = (pod: string): PushedAlert => ({
    labels: labelsFrom(Object.entries({ alertname, pod })),
    annotations: [],
    generatorUrl: '',
    startsAt: at,
    endsAt: at + lastsMs,
  });
  return { kind: 'alerts', source: 'Prometheus', alerts: pods.map(alertOf) };
}

/** One of them mutes an alert. */
function silences(hour: number, at: number): readonly Command[] {
  return podsOf(hour, 2).map((pod, i) => ({
    kind: 'silence',
    id: '',
    freshId: pod,
    matchers: matchers(`pod="${i === 0 ? pod : 'other'}"`),
    startsAt: at,
    endsAt: at + 2 * HOUR,
    createdBy: 'deploy',
    comment: '',
    annotations: [],
  }));
}

function ack(labels: Readonly<Record<string, string>>): Command {
  const taken = [fingerprint(labelsFrom(Object.entries(labels)))];
  return {
    kind: 'ack',
    alerts: taken,
    author: 'ana',
    comment: 'This becomes a note.',
    durationMs: null,
    before: 2 ** 40,
  };
}

/** A check and a receiver that live for six hours, and a check that stays and gets another period and route. */
function definitions(hour: number): readonly Command[] {
  const [pod = '', old = ''] = [hour, hour - 6].flatMap((each) => podsOf(each, 1));
  const own = ownRoute({ receiver: `of-${pod}`, groupIntervalMs: HOUR });
  return [
    define(
      put(receiver(`of-${pod}`)),
      put(check({ name: `of-${pod}`, series: `pods.${pod}.cpu` }), own),
      put(check({ name: 'Gone', series: `pods.${pod}.*`, missing: `${1 + (hour % 4)}h` }), own),
    ),
    define(remove('checks', `of-${old}`), remove('receivers', `of-${old}`)),
    // So many that the ids of requests reach their limit within ten days.
    ...Array<Command>(5).fill(define(put(interval('nights', {})))),
  ];
}

/** A cluster that forwards alerts, and leaves again. */
function senders(hour: number): readonly Command[] {
  const [sender = ''] = podsOf(hour, 1);
  const terms = { cluster: '', periodMs: HOUR, refreshMs: HOUR, settleMs: HOUR, shards: [] };
  return [
    { kind: 'sender', sender, signal: 'alive', terms },
    { kind: 'sender', sender, signal: 'goodbye', terms: null },
  ];
}

/** An alert that gets a message with buttons, an answer, and a connection that replaces the previous connection. */
function answers(hour: number, at: number): readonly Command[] {
  const [name = ''] = podsOf(hour, 1);
  return [
    alerts('Asking', [`unsilenced-${name}`], at, 0.5 * HOUR),
    { kind: 'answer', id: name, follows: 0 },
    { kind: 'obstacle', integration: 'idle/webhook[0]', obstacle: 'forbidden', isGone: false },
    { kind: 'connections', connections: [{ integration: name, integrations: 1, problem: name }] },
  ];
}

function signIn(hour: number, at: number): Command {
  const [name = ''] = podsOf(hour, 1);
  const endsAt = at + 12 * HOUR;
  return { kind: 'signIn', id: name, issuer: name, name, email: null, groups: [], endsAt };
}

/**
 * The daily reload renames the heartbeat while its alert fires. The alerts under all former names stay in the state
 * until the job succeeds, because their resolutions are due only then.
 */
function jobSuccess(hour: number): Command {
  const [name = ''] = podsOf(hour - (hour % 24), 1);
  return { kind: 'ping', heartbeat: name, signal: 'success', exitStatus: null, output: '' };
}

/**
 * Two alerts of the day's intake. Its sender closes the first alert. The second alert expires, or ends when the daily
 * reload removes the intake.
 */
function intakeEvents(hour: number): readonly Command[] {
  const [name = ''] = podsOf(hour - (hour % 24), 1);
  const [closed = '', forgotten = ''] = podsOf(hour, 2);
  return [trigger(name, closed), trigger(name, forgotten), closing(name, closed)];
}

/** A trouble that the next report replaces, and a watchdog whose sender stops and returns with other labels. */
function troubles(hour: number, at: number): readonly Command[] {
  const [name = ''] = podsOf(hour - (hour % 12), 1);
  if (hour % 12 === 0) return [report('node-1', [trouble('blind-check', name)])];
  return hour % 12 < 3 ? [alerts('Watchdog', [name], at, 1.5 * HOUR)] : [];
}

/** Pods live for two hours. */
function eachHour(cluster: Cluster, hour: number): readonly Command[] {
  const at = cluster.now;
  const series = [...podsOf(hour - 1, 2), ...podsOf(hour, 2)].map((pod) => `pods.${pod}.cpu`);
  return [
    // Changes of the leader, so many that the gaps reach their limit within ten days.
    ...(hour % 3 === 0 ? [{ kind: 'lead', node: 'node-1', previousAt: at - 2_000 } as const] : []),
    ...(hour % 24 === 0 ? eachDay(hour, at) : []),
    // So many that the recent pings reach their limit within ten days.
    ...(hour % 24 === 1 ? Array<Command>(3).fill(jobSuccess(hour)) : []),
    ...(hour % 6 === 0 ? definitions(hour) : []),
    ...(hour % 24 === 0
      ? []
      : evaluationOf(
          cluster.state,
          at,
          Object.fromEntries(podsOf(hour, 2).map((pod) => [pod, 1])),
        )),
    cluster.readings(series, (name) => (name.endsWith('-0.cpu') ? 99 : 1)),
    cluster.readings(series, (name) => (name.endsWith('-0.cpu') ? 98 : 1)),
    alerts('Crashing', ['lasting', ...podsOf(hour, 2)], at, 1.5 * HOUR),
    alerts('JobFailed', podsOf(hour + 1, 2).slice(1), at, 0.5 * HOUR),
    ...(hour % 6 === 0 ? [...answers(hour, at), signIn(hour, at)] : []),
    ...silences(hour, at),
    ...senders(hour),
    ...troubles(hour, at),
    ...(hour % 6 === 5 ? intakeEvents(hour) : []),
    ack({ alertname: 'Crashing', pod: podsOf(hour, 2)[1] ?? '' }),
    // A `missing` alert keeps the series of its pod until somebody acknowledges it.
    ...[...entries(cluster.state.alerts)]
      .filter(
        ([key, { origin, resolved }]) =>
          origin?.check === 'Silent' && !resolved && get(cluster.state.acks, key) === undefined,
      )
      .map(([, { labels }]) => ack(Object.fromEntries(labelPairs(labels)))),
    // So many that the audit events reach their limit within ten days.
    ...Array<Command>(18).fill({ kind: 'admin', action: 'backup', subject: 'node-1', detail: '' }),
  ];
}

/** A reload with a check, a rule, a heartbeat, an intake and shifts of the day, and an import for 1,000 years. */
function eachDay(hour: number, at: number): readonly Command[] {
  const [name = ''] = podsOf(hour, 1);
  const shiftNoticeMs = HOUR;
  const rotations = [rotation({ start: at, end: at + 20 * HOUR, shiftMs: 8 * HOUR })];
  const model = {
    ...MODEL,
    checks: [...MODEL.checks, check({ name, series: 'none' })],
    monitors: ruleMonitors('1h', { name, for: '1h' }),
    heartbeats: [heartbeat({ name, cron: '0 3 * * *' })],
    intakes: [intake(name, { closeAfterMs: 3 * HOUR })],
    receivers: [...MODEL.receivers, ...PEOPLE.slice(1).map((each) => ({ ...each, shiftNoticeMs }))],
    schedules: [{ name: 'daily', zone: 'UTC', gapWarningMs: HOUR, rotations }],
  };
  const results = model.monitors.flatMap(({ name: monitor, ruleGroups = [] }) =>
    ruleGroups.map(({ id }) => ({ monitor, part: id, problem: name })),
  );
  const notified = [{ integration: 'team/webhook[0]', at, firing: ['0'.repeat(16)], resolved: [] }];
  return [
    { kind: 'config', origin: 'tocsin.yml', source: '', externalUrl: null, config: model },
    { kind: 'polls', node: 'node-1', results },
    { kind: 'linkKey', key: name },
    ...triedCode(name),
    ...credentials('ana', `day-${hour / 24}`),
    { kind: 'revokeCalendarLink', id: `day-${hour / 24 - 1}` },
    calendarLink(`day-${hour / 24}`),
    // The usual 30 days would outlast the test.
    { ...override(name, 'ana', at, at + HOUR), schedule: name, forgetAt: at + span('3d') },
    { kind: 'imported', group: name, receiver: 'team', expiresAt: at + span('365000d'), notified },
  ];
}

/** Encoded bytes by table. */
type Sizes = Readonly<Record<string, number>>;

async function sizesAfter(cluster: Cluster, days: number): Promise<Sizes> {
  for (let hour = (cluster.now - START) / HOUR; hour < days * 24; hour++) {
    cluster.append(cluster.now, eachHour(cluster, hour));
    await cluster.advanceTo(cluster.now + HOUR);
  }
  const { state } = cluster;
  checkState(state);
  const bytes = Object.fromEntries(Object.keys(TABLES).map((name) => [name, 0]));
  for (const [path, hex] of pageBytes(state)) {
    bytes[tableOf(path)] = (bytes[tableOf(path)] ?? 0) + hex.length / 2;
  }
  return bytes;
}

/** Allows for counters, which take a byte more as they rise. */
function grown(early: Sizes, late: Sizes): readonly string[] {
  return Object.keys(TABLES)
    .filter((name) => (late[name] ?? 0) > 1.05 * (early[name] ?? 0) + 200)
    .map((name) => `${name}: from ${early[name]} to ${late[name]} bytes`);
}

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

const DAYS = thorough(30, 13);

it(`after ${DAYS} days of churn, failing receivers and a storm, no table is larger than after ten`, async () => {
  const cluster = new Cluster();
  const early = await sizesAfter(cluster, 10);
  // A state that grows makes each day slower, so the test looks soon.
  expect(grown(early, await sizesAfter(cluster, 12))).toEqual([]);
  await sizesAfter(cluster, DAYS - 0.5);
  // The alerts of the storm have left by the end, and their notifications are not a day old.
  cluster.append(cluster.now, [alerts('Storm', podsOf(0, 15_000), cluster.now, 2 * HOUR)]);
  const late = await sizesAfter(cluster, DAYS);

  expect(grown(early, late)).toEqual([]);
  // A table that stays empty is not tested: give it input above, or name it here.
  const empty = Object.keys(TABLES).filter((name) => late[name] === 0);
  expect([
    'members',
    'requests',
    'attemptTimers',
    'scheduleTimers',
    'deferred',
    'undecided',
    'allowances',
    'channelCodes',
  ]).toEqual(expect.arrayContaining(empty));
});
