/**
 * Simulates the StatefulSet controller of Kubernetes with parallel pod management, and the kubelets.
 *
 * The controller creates missing pods and deletes surplus pods at once. It replaces outdated pods from the highest
 * ordinal down, each as soon as the already updated pods are ready.
 */

import type { SeededRandom } from '../../../../src/io/base/lib/seeded-random.ts';
import type { VirtualTime } from '../virtual-time.ts';
import type { Pod } from './pod.ts';

export interface StatefulSetModules {
  readonly time: VirtualTime;
  readonly random: SeededRandom;
  readonly log: (line: string) => void;
  /** Called when a deleted pod has ended, `afterMs` after its SIGTERM. Its emptyDir is gone by then. */
  readonly onDeleted: (pod: Pod, afterMs: number) => void;
}

/** The Kubernetes object of an existing pod. */
interface PodObject {
  readonly revision: number;
  readonly list: readonly string[];
  readonly label: string;
  /** When the container will start, or null if no start is scheduled. */
  startsAtMs: number | null;
  /** When the kubelet sends SIGTERM, or null if the pod is not being deleted. */
  termAtMs: number | null;
  isSignalled: boolean;
}

const START_MS_MAX = 2_000;
/** The longest delay between the deletion of a pod and its SIGTERM. */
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

  /** Applies a new revision with this number of replicas. */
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

  /** Runs one round of the controller and the kubelets. Call it often. */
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

  /** Acts like `kubectl delete pod`. A pod that is still wanted is created again. */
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
