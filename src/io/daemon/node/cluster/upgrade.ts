/**
 * Finalizes an upgrade by switching the cluster to a newer reducer version. After the switch, no member can go back to
 * its earlier release (src/io/daemon/README.md#upgrades).
 *
 * The version changes only while the running process of every member reports that it supports the new version. The log
 * cannot prove that, because a member that was downgraded announces this only later. For an automatic switch, each
 * member must also have run its release for its `--finalize-after`. A member that is away is not waited for.
 */

import type { Proposed } from '#base/ports/ingest.ts';
import type { MembershipAnswer } from '#base/ports/membership.ts';
import type { UpgradeObstacle, UpgradeStatus } from '#base/ports/status.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import { actorOf, type Actor } from '#commands/actor.ts';
import type { Command } from '#commands/command.ts';
import type { NodeId } from '#raft/types.ts';
import type { Build } from '#state/reducers.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { FRAMES_LEVEL, type Frame } from '../consensus/wire.ts';
import { recordOf } from '../proposals/admin-records.ts';

export interface UpgradeOptions {
  readonly name: string;
  /**
   * The time from the start of this process until it agrees to the switch. Negative if the node has already run its
   * release for long enough. Null if only an operator's request may switch.
   */
  readonly finalizeInMs: number | null;
}

export interface UpgradeModules {
  readonly nodeId: NodeId;
  readonly build: Build;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly state: () => State;
  /** Whether this node's state is up to date. */
  readonly ready: () => boolean;
  /** Returns the other members, except the members that are away. */
  readonly others: () => readonly NodeId[];
  readonly nameOf: (node: NodeId) => string;
  readonly framesLevel: (node: NodeId) => number | null;
  readonly send: (to: NodeId, frame: Frame) => void;
  readonly propose: (commands: readonly Command[]) => Promise<Proposed>;
}

/** A member's latest report. The times are on this node's monotonic clock. */
interface Report {
  readonly reducersMax: number;
  /** When the member agrees to the switch, or Infinity if it agrees only on request. */
  readonly dueAtMs: number;
  readonly receivedAtMs: number;
}

interface Survey {
  /** The highest version that all members support. Only meaningful if there are no obstacles. */
  readonly version: number;
  readonly reports: readonly Report[];
  /** Members that are not known to support a newer version. */
  readonly obstacles: readonly UpgradeObstacle[];
}

const REPORT_TICKS = 5;
const REPORT_AGE_MS_MAX = 3_000;
/** How long a request to finalize waits for a member that has just started. Clients wait for five seconds. */
const WAIT_MS_MAX = 3_000;
const POLL_MS = 100;

const DONE: MembershipAnswer = { code: 'ok', message: '' };

export class Upgrade {
  readonly #name: string;
  readonly #dueAtMs: number;
  readonly #modules: UpgradeModules;
  readonly #reports = new Map<NodeId, Report>();
  #ticks = 0;

  constructor({ finalizeInMs, name }: UpgradeOptions, modules: UpgradeModules) {
    this.#name = name;
    this.#dueAtMs = modules.clock.monotonicMs() + (finalizeInMs ?? Infinity);
    this.#modules = modules;
  }

