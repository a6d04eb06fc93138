/**
 * Simulates tools that send events to intakes through any member, even a member that lags. Meanwhile, people close
 * alerts, and rename and remove the intakes by a reload and through the API. In the end, the tools close each alert once
 * a receiver knows that it fires.
 *
 * `IntakeLedger` checks each entry. Besides, a law is broken if:
 * - a request that was confirmed is not in the log;
 * - no receiver is notified of an open alert;
 * - the resolution of a notified alert is missing.
 */

import type { Command } from '../../../../src/commands/command.ts';
import type { Config, Route } from '../../../../src/commands/config/config.ts';
import { parentOfIntakeRoutes } from '../../../../src/commands/config/route-inheritance.ts';
import {
  INTAKE_LABEL,
  RANKED_SEVERITIES,
  type Intake,
  type IntakeEvent,
  type IntakeRequest,
} from '../../../../src/commands/input/intakes.ts';
import { fingerprint, labelsFrom } from '../../../../src/commands/labels.ts';
import { SeededRandom } from '../../../../src/io/base/lib/seeded-random.ts';
import type { AppliedEntry } from '../../../../src/io/base/ports/node.ts';
import {
  intakeWithKey,
  openAlertKey,
} from '../../../../src/projections/fold/state/config/intakes.ts';
import { DEFAULT_STATE_LIMITS } from '../../../../src/projections/fold/state/state-limits.ts';
import type { State } from '../../../../src/projections/fold/state/state.ts';
import { entries, get } from '../../../../src/projections/fold/state/store/table.ts';
import type { OpenAlert } from '../../../../src/projections/fold/state/tables/intakes.ts';
import { LawBroken } from '../checker.ts';
import type { SimulatedCluster } from '../cluster.ts';
import { change } from '../editors.ts';
import { nameOf } from '../receivers.ts';
import { IntakeLedger, markOf, type LedgerModules } from './intake-ledger.ts';

const PAUSE_MS_MAX = 700;
/** The tools stay busy for at least this long after the cluster has begun to know intakes, even beyond the faults. */
const BUSY_MS_MIN = 20_000;
/** The share of actions that edit an intake. */
const EDIT_SHARE = 0.08;
/** The `max_alerts` of some reloads. */
const FEW_ALERTS = 4;

/** The prefix of the names of all intakes, and so of their alerts. */
const TOOL = 'Tool';
/** An intake has its name followed by one of these letters. */
const SUFFIXES = ['A', 'B'];
const IDS = ['disk', 'cpu'];
/** The items of a list share their `intake_id`. The last two items also have equal labels. */
const ITEMS = [
  { id: 'item-1', host: 'a' },
  { id: 'item-2', host: 'b' },
  { id: 'item-3', host: 'b' },
];
const ACTIONS = [
  ...(['trigger', 'trigger', 'trigger', 'trigger', 'trigger', 'close', 'close'] as const),
  ...(['acknowledge', 'unacknowledge', 'update'] as const),
];

function intakeOf(name: string, keyHash: string, closeAfterMs: number): Intake {
  const defaults = { labels: [], mapping: null, severity: 'critical', maxOpen: 10_000 };
  return { name: TOOL + name, keyHash, closeAfterMs, ...defaults };
}

const IN_FILE = intakeOf('File', 'f1', 86_400_000);
const OF_API = intakeOf('Api', 'a1', 86_400_000);
/** An intake of the file whose alerts expire soon. It has no routes, so the tree decides. */
const BRIEF = intakeOf('Brief', 'b1', 5_000);

/** The brief intake gets few events, so that its alerts have time to expire. */
const TARGETS = [IN_FILE, IN_FILE, OF_API, OF_API, BRIEF];

interface IntakeSendersModules extends LedgerModules {
  readonly cluster: SimulatedCluster;
}

export class IntakeSenders {
  readonly #config: Config;
  readonly #modules: IntakeSendersModules;
  readonly #random: SeededRandom;
  readonly #ledger: IntakeLedger;
  /** The marks of the requests that were confirmed to their senders. */
  readonly #confirmed: string[] = [];
  /** The configuration of the last reload. */
  #file: Config;
  #requests = 0;
  /** The simulated time until which the tools are busy. Null until the cluster knows intakes. */
  #busyUntilMs: number | null = null;
  #isActing = false;

