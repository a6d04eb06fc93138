/**
 * The node connects Raft, the log and the projections, and is the interface that the adapters use. A command goes
 * through these stages: propose → persist and replicate → commit → fold → decide.
 *
 * Guarantees:
 * - A proposal is answered only after its entry is durable on a majority and folded on this node. The exception is a
 *   refresh of pushed alerts whose loss could do no harm: see proposals/remembered-ends.ts.
 * - Only committed entries are folded.
 * - Only the leader makes decisions.
 *
 * The node depends only on ports and the pure folders, so the simulator runs this same code with a virtual clock, disk
 * and network. This file starts, ticks and stops the node. create-parts.ts creates its parts.
 */

import { lagText } from '#base/lib/text/lag-text.ts';
import type { PagingCopy } from '#base/ports/alone.ts';
import type { OnReadingsLost, Proposed, WaitRule } from '#base/ports/ingest.ts';
import type { JournalPeers } from '#base/ports/journal-copies.ts';
import type {
  JoinAnswer,
  JoinRequest,
  MembershipAnswer,
  MembershipChange,
} from '#base/ports/membership.ts';
import type { AppliedListener, LogTime, NodeHandle, KeptView, View } from '#base/ports/node.ts';
import type { OlderLogPeers } from '#base/ports/older-log.ts';
import type { NodeStatus } from '#base/ports/status.ts';
import type { FrameProblem, PeerReceiver } from '#base/ports/transport.ts';
import type { Trouble } from '#base/ports/troubles.ts';
import type { Actor } from '#commands/actor.ts';
import type { Admin } from '#commands/cluster/admin.ts';
import { clockDetail } from '#commands/cluster/clock-records.ts';
import type { Command } from '#commands/command.ts';
import type { Observe } from '#commands/input/observe.ts';
import { isShadowCluster, joinProblem } from '#log/cluster-id.ts';
import { isLaterEpoch } from '#log/epoch.ts';
import type { NodeId, RaftStatus } from '#raft/types.ts';
import { hasPending } from '#state/time/gaps.ts';
import { waitTestOf } from '#views/conditions/waiting-readings.ts';
import { NOT_STORED } from './alone/lone-pager.ts';
import { memberStatuses } from './cluster/member-status.ts';
import { ELECTION_TICKS, HEARTBEAT_TICKS } from './consensus/raft-driver.ts';
import { createParts } from './create-parts.ts';
import type { NodeModules, NodeOptions } from './options.ts';
import type { NodeParts } from './parts.ts';
import { recordAdmin } from './proposals/admin-records.ts';
import type { StartPoint } from './storage/restore.ts';
import { Ticker } from './ticker.ts';

/** How long a shutdown waits for notifications that are being sent, and for pending writes. */
const DRAIN_MS = 3_000;

/**
 * Parts without urgent work are called once in this many ticks. After the process has slept, little of its code is in
 * the CPU cache, so calling a part costs more than the part's work.
 */
const DUTY_TICKS = 5;
/**
 * How many ticks an idle single node processes in one wakeup. This must be shorter than the shortest gap that the log
 * records.
 */
const TICKS_ALONE = 5;

export class Node implements NodeHandle, PeerReceiver {
  readonly #options: NodeOptions;
  readonly #modules: NodeModules;
  readonly #id: NodeId;
  readonly #parts: NodeParts;
  readonly #startedAt: number;

  readonly #ticker: Ticker;
  #ticks = 0;
  #tickedAtMs: number;
  #phase: 'running' | 'stopping' | 'stopped' | 'failed' = 'running';
  #stopped: Promise<void> | null = null;

