/** What a type of monitor is: its settings in the file, and how it polls. `registry.ts` lists all types. */

import type { Observable } from 'rxjs';
import type { z } from 'zod';
import type { Condition, Monitor } from '../../commands/config.ts';
import type { NodeHandle } from '../ports/node.ts';
import type { Clock } from '../ports/system.ts';
import type { Path } from '../schema/tree.ts';
import type { PollingModules, PollResult } from './polling.ts';

export interface MonitorType {
  readonly schema: MonitorSchema;
  /** Polls until it is unsubscribed. Throws when the stored settings are not those of its type. */
  readonly run: (monitor: Monitor, context: MonitorContext) => Observable<PollResult>;
  /** Its readings are sent to the node's carbon port, where there is one. */
  readonly usesCarbon?: true;
}

export interface MonitorContext extends PollingModules {
  readonly clock: Clock;
  /** For monitors that keep their state in the log. */
  readonly node: Pick<NodeHandle, 'view' | 'propose' | 'time'>;
  readonly userAgent: string;
  /** Points whose own time is further back are late; 0 for the default of the type. */
  readonly lateAfterMs: number;
  /** The conditions of the checks that watch a series now. */
  readonly conditionsOf: (series: string) => readonly Condition[];
}

/** The keys whose defaults and bounds are handled alike for all types, in milliseconds. */
export interface PollingFields {
  readonly interval?: number | undefined;
  readonly timeout?: number | undefined;
}

export interface MonitorSchema<Given extends PollingFields = PollingFields> {
  readonly fields: z.ZodType<Given>;
  /** The shortest useful settings, for hints. */
  readonly example: string;
  readonly defaultIntervalMs: number;
  /** Whether its result depends on the member that polls, so that `poll_from: all` makes sense. */
  readonly canPollFromAll?: true;
  /** Five seconds unless given. */
  readonly defaultTimeoutMs?: number;
  /**
   * The settings to store. They have all defaults, so that every build polls alike. A key that an
   * earlier release did not have is absent unless given, so that an unchanged file gives the same command.
   */
  settingsOf(given: Given, report: Report): object;
  /** Warns of checks that cannot work with these monitors, which are all of this type in the file. */
  warnOfChecks?(all: readonly Given[], checks: readonly CheckedSeries[], report: Report): void;
}

/** The `series` of a check, and its path in the file. */
export type CheckedSeries = readonly [series: string, path: Path];

/** Takes the findings of a schema; in `settingsOf`, paths are relative to the settings. */
export interface Report {
  problem(path: Path, message: string, hint?: string): void;
  warning(path: Path, message: string, hint?: string): void;
}
