/**
 * Runs one simulation: a cluster forms, works and suffers the faults of its schedule, and must then recover by itself.
 *
 * The same options give the same run and trace hash. A run ends early only if a law is broken, a node fails without a
 * reason, or the cluster does not recover. The problem is reported with the seed and the trace.
 */

import type { Config } from '../../../src/commands/config/config.ts';
import { SeededRandom } from '../../../src/io/base/lib/seeded-random.ts';
import type { Proposed } from '../../../src/io/base/ports/ingest.ts';
import type { AppliedEntry } from '../../../src/io/base/ports/node.ts';
import type { TransferReason } from '../../../src/io/base/ports/status.ts';
import { toLogEntry } from '../../../src/io/daemon/node/consensus/entries.ts';
import { BELIEF_MS } from '../../../src/io/daemon/node/time/log-clock.ts';
import type { Digest } from '../../../src/log/disk.ts';
import type { LogEntry } from '../../../src/log/entry.ts';
import type { LocalTimeIn } from '../../../src/projections/fold/alerting/muting/muting.ts';
import {
  REDUCERS_MAX,
  UnsupportedReducerVersion,
} from '../../../src/projections/fold/state/reducers.ts';
import type { Effect, Entry } from '../../../src/raft/types.ts';
import { buildAt, canRead, founderFor } from './builds.ts';
import { CalmWindowLaws } from './calm-windows.ts';
import { Checker, LawBroken } from './checker.ts';
import { Clients } from './clients.ts';
import { SimulatedCluster } from './cluster.ts';
import { countEffect, countMessage, countTraffic, isDiskFailure } from './conditions.ts';
import { Coverage } from './coverage.ts';
import { Editors } from './editors.ts';
import {
  expectNotified,
  expectSwitched,
  isRecovered,
  describeHosts,
  expectInvariants,
  stateChecksum,
  wrongLogTime,
} from './end-state.ts';
import { EscalationLaws } from './escalation-laws.ts';
import { Faults } from './faults.ts';
import { forgetSeriesNowAndThen } from './forgetters.ts';
import { keptOfFormerLog } from './former-log.ts';
import { Gray } from './gray.ts';
import { ROOMY_PERCENT, TIGHT_HEAP } from './heap.ts';
import { type Host, type Witness } from './host.ts';
import { Jobs, JOBS_SETTLE_MS } from './jobs.ts';
import { AlertLaws } from './life-cycle/alert-laws.ts';
import { IntakeSenders } from './life-cycle/intake-senders.ts';
import { Relabellers } from './life-cycle/relabellers.ts';
import { TroubledMembers, TROUBLES_SETTLE_MS } from './life-cycle/troubled-members.ts';
import { Listening } from './listening.ts';
import { PollerLaw } from './pollers.ts';
import { Pushers } from './pushers.ts';
import { Responders } from './responders.ts';
import { RulePollers } from './rule-pollers.ts';
import { ACTIONS, retentionOf, scheduleOf, type Action, type ActionKind } from './schedule.ts';
import { Senders } from './senders.ts';
import { expectTimely } from './timeliness.ts';

export interface SimulationOptions {
  readonly seed: number;
  readonly config: Config;
  /** Length of the phase with faults. */
  readonly faultyMs: number;
  readonly actionsPerTenSeconds: number;
  /** The longest pause between two client commands; the average is a fifth of it. Infinity means no clients. */
  readonly clientPauseMsMax: number;
  /** Whether people change definitions through the API. */
  readonly hasEditors?: boolean;
  /** Whether tools send events to intakes, while people close alerts and edit the intakes. */
  readonly hasIntakes?: boolean;
  /** Whether a client pushes its alerts to every member. */
  readonly hasPushers?: boolean;
  /** Whether people relabel and rename a check and a heartbeat while they fire. */
  readonly hasRelabellers?: boolean;
  /** The number of members at the beginning. */
  readonly members: number;
  /** Whether shards forward alerts to the cluster, and reloads change its own `shard` setting. */
  readonly hasSenders?: boolean;
  /** Whether senders feed the checks of `calm-windows.ts`, which then compares the members with a copying fold. */
  readonly hasCalmWindows?: boolean;
  /** Whether the members have troubles of their own, and report them. */
  readonly hasTroubles?: boolean;
  /** If set, only the actions at these indexes of the schedule are applied. */
  readonly only?: ReadonlySet<number>;
  /** The build that creates the cluster. By default, the seed chooses it. */
  readonly founder?: number;
  /** The kinds of actions to apply. The default is all kinds except the faults of receivers. */
  readonly kinds?: readonly ActionKind[];
}

