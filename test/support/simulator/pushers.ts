/**
 * Simulates a client that pushes as Prometheus does: it repeatedly sends all its alerts to every member. Alerts fire,
 * change their annotations, resolve and fire again. Half of them have no `endsAt` while they fire.
 *
 * A law is broken if:
 * - a push is acknowledged, but no committed state between its request and its answer reflects it. A push is exempt if
 *   the same member has already acknowledged a later push;
 * - an alert expires before the end time of an acknowledged push.
 */

import type { Config } from '../../../src/commands/config/config.ts';
import type { PushedAlert } from '../../../src/commands/input/alerts.ts';
import { fingerprint, labelsFrom, sameLabels } from '../../../src/commands/labels.ts';
import { SeededRandom } from '../../../src/io/base/lib/seeded-random.ts';
import type { AppliedEntry } from '../../../src/io/base/ports/node.ts';
import {
  END_AHEAD_MS,
  NEAR_END_MS,
} from '../../../src/projections/fold/alerting/alerts/pushed-ends.ts';
import { INITIAL_STATE } from '../../../src/projections/fold/state/initial.ts';
import type { Alert, State } from '../../../src/projections/fold/state/state.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';
import { logTimeOf } from '../../../src/projections/fold/state/time/client-time.ts';
import { expandRefresh } from '../../projections/alerts/expand-refresh.ts';
import { LawBroken, RECURRING_LABEL } from './checker.ts';
import type { SimulatedCluster } from './cluster.ts';
import type { Host } from './host.ts';

const ALERTS = 6;
const PERIOD_MS = 2_000;
/** Prometheus sets the end four periods ahead. */
const VALID_MS = 4 * PERIOD_MS;
/**
 * The longest delay of one member's copy of a push. Most copies arrive together, and a few arrive after the next push.
 */
const SKEW_MS_MAX = 3_000;
/** A copy without `endsAt` counts as received at the time of the first copy, if that was at most this much earlier. */
const SAME_RECEIPT_MS = 1_000;

interface PushersModules {
  readonly cluster: SimulatedCluster;
  readonly count: (condition: string, times?: number) => void;
  /** Runs a check of a law from outside a node's callbacks, and records a broken law. */
  readonly guard: (check: () => void) => void;
}

interface Rule {
  readonly hasEnd: boolean;
  alert: PushedAlert;
  isFiring: boolean;
}

/** A committed entry, with its pushed alerts. A `refresh` command is expanded to the alerts that it stands for. */
interface Committed {
  readonly at: number;
  readonly state: State;
  readonly pushes: readonly PushedAlert[];
}

export class Pushers {
  readonly #modules: PushersModules;
  readonly #random: SeededRandom;
  readonly #timeoutMs: number;
  readonly #rules: Rule[];
  readonly #log: Committed[] = [{ at: 0, state: INITIAL_STATE, pushes: [] }];
  /** For each fingerprint, the position in `#log` at which the alert last resolved. */
  readonly #endedAt = new Map<string, number>();
  /**
   * For each fingerprint, the latest end time that was acknowledged since the alert last resolved. End times from
   * `endsAt` and from `resolve_timeout` are kept apart, because a push of one kind may replace an end time of the other
   * kind.
   */
  readonly #promised = { explicit: new Map<string, number>(), timeout: new Map<string, number>() };
  /** The number of the latest push that each member has acknowledged. */
  readonly #latest = new Map<Host, number>();
  #sent = 0;
  #isPushing = false;

