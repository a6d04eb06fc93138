/** Random histories under `ack_hold`: whatever people, senders and the cluster do, no page is lost. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Config } from '../../../src/commands/config/config.ts';
import { labelValue } from '../../../src/commands/labels.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';
import { check, route } from '../../support/scenario-config.ts';
import { define, ownRoute, put, remove } from '../../support/scenario-definitions.ts';
import { fold, pageBytes } from '../../support/scenario-fold.ts';
import { Scenario } from '../../support/scenario.ts';
import { thorough } from '../../support/thorough.ts';
import { end, holding, MINUTE } from './scenario.ts';

const HOLD_MS = 12 * MINUTE;
const INTERVAL_MS = holding().route.groupIntervalMs;
const WAIT_MS = 5 * MINUTE;
const JUMP_MS = 120 * MINUTE;
const PAGE_REASONS = new Set(['escalation step', 'hand-over', 'new alerts added']);

/** A check fires for the hosts c1 and c2, and a client pushes the other alerts. All alerts but `critical` are alike. */
const HOSTS = ['h1', 'h2', 'c1', 'c2', 'critical'] as const;
type Host = (typeof HOSTS)[number];

const STEPS = [['primary'], ['ben']].map((notify) => ({ notify, waitMs: WAIT_MS }));
const POLICIES = ['ops', 'other'].map((name) => ({ name, steps: STEPS, ackHoldMs: HOLD_MS }));
const BASE = holding({ escalations: POLICIES });
const withRoutes = (...routes: Config['route'][]): Config => ({
  ...BASE,
  route: { ...BASE.route, routes },
});

const FILES = {
  plain: BASE,
  'one child route': withRoutes(BASE.route),
  'the child route moved': withRoutes(route({ when: ['a="b"'] }), BASE.route),
  'two policies': withRoutes(
    { ...BASE.route, continue: true },
    { ...BASE.route, escalation: 'other' },
  ),
  regrouped: { ...BASE, route: { ...BASE.route, groupBy: ['severity'] } },
  'no ack_hold': { ...BASE, escalations: POLICIES.map(({ name, steps }) => ({ name, steps })) },
  'no send_resolved': {
    ...BASE,
    receivers: BASE.receivers.map((each) => ({
      ...each,
      integrations: each.integrations.map((one) => ({ ...one, sendResolved: false })),
    })),
  },
} satisfies Readonly<Record<string, Config>>;

const checkWith = (labels = {}) => check({ name: 'Down', series: 'hosts.*', above: 0, labels });

const DEFINITIONS = {
  plain: put(checkWith()),
  relabelled: put(checkWith({ team: 'web' })),
  'another severity': put(checkWith({ severity: 'critical' })),
  'its own route': put(checkWith(), ownRoute({ escalation: 'other' })),
  deleted: remove('checks', 'Down'),
};

const keyOf = <Key extends string>(table: Readonly<Record<Key, unknown>>) =>
  fc.constantFrom(...(Object.keys(table) as Key[]));

/** A kind is listed several times to make it more frequent. */
const KINDS = [
  'fire',
  'fire',
  'fire',
  'end',
  'end',
  'ack',
  'ack',
  'timed ack',
  'take',
  'unack',
  'escalate',
  'silence',
  'reload',
  'reload',
  'define',
  'define',
  'restart',
  'jump',
] as const;

const actions = fc.record({
  kind: fc.constantFrom(...KINDS),
  host: fc.constantFrom(...HOSTS),
  author: fc.constantFrom('ana', 'ben', 'a manager'),
  file: keyOf(FILES),
  definition: keyOf(DEFINITIONS),
  isDuringDecision: fc.constantFrom(false, false, true),
  minutesAfter: fc.constantFrom(0, 0, 0, 1, 1, 4),
});
type Action = typeof actions extends fc.Arbitrary<infer Value> ? Value : never;

/** Each history begins with a hold on a pushed alert and on the alert of a check. */
const OPENING = [
  ['fire', 'h1'],
  ['ack', 'h1'],
  ['fire', 'h2'],
  ['fire', 'c1'],
] as const;

/** For how long an alert has had its status. Times are log times without the jumps. */
interface Stretch {
  readonly status: 'open' | 'held' | 'dealt with';
  readonly since: number;
}

/** Plays a history, and checks the laws after each action and each minute. */
class History {
  readonly scenario: Scenario;
  /** How often a held alert has become open. */
  releases = 0;
  /** The fingerprint of the alert that each host had last. */
  readonly #alerts = new Map<Host, string>();
  #stretches = new Map<Host, Stretch>();
  /** When a message to a person last named each host as firing, and when a page did. */
  readonly #toldAt = new Map<Host, number>();
  readonly #pagedAt = new Map<Host, number>();
  /** When each host was last seen firing. */
  readonly #firedAt = new Map<Host, number>();
  /** The number of the scenario's notifications that were read. */
  #readCount = 0;
  /** The time of the last acknowledgement by hand. */
  #answeredAt = -Infinity;
  #jumpedMs = 0;

  constructor(config: Config) {
    this.scenario = new Scenario({ config }).append(define(DEFINITIONS.plain));
  }

