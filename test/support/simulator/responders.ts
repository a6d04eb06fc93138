/**
 * Simulates activity in a cluster with escalations: alerts resolve and fire again, and people acknowledge alerts,
 * create silences and reload the configuration. If the policy has `ack_hold`, several alerts are alike, and people also
 * take alerts over.
 */

import type { Command } from '../../../src/commands/command.ts';
import type { Config, Route } from '../../../src/commands/config/config.ts';
import {
  fingerprint,
  labelsFrom,
  labelValue,
  withLabel,
  type Labels,
} from '../../../src/commands/labels.ts';
import { renamedTurn } from '../../../src/commands/on-call/schedules.ts';
import { SeededRandom } from '../../../src/io/base/lib/seeded-random.ts';
import { interactiveIntegrations } from '../../../src/projections/fold/alerting/answers/interactive.ts';
import { RECURRING_LABEL } from './checker.ts';
import type { SimulatedCluster } from './cluster.ts';
import { ACCOUNT_HOLDER, startAccountUsers } from './on-call/account-users.ts';
import { Answers } from './on-call/answers.ts';
import { Disturbances } from './on-call/disturbances.ts';

const PAUSE_MS_MAX = 1_500;
const FIRES_MS = 3_600_000;
const ALERTS = ['a1', 'a2', 'b1', 'c1'].map((name) =>
  labelsFrom([
    ['alertname', name],
    ['group', name.slice(0, 1)],
    [RECURRING_LABEL, name],
  ]),
);
/** The alerts for a policy with `ack_hold`. They are in one group, and all but the last are alike. */
const HOSTS = ['h1', 'h2', 'h3', 'h4'].map((name) =>
  labelsFrom([
    ['alertname', 'down'],
    ['group', 'hosts'],
    ['severity', name === 'h4' ? 'critical' : 'warning'],
    [RECURRING_LABEL, name],
  ]),
);
/** The alerts for a policy that also has `ack_timeout`. The third is in another environment, so only two are alike. */
const HOSTS_OF_TWO_ENVIRONMENTS = HOSTS.map((labels, i) =>
  withLabel(labels, 'env', i === 2 ? 'staging' : 'production'),
);

export class Responders {
  readonly #config: Config;
  readonly #cluster: SimulatedCluster;
  readonly #random: SeededRandom;
  readonly #seed: number;
  readonly #hasHolds: boolean;
  #silences = 0;

  constructor(config: Config, seed: number, cluster: SimulatedCluster) {
    this.#config = config;
    this.#cluster = cluster;
    this.#seed = seed;
    this.#hasHolds = config.escalations?.[0]?.ackHoldMs !== undefined;
    this.#random = new SeededRandom(seed ^ 0xac5);
  }

