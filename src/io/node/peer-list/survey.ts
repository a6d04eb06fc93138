/**
 * One survey: asks every address of a list, and finds out how many nodes the list names.
 *
 * Promise: a node counts once, however many addresses it has; an address that does not answer
 * counts as a node of its own. So does an address at which a foreign node answers, so nothing is
 * concluded from such an answer. All addresses are asked at the same time.
 */

import { within } from '../../lib/time/within.ts';
import type { JoinRequest } from '../../ports/membership.ts';
import type { PeerListNetwork, SurveyAnswer } from '../../ports/peer-list.ts';
import type { Clock } from '../../ports/system.ts';
import type { JoinGuard } from './join-guard.ts';

/** A node of the list. */
export interface ListedNode {
  /** As the list has it; an IP address for one of several nodes behind a name. */
  readonly listed: string;
  /** Where it was asked. */
  readonly address: string;
  /** Null if it did not answer, or is foreign. */
  readonly answer: SurveyAnswer | null;
  /** Why there is no answer. */
  readonly problem: string;
  /** What a foreign node has answered at this address. */
  readonly foreign?: SurveyAnswer;
}

/** What the addresses of one entry of the list have answered. */
interface AskedEntry {
  readonly entry: string;
  readonly isName: boolean;
  readonly asked: readonly ListedNode[];
}

export interface Survey {
  readonly others: readonly ListedNode[];
  readonly namesSelf: boolean;
  /** Whether the name of this node may lead to a foreign node, so that the others cannot reach this node. */
  readonly isHidden: boolean;
  /** Whether a name stands for several nodes. */
  readonly isElastic: boolean;
  /** Whether a name may get further addresses when further nodes start. */
  readonly mayGrow: boolean;
}

/** More addresses of one name than any cluster has members. */
const ADDRESSES_MAX = 64;
/** An address that took this long to fail drops packets. */
const TIMED_OUT_MS = 2_000;
/** How long later surveys wait for it, so that it does not slow every round. */
const SHORT_WAIT_MS = 300;
const TIMED_OUT_MAX = 256;

export class Surveyor {
  readonly #network: PeerListNetwork;
  readonly #clock: Clock;
  readonly #self: () => JoinRequest;
  readonly #guard: JoinGuard;
  /** The entries of the list at which this node last found itself. */
  readonly #own = new Set<string>();
  /** The addresses whose last question timed out, with that result. */
  readonly #timedOut = new Map<string, ListedNode>();

  constructor(network: PeerListNetwork, clock: Clock, self: () => JoinRequest, guard: JoinGuard) {
    this.#guard = guard;
    this.#clock = clock;
    this.#network = network;
    this.#self = self;
  }

