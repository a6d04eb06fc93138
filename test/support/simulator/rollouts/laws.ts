/**
 * Checks the laws of a cluster whose membership follows a list of peers (ADR 29).
 *
 * The first event that breaks a law throws {@link LawBroken}. The checker never affects the pods.
 */

import { LawBroken } from '../checker.ts';

/** A pod whose `/-/ready` answers 200. */
export interface ReadyPod {
  readonly name: string;
  readonly list: readonly string[];
  readonly clusterId: string;
}

/** An acknowledged write, which consists of an alert and a silence with this name. */
export interface Write {
  readonly name: string;
  readonly clusterId: string;
  readonly index: number;
}

/**
 * A recovery or merge, which may lose writes. A real node reports it in its log, in the audit trail and in a metric.
 */
export type Report =
  | {
      readonly kind: 'recover';
      readonly from: string;
      readonly to: string;
      /** Later entries of the old cluster may be missing. */
      readonly lastIndex: number;
    }
  | { readonly kind: 'merge'; readonly from: string; readonly to: string };

export class RolloutLaws {
  /**
   * The acknowledged writes whose loss no report has announced, each under the id of the cluster that must have it now.
   */
  #owed: Write[] = [];
  /** The time since which two clusters with the same list are ready, or null if there are not two. */
  #twoSinceMs: number | null = null;
  writes = 0;
  reports = 0;

  /**
   * Checks that pods with the same list are not ready in two clusters. `toleranceMs` is how long a pod may take to
   * notice that it is cut off.
   */
  ready(pods: readonly ReadyPod[], nowMs: number, toleranceMs: number): void {
    for (const pod of pods) {
      const rival = pods.find(
        ({ clusterId, list }) => clusterId !== pod.clusterId && list.join() === pod.list.join(),
      );
      if (rival === undefined) continue;
      this.#twoSinceMs ??= nowMs;
      if (nowMs - this.#twoSinceMs < toleranceMs) return;
      throw new LawBroken(
        'one list never has two ready clusters',
        `${pod.name} is in ${pod.clusterId}, ${rival.name} in ${rival.clusterId}`,
      );
    }
    this.#twoSinceMs = null;
  }

  acknowledged(write: Write): void {
    this.writes++;
    this.#owed.push(write);
  }

  reported(pod: Omit<ReadyPod, 'clusterId'>, report: Report): void {
    this.reports++;
    if (report.kind === 'recover' && pod.list.length > 1) {
      throw new LawBroken(
        'only a list that names the node alone changes its epoch',
        `${pod.name} has ${pod.list.join(', ')}`,
      );
    }
    // A removed member that rejoins its own cluster loses no writes.
    if (report.from === report.to) return;
    this.#owed = this.#owed.flatMap((write) => {
      if (write.clusterId !== report.from) return [write];
      const isKept = report.kind === 'recover' && write.index <= report.lastIndex;
      return isKept ? [{ ...write, clusterId: report.to }] : [];
    });
  }

  /**
   * Forgets the writes of all clusters except `clusterIds`, which still have a disk. No node is left to report their
   * loss.
   */
  disksLeft(clusterIds: readonly (string | null)[]): void {
    this.#owed = this.#owed.filter(({ clusterId }) => clusterIds.includes(clusterId));
  }

  /** Returns the law that a missing write breaks, or null if no write is missing. Call it at the end of a run. */
  lost(
    isStored: (name: string) => boolean,
    isNotified: (name: string) => boolean,
  ): LawBroken | null {
    for (const { clusterId, index, name } of this.#owed) {
      const facts = `${name}, entry ${index} of ${clusterId}`;
      if (!isStored(name))
        return new LawBroken('no acknowledged write is lost without a report', facts);
      if (!isNotified(name)) return new LawBroken('no page is lost', facts);
    }
    return null;
  }
}
