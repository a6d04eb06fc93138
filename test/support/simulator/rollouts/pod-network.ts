/**
 * Simulates the network between pods, which carries frames and requests to peer ports.
 *
 * A partition separates pods, not nodes, so it also applies to a node that starts later. A request across a partition
 * times out, and a request to a closed port fails at once.
 */

import type { SeededRandom } from '../../../../src/io/base/lib/seeded-random.ts';
import type { JoinAnswer } from '../../../../src/io/base/ports/membership.ts';
import type { PeerListNetwork, SurveyResult } from '../../../../src/io/base/ports/peer-list.ts';
import type { Transport } from '../../../../src/io/base/ports/transport.ts';
import { SimulatedNetwork } from '../network.ts';
import type { VirtualClock } from '../virtual-clock.ts';
import type { Pod } from './pod.ts';

const TIMEOUT_MS = 2_000;
/** A join request has a longer timeout, because the leader answers only after committing the change. */
const JOIN_TIMEOUT_MS = 10_000;

const NO_SURVEY: SurveyResult = { ok: false, problem: 'no answer' };
const NO_JOIN: JoinAnswer = { ok: false, code: 'retry', message: 'no answer' };

export class PodNetwork {
  readonly frames: SimulatedNetwork;
  /** The pods on one side of the partition. It is empty if there is no partition. */
  apart: ReadonlySet<Pod> = new Set();
  /** The addresses that lead to the wrong pod, each with that pod. */
  crossed: ReadonlyMap<string, Pod> = new Map();
  readonly #pods: readonly Pod[];

  constructor(pods: readonly Pod[], random: SeededRandom) {
    this.#pods = pods;
    this.frames = new SimulatedNetwork({ random });
  }

  transport(from: Pod, incarnation: number, clock: VirtualClock): Transport {
    const transport = this.frames.join(from.facts.nodeId, incarnation, clock);
    return {
      ...transport,
      send: (nodeId, frame, channel) => {
        const to = this.#pods.find(({ facts }) => facts.nodeId === nodeId);
        const isOpen = to !== undefined && to.peerList !== null && !this.#isCut(from, to);
        if (isOpen) transport.send(nodeId, frame, channel);
      },
    };
  }

  requests(from: Pod, clock: VirtualClock): PeerListNetwork {
    const call = <T>(
      address: string,
      [failure, timeoutMs]: readonly [T, number],
      handle: (to: Pod) => Promise<T | undefined> | T | undefined,
    ): Promise<T> =>
      new Promise((resolve) => {
        const cancel = clock.after(timeoutMs, () => resolve(failure));
        const answer = (value: T | undefined): void => {
          cancel();
          clock.after(1, () => resolve(value ?? failure));
        };
        const to = this.crossed.get(address) ?? this.#pods.find((pod) => pod.address === address);
        if (to === undefined || to.peerList === null) return answer(failure);
        if (this.#isCut(from, to)) return;
        to.clock.after(1, () => {
          void Promise.resolve(handle(to)).then((value) => this.#isCut(from, to) || answer(value));
        });
      });
    return {
      resolve: () => Promise.resolve(null),
      survey: (address, { nodeId }) =>
        call<SurveyResult>(address, [NO_SURVEY, TIMEOUT_MS], ({ peerList }) =>
          peerList === null ? undefined : { ok: true, answer: peerList.answer(nodeId) },
        ),
      askToJoin: (address, request) =>
        call<JoinAnswer>(address, [NO_JOIN, JOIN_TIMEOUT_MS], async ({ node, peerList }) => {
          const message = node === null ? null : ((await peerList?.refusalOf(request)) ?? null);
          return message === null ? node?.onJoin(request) : { ok: false, code: 'refused', message };
        }),
      askToBootstrap: (address, request) =>
        call(address, [null, TIMEOUT_MS], ({ peerList }) => peerList?.vote(request)),
    };
  }

  #isCut(a: Pod, b: Pod): boolean {
    return this.apart.has(a) !== this.apart.has(b);
  }
}
