/** Describes the system that a storm is run against, and the figures that a storm returns. */

import type { Receiver } from './receiver.ts';

/** The system under test: the members of a cluster of Tocsin, or one Alertmanager. */
export interface System {
  readonly urls: readonly string[];
  /** `HOST:PORT` of each member for lines of carbon; none of Alertmanager. */
  readonly carbon: readonly string[];
  readonly receiver: Receiver;
  /** For how long the main thread of the first member has had a core so far. */
  readonly coreMs: () => number;
  /** Replaces the configuration file and has it applied. */
  readonly reload: (config: string) => Promise<void>;
  /** Has so many series learnt, and then sends readings of them to all members until the storm ends. */
  readonly sendReadings: (series: number, perSecond: number) => Promise<void>;
}

export interface StormFigures {
  /** The time that the storm is about; Infinity when it did not end. */
  readonly ms: number;
  /** What was done, and what should have been: groups that were notified, lists that were read. */
  readonly done: number;
  readonly of: number;
  /** Where `ms` is a percentile. */
  readonly medianMs?: number;
  /** The same percentile and the median of pushed alerts in the same storm. */
  readonly pushedMs?: number;
  readonly pushedMedianMs?: number;
  /** The same without the storm, where that is what it is compared with. */
  readonly calmMs?: number;
  /** What the main thread computed meanwhile, which hardly depends on other work; with and without the storm. */
  readonly coreMs?: number;
  readonly calmCoreMs?: number;
}
