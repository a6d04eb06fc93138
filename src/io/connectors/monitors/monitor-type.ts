/**
 * The interface of a monitor type: its settings in the configuration file, and how it polls. `registry.ts` lists all
 * types.
 */

import type { Observable } from 'rxjs';
import type { z } from 'zod';
import type { NodeHandle } from '#base/ports/node.ts';
import type { Clock } from '#base/ports/system.ts';
import type { Path } from '#base/schema/tree.ts';
import type { Condition, Monitor } from '#commands/config/config.ts';
import type { PollingModules, PollResult } from './polling.ts';

export interface MonitorType {
  readonly schema: MonitorSchema;
  /**
   * Returns an observable that polls until it is unsubscribed. Throws if the stored settings are invalid for this type.
   */
  readonly run: (monitor: Monitor, context: MonitorContext) => Observable<PollResult>;
  /** If true, the readings are sent to the node's own carbon port, if it has one. */
  readonly usesCarbon?: true;
}

export interface MonitorContext extends PollingModules {
  readonly clock: Clock;
  /** Used by monitors that keep their state in the log, such as `prometheus`. */
  readonly node: Pick<NodeHandle, 'view' | 'propose' | 'time'>;
  readonly userAgent: string;
  /** A point whose timestamp is older than this is late. With 0, the monitor type's default applies. */
  readonly lateAfterMs: number;
  /** Returns the conditions of the checks that currently watch a series. */
  readonly conditionsOf: (series: string) => readonly Condition[];
  /** Resolves to true while a critical trouble reaches nobody. The dead man's switch then gets no ping. */
  readonly hasUnheardTrouble?: () => Promise<boolean>;
}

/** The keys that all monitor types have, in milliseconds. Their defaults and bounds are handled in one place. */
export interface PollingFields {
  readonly interval?: number | undefined;
  readonly timeout?: number | undefined;
}

export interface MonitorSchema<Given extends PollingFields = PollingFields> {
  readonly fields: z.ZodType<Given>;
  /** A minimal example of the settings, for hints in error messages. */
  readonly example: string;
  readonly defaultIntervalMs: number;
  /** True if the result depends on which member polls, so that `poll_from: all` makes sense. */
  readonly canPollFromAll?: true;
  /** The default `timeout` of this type. If absent, it is five seconds. */
  readonly defaultTimeoutMs?: number;
  /**
   * Returns the settings to store in the log. They include all defaults, so that every build polls in the same way.
   *
   * The exception is a key that an earlier release did not have. It is stored only if given, so that an unchanged file
   * produces the same command after an upgrade.
   */
  settingsOf(given: Given, report: Report): object;
  /**
   * Warns of checks that cannot work with the monitors of this type. `all` has the settings of every such monitor in
   * the file.
   */
  warnOfChecks?(all: readonly Given[], checks: readonly CheckedSeries[], report: Report): void;
}

/** The `series` of a check, and its path in the file. */
export type CheckedSeries = readonly [series: string, path: Path];

/**
 * Collects the errors and warnings about a monitor's settings. In `settingsOf`, paths are relative to those settings.
 */
export interface Report {
  problem(path: Path, message: string, hint?: string): void;
  warning(path: Path, message: string, hint?: string): void;
}
