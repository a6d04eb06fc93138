/**
 * The operator's order to continue alone: a list of peers that was changed to name only this node.
 *
 * Promise: only a change of the command line gives the order, never a peer or a name that
 * disappears. It is not carried out while another member reports a leader, and it lapses when the
 * members stay for longer than they need to stop.
 */

import { epochOf } from '../../../log/epoch.ts';
import { pause } from '../../lib/time/within.ts';
import type { SurveyAnswer } from '../../ports/peer-list.ts';
import type { PeerListModules, PeerListOptions } from './options.ts';
import type { Survey } from './survey.ts';

/** Kubernetes gives a pod of the operator 120 s to stop. */
const LAPSE_MS = 180_000;
/** Members that answer without a leader may be in an election. */
const ELECTION_MS = 5_000;
const ROUND_MS = 500;

export class Order {
  readonly #options: PeerListOptions;
  readonly #modules: PeerListModules;
  #waitsSinceMs: number | null = null;
  #hasLapsed = false;

  constructor(options: PeerListOptions, modules: PeerListModules) {
    this.#options = options;
    this.#modules = modules;
  }

  /** Stores a list that names others, so that a later start can tell that it was changed. */
  async remember({ others }: Survey): Promise<void> {
    const { addresses } = this.#options;
    // A single address that does not answer may be that of this node.
    const namesOthers = others.some(({ answer }) => answer !== null || addresses.length > 1);
    if (namesOthers && !this.#isStored()) await this.#store(addresses);
  }

  /** Whether this node must recover now. `isMember`: it runs, and follows a leader or leads. */
  async isDue(survey: Survey, isMember: boolean, signal: AbortSignal): Promise<boolean> {
    if (!this.#isGiven(survey)) return false;
    const { clock, logger, store } = this.#modules;
    if (store.facts.others.length === 0) {
      await this.#lapse();
      return false;
    }
    if (!(await this.#othersHaveLeader(signal))) return true;
    if (this.#waitsSinceMs === null) {
      this.#waitsSinceMs = clock.monotonicMs();
      logger.warn('the list of peers names only this node, but other members report a leader', {
        hint: 'this node continues alone once they have stopped',
      });
    } else if (isMember && clock.monotonicMs() - this.#waitsSinceMs >= LAPSE_MS) {
      await this.#lapse();
      logger.warn('the other members did not stop: this node remains their member', {
        hint: 'list all members as peers, or remove the others with tocsin members remove',
      });
    }
    return false;
  }

  /** Whether the order waits for other members to stop. */
  get isWaiting(): boolean {
    return this.#waitsSinceMs !== null && !this.#hasLapsed;
  }

  #isGiven({ namesSelf, others }: Survey): boolean {
    if (this.#hasLapsed) return false;
    if (this.#options.isOrder) return true;
    const { wantedList = [] } = this.#modules.store.facts;
    return namesSelf && others.length === 0 && wantedList.length > 0 && !this.#isStored();
  }

  #isStored(): boolean {
    const { wantedList = [] } = this.#modules.store.facts;
    const textOf = (list: readonly string[]): string => [...new Set(list)].sort().join();
    return textOf(wantedList) === textOf(this.#options.addresses);
  }

  async #lapse(): Promise<void> {
    this.#hasLapsed = true;
    if (this.#modules.store.facts.wantedList?.length) await this.#store([]);
  }

  #store(list: readonly string[]): Promise<void> {
    return this.#modules.store.change({ wantedList: [...list] });
  }

  async #othersHaveLeader(signal: AbortSignal): Promise<boolean> {
    const { clock } = this.#modules;
    const untilMs = clock.monotonicMs() + ELECTION_MS;
    for (;;) {
      const answers = await this.#askMembers();
      // A node that stops reaches nobody.
      signal.throwIfAborted();
      if (answers.some(({ hasLeader }) => hasLeader)) return true;
      if (answers.length === 0 || clock.monotonicMs() >= untilMs) return false;
      await pause(ROUND_MS, signal, clock);
    }
  }

  /** The answers of the other nodes with data of this cluster, at the addresses of its members. */
  async #askMembers(): Promise<readonly SurveyAnswer[]> {
    const { network, store } = this.#modules;
    const self = this.#options.self();
    const { origin } = epochOf(store.facts.clusterId ?? '');
    const asked = store.facts.others.map(({ address }) => network.survey(address, self));
    return (await Promise.all(asked))
      .flatMap((result) => (result.ok ? [result.answer] : []))
      .filter(({ hasData, nodeId }) => hasData && nodeId !== self.nodeId)
      .filter(({ clusterId }) => clusterId === '' || epochOf(clusterId).origin === origin);
  }
}
