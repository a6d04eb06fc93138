/**
 * Simulates a series and a job that stay unhealthy for as long as the faults last. Meanwhile, users relabel and rename
 * the check and the heartbeat through any member. A client sometimes pushes and resolves alerts with the same labels,
 * and the unchanged file is sometimes reloaded.
 *
 * A law is broken if a resolution is notified before the recovery, a resolution is missing after the recovery, or a
 * breach is shown as `ok`.
 */

import type { Command } from '../../../../src/commands/command.ts';
import type { Check, Config } from '../../../../src/commands/config/config.ts';
import type { DefinitionChange, Model } from '../../../../src/commands/config/definitions.ts';
import type { PushedAlert } from '../../../../src/commands/input/alerts.ts';
import { labelsFrom, labelValue, type Labels } from '../../../../src/commands/labels.ts';
import { SeededRandom } from '../../../../src/io/base/lib/seeded-random.ts';
import { checksNamed } from '../../../../src/projections/fold/sources/conditions/check-census.ts';
import type { State } from '../../../../src/projections/fold/state/state.ts';
import { entries } from '../../../../src/projections/fold/state/store/table.ts';
import { InstanceStatuses } from '../../../../src/projections/views/census/unknown.ts';
import { LawBroken, RECURRING_LABEL } from '../checker.ts';
import { offerReading } from '../clients.ts';
import type { SimulatedCluster } from '../cluster.ts';
import { change, versionOf } from '../editors.ts';
import type { Host } from '../host.ts';

const PAUSE_MS_MAX = 1_000;
const PUSH_VALID_MS = 6_000;
const SERIES = 'steady.load';
const BAD = 95;
const GOOD = 20;
/** The prefix of the names of the alerts whose problem lasts until the faults end. */
const STEADY = 'Steady';
const NAMES = {
  checks: [`${STEADY}LoadA`, `${STEADY}LoadB`],
  heartbeats: [`${STEADY}JobA`, `${STEADY}JobB`],
} as const;
/** The name of a second check on the same series. Its threshold is moved above and below the reading. */
const MOVED = 'Moved';

type Kind = keyof typeof NAMES;

interface RelabellersModules {
  readonly cluster: SimulatedCluster;
  readonly count: (condition: string) => void;
  /** Runs a check of a law from outside a node's callbacks, and records a broken law. */
  readonly guard: (check: () => void) => void;
}

export class Relabellers {
  readonly #config: Config;
  readonly #modules: RelabellersModules;
  readonly #random: SeededRandom;
  #requests = 0;
  #pushed: PushedAlert | null = null;
  #hasRecovered = false;

  constructor(config: Config, seed: number, modules: RelabellersModules) {
    this.#config = config;
    this.#modules = modules;
    this.#random = new SeededRandom(seed ^ 0x1abe);
  }

