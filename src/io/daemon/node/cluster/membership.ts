/**
 * Changes the membership: admits and removes members, transfers leadership, and runs the leader's maintenance. Any
 * member accepts requests, and a follower forwards them to the leader.
 *
 * Guarantees:
 * - A node id is admitted once, and never again after its removal.
 * - No two running members have the same name.
 * - Without a request, a member is removed only if a new node has its name, or if it has been away for a week.
 * - A member is removed only while a majority of the remaining voters is reachable.
 */

import type { Proposed } from '#base/ports/ingest.ts';
import type { Candidate, MembershipAnswer } from '#base/ports/membership.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import type { PeerAddress } from '#base/ports/transport.ts';
import { actorOf, type Actor } from '#commands/actor.ts';
import type { Command } from '#commands/command.ts';
import { isJoint, members } from '#raft/confchange.ts';
import type { ConfChange, NodeId, RaftStatus } from '#raft/types.ts';
import type { State } from '#state/state.ts';
import { entries, get } from '#state/store/table.ts';
import type { Frame, MembershipRequest } from '../consensus/wire.ts';
import { isRecorded, recordOf, type AdminRequest } from '../proposals/admin-records.ts';
import { removalRefusal } from './isolation.ts';
import type { SilentMembers } from './silent-members.ts';

export interface MembershipModules {
  readonly clock: Pick<Clock, 'after'>;
  readonly logger: Logger;
  readonly state: () => State;
  readonly raft: () => RaftStatus;
  /** Whether this node leads and has folded everything committed before its term. */
  readonly isLeading: () => boolean;
  readonly propose: (commands: readonly Command[]) => Promise<Proposed>;
  readonly change: (changes: readonly ConfChange[], expectedIndex: number) => Promise<Proposed>;
  readonly transfer: (to: NodeId | null) => Promise<boolean>;
  readonly send: (to: NodeId, frame: Frame) => void;
  readonly setPeers: (peers: readonly PeerAddress[]) => void;
  /** Called when the other members or their addresses may have changed. */
  readonly onOthers: () => void;
  /** On the leader: proposes a newer reducer version if one is due. Returns null otherwise. */
  readonly switchReducers: () => Promise<unknown> | null;
  /** Whether `node` has announced that it is stopping, and has not restarted since. */
  readonly isLeaving: (node: NodeId) => boolean;
  /** Whether this node has a peer list that defines the desired membership. */
  readonly hasList: () => boolean;
  readonly silent: Pick<SilentMembers, 'isAway' | 'memberToForget' | 'votersToDemote'>;
  readonly isUp: (node: NodeId) => boolean;
}

interface Self {
  /** The node's name, for display. */
  readonly name: string;
  readonly nodeId: NodeId;
  readonly incarnation: number;
}

interface PendingRequest {
  readonly settle: (answer: MembershipAnswer) => void;
  readonly untilTick: number;
}

interface Hint {
  readonly address: string;
  /**
   * The node's address in the log when the hint arrived. The hint applies only while the log still has this address.
   */
  readonly instead: string;
}

/**
 * Each incarnation has this many request numbers. An incarnation can be as large as a time in milliseconds, and its
 * product with this number must stay a safe integer.
 */
const REFS_PER_PROCESS = 2 ** 10;
/** How long to wait for the leader's answer. */
const ASK_TICKS = 80;
/** The most address hints that are kept. No cluster has this many members. */
const HINTS_MAX = 256;
/** A member that has sent no frame for this long may be replaced by a node with the same name. */
const SILENT_TICKS = 50;
/** Replaces {@link SILENT_TICKS} for a member that has announced that it is stopping. */
const LEFT_TICKS = 5;
/** A member that has sent no frame for this long does not count as alive when another member is removed. */
const MISSED_TICKS = 10;
/** How long the removal of a running member waits for the member's last readings. */
const DRAIN_MS = 1_500;
/** How often the leader runs maintenance. */
const ROUND_TICKS = 10;

const REPLACED = 'dead member removed: a new member has replaced it';
const FORGOTTEN = 'silent member removed: it has been away for too long';
const DEMOTED = 'votes taken from silent members: they vote again once they have caught up';
const HANDED_BACK = 'votes handed back: members are stopping or absent';
const UNLISTED = 'silent member removed: the list of peers does not name it';