  /** Sends a report to all other members, as long as this build supports a newer version than the cluster runs. */
  tick(): void {
    if (++this.#ticks % REPORT_TICKS !== 0) return;
    const { build, clock, others, send, state } = this.#modules;
    for (const node of this.#reports.keys()) {
      if (this.#reportOf(node) === null) this.#reports.delete(node);
    }
    const { reducersMax } = build;
    if (reducersMax <= state().reducers.version) return;
    const leftMs = Math.max(0, Math.ceil(this.#dueAtMs - clock.monotonicMs()));
    const finalizeInMs = leftMs <= Number.MAX_SAFE_INTEGER ? leftMs : null;
    for (const node of others()) send(node, { kind: 'upgrade', reducersMax, finalizeInMs });
  }

  onReport(from: NodeId, { finalizeInMs, reducersMax }: Extract<Frame, { kind: 'upgrade' }>): void {
    const receivedAtMs = this.#modules.clock.monotonicMs();
    const before = this.#reportOf(from)?.dueAtMs ?? Infinity;
    // If the member's waiting time is already over, keep the earliest time at which that was known.
    const dueAtMs =
      finalizeInMs === 0
        ? Math.min(before, receivedAtMs)
        : receivedAtMs + (finalizeInMs ?? Infinity);
    this.#reports.set(from, { reducersMax, dueAtMs, receivedAtMs });
  }

  /** On the leader: proposes the switch if it is due. Returns null if it is not due. */
  switchIfDue(): Promise<unknown> | null {
    if (!this.#isPending()) return null;
    const { obstacles, reports, version } = this.#survey();
    const dueAtMs = Math.max(...reports.map((each) => each.dueAtMs));
    // Require a report from every member after the due time. A member that stopped just before that time may be getting
    // downgraded.
    if (obstacles.length > 0 || reports.some((each) => each.receivedAtMs < dueAtMs)) return null;
    return this.#switch(version, actorOf('node', this.#name));
  }

  /** Switches to the newer version now, on an operator's request. Works on any member. Never rejects. */
  async finalize(actor: Actor | undefined): Promise<MembershipAnswer> {
    const { clock, ready } = this.#modules;
    const untilMs = clock.monotonicMs() + WAIT_MS_MAX;
    for (;;) {
      const { obstacles, version } = this.#survey();
      if (ready() && !this.#isPending()) return DONE;
      if (ready() && obstacles.length === 0) return answerOf(await this.#switch(version, actor));
      const isCertain = obstacles.some(({ nodeId }) => this.#hasEarlierRelease(nodeId));
      if (isCertain || clock.monotonicMs() >= untilMs) return this.#refusal(obstacles);
      await new Promise<void>((resolve) => clock.after(POLL_MS, resolve));
    }
  }

  status(): UpgradeStatus {
    const { build, clock, nameOf, state } = this.#modules;
    const versions = {
      reducerVersion: state().reducers.version,
      availableVersion: this.#available(),
    };
    // Below the floor, nobody finalizes: the way back ends as soon as an upgraded member leads.
    if (!this.#isPending() || versions.reducerVersion < build.reducersMin)
      return { ...versions, canGoBack: false, finalizeAt: null, waitingFor: [] };
    const { obstacles, reports } = this.#survey();
    const manual = this.#members()
      .filter((node) => this.#reportOf(node)?.dueAtMs === Infinity)
      .map((nodeId): UpgradeObstacle => {
        const name = nameOf(nodeId);
        return { name, nodeId, reason: 'manual', message: `${name} has --finalize-after never` };
      });
    const waitingFor = [...obstacles, ...manual];
    const leftMs = Math.max(0, ...reports.map(({ dueAtMs }) => dueAtMs - clock.monotonicMs()));
    const finalizeAt = waitingFor.length === 0 ? Math.round(clock.now() + leftMs) : null;
    return { ...versions, canGoBack: true, finalizeAt, waitingFor };
  }

  #members(): readonly NodeId[] {
    return [this.#modules.nodeId, ...this.#modules.others()];
  }

  /** Returns the highest reducer version that any member supports. */
  #available(): number {
    const { build, others, state } = this.#modules;
    const announced = others().map((node) => get(state().members, node)?.reducersMax ?? 0);
    return Math.max(build.reducersMax, ...announced);
  }

  /**
   * Whether a switch is outstanding. A state without a configuration belongs to a node that has not folded its first
   * entry, so it tells nothing.
   */
  #isPending(): boolean {
    const { config, reducers } = this.#modules.state();
    return config !== null && this.#available() > reducers.version;
  }

  /** Whether a member is connected, and its hello shows an earlier release. */
  #hasEarlierRelease(node: NodeId): boolean {
    return (this.#modules.framesLevel(node) ?? FRAMES_LEVEL) < FRAMES_LEVEL;
  }

  /** Returns a member's report, or null if its current process has sent none recently. */
  #reportOf(node: NodeId): Report | null {
    const { build, clock, framesLevel, nodeId } = this.#modules;
    const nowMs = clock.monotonicMs();
    if (node === nodeId) {
      return { reducersMax: build.reducersMax, dueAtMs: this.#dueAtMs, receivedAtMs: nowMs };
    }
    const report = this.#reports.get(node);
    if (report === undefined || framesLevel(node) === null) return null;
    return nowMs - report.receivedAtMs <= REPORT_AGE_MS_MAX ? report : null;
  }

  #survey(): Survey {
    const { nameOf, state } = this.#modules;
    const { members, reducers } = state();
    const reports: Report[] = [];
    const obstacles: UpgradeObstacle[] = [];
    for (const nodeId of this.#members()) {
      const report = this.#reportOf(nodeId);
      const supported = (report ?? get(members, nodeId))?.reducersMax ?? Infinity;
      const name = nameOf(nodeId);
      if (supported <= reducers.version || this.#hasEarlierRelease(nodeId)) {
        const message = `${name} runs an earlier release`;
        obstacles.push({ name, nodeId, reason: 'earlier-release', message });
      } else if (report === null) {
        obstacles.push({ name, nodeId, reason: 'unreachable', message: `${name} is unreachable` });
      } else reports.push(report);
    }
    return { version: Math.min(...reports.map((each) => each.reducersMax)), reports, obstacles };
  }

  #refusal(obstacles: readonly UpgradeObstacle[]): MembershipAnswer {
    if (obstacles.length === 0) return { code: 'retry', message: 'this node is not ready' };
    const isOld = obstacles.some(({ reason }) => reason === 'earlier-release');
    const reasons = obstacles.map(({ message }) => message).join(', ');
    const fix = isOld ? 'Upgrade' : 'Start';
    return {
      code: isOld ? 'refused' : 'retry',
      message:
        `not all members are known to run reducer version ${this.#available()}: ${reasons}. ` +
        `${fix} every member first, or remove those that are gone with tocsin members remove.`,
    };
  }

  async #switch(version: number, actor: Actor | undefined): Promise<Proposed> {
    const { logger, propose, state } = this.#modules;
    const before = state().reducers.version;
    const result = await propose(switchCommands(before, version, actor));
    if (result.ok) logger.info('reducer version changed', { version, before });
    return result;
  }
}

/** Returns the commands that switch a cluster from the reducer version `before` to `version`, and record that in the audit. */
export function switchCommands(
  before: number,
  version: number,
  actor: Actor | undefined,
): readonly Command[] {
  const detail = `reducer version ${before} to ${version}`;
  return [
    { kind: 'reducers', version },
    recordOf({ action: 'finalizeUpgrade', subject: String(version), detail, actor }),
  ];
}

function answerOf(result: Proposed): MembershipAnswer {
  if (result.ok) return DONE;
  return { code: result.code === 'indeterminate' ? 'unknown' : 'retry', message: result.message };
}