  start(untilMs: number): void {
    if (this.#config.escalations === undefined) return;
    new Disturbances(this.#cluster, this.#seed, untilMs).start();
    if (interactiveIntegrations(this.#config).size > 0)
      new Answers(this.#cluster, this.#seed, untilMs).act();
    if (this.#config.receivers.some(({ name }) => name === ACCOUNT_HOLDER))
      startAccountUsers(this.#cluster, this.#seed, untilMs);
    this.#act(untilMs);
  }

  /** Proposes a random action through a random member, which may be lagging, and schedules the next action. */
  #act(untilMs: number): void {
    const { time } = this.#cluster;
    if (time.nowMs > untilMs) return;
    const node = this.#pick(this.#cluster.living())?.process?.node;
    const hasTimeout = this.#config.escalations?.[0]?.ackTimeoutMs !== undefined;
    const hosts = hasTimeout ? HOSTS_OF_TWO_ENVIRONMENTS : HOSTS;
    const labels = this.#pick(this.#hasHolds ? hosts : ALERTS) ?? [];
    if (node !== undefined) {
      for (const command of this.#commands(labels, node.time().at, node.view().index))
        void node.propose([command]);
    }
    time.after(1 + this.#random.next() * PAUSE_MS_MAX, () => this.#act(untilMs));
  }

  #commands(labels: Labels, now: number, seenIndex: number): readonly Command[] {
    const alerts = [fingerprint(labels)];
    const spanMs = 1_000 + Math.floor(this.#random.next() * 8_000);
    const fire = push(labels, now, now + FIRES_MS);
    const end = push(labels, now - 1, now - 1);
    const ack: Command = {
      kind: 'ack',
      alerts,
      author: this.#pick(['ana', 'ben']) ?? '',
      // The comment holds the last index that the author saw. `EscalationLaws` uses it to check which occurrence was
      // meant.
      comment: String(seenIndex),
      durationMs: this.#random.next() < 0.7 ? spanMs : null,
      before: seenIndex + 1,
    };
    const choices: readonly (readonly Command[])[] = [
      [fire],
      [fire],
      [fire],
      [end],
      [ack],
      [ack],
      [end, fire, ack],
      [{ kind: 'unack', alerts }],
      [ack, end, this.#handBack(alerts, seenIndex), fire],
      [this.#silence(labels, now, spanMs)],
      [this.#reload(spanMs)],
    ];
    const take = { ...ack, durationMs: null, take: true };
    const forHolds = this.#hasHolds ? [[take], [take], [take], [end, fire], [end, fire]] : [];
    return this.#pick([...choices, ...forHolds]) ?? [];
  }

  /** Returns an Unacknowledge or an Escalate. */
  #handBack(alerts: readonly string[], seenIndex: number): Command {
    return this.#random.next() < 0.5
      ? { kind: 'unack', alerts }
      : { kind: 'escalate', alerts, author: 'ana', before: seenIndex + 1 };
  }

  #silence(labels: Labels, now: number, spanMs: number): Command {
    return {
      kind: 'silence',
      id: '',
      freshId: `silence-${++this.#silences}`,
      matchers: [{ name: RECURRING_LABEL, op: '=', value: labelValue(labels, RECURRING_LABEL) }],
      startsAt: now,
      endsAt: now + spanMs,
      createdBy: 'ana',
      comment: '',
      annotations: [],
    };
  }

  /**
   * Returns a reload to a configuration that differs in meaning only by its waits, so that the laws still know the
   * steps.
   */
  #reload(waitMs: number): Command {
    const variant = variantOf(this.#config, waitMs);
    const escalations = (variant.escalations ?? []).map(({ steps, ...rest }) => ({
      ...rest,
      steps: steps.map(({ notify }) => ({ notify, waitMs })),
    }));
    const config = { ...variant, escalations };
    return { kind: 'config', origin: 'tocsin.yml', source: '', externalUrl: null, config };
  }

  #pick<Item>(items: readonly Item[]): Item | undefined {
    return items[Math.floor(this.#random.next() * items.length)];
  }
}

/**
 * Returns a variant of the configuration that has the same meaning. Each of the three lowest bits of `choice` selects
 * one change.
 */
function variantOf(config: Config, choice: number): Config {
  const changes = [withOtherNames, withIntegrationsReversed, withChildRoute];
  return changes.reduce((each, change, bit) => ((choice >> bit) & 1 ? change(each) : each), config);
}

/** Renames all people, schedules and policies. */
function withOtherNames(config: Config): Config {
  const { escalations = [], receivers, route, schedules = [] } = config;
  const people = receivers.filter(({ isPerson }) => isPerson === true);
  const names = new Set([...people, ...schedules, ...escalations].map(({ name }) => name));
  const other = (name: string): string => (names.has(name) ? `new-${name}` : name);
  const withOtherPolicy = (each: Route): Route => ({
    ...each,
    ...(each.escalation !== undefined && { escalation: other(each.escalation) }),
    routes: each.routes.map(withOtherPolicy),
  });
  return {
    ...config,
    route: withOtherPolicy(route),
    receivers: receivers.map((each) => ({ ...each, name: other(each.name) })),
    schedules: schedules.map(({ name, rotations, ...rest }) => ({
      ...rest,
      name: other(name),
      rotations: rotations.map((each) => ({
        ...each,
        people: each.people.map((turn) => renamedTurn(turn, other)),
      })),
    })),
    escalations: escalations.map(({ name, steps, ...rest }) => ({
      ...rest,
      name: other(name),
      steps: steps.map((each) => ({ ...each, notify: each.notify.map(other) })),
    })),
  };
}

/**
 * Reverses the integrations of each receiver. They all have the same type, so their positions can be numbered straight
 * through.
 */
function withIntegrationsReversed(config: Config): Config {
  const receivers = config.receivers.map((receiver) => ({
    ...receiver,
    integrations: receiver.integrations
      .toReversed()
      .map((each, position) => ({ ...each, position })),
  }));
  return { ...config, receivers };
}

/** Adds a child route that matches all alerts, which gives every group a different key. */
function withChildRoute(config: Config): Config {
  const { route } = config;
  // The only other children of the root route are subscriptions, which must come last.
  return { ...config, route: { ...route, routes: [{ ...route, routes: [] }, ...route.routes] } };
}

function push(labels: Labels, startsAt: number, endsAt: number): Command {
  const alert = { labels, annotations: [], startsAt, endsAt, generatorUrl: '' };
  return { kind: 'alerts', source: 'client', alerts: [alert] };
}
