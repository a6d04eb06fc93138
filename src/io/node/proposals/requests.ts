/**
 * What this node has asked the cluster to append and has no answer for.
 *
 * A request is some proposals under one number. It goes into the log here when this node leads, or
 * to the leader when another does, and again to the next one when its outcome is unknown: the fold
 * remembers the number and takes it once (client sessions, Raft thesis 6.3).
 *
 * Promise: requests are sent in the order of their numbers; each waiting proposer is answered once, in
 * bounded time; readings whose sender does not wait are kept until they are in the log.
 */

import type { Command } from '../../../commands/command.ts';
import { ENTRY_BYTES } from '../../../commands/entry-size.ts';
import type { Proposed } from '../../ports/ingest.ts';
import {
  bringsNames,
  offeredProposal,
  settleProposal,
  type Proposal,
  type ProposalQueue,
} from './proposals.ts';
import { mayDefer, namesAfter, NAMES_PER_PART } from './reading-parts.ts';
import { separateInvalid } from './valid-readings.ts';

export interface Request {
  readonly sequence: number;
  readonly proposals: readonly Proposal[];
  readonly commands: readonly Command[];
  readonly bytes: number;
  /** It was sent once, so it may be in the log regardless of later errors. */
  wasSent: boolean;
  /** To whom, and when in ticks; null while it waits here. */
  sent: { readonly to: string; readonly tick: number } | null;
  /** Where it was committed, once that is known and not yet applied here. */
  committed: { readonly index: number; readonly at: number } | null;
  /** Nobody waits any more. */
  isAnswered: boolean;
}

/** Requests under way to a leader elsewhere: one travels while the next is filled. */
const SENT_MAX = 4;
/**
 * Requests with new names of series that are not settled. Where they go to a leader elsewhere, one is folded while the
 * next is on its way; a leader takes one at a time, so that others never wait for two.
 */
const NAMED_MAX = 2;
const NAMED_MAX_LEADING = 1;
/** For this time after an attempt, a follower expects further notifications, and has one part of new names under way. */
const NOTIFYING_MS = 250;
/** A leader that has not answered for so long is asked again. */
const ANSWER_TICKS = 20;

export class Requests {
  readonly #queue: ProposalQueue;
  #nextSequence = 1;
  /** When a request was made last that brings new names, in monotonic milliseconds. */
  #namedAtMs = 0;
  #notifyingUntilMs = -Infinity;
  /** All that are not settled, in the order of their numbers. */
  readonly #open = new Map<number, Request>();

  constructor(queue: ProposalQueue) {
    this.#queue = queue;
  }

  get isEmpty(): boolean {
    return this.#open.size === 0;
  }

  /** Every request below this number has its answer and will never be sent again. */
  get settledBelow(): number {
    for (const sequence of this.#open.keys()) return sequence;
    return this.#nextSequence;
  }

  /**
   * The next one to send, of at most `bytesMax` unless that is a whole entry; null for none. New names are
   * deferred if this node leads and something `isUrgent`.
   */
  next(bytesMax: number, nowMs: number, leading?: { readonly isUrgent: boolean }): Request | null {
    for (const request of this.#open.values()) {
      if (request.sent !== null || request.committed !== null) continue;
      return request.bytes <= bytesMax || bytesMax >= ENTRY_BYTES ? request : null;
    }
    const proposals = this.#queue.takeInputs(bytesMax, this.#namesFor(nowMs, leading));
    if (proposals.length === 0) return null;
    const request = this.#create(proposals);
    if (bringsNames(request.commands)) this.#namedAtMs = nowMs;
    return request;
  }

  /** An attempt was folded. */
  noteAttempt(nowMs: number): void {
    this.#notifyingUntilMs = nowMs + NOTIFYING_MS;
  }

  /** How many new names the next request may bring, and whether they are deferred if there are other inputs. */
  #namesFor(
    nowMs: number,
    leading?: { readonly isUrgent: boolean },
  ): { readonly max: number; readonly mayDefer: boolean } {
    const elapsedMs = nowMs - this.#namedAtMs;
    if (leading === undefined && nowMs < this.#notifyingUntilMs) {
      return { max: this.namedCount > 0 ? 0 : NAMES_PER_PART, mayDefer: mayDefer(elapsedMs) };
    }
    const isFull = this.namedCount >= (leading === undefined ? NAMED_MAX : NAMED_MAX_LEADING);
    if (isFull) return { max: 0, mayDefer: true };
    if (leading?.isUrgent !== true)
      return { max: namesAfter(elapsedMs), mayDefer: mayDefer(elapsedMs) };
    return mayDefer(elapsedMs)
      ? { max: 0, mayDefer: true }
      : { max: NAMES_PER_PART, mayDefer: false };
  }