  constructor(config: Config, seed: number, modules: IntakeSendersModules) {
    this.#config = config;
    this.#file = config;
    this.#modules = modules;
    this.#random = new SeededRandom(seed ^ 0x17a4e);
    this.#ledger = new IntakeLedger(modules);
  }

  act(faultyMs: number): void {
    const { cluster } = this.#modules;
    this.#isActing = true;
    const node = this.#pick(cluster.living())?.process?.node;
    const commands = node === undefined ? [] : this.#commands(node.view().state, faultyMs);
    if (node !== undefined && commands.length > 0) {
      void node.propose(commands).then(({ ok }) => {
        for (const each of commands)
          if (ok && each.kind === 'intake') this.#confirmed.push(markOf(each));
      });
    }
    cluster.time.after(1 + this.#random.next() * PAUSE_MS_MAX, () => this.act(faultyMs));
  }

  #commands(state: State, faultyMs: number): readonly Command[] {
    if (state.config === null) return [];
    const { nowMs } = this.#modules.cluster.time;
    this.#busyUntilMs ??= Math.max(faultyMs, nowMs + BUSY_MS_MIN);
    if (nowMs > this.#busyUntilMs) return this.#closeNotified(state);
    const intake = intakeWithKey(state, this.#pick(TARGETS)?.keyHash ?? '');
    const choice = this.#random.next();
    if (intake === undefined || choice < EDIT_SHARE)
      return [this.#random.next() < 0.5 ? this.#reload() : this.#define(state)];
    return choice < 0.9 ? [this.#events(intake)] : this.#closeByHand(state, intake);
  }

  /** Returns a request with a list of items, or with an event that is sometimes sent twice. */
  #events({ closeAfterMs, name }: Intake): IntakeRequest {
    const eventOf = (action: IntakeEvent['action'], id: string, more = {}) => {
      const severity = this.#pick(RANKED_SEVERITIES) ?? '';
      const all = { alertname: name, intake: name, intake_id: id, severity, ...more };
      return { action, id, labels: action === 'trigger' ? labelsFrom(Object.entries(all)) : [] };
    };
    if (closeAfterMs === BRIEF.closeAfterMs || this.#random.next() < 0.7) {
      const event = eventOf(this.#pick(ACTIONS) ?? 'trigger', this.#pick(IDS) ?? '');
      return this.#request(name, this.#random.next() < 0.2 ? [event, event] : [event]);
    }
    const items = ITEMS.map(({ host, id }) => {
      const action = this.#random.next() < 0.6 ? 'trigger' : 'close';
      // Some closes are so old that they are about an earlier occurrence.
      const ageMs = action === 'close' && this.#random.next() < 0.4 ? 30_000 : 0;
      const senderAt = Math.floor(this.#modules.cluster.wallMs()) - ageMs;
      return { ...eventOf(action, id, { intake_id: 'list', host }), senderAt };
    });
    return this.#request(name, items);
  }

  #request(
    intake: string,
    sketches: readonly Pick<IntakeEvent, 'action' | 'id' | 'labels'>[],
  ): IntakeRequest {
    const user = `request-${++this.#requests}`;
    const rest = { annotations: ['summary', user], url: '', senderAt: 0, user };
    const events = sketches.map((sketch) => ({ ...rest, ...sketch }));
    return { kind: 'intake', intake, format: 'alertmanager', events };
  }

  #closeByHand(state: State, { keyHash, name }: Intake): readonly Command[] {
    const row = get(state.intakeAlerts, openAlertKey(name, this.#pick(IDS) ?? ''));
    if (row === undefined) return [];
    const closedBy = `${keyHash} ${row.id}`;
    return [{ kind: 'closePage', fingerprint: fingerprint(row.labels), closedBy }];
  }

  /** Returns the intake under one of its names. Sometimes returns nothing, so that the intake is removed. */
  #variantsOf(intake: Intake): readonly Intake[] {
    const name = intake.name + (this.#pick(SUFFIXES) ?? '');
    return this.#random.next() < 0.25 ? [] : [{ ...intake, name }];
  }

  #reload(): Command {
    const root = this.#config.route;
    const routed = this.#variantsOf(IN_FILE);
    const own = routed.map(({ name }): Route => ({
      ...root,
      ...parentOfIntakeRoutes(root),
      routes: [],
      matchers: [{ name: INTAKE_LABEL, op: '=', value: name }],
      isOfDefinition: true,
      intake: name,
    }));
    const route = { ...root, routes: [...own, ...root.routes] };
    const intakes = [...routed, ...this.#variantsOf(BRIEF)];
    const maxAlerts = this.#random.next() < 0.3 ? FEW_ALERTS : DEFAULT_STATE_LIMITS.maxAlerts;
    this.#file = { ...this.#config, route, ...(intakes.length > 0 && { intakes }) };
    return reloadOf(this.#file, maxAlerts);
  }

  #define(state: State): Command {
    const before = intakeWithKey(state, OF_API.keyHash)?.name;
    const [intake] = this.#variantsOf(OF_API);
    const lists = { matchers: [], muteIntervals: [], activeIntervals: [], labels: [] };
    const route = { ...lists, routes: [], continue: false };
    const changes = [
      ...(before === undefined || before === intake?.name
        ? []
        : [change(state, 'intakes', before, null)]),
      ...(intake === undefined
        ? []
        : [change(state, 'intakes', intake.name, { intakes: intake }, [route])]),
    ];
    return { kind: 'define', request: `intake-${++this.#requests}`, readWith: null, changes };
  }

  /** Lifts `max_alerts`, and closes each open alert that a receiver knows to be firing. */
  #closeNotified(state: State): readonly Command[] {
    if (state.config?.command.limits?.maxAlerts === FEW_ALERTS)
      return [reloadOf(this.#file, DEFAULT_STATE_LIMITS.maxAlerts)];
    const notified = this.#notified();
    return openAlertsOf(state)
      .filter(({ isDeferred, labels }) => !isDeferred && notified.has(nameOf(labels)))
      .map(({ id, intake }) => this.#request(intake, [{ action: 'close', id, labels: [] }]));
  }

  /** Returns the names of the alerts of intakes that the receiver of the root route was last told are firing. */
  #notified(): ReadonlySet<string> {
    const open = new Set<string>();
    for (const each of this.#modules.cluster.receivers.notifications) {
      if (!each.accepted || !each.integration.startsWith(`${this.#config.route.receiver}/`))
        continue;
      for (const alert of each.firing) if (alert.startsWith(TOOL)) open.add(alert);
      for (const alert of each.resolved) open.delete(alert);
    }
    return open;
  }

  #pick<Item>(items: readonly Item[]): Item | undefined {
    return items[Math.floor(this.#random.next() * items.length)];
  }

  /** Called once for each entry, when the first node folds it. */
  applied(entry: AppliedEntry, state: State | undefined): void {
    if (this.#isActing && state !== undefined) this.#ledger.applied(entry, state);
  }

  /** Returns the first law that does not hold yet, or null if all hold. */
  unsettled(): LawBroken | null {
    // A cluster of an earlier build never knows intakes if its schedule has no upgrade.
    if (this.#busyUntilMs === null) return null;
    const { cluster } = this.#modules;
    const lost = this.#confirmed.filter((mark) => !this.#ledger.logged.has(mark));
    if (lost.length > 0) return new LawBroken('a confirmed event is in the log', lost.join(' '));
    if (cluster.time.nowMs <= this.#busyUntilMs)
      return new LawBroken('an upgraded cluster takes events', 'the tools are still busy');
    const state = cluster.living()[0]?.process?.node.view().state;
    const open = (state === undefined ? [] : openAlertsOf(state)).map(
      ({ isDeferred, labels }) => `${nameOf(labels)}${isDeferred ? ' (deferred)' : ''}`,
    );
    if (open.length > 0) return new LawBroken('an open alert is notified', open.join(', '));
    const notified = [...this.#notified()];
    if (notified.length === 0) return null;
    return new LawBroken('the end of an alert is notified', notified.join(', '));
  }
}

function reloadOf(config: Config, maxAlerts: number): Command {
  const limits = { ...DEFAULT_STATE_LIMITS, maxAlerts };
  return { kind: 'config', origin: 'tocsin.yml', source: '', externalUrl: null, config, limits };
}

/** Returns the open alerts sorted by key, because the order of a table differs between members. */
function openAlertsOf({ intakeAlerts }: State): readonly OpenAlert[] {
  return [...entries(intakeAlerts)].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, row]) => row);
}
