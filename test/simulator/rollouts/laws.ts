/**
 * The laws of a cluster whose membership follows a list of peers (ADR 46).
 *
 * Promise: the first fact that breaks a law throws {@link LawBroken}. It never affects the pods.
 */

import { LawBroken } from '../checker.ts';

/** A pod whose `/-/ready` answers 200. */
export interface ReadyPod {
  readonly name: string;
  readonly list: readonly string[];
  readonly clusterId: string;
}

/** An alert and a silence of this name were acknowledged. */
export interface Write {
  readonly name: string;
  readonly clusterId: string;
  readonly index: number;
}

/** What a node reports in its log, the audit and a metric. */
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
  /** Those that no report covers, under the cluster that has them now. */
  #owed: Write[] = [];
  /** Since when two clusters are ready. */
  #twoSinceMs: number | null = null;
  writes = 0;
  reports = 0;

  /** `toleranceMs`: how long a pod that was cut off may take to notice it. */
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
    // A removed member that joins its own cluster again gives up nothing.
    if (report.from === report.to) return;
    this.#owed = this.#owed.flatMap((write) => {
      if (write.clusterId !== report.from) return [write];
      const isKept = report.kind === 'recover' && write.index <= report.lastIndex;
      return isKept ? [{ ...write, clusterId: report.to }] : [];
    });
  }

  /** The clusters that still have a disk: nobody can report for the others. */
  disksLeft(clusterIds: readonly (string | null)[]): void {
    this.#owed = this.#owed.filter(({ clusterId }) => clusterIds.includes(clusterId));
  }

  /** For the end of a run: the law that a missing write breaks, or null. */
  lost(isStored: (name: string) => boolean, isPaged: (name: string) => boolean): LawBroken | null {
    for (const { clusterId, index, name } of this.#owed) {
      const facts = `${name}, entry ${index} of ${clusterId}`;
      if (!isStored(name))
        return new LawBroken('no acknowledged write is lost without a report', facts);
      if (!isPaged(name)) return new LawBroken('no page is lost', facts);
    }
    return null;
  }
}