  /** How many bring new names. */
  get namedCount(): number {
    let count = 0;
    for (const { commands } of this.#open.values()) if (bringsNames(commands)) count++;
    return count;
  }

  /** Notes that a request has gone to `to`, which may be this node itself. */
  markSent(request: Request, to: string, tick: number): void {
    request.sent = { to, tick };
    request.wasSent = true;
  }

  /** Whether the leader elsewhere can be given another one. */
  canSend(): boolean {
    let sent = 0;
    for (const request of this.#open.values()) if (request.sent !== null) sent++;
    return sent < SENT_MAX;
  }

  find(sequence: number): Request | undefined {
    return this.#open.get(sequence);
  }

  /** It was not taken, or its outcome is unknown: it waits to be sent again. */
  retry(request: Request): void {
    request.sent = null;
  }

  /** The leader would not take it just now, or could not report the outcome. */
  retryNextTick(request: Request, tick: number): void {
    if (request.sent === null || request.committed !== null) return;
    request.sent = { ...request.sent, tick: tick + 1 - ANSWER_TICKS };
  }

  /**
   * Those that went to somebody who does not lead any more, or does not answer, wait again. Not those that `self` has
   * appended while it leads: their outcome always comes, and a single node would fold them twice.
   */
  retryUnanswered(leader: string | null, tick: number, self?: string): void {
    for (const request of this.#open.values()) {
      const { sent } = request;
      if (sent === null || request.committed !== null) continue;
      const isLate = sent.to !== self && tick - sent.tick >= ANSWER_TICKS;
      if (sent.to !== leader || isLate) request.sent = null;
    }
  }

  /** It is in the log at `index`; its proposers are answered once that is applied here. */
  commit(request: Request, index: number, at: number): void {
    request.committed = { index, at };
  }

  /** Everything up to `index` is applied here. */
  applied(index: number): void {
    for (const request of this.#open.values()) {
      const { committed } = request;
      if (committed === null || committed.index > index) continue;
      this.settle(request, { ok: true, ...committed });
    }
  }

  settle(request: Request, result: Proposed): void {
    // What was given up has had its answer.
    if (this.#open.delete(request.sequence)) this.#answer(request, result);
  }

  /** Creates a request from each of these proposals, which replace the refused one. */
  replace(request: Request, proposals: readonly Proposal[]): void {
    this.#open.delete(request.sequence);
    for (const proposal of proposals) this.#create([proposal]);
  }

  /**
   * Proposals that share a refused request are tried one by one, and so are the sound ones among
   * offered readings. False when there is nothing to save.
   */
  retryValidParts(request: Request): boolean {
    const [proposal] = request.proposals;
    if (request.proposals.length > 1) {
      this.replace(request, request.proposals);
      return true;
    }
    if (proposal?.offered === undefined) return false;
    const { lost, readings, settled } = proposal.offered;
    const { badCount, sample, sound } = separateInvalid(readings);
    if (sound.length === 0) return false;
    if (badCount > 0) lost({ code: 'malformed', count: badCount, sample });
    const parts = sound.map((part) => {
      const offered = {
        readings: part,
        lost,
        settled: part === sound.at(-1) ? settled : undefined,
      };
      return offeredProposal(offered, proposal.since);
    });
    this.replace(request, parts);
    return true;
  }

  /**
   * Answers proposers that have waited since before `since`. What was never sent is given up; what was, is
   * sent on until it is in the log, where it may be already.
   */
  expire(since: number): void {
    const message = 'timed out waiting for a leader; the write was not applied; retry later';
    for (const proposal of this.#queue.takeOlderThan(since)) {
      settleProposal(proposal, { ok: false, code: 'not-leader', message });
    }
    for (const request of this.#open.values()) {
      const [oldest] = request.proposals;
      if (oldest === undefined || oldest.since >= since || request.isAnswered) continue;
      request.isAnswered = true;
      for (const { settle } of request.proposals) {
        settle?.({
          ok: false,
          code: 'indeterminate',
          message: 'timed out waiting for the leader; the write may still be applied',
        });
      }
    }
  }

  /** For a node that will propose nothing more. */
  abandon(result: Extract<Proposed, { ok: false }>): void {
    for (const request of this.#open.values()) {
      const code = request.wasSent ? 'indeterminate' : result.code;
      this.#answer(request, { ...result, code });
    }
    this.#open.clear();
  }

  #create(proposals: readonly Proposal[]): Request {
    const request: Request = {
      sequence: this.#nextSequence++,
      proposals,
      commands: proposals.flatMap(({ commands }) => commands),
      bytes: proposals.reduce((sum, { bytes }) => sum + bytes, 0),
      wasSent: false,
      sent: null,
      committed: null,
      isAnswered: false,
    };
    this.#open.set(request.sequence, request);
    return request;
  }

  /** Those who waited may have been answered; offered readings have not, as long as it is open. */
  #answer(request: Request, result: Proposed): void {
    const { isAnswered, proposals } = request;
    request.isAnswered = true;
    for (const proposal of proposals) {
      if (proposal.offered !== undefined || !isAnswered) settleProposal(proposal, result);
    }
  }
}