  async survey(list: readonly string[]): Promise<Survey> {
    const entries = [...new Set(list)];
    const isOnlyEntry = entries.length === 1;
    // Whether a node is foreign depends on whether the list names this node, so all answers come first.
    const answered = await Promise.all(entries.map((entry) => this.#askEntry(entry)));
    const found = answered.map((each) => this.#nodesAt(each, isOnlyEntry));
    const all = found.flatMap(({ nodes }) => nodes);
    const others = distinct(all.filter((node) => !this.#isSelf(node)));
    const isElastic = found.some(({ nodes }) => nodes.length > 1);
    const mayGrow = isElastic || (isOnlyEntry && found.some(({ isName }) => isName));
    const namesSelf = all.some((node) => this.#isSelf(node));
    const isHidden =
      this.#guard.list.namesSelf &&
      all.some(({ foreign }) => foreign !== undefined) &&
      !all.some(({ answer }) => answer?.nodeId === this.#self().nodeId);
    return { others, namesSelf, isHidden, isElastic, mayGrow };
  }

  async #askEntry(entry: string): Promise<AskedEntry> {
    if (this.#isOwnEntry(entry)) this.#guard.foundSelf();
    const resolved = await this.#network.resolve(entry);
    const isName = resolved !== null && !entry.startsWith('localhost:');
    const addresses = (resolved ?? [entry]).slice(0, ADDRESSES_MAX);
    return { entry, isName, asked: await Promise.all(addresses.map((at) => this.#ask(at))) };
  }

  #nodesAt(
    { asked, entry, isName }: AskedEntry,
    isOnlyEntry: boolean,
  ): { readonly nodes: readonly ListedNode[]; readonly isName: boolean } {
    const nodes = distinct(ofOneFamily(asked.map((node) => this.#withoutForeignAnswer(node))));
    const answering = nodes.filter(({ answer }) => answer !== null);
    // Beside other entries, a name with one node is a machine with several interfaces.
    if (answering.length > 1 || (isOnlyEntry && nodes.length > 1)) return { nodes, isName };
    const unknown = { address: entry, answer: null, problem: 'the name does not resolve' };
    const node = { ...(answering[0] ?? nodes[0] ?? unknown), listed: entry };
    if (node.answer?.nodeId === this.#self().nodeId) this.#own.add(entry);
    else if (node.answer !== null) this.#own.delete(entry);
    return { nodes: [node], isName };
  }

  #withoutForeignAnswer(node: ListedNode): ListedNode {
    const { address, answer } = node;
    const problem = answer === null ? null : this.#guard.checkListed(address, answer);
    if (answer === null || problem === null) return node;
    return { ...node, answer: null, problem, foreign: answer };
  }

  #ask(address: string): Promise<ListedNode> {
    const before = this.#timedOut.get(address);
    const asked = this.#askToTheEnd(address);
    if (before === undefined) return asked;
    return within(asked, SHORT_WAIT_MS, this.#clock).catch(() => before);
  }

  async #askToTheEnd(address: string): Promise<ListedNode> {
    const startedMs = this.#clock.monotonicMs();
    const result = await this.#network.survey(address, this.#self());
    this.#timedOut.delete(address);
    if (result.ok) {
      const { answer } = result;
      if (this.#showsListOfAll(answer)) this.#guard.foundSelf();
      return { listed: address, address, answer, problem: '' };
    }
    const node = { listed: address, address, answer: null, problem: result.problem };
    if (this.#timedOut.size >= TIMED_OUT_MAX) this.#timedOut.clear();
    if (this.#clock.monotonicMs() - startedMs >= TIMED_OUT_MS) this.#timedOut.set(address, node);
    return node;
  }

  /**
   * Whether the answer shows that the list names this node. A listed node with the same list shows it too, which
   * matters while the name of this node leads to a foreign node.
   */
  #showsListOfAll(answer: SurveyAnswer): boolean {
    return answer.nodeId === this.#self().nodeId || this.#guard.hasSameList(answer);
  }

  #isSelf({ address, answer, listed }: ListedNode): boolean {
    const { nodeId, peerAddress } = this.#self();
    if (answer !== null) return answer.nodeId === nodeId;
    return this.#isOwnEntry(listed) || address === peerAddress || this.#own.has(listed);
  }

  /** By its text alone: the name of a new pod resolves late, or to the address of its predecessor. */
  #isOwnEntry(entry: string): boolean {
    const { name, peerAddress } = this.#self();
    const isOwnName = entry.startsWith(`${name}.`) && portOf(entry) === portOf(peerAddress);
    return isOwnName || entry === peerAddress;
  }
}

function portOf(address: string): string {
  return address.slice(address.lastIndexOf(':'));
}

function distinct(nodes: readonly ListedNode[]): readonly ListedNode[] {
  return [...new Map(nodes.map((node) => [node.answer?.nodeId || node.address, node])).values()];
}

/** A node with an IPv4 and an IPv6 address may listen at only one of them. */
function ofOneFamily(nodes: readonly ListedNode[]): readonly ListedNode[] {
  const v6 = nodes.filter(({ address }) => address.startsWith('['));
  const v4 = nodes.filter((node) => !v6.includes(node));
  const answers = (family: readonly ListedNode[]): number =>
    family.filter(({ answer }) => answer !== null).length;
  return v4.length === 0 || answers(v6) > answers(v4) ? v6 : v4;
}