export interface SimulationModules {
  readonly digest: Digest;
  readonly localTimeIn: LocalTimeIn;
  /** Called once for each committed entry, in the order of the log. */
  readonly onCommitted?: (entry: LogEntry) => void;
}

export interface SimulationResult {
  readonly seed: number;
  /** What went wrong, or null for a clean run. */
  readonly problem: string | null;
  readonly simulatedMs: number;
  /** The number of tasks that ran in virtual time. */
  readonly tasks: number;
  readonly traceHash: string;
  /** The last events, one line each. */
  readonly trace: readonly string[];
  readonly actions: readonly Action[];
  readonly coverage: Coverage;
  readonly acknowledged: number;
  readonly notifications: number;
}

/** The time that the cluster has after the faults to elect a leader, heal and catch up. */
const RECOVERED_WITHIN_MS = 120_000;
/** The time after recovery in which every notification must arrive, despite group waits and slow receivers. */
const NOTIFIED_WITHIN_MS = 20_000;
const TRACE_LINES = 120;
/** How often the run checks whether the cluster has recovered; no law depends on it. */
const LOOK_EVERY_MS = 50;

/** A string that occurs in every message with which a build refuses the data of a later build. */
const TOO_NEW = 'newer tocsin';
/** The start of the message that a member logs when peers know a later log position than its disk has. */
const ROLLED_BACK = 'data folder is older than';

export async function simulate(
  options: SimulationOptions,
  modules: SimulationModules,
): Promise<SimulationResult> {
  return new Simulation(options, modules).run();
}

class Simulation implements Witness {
  readonly #options: SimulationOptions;
  readonly #modules: SimulationModules;
  readonly #cluster: SimulatedCluster;
  readonly #checker: Checker;
  readonly #coverage = new Coverage();
  readonly #faults: Faults;
  readonly #listening: Listening;
  readonly #gray: Gray;
  readonly #jobs: Jobs;
  readonly #editors: Editors;
  readonly #pushers: Pushers;
  readonly #pollers: PollerLaw;
  readonly #rules: RulePollers;
  readonly #escalations: EscalationLaws;
  readonly #senders: Senders;
  readonly #alerts: AlertLaws;
  readonly #relabellers: Relabellers;
  readonly #intakes: IntakeSenders;
  readonly #calmWindows: CalmWindowLaws | null;
  readonly #troubles: TroubledMembers | null;
  /** The newest entry that any node has folded. */
  #foldedIndex = 0;
  #committedIndex = 0;
  readonly #actions: readonly Action[];
  readonly #trace: string[] = [];
  /** For each alert name, the time at which its client got the acknowledgement. */
  readonly #answeredAtMs = new Map<string, number>();
  #hash = 0;
  #problem: string | null = null;
  /** The newest reducer version of any node. */
  #foldVersion: number;