  act(faultyMs: number): void {
    const { cluster, guard } = this.#modules;
    if (!this.#hasRecovered) guard(() => this.#expectNoAllClear());
    this.#hasRecovered = cluster.time.nowMs > faultyMs;
    const host = this.#pick(cluster.living());
    const node = host?.process?.node;
    if (host !== undefined && node !== undefined) {
      const { state } = node.view();
      offerReading(host, SERIES, this.#hasRecovered ? GOOD : BAD, () => undefined);
      const commands = this.#hasRecovered ? pings(state) : this.#commands(state);
      if (commands.length > 0) void node.propose(commands);
    }
    cluster.time.after(1 + this.#random.next() * PAUSE_MS_MAX, () => this.act(faultyMs));
  }

  #commands(state: State): readonly Command[] {
    const config = this.#config;
    const moved = (): Model => ({ checks: checkOf(MOVED, this.#pick([90, 99]) ?? 0, []) });
    const choices: readonly (() => readonly Command[])[] = [
      () => this.#define(this.#edit(state, 'checks')),
      () => this.#define(this.#edit(state, 'heartbeats')),
      () => this.#define([change(state, 'checks', MOVED, moved())]),
      () => this.#push(state),
      () => [{ kind: 'config', origin: 'tocsin.yml', source: '', externalUrl: null, config }],
      // Sometimes do nothing, so that the receivers have time to be notified of an alert.
      () => [],
    ];
    return this.#pick(choices)?.() ?? [];
  }

  #define(changes: readonly DefinitionChange[]): readonly Command[] {
    return [{ kind: 'define', request: `relabel-${++this.#requests}`, readWith: null, changes }];
  }

  /** Saves the definition with new labels, and perhaps under its other name. */
  #edit(state: State, kind: Kind): readonly DefinitionChange[] {
    const before = NAMES[kind].find((each) => versionOf(state, kind, each) > 0);
    const name = (before === undefined ? undefined : this.#pick(NAMES[kind])) ?? NAMES[kind][0];
    const others = [
      ['group', this.#pick(['steady-1', 'steady-2']) ?? ''],
      ['severity', this.#pick(['warning', 'critical']) ?? ''],
    ] as const;
    const check = checkOf(name, 90, others);
    const times = { intervalMs: 2_000, cron: null, graceMs: 3_000 };
    const heartbeat = { name, ...times, keyHash: '', labels: check.labels, annotations: [] };
    const model = kind === 'checks' ? { checks: check } : { heartbeats: heartbeat };
    const removed = before === undefined || before === name ? [] : [before];
    return [
      ...removed.map((each) => change(state, kind, each, null)),
      change(state, kind, name, model),
    ];
  }

  /**
   * Pushes an alert with the labels of a firing alert, or resolves the last pushed alert. A pushed alert that is not
   * resolved expires.
   */
  #push(state: State): readonly Command[] {
    const now = Math.floor(this.#modules.cluster.wallMs());
    let alert = this.#pushed && { ...this.#pushed, endsAt: now };
    this.#pushed = null;
    if (alert === null || this.#random.next() < 0.3) {
      const firing = [...entries(state.alerts)].filter(([, row]) => !row.resolved && isSteady(row));
      // Sort the alerts, because the order of a table differs between members.
      const labels = this.#pick(firing.sort(([a], [b]) => (a < b ? -1 : 1)))?.[1].labels;
      if (labels === undefined) return [];
      const times = { startsAt: now, endsAt: now + PUSH_VALID_MS };
      this.#pushed = alert = { labels, annotations: [], generatorUrl: '', ...times };
    }
    return [{ kind: 'alerts', source: 'twin', alerts: [alert] }];
  }

  #pick<Item>(items: readonly Item[]): Item | undefined {
    return items[Math.floor(this.#random.next() * items.length)];
  }

  #expectNoAllClear(): void {
    const { cluster, count } = this.#modules;
    for (const { id, resolved } of cluster.receivers.notifications) {
      const alert = resolved.find((each) => each.startsWith(STEADY));
      if (alert === undefined) continue;
      throw new LawBroken('only a recovery is notified as one', `${alert} in notification ${id}`);
    }
    for (const host of cluster.living()) this.#expectNotOk(host);
    const state = cluster.living()[0]?.process?.node.view().state;
    for (const [, row] of state === undefined ? [] : entries(state.alerts)) {
      if (isSteady(row) && row.others !== undefined) count('alert with two sources');
    }
  }

  #expectNotOk({ name, process }: Host): void {
    const id = process?.node.seriesId(SERIES) ?? -1;
    if (process === null || id < 0) return;
    const { state } = process.node.view();
    for (const compiled of checksNamed(state, MOVED)) {
      if (!('glob' in compiled) || compiled.check.condition.high > BAD) continue;
      const verdict = new InstanceStatuses(state, process.node.time().at).ofSeries(compiled, id);
      if (verdict === 'ok') throw new LawBroken('a breach is never shown as ok', name);
      if (verdict === 'not-evaluated') this.#modules.count('check not evaluated since its edit');
    }
  }

  /** Returns the law that does not hold yet, or null if it holds. */
  unsettled(): LawBroken | null {
    const open = new Set<string>();
    for (const { accepted, firing, resolved } of this.#modules.cluster.receivers.notifications) {
      if (!accepted) continue;
      for (const alert of firing) if (alert.startsWith(STEADY)) open.add(alert);
      for (const alert of resolved) open.delete(alert);
    }
    if (open.size === 0) return null;
    return new LawBroken('a recovery ends all that was notified', [...open].join(', '));
  }
}

function isSteady({ labels }: { readonly labels: Labels }): boolean {
  return labelValue(labels, 'alertname').startsWith(STEADY);
}

function checkOf(
  name: string,
  high: number,
  others: readonly (readonly [name: string, value: string])[],
): Check {
  return {
    name,
    series: SERIES,
    condition: { kind: 'above', low: 0, recoverLow: 0, high, recoverHigh: high, missingMs: 0 },
    forMs: 0,
    labels: labelsFrom([['alertname', name], [RECURRING_LABEL, 'yes'], ...others]),
    annotations: [],
  };
}

function pings(state: State): readonly Command[] {
  return NAMES.heartbeats
    .filter((name) => versionOf(state, 'heartbeats', name) > 0)
    .map((heartbeat) => ({
      kind: 'ping',
      heartbeat,
      signal: 'success',
      exitStatus: null,
      output: '',
    }));
}
