/**
 * Keeps two installations apart: it checks each join request that this node sends or receives, and each answer
 * to a survey.
 *
 * Promise: a join request is sent only to a node that has just answered a survey as a node of this
 * installation. Every refusal is listed for the status while it recurs.
 */

import { LogLimiter } from '../../lib/log-limiter.ts';
import type { JoinAnswer, JoinRequest } from '../../ports/membership.ts';
import type { ListSummary, SurveyAnswer } from '../../ports/peer-list.ts';
import type { RefusedPeer } from '../../ports/status.ts';
import { isSameList, nameHashes, whyForeign, whyNotAdmitted } from './foreign.ts';
import type { PeerListModules, PeerListOptions } from './options.ts';

/** A refusal stays in the status for longer than two surveys are apart. */
const SHOWN_MS = 15_000;
const REFUSALS_MAX = 64;
const REMIND_MS = 30_000;

export class JoinGuard {
  readonly #options: PeerListOptions;
  readonly #modules: PeerListModules;
  readonly #limitedLog: LogLimiter;
  readonly #names: readonly string[];
  /** By address, the oldest first. */
  readonly #refusals = new Map<string, { readonly problem: string; readonly atMs: number }>();
  /** Once true it stays true, because the name of this node may lead to another node later. */
  #namesSelf = false;

  constructor(options: PeerListOptions, modules: PeerListModules) {
    this.#options = options;
    this.#modules = modules;
    this.#limitedLog = new LogLimiter(modules, REMIND_MS);
    this.#names = nameHashes(options.addresses);
  }

  get list(): ListSummary {
    return { names: this.#names, namesSelf: this.#options.expect === 'listed' && this.#namesSelf };
  }

  /** Call when the list turns out to name this node. */
  foundSelf(): void {
    this.#namesSelf = true;
  }

  hasSameList({ list }: SurveyAnswer): boolean {
    return isSameList(this.list, list);
  }

  /** Why the node at a listed address is foreign, or null. Logs the reason. */
  checkListed(address: string, answer: SurveyAnswer): string | null {
    const problem = this.#whyForeign(answer);
    if (problem === null) {
      this.#warnOfOtherLabel(address, answer);
      return null;
    }
    this.#record(address, problem);
    const fields = { address, problem };
    this.#limitedLog.error('listed peer refused: it belongs to another cluster', fields, address);
    return problem;
  }

  /** `nodeIds` are the nodes that etcd has at this address; empty if any node may answer. Never rejects. */
  async askToJoin(address: string, nodeIds: readonly string[] = []): Promise<JoinAnswer> {
    const answer = await this.#surveyAndJoin(address, nodeIds);
    if (answer.ok) this.#refusals.clear();
    else if (answer.code !== 'retry') this.#record(address, answer.message);
    return answer;
  }

  /**
   * Why this node may not admit the applicant, or null. It asks the applicant for its label, because a join
   * request has none and an applicant of an earlier release does not compare labels itself.
   */
  async refusalOf({ name, nodeId, peerAddress }: JoinRequest): Promise<string | null> {
    const { others } = this.#modules.store.facts;
    if (others.some((member) => member.nodeId === nodeId)) return null;
    const label = await this.#labelOf(nodeId, peerAddress);
    const own = this.#options.label ?? '';
    // A member without a label must not let a second label into its cluster.
    const labels =
      own === '' && label !== ''
        ? await Promise.all(others.map((member) => this.#labelOf(member.nodeId, member.address)))
        : [own];
    const problem = whyNotAdmitted({ label, name }, labels);
    if (problem !== null) this.#record(peerAddress, problem);
    return problem;
  }

  refusals(): readonly RefusedPeer[] {
    const nowMs = this.#modules.clock.monotonicMs();
    return [...this.#refusals]
      .filter(([, { atMs }]) => nowMs - atMs < SHOWN_MS)
      .map(([address, { problem }]) => ({ address, problem }));
  }

  async #surveyAndJoin(address: string, nodeIds: readonly string[]): Promise<JoinAnswer> {
    const { network } = this.#modules;
    const surveyed = await network.survey(address, this.#options.self());
    if (!surveyed.ok) {
      const code = surveyed.isRefused === true ? 'refused' : 'retry';
      return { ok: false, code, message: surveyed.problem };
    }
    const { nodeId } = surveyed.answer;
    if (nodeIds.length > 0 && nodeId !== '' && !nodeIds.includes(nodeId)) {
      const message = `etcd has node ${nodeIds.join(', ')} at this address, but node ${nodeId} answers there: the entry is outdated, and ends with its lease`;
      return { ok: false, code: 'refused', message };
    }
    const problem = this.#whyForeign(surveyed.answer);
    if (problem !== null) return { ok: false, code: 'refused', message: problem };
    return network.askToJoin(address, this.#options.self());
  }

  /** Empty if the node has no label, or does not answer at this address. */
  async #labelOf(nodeId: string, address: string): Promise<string> {
    const surveyed = await this.#modules.network.survey(address, this.#options.self());
    return surveyed.ok && surveyed.answer.nodeId === nodeId ? surveyed.answer.label : '';
  }

  #whyForeign(answer: SurveyAnswer): string | null {
    const { expect, label = '', mergesInto = '', self } = this.#options;
    if (answer.nodeId === self().nodeId) return null;
    const { clusterId, others } = this.#modules.store.facts;
    return whyForeign(answer, {
      label,
      clusterId: clusterId ?? mergesInto,
      members: others.map(({ nodeId }) => nodeId),
      list: expect === 'listed' ? this.list : null,
    });
  }

  #warnOfOtherLabel(address: string, { label }: SurveyAnswer): void {
    const ownLabel = this.#options.label ?? '';
    if (label === '' || ownLabel === '' || label === ownLabel) return;
    const hint = 'it remains a member; restart all members with the same --cluster.label';
    const fields = { address, label, ownLabel, hint };
    this.#limitedLog.warn('a member has another cluster label', fields, address);
  }

  #record(address: string, problem: string): void {
    this.#refusals.delete(address);
    this.#refusals.set(address, { problem, atMs: this.#modules.clock.monotonicMs() });
    const [oldest = ''] = this.#refusals.keys();
    if (this.#refusals.size > REFUSALS_MAX) this.#refusals.delete(oldest);
  }
}