  constructor(
    options: NodeOptions,
    modules: NodeModules,
    start: StartPoint,
    snapshot: { readonly index: number; readonly root: string },
  ) {
    const { clock, log, transport } = modules;
    this.#options = options;
    this.#modules = modules;
    this.#id = log.identity.nodeId;
    this.#tickedAtMs = clock.monotonicMs();
    this.#startedAt = clock.now();

    this.#parts = createParts({
      options,
      modules,
      start,
      snapshot,
      lifecycle: {
        refusal: () => this.#refusal(),
        tick: () => this.#ticks,
        isRunning: () => this.#phase === 'running',
        isHalted: () => this.#phase === 'failed' || this.#phase === 'stopped',
        fail: (error) => this.#fail(error),
      },
    });
    this.#ticker = new Ticker(options.tickMs, {
      clock,
      random: modules.random,
      tick: (lateMs) => this.#tick(lateMs),
      ticksTogether: () => this.#ticksTogether(),
    });
    for (const { nodeId: node, address } of start.hints) this.hint(node, address);
    transport.attach(this);
  }

  /** Starts ticking. Returns at once, without waiting for a leader. */
  start(): void {
    this.#parts.membership.refreshPeers();
    this.#parts.housekeeping.start();
    // Do not become a candidate until the other members have reported what they know of this node's log. See
    // rollback-check.ts.
    if (this.#parts.cluster.isCluster()) this.#parts.raft.step({ type: 'stalled' });
    this.#ticker.start();
  }

  /** Resolves when this node first leads and has folded everything committed before its term. */
  whenLeading(): Promise<void> {
    return this.#parts.leadership.whenLeading();
  }

  /**
   * Stops the node. It writes the remembered ends, waits briefly for notifications in progress, transfers leadership,
   * gives up its vote if the other members need that, stops accepting input, and takes a last snapshot. The caller that
   * opened the log and the snapshot store must close them. Safe to call twice.
   */
  stop(): Promise<void> {
    return (this.#stopped ??= this.#stop());
  }

  async #stop(): Promise<void> {
    if (this.#phase === 'failed') return;
    const recordsWritten = this.#parts.lonePager.stop();
    this.#parts.rememberedEnds.stop();
    this.#parts.departures.announce();
    this.#parts.decider.stop();
    // Wait for attempts that are still being appended, and send them. Otherwise their outcome would be unknown.
    await this.#waitUntilIdle();
    await this.#parts.dispatcher.drain(DRAIN_MS);
    await this.#parts.departures.leave();
    this.#recordStop();
    if (!this.#hasFailed()) this.#phase = 'stopping';
    await this.#waitUntilIdle();
    this.#ticker.stop();
    this.#parts.forwarder.pause();
    this.#parts.statusPoller.pause();
    if (!this.#hasFailed()) {
      this.#parts.proposer.fail(new Error('this node has stopped'));
      await this.#parts.housekeeping.stop();
    }
    // The log is closed next, so nothing may write to it from here on, even if this node wins an election.
    if (!this.#hasFailed()) this.#phase = 'stopped';
    await this.#parts.raft.persisted();
    await recordsWritten;
  }

  // -------------------------------------------------------------------------------------------
  // The interface for adapters

  seriesId(name: string): number {
    return this.#parts.waitingNames.seriesId(name);
  }

  seriesGeneration(): number {
    return this.#parts.machine.seriesGeneration();
  }

  propose(commands: readonly Command[]): Promise<Proposed> {
    return this.#parts.lonePager.propose(commands, () => this.#parts.admission.admit(commands));
  }

  overhear(command: Command): Promise<boolean> {
    return this.#parts.lonePager.overhear(command);
  }

  pagingCopy(): PagingCopy | null {
    return this.#parts.lonePager.pagingCopy();
  }

  offer(readings: Observe, lost: OnReadingsLost): boolean {
    const refusal = this.#parts.lonePager.takesReadings(readings) ? NOT_STORED : this.#refusal();
    if (refusal === null) return this.#parts.admission.admitReadings(readings, lost);
    lost({ code: refusal.code, count: readings.ids.length, sample: refusal.message });
    return false;
  }

  waitRule(): WaitRule | null {
    if (!this.ready()) return null;
    const { cluster, machine, proposer } = this.#parts;
    const index = machine.appliedIndex;
    const isCurrent = proposer.isIdle && this.#modules.log.lastIndex <= index;
    const mayWait = waitTestOf(machine, this.time().at);
    return { index, isCurrent, isCluster: cluster.isCluster(), mayWait };
  }

  shed(count: number): string | null {
    return this.#parts.admission.shed(count)?.message ?? null;
  }

  view(): View {
    return this.#parts.machine.view();
  }

  keptView(): KeptView {
    return this.#parts.machine.keptView();
  }

  linearizableRead(): Promise<Extract<Proposed, { readonly ok: false }> | null> {
    return this.#parts.linearizableReads.read();
  }

  ready(): boolean {
    return this.#parts.leadership.isReady();
  }

  unreadiness(): string | null {
    const trouble = this.#parts.isolation.trouble();
    const obstacle = trouble?.kind === 'removed' ? trouble : this.#parts.floor.trouble();
    if (obstacle !== null) return `${obstacle.problem} ${obstacle.remedy}`;
    return this.#parts.readiness.problem(() => lagText(this.status()));
  }

  troubles(): readonly Trouble[] {
    const trouble = this.#parts.isolation.trouble();
    const ofDisk = this.#parts.housekeeping.reserve.troubles(this.#options.name);
    return trouble === null ? ofDisk : [trouble, ...ofDisk];
  }

  isServing(): boolean {
    return this.#parts.leadership.isServing();
  }

  status(): NodeStatus {
    const { log } = this.#modules;
    const { nodeId, clusterId } = log.identity;
    const { commitIndex } = this.#parts.raft.status();
    const { leader } = this.#parts.leadership;
    const { newest } = this.#parts.latestSnapshot;
    return {
      name: this.#options.name,
      nodeId,
      clusterId,
      shadow: isShadowCluster(clusterId),
      role: this.#parts.leadership.role,
      term: this.#parts.leadership.term,
      leader: leader === null ? null : this.#parts.cluster.nameOf(leader),
      firstIndex: log.firstIndex,
      lastIndex: log.lastIndex,
      commitIndex,
      appliedIndex: this.#parts.machine.appliedIndex,
      snapshotIndex: newest.index,
      snapshotRoot: newest.root,
      startedAt: this.#startedAt,
      logBytes: log.segments().reduce((sum, { bytes }) => sum + bytes, 0),
      upgrade: this.#parts.upgrade.status(),
      failedAnnouncements: this.#parts.senderAnnouncer.failures(),
      members: memberStatuses(this.#parts.raft.status(), this.#parts.machine.state, {
        nodeId,
        name: this.#options.name,
        ...this.#options.addresses(),
        isRemoved: this.#parts.isolation.trouble()?.kind === 'removed',
        contactOf: (node) => this.#parts.health.shownContactOf(node),
        absenceOf: (node) => this.#parts.silent.absenceOf(node),
        clockOffsetMs: (node) => this.#parts.peers.clockOffsetMs(node),
        fitness: { ...this.#parts.fitness.own(), ageMs: 0 },
        hasAccounts: (node) =>
          node === nodeId
            ? this.#options.hasAccounts === true
            : this.#parts.fitness.hasAccounts(node),
        fitnessOf: (node) => this.#parts.fitness.reportOf(node),
      }),
    };
  }

  raftStatus(): RaftStatus {
    return this.#parts.raft.status();
  }

  journalPeers(): JournalPeers & OlderLogPeers {
    return this.#parts.journalFrames;
  }

  onApplied(listener: AppliedListener): () => void {
    return this.#parts.machine.onApplied(listener);
  }

  time(): LogTime {
    return this.#parts.logTime.time(this.#parts.machine.appliedAt);
  }

  record(request: Omit<Admin, 'kind'>): void {
    void recordAdmin(request, {
      logger: this.#modules.logger,
      propose: (commands) => this.#parts.proposer.propose(commands),
    });
  }

  acceptClock(actor?: Actor): number {
    const offsetMs = this.#parts.logTime.clock.accept();
    this.#modules.logger.warn('clock accepted by an operator', { offsetMs });
    const detail = clockDetail(this.#options.name, offsetMs);
    // The new clock applies without waiting for the audit record, because a node that cannot reach a leader must be
    // able to accept a clock too.
    this.record({ action: 'acceptClock', subject: this.#id, detail, actor });
    return offsetMs;
  }

  changeMembership(request: MembershipChange): Promise<MembershipAnswer> {
    return this.#parts.membership.ask(request);
  }

  finalizeUpgrade(actor?: Actor): Promise<MembershipAnswer> {
    return this.#parts.upgrade.finalize(actor);
  }

  /** Records a member's address, as learned from a join request or another source. */
  hint(node: NodeId, address: string): void {
    this.#parts.membership.hint(node, address);
  }

  // -------------------------------------------------------------------------------------------
  // Frames of peers

  onFrame(from: NodeId, data: Uint8Array, incarnation: number): FrameProblem | null {
    if (this.#phase === 'failed') return null;
    // Process the due ticks before the frame. Otherwise they would shorten the election timeout that a heartbeat
    // restarts.
    this.#ticker.awake();
    return this.#parts.incoming.onFrame(from, data, incarnation);
  }

  onUnreachable(to: NodeId): void {
    this.#parts.raft.step({ type: 'unreachable', to });
    this.#ticker.hurry();
  }

  onOutdated(by: NodeId): void {
    this.#parts.rollbackCheck.outdated(by);
  }

  onRefused(message: string): void {
    this.#parts.isolation.onRefused(message);
  }

  refusalFor(node: NodeId): string | null {
    return this.#parts.membership.refusalFor(node);
  }

  async onJoin({ clusterId: theirs, ...candidate }: JoinRequest): Promise<JoinAnswer> {
    const { clusterId } = this.#modules.log.identity;
    const problem = joinProblem(candidate.name, theirs, clusterId);
    if (problem !== null) {
      const code = isLaterEpoch(clusterId, theirs) ? 'superseded' : 'refused';
      return { ok: false, code, message: problem };
    }
    this.hint(candidate.nodeId, candidate.peerAddress);
    const answer = await this.#parts.membership.ask({ op: 'join', ...candidate });
    if (answer.code === 'ok') return { ok: true, clusterId };
    const code = answer.code === 'refused' ? 'refused' : 'retry';
    return { ok: false, code, message: answer.message };
  }

  // -------------------------------------------------------------------------------------------
  // Start, ticks and stop

  #refusal(): Extract<Proposed, { ok: false }> | null {
    switch (this.#phase) {
      case 'running':
        return null;
      case 'stopping':
      case 'stopped':
        return { ok: false, code: 'stopping', message: 'this node is stopping' };
      case 'failed':
        return { ok: false, code: 'failed', message: 'the disk of this node has failed' };
    }
  }

  /**
   * A node without other members appends a last entry. Its next start counts the time since that entry as an outage,
   * which would otherwise include all the quiet hours before the stop.
   */
  #recordStop(): void {
    const { cluster, leadership, logTime, machine, proposer } = this.#parts;
    if (cluster.isCluster() || !leadership.isServing()) return;
    if (logTime.clock.now() > machine.appliedAt) void proposer.proposeOwn([{ kind: 'clock' }]);
  }

  /** Resolves when every proposal is applied or refused and the remembered ends are written, or after {@link DRAIN_MS}. */
  async #waitUntilIdle(): Promise<void> {
    const { clock } = this.#modules;
    const until = clock.monotonicMs() + DRAIN_MS;
    while (!this.#parts.proposer.isIdle || !this.#parts.rememberedEnds.isIdle) {
      if (this.#hasFailed() || clock.monotonicMs() > until) return;
      await new Promise<void>((resolve) => clock.after(5, resolve));
    }
  }

  #tick(lateMs: number): void {
    this.#modules.observer.ticked?.(lateMs);
    const nowMs = this.#modules.clock.monotonicMs();
    const wasStalled = nowMs - this.#tickedAtMs > ELECTION_TICKS * this.#options.tickMs;
    this.#tickedAtMs = nowMs;
    this.#ticks++;
    this.#parts.logTime.tick(this.#parts.leadership.isLeading(), this.#ticks);
    // After a long stall another member may lead, so the messages that this node would send as leader are stale.
    if (wasStalled && this.#parts.leadership.isLeader()) {
      this.#parts.raft.step({ type: 'stalled' });
      this.#parts.raft.step({ type: 'recovered' });
    }
    this.#parts.rollbackCheck.tick();
    this.#parts.raft.step({ type: 'tick' });
    if (this.#hasFailed()) return;
    this.#parts.readIndex.askIfUnknown();
    this.#parts.lonePager.tick();
    this.#parts.rememberedEnds.tick();
    this.#parts.proposer.tick();
    this.#parts.fitness.tick(lateMs);
    this.#parts.health.tick();
    this.#parts.departures.tick();
    this.#parts.readiness.tick();
    if (this.#phase === 'running') this.#parts.upgrade.tick();
    this.#parts.budget.tick();
    this.#parts.announcement.tick();
    if (this.#parts.leadership.isLeading()) this.#parts.decider.tick();
    if (this.#parts.leadership.isLeading()) this.#parts.forwarder.tick();
    else this.#parts.forwarder.pause();
    if (this.#parts.leadership.isLeading()) this.#parts.statusPoller.tick();
    else this.#parts.statusPoller.pause();
    this.#parts.senderAnnouncer.tick(this.#parts.leadership.isServing());
    if (this.#parts.leadership.isServing()) this.#parts.alertCapacity.tick();
    if (this.#parts.leadership.isServing()) this.#parts.pollers.tick();
    const isDuty = this.#ticks % DUTY_TICKS === 0;
    if (isDuty) this.#runDuties();
    if (isDuty || this.#parts.seriesExpiry.isScanning) this.#parts.seriesExpiry.tick();
  }

  /**
   * Returns how many ticks the next wakeup may process together. That is more than one only if nothing waits for the
   * next tick.
   */
  #ticksTogether(): number {
    const { cluster, fitness, machine, proposer, raft, rollbackCheck, seriesExpiry } = this.#parts;
    const isBusy = !proposer.isIdle || fitness.isAsking || seriesExpiry.isScanning;
    if (isBusy || !rollbackCheck.isOver) return 1;
    const { electionElapsed, leader, role, transferTarget } = raft.status();
    if (leader === null || transferTarget !== null) return 1;
    if (role === 'leader') {
      // Tick singly while a breach is pending. If the process is suspended, `for` is extended by the gap, and the
      // length of the gap is only as precise as the time between wakeups.
      if (hasPending(machine.state.breaches)) return 1;
      return cluster.isCluster() ? HEARTBEAT_TICKS : TICKS_ALONE;
    }
    // A follower sleeps one tick longer than the leader, so that the leader's next heartbeat wakes it first.
    return electionElapsed <= HEARTBEAT_TICKS ? HEARTBEAT_TICKS + 1 : 1;
  }

  #runDuties(): void {
    this.#parts.catchUp.tick(DUTY_TICKS);
    this.#parts.membership.tick(DUTY_TICKS);
    this.#parts.unlisted.tick();
    this.#parts.floor.tick(DUTY_TICKS);
    this.#parts.isolation.tick();
    this.#parts.logTime.checkClock();
  }

  #fail(error: Error): void {
    if (this.#phase === 'failed') return;
    this.#phase = 'failed';
    this.#parts.decider.stop();
    void this.#parts.lonePager.stop();
    this.#parts.housekeeping.halt();
    this.#ticker.stop();
    this.#parts.proposer.fail(error);
    this.#modules.onFailure(error);
  }

  /** This is a method because the phase can change during an `await`, which the type checker's narrowing ignores. */
  #hasFailed(): boolean {
    return this.#phase === 'failed';
  }
}