  get #now(): number {
    return this.scenario.now - this.#jumpedMs;
  }

  play(action: Action): void {
    const act = (): void => {
      this.#observe();
      this.#act(action);
    };
    if (action.isDuringDecision && action.kind !== 'jump') this.scenario.decidesWhile(act);
    else act();
    this.wait(action.minutesAfter * MINUTE);
  }

  wait(spanMs: number): void {
    for (let ms = 0; ms <= spanMs; ms += MINUTE) {
      if (ms > 0) this.scenario.wait('1m');
      this.#observe();
      for (const [host, stretch] of this.#stretches) this.#check(host, stretch);
    }
  }

  #act({ author, definition, file, host, kind }: Action): Scenario {
    const { scenario } = this;
    const series = `hosts.${host}`;
    const labels = { alertname: 'Down', series, ...(host === 'critical' && { severity: host }) };
    const isOfCheck = host === 'c1' || host === 'c2';
    const alerts = [this.#alerts.get(host) ?? '0'.repeat(16)];
    const answer = { alerts, author, before: scenario.log.length + 1 };
    switch (kind) {
      case 'fire':
        return isOfCheck ? scenario.reading(series, 1) : scenario.push(labels);
      case 'end':
        return isOfCheck ? scenario.reading(series, -1) : end(scenario, labels);
      case 'ack':
      case 'timed ack':
      case 'take': {
        this.#answeredAt = this.#now;
        const durationMs = kind === 'timed ack' ? 7 * MINUTE : null;
        return scenario.append({
          kind: 'ack',
          ...answer,
          comment: '',
          durationMs,
          take: kind === 'take',
        });
      }
      case 'unack':
        return scenario.append({ kind, alerts });
      case 'escalate':
        return scenario.append({ kind, ...answer });
      case 'silence':
        return scenario.silence(`s${scenario.log.length}`, [`series="${series}"`], {
          until: scenario.clock(scenario.now + 8 * MINUTE),
        });
      case 'reload':
        return scenario.config(FILES[file]);
      case 'define':
        return scenario.append(define(DEFINITIONS[definition]));
      case 'restart':
        return scenario.dies().restarts().leads('node-2');
      case 'jump': {
        const previousAt = scenario.now;
        this.#jumpedMs += JUMP_MS;
        scenario.dies().until(previousAt + JUMP_MS);
        return scenario
          .append({ kind: 'lead', node: 'node-3', previousAt, stepMs: JUMP_MS })
          .leads('node-3');
      }
    }
  }

  /** Reads the new messages to people, and the status of each firing alert. */
  #observe(): void {
    const { notifications, state } = this.scenario;
    for (const { alerts, at, integration, reason } of notifications.slice(this.#readCount)) {
      if (integration.startsWith('team/')) continue;
      for (const { labels } of alerts.filter(({ resolved }) => !resolved)) {
        const host = hostOf(labelValue(labels, 'series'));
        this.#toldAt.set(host, at - this.#jumpedMs);
        if (PAGE_REASONS.has(reason)) this.#pagedAt.set(host, at - this.#jumpedMs);
      }
    }
    this.#readCount = notifications.length;
    const before = this.#stretches;
    this.#stretches = new Map();
    for (const { causes, fingerprint, labels } of this.scenario.firing()) {
      const host = hostOf(labels['series']);
      const ack = get(state.acks, fingerprint);
      let status: Stretch['status'] = ack === undefined ? 'open' : 'held';
      if (causes.length > 0 || (ack !== undefined && ack.isHeld !== true)) status = 'dealt with';
      // A person who acknowledges at the instant at which a hold ends begins a new hold.
      const isHeldAnew = ack?.at === this.scenario.now && this.#answeredAt === this.#now;
      const stretch = isHeldAnew ? undefined : before.get(host);
      if (stretch?.status === 'held' && status === 'open') this.releases++;
      this.#alerts.set(host, fingerprint);
      this.#stretches.set(
        host,
        stretch?.status === status ? stretch : { status, since: this.#now },
      );
    }
    // After a whole interval without its alert, a host that fails again is news.
    for (const host of HOSTS) {
      if (this.#stretches.has(host) || before.has(host)) this.#firedAt.set(host, this.#now);
      else if (this.#now - (this.#firedAt.get(host) ?? 0) > INTERVAL_MS) this.#toldAt.delete(host);
    }
  }

  #check(host: Host, { since, status }: Stretch): void {
    const now = this.#now;
    const fail = (problem: string): never => {
      throw new Error(
        [`${this.scenario.clock()} ${host} ${problem}`, ...this.scenario.notified()].join('\n'),
      );
    };
    if (status === 'held' && now - Math.min(since, this.#answeredAt) > HOLD_MS)
      fail('is held for longer than ack_hold');
    if (status !== 'dealt with' && now - since > INTERVAL_MS && !this.#toldAt.has(host))
      fail(`is ${status}, and no person was told of it`);
    // An alert that becomes open while its group escalates may have to wait for a tick, and then for the next step.
    const unpagedMs = now - Math.max(since, this.#pagedAt.get(host) ?? 0);
    if (status === 'open' && unpagedMs > INTERVAL_MS + WAIT_MS) fail('is open, and pages nobody');
  }
}

function hostOf(series = ''): Host {
  return series.replace('hosts.', '') as Host;
}

it('every held alert is announced and released in time, and every open alert pages', async () => {
  let releases = 0;
  const histories = fc.array(actions, { maxLength: 20, size: 'max' });
  const property = fc.property(keyOf(FILES), actions, histories, (file, first, rest) => {
    const history = new History(FILES[file]);
    for (const [kind, host] of OPENING) history.play({ ...first, kind, host, minutesAfter: 0 });
    for (const action of rest) history.play(action);
    history.wait(HOLD_MS + INTERVAL_MS + WAIT_MS + 2 * MINUTE);
    // A member that has never restarted must have the same state.
    expect(pageBytes(fold(history.scenario.log).state)).toEqual(pageBytes(history.scenario.state));
    releases += history.releases;
  });
  await fc.assert(property, { numRuns: thorough(500, 10) });
  expect(releases).toBeGreaterThan(0);
});