  constructor(options: SimulationOptions, modules: SimulationModules) {
    const { config, seed } = options;
    this.#options = options;
    this.#modules = modules;
    this.#checker = new Checker(modules);
    const { founder = founderFor(new SeededRandom(seed ^ 0xf0d).next()) } = options;
    this.#foldVersion = buildAt(founder).reducersMax;
    this.#listening = new Listening();
    this.#cluster = new SimulatedCluster(
      { seed, config, snapshotEntries: 60, founder, heap: TIGHT_HEAP, ...retentionOf(seed) },
      { ...modules, witness: this },
    );
    this.#gray = new Gray(this.#cluster);
    const world = {
      cluster: this.#cluster,
      listening: this.#listening,
      count: this.#coverage.count,
      guard: (check: () => void) => this.#guard(check),
    };
    this.#alerts = new AlertLaws(world);
    this.#relabellers = new Relabellers(config, seed, world);
    this.#intakes = new IntakeSenders(config, seed, world);
    this.#jobs = new Jobs(config.heartbeats ?? [], seed, world);
    this.#editors = new Editors(config, seed, world);
    this.#pushers = new Pushers(config, seed, world);
    this.#rules = new RulePollers(config, seed, world);
    this.#escalations = new EscalationLaws(config, world, modules.localTimeIn);
    this.#pollers = new PollerLaw(this.#cluster, world.count);
    this.#senders = new Senders(config, seed, world);
    this.#calmWindows = options.hasCalmWindows === true ? new CalmWindowLaws(seed, world) : null;
    this.#troubles = options.hasTroubles
      ? new TroubledMembers(seed, options.faultyMs, world)
      : null;
    const drawn = scheduleOf({
      seed,
      lengthMs: options.faultyMs,
      perTenSeconds: options.actionsPerTenSeconds,
    });
    const { kinds = ACTIONS, only } = options;
    this.#actions = drawn.filter(({ kind }, i) => (only?.has(i) ?? true) && kinds.includes(kind));
    this.#faults = new Faults({
      cluster: this.#cluster,
      note: (line) => this.#note(line),
      coverage: this.#coverage,
    });
  }

  async run(): Promise<SimulationResult> {
    try {
      await this.#live();
    } catch (error) {
      this.#break(error as Error);
    }
    const { count } = this.#coverage;
    count('ended with the newest reducers', Number(this.#foldVersion === REDUCERS_MAX));
    countTraffic(this.#cluster, count);
    return {
      seed: this.#options.seed,
      problem: this.#problem,
      simulatedMs: this.#cluster.time.nowMs,
      tasks: this.#cluster.time.tasksRun,
      traceHash: (this.#hash >>> 0).toString(16).padStart(8, '0'),
      trace: this.#trace,
      actions: this.#actions,
      coverage: this.#coverage,
      acknowledged: this.#checker.acknowledged.length,
      notifications: this.#cluster.receivers.notifications.length,
    };
  }

  async #live(): Promise<void> {
    const { time } = this.#cluster;
    for (let i = 1; i <= this.#options.members; i++) this.#cluster.addHost(`n${i}`, i === 1);
    for (const action of this.#actions) time.after(action.atMs, () => this.#faults.strike(action));
    this.#keepRunning();
    const { clientPauseMsMax, config, faultyMs, seed } = this.#options;
    const clients = new Clients(seed, {
      cluster: this.#cluster,
      count: this.#coverage.count,
      onAnswer: (name, result) => this.#onAnswer(name, result),
    });
    if (clientPauseMsMax < Infinity) clients.work(clientPauseMsMax);
    if (this.#options.hasSenders === true) this.#senders.start(faultyMs);
    this.#calmWindows?.start();
    this.#jobs.start(faultyMs);
    this.#rules.start(faultyMs);
    if (this.#options.hasEditors === true) {
      this.#editors.act(faultyMs);
      forgetSeriesNowAndThen(this.#cluster, this.#options.seed, faultyMs);
    }
    if (this.#options.hasRelabellers === true) this.#relabellers.act(faultyMs);
    if (this.#options.hasIntakes === true) this.#intakes.act(faultyMs);
    if (this.#options.hasPushers === true) this.#pushers.push();
    new Responders(config, seed, this.#cluster).start(faultyMs);
    await this.#pass(faultyMs);
    this.#faults.end();
    this.#note('the faults end');
    await this.#expectRecovery();
  }

  /** Lets up to `ms` pass, checking the laws after every task. Returns true if `isOver` ended the wait. */
  async #pass(ms: number, isOver = (): boolean => false): Promise<boolean> {
    const { receivers, time } = this.#cluster;
    const until = time.nowMs + ms;
    let lookAtMs = 0;
    const isDone = await time.runWhile(until, () => {
      this.#listening.look(this.#cluster.wallMs(), this.#cluster.isListening());
      this.#guard(() => this.#checker.notifications(receivers.notifications));
      this.#guard(() => this.#checker.readiness());
      if (this.#problem !== null) return true;
      if (time.nowMs < lookAtMs) return false;
      lookAtMs = time.nowMs + LOOK_EVERY_MS;
      this.#guard(() => this.#gray.look());
      this.#guard(() => this.#pollers.look());
      return this.#problem !== null || isOver();
    });
    return isDone && this.#problem === null;
  }

  /** Repeatedly starts a process on each host that has none, as a supervisor does. */
  #keepRunning(): void {
    this.#faults.switchOff();
    this.#faults.upgradeRest();
    for (const host of this.#cluster.hosts.values()) this.#faults.revive(host);
    this.#cluster.time.after(250, () => this.#keepRunning());
  }

  #onAnswer(name: string, result: Proposed): void {
    if (result.ok) this.#answeredAtMs.set(name, this.#cluster.time.nowMs);
    this.#coverage.count(result.ok ? 'command acknowledged' : `answered ${result.code}`);
    this.#guard(() => this.#checker.answered(name, result));
  }

  // -------------------------------------------------------------------------------------------
  // After the faults

  async #expectRecovery(): Promise<void> {
    const hasRecovered = await this.#pass(RECOVERED_WITHIN_MS, () => isRecovered(this.#cluster));
    if (this.#problem !== null) return;
    if (!hasRecovered)
      throw new LawBroken(
        'the cluster becomes whole',
        describeHosts(this.#cluster, RECOVERED_WITHIN_MS),
      );
    const from = this.#cluster.time.nowMs;
    await this.#pass(5_000);
    const until = this.#cluster.time.nowMs;
    await this.#pass(NOTIFIED_WITHIN_MS);
    if (this.#problem !== null) return;
    expectNotified(this.#cluster, this.#answeredAtMs, { from, until });
    const lost = this.#checker.lost();
    if (lost.length > 0) throw new LawBroken('nothing acknowledged is lost', lost.join(' '));
    for (const host of this.#cluster.living()) {
      const entries = await keptOfFormerLog(host, this.#modules.digest);
      this.#coverage.count('entries of a former log kept', entries.length);
      this.#checker.keptOfFormerLog(host, entries);
    }
    expectSwitched(this.#cluster);
    this.#pollers.expectAllListed();
    // The tight heap admits one alert in 20 seconds, and the tools may have left any number of deferred alerts.
    if (this.#options.hasIntakes === true)
      for (const host of this.#cluster.living()) host.heapPercent = ROOMY_PERCENT;
    const actors = [this.#rules, this.#editors, this.#senders, this.#relabellers, this.#intakes];
    const others = (): LawBroken | null =>
      actors.reduce<LawBroken | null>((broken, each) => broken ?? each.unsettled(), null);
    const isSettled = (): boolean => (this.#jobs.unsettled() ?? others()) === null;
    if (!isSettled()) await this.#pass(JOBS_SETTLE_MS, isSettled);
    const unsettled = this.#jobs.unsettled(true) ?? others();
    if (unsettled !== null) throw unsettled;
    await this.#expectTroubles();
    await this.#expectLogTime();
    this.#escalations.expectOnTime(this.#cluster.living()[0]?.process?.node.view().state);
    await this.#compareStates();
  }

  async #expectTroubles(): Promise<void> {
    const unsettled = (): LawBroken | null => this.#troubles?.unsettled() ?? null;
    if (unsettled() !== null) await this.#pass(TROUBLES_SETTLE_MS, () => unsettled() === null);
    const broken = unsettled();
    if (broken !== null) throw broken;
  }

  /** Checks log time. A leader that was elected while clocks differed needs some time to believe the right clock. */
  async #expectLogTime(): Promise<void> {
    const isRight = (): boolean => wrongLogTime(this.#cluster) === null;
    if (!isRight()) await this.#pass(BELIEF_MS, isRight);
    const wrong = wrongLogTime(this.#cluster);
    if (wrong !== null) throw new LawBroken('log time keeps to the time of the world', wrong);
  }

  /** Checks that the states of all members are equal at the same index, page for page. */
  async #compareStates(): Promise<void> {
    const isLevel = await this.#pass(10_000, () => {
      const views = this.#cluster
        .living()
        .map(({ name, process }) => ({ name, view: process?.node.view() }));
      const first = views[0]?.view;
      if (first === undefined || views.some(({ view }) => view?.index !== first.index))
        return false;
      expectInvariants(first.state);
      const sums = views.map(({ view }) => view && stateChecksum(view.state, this.#modules.digest));
      if (new Set(sums).size === 1) return true;
      const facts = views.map(({ name }, i) => `${name} ${sums[i]}`).join(', ');
      throw new LawBroken('equal logs give equal states', `${first.index}: ${facts}`);
    });
    if (!isLevel && this.#problem === null)
      throw new LawBroken('members catch up', describeHosts(this.#cluster, RECOVERED_WITHIN_MS));
  }

  // -------------------------------------------------------------------------------------------
  // Actions of processes

  started(host: Host): void {
    this.#note(`${host.name} started (${host.nodeId}, start ${host.starts})`);
    this.#checker.started(host);
    this.#troubles?.started(host);
    if (new Set(this.#cluster.living().map(({ build }) => build)).size > 1) {
      this.#coverage.count('members of two builds');
    }
  }

  effect(host: Host, effect: Effect): void {
    this.#mix(`${host.name}${effect.type}`);
    countEffect(effect, this.#coverage.count);
    if (effect.type === 'roleChanged') {
      this.#note(`${host.name} ${effect.role} term ${effect.term} leader ${effect.leader}`);
    }
    if (effect.type === 'configChanged') {
      const { voters, votersOutgoing, learners } = effect.confState;
      this.#note(
        `${host.name} config ${effect.index}: ${voters.join(' ')} | ${votersOutgoing.join(' ')} | ${learners.join(' ')}`,
      );
    }
    this.#checker.effect(host, effect);
    if (effect.type === 'apply') this.#noteCommitted(effect.entries);
  }

  #noteCommitted(entries: readonly Entry[]): void {
    for (const entry of entries) {
      if (entry.index !== this.#committedIndex + 1) continue;
      this.#committedIndex = entry.index;
      this.#calmWindows?.committed(toLogEntry(entry));
      this.#modules.onCommitted?.(toLogEntry(entry));
    }
  }

  applied(host: Host, entry: AppliedEntry): void {
    const { index, batch, transitions } = entry;
    for (const transition of transitions) {
      if (transition.kind === 'firing' && transition.check !== null)
        this.#coverage.count(`${transition.check} fired`);
      // No simulated receiver rejects a notification permanently, but an accepted SMS may be lost.
      if (
        transition.kind !== 'notification' ||
        transition.row.status !== 'rejected' ||
        transition.wasAccepted
      )
        continue;
      this.#break(new LawBroken('no trouble of a receiver ends what it is owed', transition.id));
    }
    this.#mix(`${host.name}${index}:${batch.at}:${batch.commands.length}`);
    this.#checker.applied(host, entry);
    if (index > this.#foldedIndex) {
      this.#foldedIndex = index;
      this.#listening.applied(entry, this.#cluster.wallMs(), host.process?.node.view().state);
      this.#jobs.applied(entry);
      const actors = [this.#senders, this.#rules, this.#editors, this.#pushers, this.#intakes];
      for (const each of [...actors, this.#escalations, this.#alerts])
        each.applied(entry, host.process?.node.view().state);
      this.#troubles?.applied(entry, host.process?.node.view().state);
      expectTimely(host, batch, this.#coverage.count);
    }
    this.#watchFold(host);
    const unknown = batch.commands.find((command) => !canRead(host.build, command));
    if (unknown === undefined) return;
    throw new LawBroken('a build reads what is in the log', `${host.name} met ${unknown.kind}`);
  }

  transferring(host: Host, reason: TransferReason): void {
    this.#coverage.count(`leader found unfit: ${reason}`);
    this.#note(`${host.name} transfers leadership: ${reason}`);
    this.#guard(() => this.#gray.transferring(host));
  }

  #watchFold(host: Host): void {
    const version = host.process?.node.view().state.reducers.version ?? 1;
    const folds = `${host.name} folds by version ${version}`;
    if (version > buildAt(host.build).reducersMax) {
      throw new LawBroken('a build folds by rules that it has', folds);
    }
    if (version <= this.#foldVersion) return;
    this.#foldVersion = version;
    this.#coverage.count('reducers switched');
    this.#note(folds);
  }

  logged(host: Host, level: 'info' | 'warn' | 'error', message: string): void {
    if (level !== 'info') this.#note(`${host.name} ${level}: ${message}`);
    countMessage(message, this.#coverage.count);
    if (message === 'old log segments deleted') this.#countLacking(host);
    if (message.includes(TOO_NEW)) this.#tooOld(host, message);
    if (message.startsWith(ROLLED_BACK) && !host.wasPutBack) this.#falseRollback(host, message);
  }

  /** Counts the running members that lack entries which `host` has just dropped. */
  #countLacking(host: Host): void {
    const firstIndex = host.process?.log.firstIndex ?? 1;
    const ends = this.#cluster.living().map(({ process }) => process?.log.lastIndex ?? Infinity);
    const lacking = ends.filter((lastIndex) => lastIndex + 1 < firstIndex);
    this.#coverage.count('history dropped that a member lacks', lacking.length);
  }

  failed(host: Host, error: Error): void {
    this.#note(`${host.name} gave up: ${error.message}`);
    if (error instanceof UnsupportedReducerVersion) this.#tooOld(host, error.message);
    if (isDiskFailure(error)) {
      this.#coverage.count('node stopped by its disk');
    } else {
      this.#break(error);
    }
  }

  refused(host: Host, error: Error): void {
    this.#break(new LawBroken('a node starts on what it left', `${host.name}: ${error.message}`));
  }

  #tooOld({ name }: Host, message: string): void {
    this.#break(new LawBroken('no build is too old for what it meets', `${name}: ${message}`));
  }

  #falseRollback({ name }: Host, message: string): void {
    this.#break(new LawBroken('only what was put back is taken for old', `${name}: ${message}`));
  }

  #guard(check: () => void): void {
    try {
      check();
    } catch (error) {
      this.#break(error as Error);
    }
  }

  #break(error: Error): void {
    this.#problem ??= error instanceof LawBroken ? error.message : (error.stack ?? error.message);
  }

  #note(line: string): void {
    const { nowMs } = this.#cluster.time;
    this.#mix(line);
    this.#trace.push(`${(nowMs / 1_000).toFixed(3).padStart(8)} ${line}`);
    if (this.#trace.length > 2 * TRACE_LINES) this.#trace.splice(0, TRACE_LINES);
  }

  #mix(text: string): void {
    let hash = this.#hash ^ Math.floor(this.#cluster.time.nowMs * 1_000);
    for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
    this.#hash = hash;
  }
}
