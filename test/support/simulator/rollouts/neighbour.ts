/**
 * Simulates a second installation on the same network, whose DNS names are sometimes swapped with names of the first
 * installation.
 *
 * It throws {@link LawBroken} as soon as pods of both installations have data of the same cluster.
 */

import { epochOf } from '../../../../src/log/epoch.ts';
import { LawBroken } from '../checker.ts';
import type { PodNetwork } from './pod-network.ts';
import type { Pod } from './pod.ts';
import { StatefulSet, type StatefulSetModules } from './stateful-set.ts';

/** How long a name server keeps answering with the previous address of a pod. */
const CROSSED_MS = 10_000;

export class Neighbour {
  readonly set: StatefulSet;
  readonly #network: PodNetwork;
  readonly #modules: Omit<StatefulSetModules, 'onDeleted'>;
  #crossedUntilMs = 0;

  constructor(
    { label, pods }: { readonly label: string; readonly pods: readonly Pod[] },
    network: PodNetwork,
    modules: Omit<StatefulSetModules, 'onDeleted'>,
  ) {
    this.#network = network;
    this.#modules = modules;
    this.set = new StatefulSet(pods, true, { ...modules, onDeleted: () => undefined });
    this.set.label = label;
    this.set.apply(pods.length);
  }

  /** Swaps the names of one of `pods` and of one of the neighbour's pods, for `CROSSED_MS`. */
  crossNames(pods: readonly Pod[]): void {
    const { log, random, time } = this.#modules;
    const [a, b] = [pods, this.set.wanted].map(
      (all) => all[Math.floor(random.next() * all.length)],
    );
    if (a === undefined || b === undefined) return;
    log(`the names of ${a.name} and ${b.name} are crossed`);
    this.#network.crossed = new Map([
      [a.address, b],
      [b.address, a],
    ]);
    this.#crossedUntilMs = time.nowMs + CROSSED_MS;
  }

  /** Runs the neighbour's controller and checks the law. Call it often, with the pods of the first installation. */
  reconcile(pods: readonly Pod[]): void {
    if (this.#modules.time.nowMs >= this.#crossedUntilMs) this.#network.crossed = new Map();
    this.set.reconcile();
    for (const foreign of this.set.wanted) {
      const fused = pods.find((pod) => originOf(pod) !== '' && originOf(pod) === originOf(foreign));
      if (fused === undefined) continue;
      const facts = `${fused.name} and ${foreign.name} are in ${fused.facts.clusterId}`;
      throw new LawBroken('two installations never share a cluster', facts);
    }
  }
}

function originOf({ facts }: Pod): string {
  return epochOf(facts.clusterId ?? '').origin;
}
