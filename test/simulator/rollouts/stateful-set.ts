/**
 * The StatefulSet controller of Kubernetes with parallel pod management, and the kubelets.
 *
 * Promise: it creates missing pods and deletes surplus ones at once. It replaces outdated pods from
 * the highest ordinal down, each at the first instant at which the updated ones are ready.
 */

import type { SeededRandom } from '../../../src/io/lib/seeded-random.ts';
import type { VirtualTime } from '../virtual-time.ts';
import type { Pod } from './pod.ts';

export interface StatefulSetModules {
  readonly time: VirtualTime;
  readonly random: SeededRandom;
  readonly log: (line: string) => void;
  /** A pod has ended, so long after its SIGTERM. Its emptyDir is gone. */
  readonly onDeleted: (pod: Pod, afterMs: number) => void;
}

/** The object of a pod that exists. */
interface PodObject {
  readonly revision: number;
  readonly list: readonly string[];
  readonly label: string;
  /** When its container starts, if it does not run. */
  startsAtMs: number | null;
  /** When its kubelet sends SIGTERM; null unless it is deleted. */
  termAtMs: number | null;
  isSignalled: boolean;
}

const START_MS_MAX = 2_000;
/** Kubelets see the deletions of one moment within this time. */
const SIGNAL_MS_MAX = 300;

export class StatefulSet {
  readonly #pods: readonly Pod[];
  readonly #hasVolumes: boolean;
  readonly #modules: StatefulSetModules;
  readonly #objects = new Map<Pod, PodObject>();
  #revision = 0;
  /** The pods that should exist. */
  wanted: readonly Pod[] = [];
  /** The `--cluster.label` of the pods that are created from now on. */
  label = '';

  constructor(pods: readonly Pod[], hasVolumes: boolean, modules: StatefulSetModules) {
    this.#pods = pods;
    this.#hasVolumes = hasVolumes;
    this.#modules = modules;
  }

  /** A new revision, with so many replicas. */
  apply(replicas: number): void {
    this.#revision++;
    this.wanted = this.#pods.slice(0, replicas);
  }

  /** Whether only the wanted pods exist, all updated and ready. */
  isRolledOut(): boolean {
    return (
      this.#objects.size === this.wanted.length &&
      this.wanted.every((pod) => this.#isUpdated(pod) && pod.unreadiness() === null)
    );
  }

  isDeleted(pod: Pod): boolean {
    return this.#objects.get(pod)?.termAtMs !== null;
  }

  /** Call often. */
  reconcile(): void {
    for (const pod of this.#pods) {
      if (!this.wanted.includes(pod)) this.delete(pod);
      else if (!this.#objects.has(pod)) this.#create(pod);
    }
    for (const pod of this.wanted.toReversed()) {
      if (!this.#isUpdated(pod)) this.delete(pod);
      if (!this.#isUpdated(pod) || pod.unreadiness() !== null) break;
    }
    for (const [pod, object] of this.#objects) this.#runKubelet(pod, object);
  }

  /** As `kubectl delete pod`: a wanted pod is created again. */
  delete(pod: Pod): void {
    const { random, time } = this.#modules;
    const object = this.#objects.get(pod);
    if (object !== undefined) object.termAtMs ??= time.nowMs + random.next() * SIGNAL_MS_MAX;
  }

  #isUpdated(pod: Pod): boolean {
    return this.#objects.get(pod)?.revision === this.#revision;
  }

  #create(pod: Pod): void {
    const list = this.wanted.map(({ address }) => address);
    const object = { list, startsAtMs: null, termAtMs: null, isSignalled: false };
    this.#objects.set(pod, { ...object, label: this.label, revision: this.#revision });
  }

  #runKubelet(pod: Pod, object: PodObject): void {
    const { log, onDeleted, random, time } = this.#modules;
    if (object.termAtMs === null) {
      if (pod.isRunning) return;
      object.startsAtMs ??= time.nowMs + random.next() * START_MS_MAX;
      if (time.nowMs < object.startsAtMs) return;
      object.startsAtMs = null;
      log(`${pod.name} starts with a list of ${object.list.length}`);
      pod.label = object.label;
      pod.start(object.list);
    } else if (!pod.isRunning) {
      this.#objects.delete(pod);
      if (!this.#hasVolumes) pod.wipe();
      onDeleted(pod, time.nowMs - object.termAtMs);
    } else if (!object.isSignalled && time.nowMs >= object.termAtMs) {
      object.isSignalled = true;
      log(`${pod.name} gets SIGTERM`);
      pod.terminate();
    }
  }
}
