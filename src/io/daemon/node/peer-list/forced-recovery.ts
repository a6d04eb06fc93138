/**
 * Detects a forced recovery: the operator has changed the peer list to name only this node, which tells the node to
 * continue alone.
 *
 * Only a change of the command line forces a recovery. A peer or a DNS name that disappears never does. The node does
 * not recover while another member reports a leader. The request lapses if the other members keep running for longer
 * than they need to shut down.
 */

import { pause } from '#base/lib/time/within.ts';
import type { SurveyAnswer } from '#base/ports/peer-list.ts';
import { epochOf } from '#log/epoch.ts';
import type { PeerListModules, PeerListOptions } from './options.ts';
import type { Survey } from './survey.ts';

/** How long to wait for the other members to stop. Kubernetes gives a pod of the Prometheus Operator 120 s to stop. */
const LAPSE_MS = 180_000;
/** How long to keep asking members that answer without a leader, because they may be holding an election. */
const ELECTION_MS = 5_000;
const ROUND_MS = 500;

export class ForcedRecovery {
  readonly #options: PeerListOptions;
  readonly #modules: PeerListModules;
  #waitsSinceMs: number | null = null;
  #hasLapsed = false;

  constructor(options: PeerListOptions, modules: PeerListModules) {
    this.#options = options;
    this.#modules = modules;
  }

  /** Stores the peer list if it names other nodes, so that a later start can detect that the list was changed. */
  async remember({ others }: Survey): Promise<void> {
    const { addresses } = this.#options;
    // If the list has a single address that does not answer, that may be this node's own address.
    const namesOthers = others.some(({ answer }) => answer !== null || addresses.length > 1);
    if (namesOthers && !this.#isStored()) await this.#store(addresses);
  }

  /**
   * Whether this node must recover alone now. `isMember` is true if the node is running and leads or follows a leader.
   */
  async isDue(survey: Survey, isMember: boolean, signal: AbortSignal): Promise<boolean> {
    if (!this.#isRequested(survey)) return false;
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

  /** Whether a forced recovery is waiting for the other members to stop. */
  get isWaiting(): boolean {
    return this.#waitsSinceMs !== null && !this.#hasLapsed;
  }

  #isRequested({ namesSelf, others }: Survey): boolean {
    if (this.#hasLapsed) return false;
    if (this.#options.forcesRecovery) return true;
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
      // A node that is shutting down reaches no member, and must not conclude that the others have stopped.
      signal.throwIfAborted();
      if (answers.some(({ hasLeader }) => hasLeader)) return true;
      if (answers.length === 0 || clock.monotonicMs() >= untilMs) return false;
      await pause(ROUND_MS, signal, clock);
    }
  }

  /**
   * Surveys the stored addresses of the other members. Returns the answers of the nodes that have data of this cluster.
   */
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