  constructor({ resolveTimeoutMs }: Config, seed: number, modules: PushersModules) {
    this.#modules = modules;
    this.#random = new SeededRandom(seed ^ 0xc091);
    this.#timeoutMs = resolveTimeoutMs;
    this.#rules = Array.from({ length: ALERTS }, (_, i) => {
      const labels = labelsFrom([
        ['alertname', `Pushed${i}`],
        ['group', 'pushed'],
        [RECURRING_LABEL, 'yes'],
      ]);
      const alert = { labels, annotations: [], startsAt: 0, endsAt: 0, generatorUrl: '' };
      return { hasEnd: i % 2 === 0, alert, isFiring: false };
    });
  }

  push(): void {
    const { cluster } = this.#modules;
    this.#isPushing = true;
    for (const rule of this.#rules) this.#evaluate(rule, Math.floor(cluster.wallMs()));
    const alerts = this.#rules.map(({ alert }) => alert).filter(({ startsAt }) => startsAt > 0);
    for (const host of alerts.length === 0 ? [] : cluster.hosts.values()) {
      cluster.time.after(this.#random.next() ** 16 * SKEW_MS_MAX, () => this.#send(host, alerts));
    }
    cluster.time.after(PERIOD_MS, () => this.push());
  }

  #evaluate(rule: Rule, now: number): void {
    const chance = this.#random.next();
    if (chance < (rule.isFiring ? 0.08 : 0.3)) {
      rule.isFiring = !rule.isFiring;
      rule.alert = { ...rule.alert, ...(rule.isFiring ? { startsAt: now } : { endsAt: now }) };
    }
    if (!rule.isFiring) return;
    // Use only two values, so that an earlier annotation comes back.
    const value = String(Math.floor(this.#random.next() * 2));
    const annotations = chance > 0.8 ? labelsFrom([['value', value]]) : rule.alert.annotations;
    rule.alert = { ...rule.alert, annotations, endsAt: rule.hasEnd ? now + VALID_MS : 0 };
  }

  #send(host: Host, alerts: readonly PushedAlert[]): void {
    const { cluster, count, guard } = this.#modules;
    const from = this.#log.length - 1;
    const number = ++this.#sent;
    if (!cluster.living().includes(host)) return;
    void host.process?.node
      .propose([{ kind: 'alerts', source: 'Prometheus', alerts }])
      .then((result) => {
        if (!result.ok) return;
        count('pushed alert acknowledged', alerts.length);
        const isReplaced = number < (this.#latest.get(host) ?? 0);
        if (!isReplaced) this.#latest.set(host, number);
        guard(() => alerts.forEach((alert) => this.#acknowledged(host, alert, from, isReplaced)));
      });
  }

  /**
   * Checks an acknowledged push. `from` is the position in `#log` of the newest committed entry at the time of the
   * request. `isReplaced` is true if the member has already acknowledged a later push.
   */
  #acknowledged(host: Host, pushed: PushedAlert, from: number, isReplaced: boolean): void {
    const key = fingerprint(pushed.labels);
    const since = this.#log.slice(from);
    const timeoutAt = (since[0]?.at ?? 0) + this.#timeoutMs - SAME_RECEIPT_MS;
    const found = since.findIndex(
      ({ pushes, state }, i) =>
        (i > 0 && pushes.some((each) => isSame(each, pushed))) ||
        reflects(get(state.alerts, key), pushed, timeoutAt),
    );
    if (found < 0 && isReplaced) return;
    if (found < 0) {
      const row = get(since.at(-1)?.state.alerts ?? INITIAL_STATE.alerts, key);
      const facts = `${host.name} took ${JSON.stringify(pushed)}; the state has ${JSON.stringify(row)}`;
      throw new LawBroken('an acknowledged push is in the committed state', facts);
    }
    if (from + found <= (this.#endedAt.get(key) ?? -1)) return;
    const end = pushed.endsAt === 0 ? timeoutAt : pushed.endsAt;
    const promised = this.#promised[pushed.endsAt === 0 ? 'timeout' : 'explicit'];
    promised.set(key, Math.max(end, promised.get(key) ?? 0));
  }

  /** Called once for each entry, when the first node folds it. `state` is undefined if that node is starting or has just stopped. */
  applied({ batch, index, transitions }: AppliedEntry, state: State | undefined): void {
    if (!this.#isPushing) return;
    const { count } = this.#modules;
    for (const command of batch.commands) {
      if (command.kind === 'refresh') count('refresh in the log', command.ends.length);
      if (command.kind === 'alerts' && command.source === 'Prometheus')
        count('pushed alert in the log', command.alerts.length);
    }
    const before = this.#log.at(-1)?.state ?? INITIAL_STATE;
    const pushes = batch.commands.flatMap((command) => {
      if (command.kind === 'refresh') return expandRefresh(before, command).alerts;
      return command.kind === 'alerts' ? command.alerts : [];
    });
    this.#log.push({ at: batch.at, state: state ?? before, pushes });
    for (const transition of transitions) {
      if (transition.kind !== 'resolved') continue;
      const expired = get(before.alerts, transition.fingerprint);
      const { explicit, timeout } = this.#promised;
      const promised = (expired?.endsByTimeout === true ? timeout : explicit).get(
        transition.fingerprint,
      );
      for (const each of [explicit, timeout]) each.delete(transition.fingerprint);
      this.#endedAt.set(transition.fingerprint, this.#log.length - 1);
      if (transition.cause !== 'expired' || promised === undefined) continue;
      const endedAt = expired?.endsByTimeout === true ? batch.at : (expired?.endsAt ?? 0);
      if (endedAt >= promised) continue;
      // A push whose end time is this near rightly replaces a later end time.
      if (expired !== undefined && logTimeOf(endedAt, expired) - expired.updatedAt <= NEAR_END_MS)
        continue;
      const facts = `${transition.labels.join(' ')} in entry ${index}, ${promised - endedAt} ms early`;
      throw new LawBroken('no alert expires before its acknowledged end', facts);
    }
  }
}

function isSame(a: PushedAlert, b: PushedAlert): boolean {
  return (
    sameLabels(a.labels, b.labels) &&
    sameLabels(a.annotations, b.annotations) &&
    a.startsAt <= b.startsAt &&
    a.endsAt === b.endsAt
  );
}

function reflects(row: Alert | undefined, pushed: PushedAlert, timeoutAt: number): boolean {
  if (row === undefined || row.startsAt > pushed.startsAt) return false;
  if (!sameLabels(row.annotations, pushed.annotations)) return false;
  if (pushed.endsAt === 0) return !row.resolved && logTimeOf(row.endsAt, row) >= timeoutAt;
  // The row may keep a later end time than the push has, unless the push resolves the alert.
  const aheadMs = logTimeOf(pushed.endsAt, row) - row.updatedAt;
  const isRight = row.resolved ? aheadMs <= END_AHEAD_MS : aheadMs > 0;
  return row.endsAt === pushed.endsAt || (row.endsAt > pushed.endsAt && isRight);
}