export class Membership {
  readonly #id: NodeId;
  readonly #name: string;
  readonly #modules: MembershipModules;
  readonly #asked = new Map<number, PendingRequest>();
  /** The addresses that nodes have announced. A hint applies until the log gets a new address for its node. */
  readonly #hints = new Map<NodeId, Hint>();
  /** The first request number of this incarnation. No two incarnations of this node share a number. */
  readonly #firstRef: number;
  #askedCount = 0;
  #tick = 0;
  #nextRoundAt = ROUND_TICKS;
  #isBusy = false;
  #peers = '';

  constructor({ incarnation, name, nodeId }: Self, modules: MembershipModules) {
    this.#id = nodeId;
    this.#name = name;
    this.#firstRef = incarnation * REFS_PER_PROCESS;
    this.#modules = modules;
  }

  /** Handles a request if this node leads, and otherwise forwards it to the leader. Never rejects. */
  async ask(request: MembershipRequest): Promise<MembershipAnswer> {
    const { isLeading, raft, send } = this.#modules;
    if (isLeading()) return this.#handleRequest(request);
    const { leader } = raft();
    if (leader === null || leader === this.#id) return retry('the cluster has no leader');
    return new Promise((settle) => {
      const ref = this.#firstRef + (this.#askedCount++ % REFS_PER_PROCESS);
      this.#asked.set(ref, { settle, untilTick: this.#tick + ASK_TICKS });
      send(leader, { kind: 'ask', ref, request });
    });
  }

  /** Records the address that a node has announced. The node may have moved since the log recorded its address. */
  hint(node: NodeId, address: string): void {
    if (node === this.#id) return;
    this.#hints.delete(node);
    this.#hints.set(node, { address, instead: this.#loggedAddress(node) });
    // Limit the hints, because every join request adds one, even a refused request.
    const [oldest] = this.#hints.keys();
    if (this.#hints.size > HINTS_MAX && oldest !== undefined) this.#hints.delete(oldest);
    this.refreshPeers();
  }

  refusalFor(node: NodeId): string | null {
    return get(this.#modules.state().members, node)?.removed === true ? removalRefusal(node) : null;
  }

  /** Updates the transport's peers. Call whenever the Raft configuration or the table of members may have changed. */
  refreshPeers(): void {
    const { onOthers, setPeers } = this.#modules;
    const others = this.others().filter((peer) => !this.#hasLostAddress(peer));
    // Include removed members in the comparison. A removed member may still be connected, and `setPeers` disconnects
    // it.
    const removed = [...entries(this.#modules.state().members)].filter(([, row]) => row.removed);
    const text = JSON.stringify([others, removed.map(([node]) => node)]);
    if (text === this.#peers) return;
    this.#peers = text;
    setPeers(others.filter(({ address }) => address !== ''));
    onOthers();
  }

  /** Returns the other members. An unknown address is empty. */
  others(): readonly PeerAddress[] {
    return members(this.#modules.raft().config.confState)
      .filter((node) => node !== this.#id)
      .map((nodeId) => ({ nodeId, address: this.#addressOf(nodeId) }));
  }

  /** Whether a running member has the address of `peer`, which is away. That member would refuse each connection. */
  #hasLostAddress({ address, nodeId }: PeerAddress): boolean {
    const { isUp, raft, silent } = this.#modules;
    const isThere = (node: NodeId): boolean => isUp(node) && this.#addressOf(node) === address;
    return silent.isAway(nodeId) && members(raft().config.confState).some(isThere);
  }

  #addressOf(node: NodeId): string {
    const logged = this.#loggedAddress(node);
    const hint = this.#hints.get(node);
    return hint !== undefined && hint.instead === logged ? hint.address : logged;
  }

  /** Returns the peer address of `node` in the log, or an empty string if there is none. */
  #loggedAddress(node: NodeId): string {
    return get(this.#modules.state().members, node)?.peer ?? '';
  }

  /** Advances the timeouts by `count` ticks, and runs maintenance when it is due. */
  tick(count: number): void {
    this.#tick += count;
    for (const [ref, { settle, untilTick }] of this.#asked) {
      if (this.#tick < untilTick) continue;
      this.#asked.delete(ref);
      settle({ code: 'unknown', message: 'timed out waiting for the leader' });
    }
    if (this.#tick < this.#nextRoundAt) return;
    this.#nextRoundAt = this.#tick + ROUND_TICKS;
    if (this.#modules.raft().config.confState.learners.length > 0) this.refreshPeers();
    this.#runMaintenance();
  }

  /** Handles a frame about the membership. Returns false for any other frame. */
  onFrame(from: NodeId, frame: Frame): boolean {
    if (frame.kind === 'ask') {
      const { ref, request } = frame;
      const { isLeading, send } = this.#modules;
      const answer = isLeading()
        ? this.#handleRequest(request)
        : Promise.resolve(retry('the contacted member is not the leader'));
      void answer.then((each) => send(from, { kind: 'answer', ref, ...each }));
      return true;
    }
    if (frame.kind !== 'answer') return false;
    const asked = this.#asked.get(frame.ref);
    this.#asked.delete(frame.ref);
    asked?.settle({ code: frame.code, message: frame.message });
    return true;
  }

  /** On the leader: demotes `nodes` to learners. They are promoted again only after they have restarted. */
  demote(nodes: readonly NodeId[]): void {
    const work = this.#isBusy ? null : this.#demote(nodes, HANDED_BACK);
    if (work !== null) this.#busyWith(work);
  }

  #demote(nodes: readonly NodeId[], message: string): Promise<void> | null {
    const { logger, raft } = this.#modules;
    if (nodes.length === 0) return null;
    const changes = nodes.map((node) => ({ op: 'learner', node }) as const);
    const names = nodes.map((node) => this.#nameOf(node) || node);
    return this.#change(changes, raft().config.index).then(({ code }) => {
      if (code === 'ok') logger.info(message, { names });
    });
  }

  #handleRequest(request: MembershipRequest): Promise<MembershipAnswer> {
    switch (request.op) {
      case 'join':
        return this.#admit(request);
      case 'remove':
        return this.#remove(request.node, request.actor);
      case 'drop':
        return this.#dropUnlisted(request.node, request.actor);
      case 'transfer':
        return this.#transfer(request.node, request.actor);
    }
  }

  async #admit(candidate: Candidate): Promise<MembershipAnswer> {
    const { logger } = this.#modules;
    const { nodeId, name, peerAddress } = candidate;
    const refusal = this.refusalFor(nodeId) ?? this.#liveMemberNamed(name, nodeId);
    if (refusal !== null) return { code: 'refused', message: refusal };
    this.hint(nodeId, peerAddress);
    const hindered = this.#modules.hasList() ? this.#replacePredecessor(candidate) : null;
    if (hindered !== null) return hindered;
    const { config, configCommitted } = this.#modules.raft();
    if (!members(config.confState).includes(nodeId)) {
      if (!configCommitted) return retry('another membership change is in progress');
      // Only a member gets a row, so this node was removed just now, and its row is not marked yet.
      if (get(this.#modules.state().members, nodeId) !== undefined) {
        return { code: 'refused', message: removalRefusal(nodeId) };
      }
      const detail = `${name} at ${peerAddress}`;
      // The joining node is the actor. The peer port has authenticated it.
      const actor = actorOf('node', name);
      const request = { action: 'addMember', subject: nodeId, detail, actor } as const;
      // A node asks again if another change came first. One record of its request is enough.
      const failed = isRecorded(this.#modules.state(), request)
        ? null
        : await this.#record(request);
      if (failed !== null) return failed;
      const changed = await this.#change([{ op: 'join', node: nodeId }], config.index);
      if (changed.code !== 'ok') return changed;
      logger.info('member admitted', { name, nodeId, address: peerAddress });
    }
    this.refreshPeers();
    return { code: 'ok', message: '' };
  }

  /**
   * Removes the member that has the same name as `candidate`, and then admits `candidate`. Returns null if there is no
   * such member. If both were voters at once, the loss of the new node would cost two votes.
   */
  #replacePredecessor(candidate: Candidate): Promise<MembershipAnswer> | null {
    const { config, configCommitted } = this.#modules.raft();
    const all = members(config.confState);
    if (all.includes(candidate.nodeId) || !configCommitted) return null;
    const node = all.find((each) => this.#nameOf(each) === candidate.name);
    if (node === undefined) return null;
    return this.#removeDead(node, REPLACED, actorOf('node', this.#name)).then((answer) =>
      answer.code === 'ok' ? this.#admit(candidate) : retry(answer.message),
    );
  }

  /** Returns a refusal message if another live member has this `name`, otherwise null. */
  #liveMemberNamed(name: string, nodeId: NodeId): string | null {
    for (const [id, row] of entries(this.#modules.state().members)) {
      if (row.removed || row.name !== name || id === nodeId) continue;
      if (this.#isGone(id)) continue;
      return (
        `${name} is the name of a member that is alive (node ${id} at ${row.peer}). Give this node ` +
        'another --name, or stop that one first.'
      );
    }
    return null;
  }

  async #remove(node: NodeId, actor: Actor | undefined): Promise<MembershipAnswer> {
    const { config } = this.#modules.raft();
    if (!members(config.confState).includes(node)) {
      return { code: 'refused', message: `${node} is not a member` };
    }
    const problem = this.#problemOfRemoving(node);
    if (problem !== null) return { code: 'refused', message: problem };
    const failed = await this.#recordRemoval(node, actor);
    if (failed !== null) return failed;
    let expectedIndex = config.index;
    // A running member closes its ports for readings when it sees the record. It must still be a member to deliver what
    // it has received until then.
    if (this.#silentTicks(node) < MISSED_TICKS && !this.#isGone(node)) {
      await new Promise<void>((resolve) => this.#modules.clock.after(DRAIN_MS, resolve));
      const later = this.#problemOfRemoving(node);
      if (later !== null) return { code: 'refused', message: later };
      expectedIndex = this.#modules.raft().config.index;
    }
    return this.#change([{ op: 'remove', node }], expectedIndex);
  }

  async #dropUnlisted(node: NodeId, actor: Actor | undefined): Promise<MembershipAnswer> {
    const { config, configCommitted } = this.#modules.raft();
    if (this.#isBusy || !configCommitted || isJoint(config.confState)) {
      return retry('another membership change is in progress');
    }
    if (!this.#isGone(node)) return retry(`${node} is alive`);
    const removal = this.#removeDead(node, UNLISTED, actor);
    this.#busyWith(removal);
    return removal;
  }

  async #removeDead(
    node: NodeId,
    message: string,
    actor: Actor | undefined,
  ): Promise<MembershipAnswer> {
    const name = this.#nameOf(node);
    const answer = await this.#remove(node, actor);
    if (answer.code === 'ok') this.#modules.logger.warn(message, { nodeId: node, name });
    return answer;
  }

  #recordRemoval(node: NodeId, actor: Actor | undefined): Promise<MembershipAnswer | null> {
    return this.#record({
      action: 'removeMember',
      subject: node,
      detail: this.#nameOf(node),
      actor,
    });
  }

  #nameOf(node: NodeId): string {
    return get(this.#modules.state().members, node)?.name ?? '';
  }

  /**
   * Writes the audit record of a change before the change is made. Returns null on success. On failure it returns the
   * answer for the caller, and the change must not be made.
   */
  async #record(request: AdminRequest): Promise<MembershipAnswer | null> {
    const result = await this.#modules.propose([recordOf(request)]);
    return result.ok ? null : retry(`failed to write the audit record: ${result.message}`);
  }

  /**
   * Returns a refusal message if the remaining voters would have no reachable majority without `node`, otherwise null.
   */
  #problemOfRemoving(node: NodeId): string | null {
    const rest = this.#modules.raft().config.confState.voters.filter((voter) => voter !== node);
    const reachable = rest.filter((voter) => this.#silentTicks(voter) < MISSED_TICKS);
    if (rest.length === 0 || reachable.length > rest.length / 2) return null;
    const dead = rest.filter((voter) => !reachable.includes(voter));
    return (
      `${reachable.length} of the ${rest.length} voters that stay would be alive, which is not a majority: ` +
      `the cluster would be unavailable. Start ${dead.join(' and ')} again, or remove them first.`
    );
  }

  async #transfer(to: NodeId | null, actor: Actor | undefined): Promise<MembershipAnswer> {
    if (to === this.#id) return { code: 'ok', message: '' };
    const detail = to === null ? '' : this.#nameOf(to);
    const request = { action: 'transferLeadership', subject: to ?? '', detail, actor } as const;
    const failed = await this.#record(request);
    if (failed !== null) return failed;
    const moved = await this.#modules.transfer(to);
    return moved
      ? { code: 'ok', message: '' }
      : retry('leadership transfer failed: no voter was ready');
  }

  async #change(changes: readonly ConfChange[], expected: number): Promise<MembershipAnswer> {
    const result = await this.#modules.change(changes, expected);
    if (result.ok) return { code: 'ok', message: '' };
    const { code, message } = result;
    if (code === 'malformed') return { code: 'refused', message };
    return { code: code === 'indeterminate' ? 'unknown' : 'retry', message };
  }

  /** Returns the ticks since the last frame from `node`, or Infinity if it is no longer a member. */
  #silentTicks(node: NodeId): number {
    const { config, peers } = this.#modules.raft();
    if (node === this.#id) return 0;
    if (!members(config.confState).includes(node)) return Infinity;
    return peers[node]?.ticksSinceContact ?? 0;
  }

  /** Whether `node` has been silent for long enough to be replaced. */
  #isGone(node: NodeId): boolean {
    return this.#silentTicks(node) >= (this.#modules.isLeaving(node) ? LEFT_TICKS : SILENT_TICKS);
  }

  /** On the leader: starts at most one maintenance change, unless another change is in progress. */
  #runMaintenance(): void {
    const { configCommitted, config } = this.#modules.raft();
    if (this.#isBusy || !this.#modules.isLeading() || !configCommitted) return;
    if (config.confState.votersOutgoing.length > 0) return;
    const work =
      this.#giveVotesBack() ??
      this.#forgetRemoved() ??
      this.#modules.switchReducers() ??
      this.#dropReplaced() ??
      this.#demote(this.#modules.silent.votersToDemote(), DEMOTED) ??
      this.#dropAway();
    if (work !== null) this.#busyWith(work);
  }

  #busyWith(work: Promise<unknown>): void {
    this.#isBusy = true;
    void work.finally(() => {
      this.#isBusy = false;
    });
  }

  /** Lets Raft promote the demoted members that are running again, once they have caught up. */
  #giveVotesBack(): Promise<unknown> | null {
    const { isLeaving, raft } = this.#modules;
    const { config, peers } = raft();
    const { learners, promote } = config.confState;
    const back = learners.filter((node) => {
      const hasAnswered = (peers[node]?.match ?? 0) > 0 && this.#silentTicks(node) < MISSED_TICKS;
      return hasAnswered && !promote.includes(node) && !isLeaving(node);
    });
    if (back.length === 0) return null;
    const changes = back.map((node) => ({ op: 'join', node }) as const);
    return this.#change(changes, config.index);
  }

  /** Marks a node that is no longer a member as removed in the log, so that it is refused from then on. */
  #forgetRemoved(): Promise<unknown> | null {
    const { propose, raft, state } = this.#modules;
    const belonging = members(raft().config.confState);
    for (const [node, row] of entries(state().members)) {
      if (row.removed || belonging.includes(node)) continue;
      return propose([{ kind: 'forgetMember', node }]);
    }
    return null;
  }

  /** Removes a silent member whose name a running voter now has. */
  #dropReplaced(): Promise<unknown> | null {
    const config = this.#modules.raft().config.confState;
    const running = config.voters.filter((voter) => !this.#isGone(voter));
    const names = running.map((voter) => this.#nameOf(voter)).filter((name) => name !== '');
    const node = members(config)
      .filter((each) => this.#isGone(each) && names.includes(this.#nameOf(each)))
      .find((each) => this.#problemOfRemoving(each) === null);
    return node ? this.#removeDead(node, REPLACED, actorOf('node', this.#name)) : null;
  }

  #dropAway(): Promise<unknown> | null {
    const node = this.#modules.silent.memberToForget();
    return node ? this.#removeDead(node, FORGOTTEN, actorOf('node', this.#name)) : null;
  }
}

function retry(message: string): MembershipAnswer {
  return { code: 'retry', message };
}
