/**
 * Runs the monitors of the configuration and offers their readings to the node.
 *
 * Promise: a new configuration restarts the monitors that changed and leaves the others running;
 * a failing monitor is logged when it starts to fail and when it recovers, not each time. A reading
 * that cannot be offered is counted and logged, and does not affect others.
 */

import { defer, type Observable, type SchedulerLike, type Subscription } from 'rxjs';
import type { Condition, Monitor } from '../../commands/config.ts';
import type { Ingest } from '../ports/ingest.ts';
import type { DroppedOfMonitor, MonitorReport } from '../ports/status.ts';
import type { Clock, Logger, Random } from '../ports/system.ts';
import { CarbonWriter, type CarbonWriterOptions } from './carbon/carbon-writer.ts';
import type { IngestCounters } from './ingest-counters.ts';
import type { Fault, PollResult, Reading } from './polling.ts';
import { ReadingBatch } from './reading-batch.ts';
import { MONITOR_TYPES } from './registry.ts';
import { monitorSeriesName } from './series-name.ts';
import { SeriesOwners } from './series-owners.ts';

export interface MonitorsOptions {
  /** For the User-Agent. */
  readonly version: string;
  /**
   * Where host monitors send their samples as carbon lines, so that they use the same path as other
   * readings; null offers them to the node directly.
   */
  readonly carbon: CarbonWriterOptions | null;
  /** Points whose own time is further back are late; 0 for the default of each type. */
  readonly lateAfterMs?: number;
}

export interface MonitorsModules {
  readonly clock: Clock;
  /** The conditions of the checks that watch a series now. */
  readonly conditionsOf: (series: string) => readonly Condition[];
  readonly ingest: Ingest;
  readonly ingestCounters: IngestCounters;
  readonly logger: Logger;
  readonly random: Random;
  readonly scheduler: SchedulerLike;
}

interface MonitorCounters {
  readonly polls: number;
  readonly failures: number;
}

/** A monitor as {@link MonitorReport} shows it. */
interface MonitorState {
  readonly type: string;
  problem: string | null;
  shared: MonitorReport['shared'];
  readonly dropped: Map<string, DroppedOfMonitor>;
}

interface Running {
  readonly state: MonitorState;
  /** The complete settings of a monitor: it is restarted when they differ. */
  readonly definition: string;
  readonly stop: () => void;
}

export class Monitors {
  readonly #options: MonitorsOptions;
  readonly #modules: MonitorsModules;
  readonly #running = new Map<string, Running>();
  readonly #counters = new Map<string, { polls: number; failures: number }>();
  readonly #owners = new SeriesOwners();

  constructor(options: MonitorsOptions, modules: MonitorsModules) {
    this.#options = options;
    this.#modules = modules;
  }

  /** By the name of the monitor, for those that run. */
  get counters(): ReadonlyMap<string, MonitorCounters> {
    return this.#counters;
  }

  /** The running monitors, by name. */
  reports(): readonly MonitorReport[] {
    return [...this.#running].map(([name, { state }]) => {
      const { dropped, ...facts } = state;
      const { polls = 0, failures = 0 } = this.#counters.get(name) ?? {};
      return { name, polls, failures, ...facts, dropped: [...dropped.values()] };
    });
  }

  /** Runs exactly these monitors from now on; an empty list pauses all. */
  apply(monitors: readonly Monitor[]): void {
    const wanted = new Map(monitors.map((monitor) => [monitor.name, monitor]));
    for (const [name, { definition, stop }] of this.#running) {
      const monitor = wanted.get(name);
      if (monitor !== undefined && definitionOf(monitor) === definition) continue;
      stop();
      this.#running.delete(name);
      this.#counters.delete(name);
      this.#owners.forget(name);
    }
    for (const monitor of wanted.values()) {
      if (!this.#running.has(monitor.name)) this.#start(monitor);
    }
  }

  /** Stops all monitors and aborts the requests that they wait for. */
  stop(): void {
    this.apply([]);
  }

  #start(monitor: Monitor): void {
    const counters = { polls: 0, failures: 0 };
    const sink = this.#sinkFor(monitor);
    const state: MonitorState = {
      type: monitor.type,
      problem: null,
      shared: null,
      dropped: new Map(),
    };
    let hasWarned = false;
    const subscription: Subscription = defer(() => this.#resultsOf(monitor)).subscribe({
      next: (result) => {
        counters.polls++;
        if (result.problem !== null) counters.failures++;
        this.#logChange(monitor, state.problem, result.problem);
        state.problem = result.problem;
        if (result.warning !== undefined && !hasWarned) {
          hasWarned = true;
          const fields = { monitor: monitor.name, problem: result.warning };
          this.#modules.logger.warn('monitor has no readings', fields);
        }
        const valid = validated(result);
        this.#countFaults(monitor, state, valid.faults);
        this.#noteShared(monitor, state, valid.readings);
        sink.write(valid.readings, result.mentions ?? []);
      },
      error: (error: unknown) => {
        const { logger } = this.#modules;
        logger.error('monitor cannot run', { monitor: monitor.name, problem: String(error) });
      },
    });
    this.#counters.set(monitor.name, counters);
    this.#running.set(monitor.name, {
      state,
      definition: definitionOf(monitor),
      stop: () => {
        subscription.unsubscribe();
        sink.close();
      },
    });
  }

  #resultsOf(monitor: Monitor): Observable<PollResult> {
    const { lateAfterMs = 0, version } = this.#options;
    const context = { ...this.#modules, lateAfterMs, userAgent: `Tocsin/${version}` };
    return MONITOR_TYPES[monitor.type].run(monitor, context);
  }

  #sinkFor(monitor: Monitor): Sink {
    const { carbon } = this.#options;
    if (MONITOR_TYPES[monitor.type].usesCarbon && carbon !== null) {
      return new CarbonWriter(carbon, this.#modules);
    }
    const batch = new ReadingBatch({ source: monitor.name }, this.#modules);
    return {
      write: (readings, mentions) => {
        for (const [name, value] of readings) batch.addNamed(name, value);
        for (const name of mentions) batch.mention(name);
        batch.flush();
      },
      close: () => {},
    };
  }

  #countFaults(
    { name: monitor }: Monitor,
    { dropped }: MonitorState,
    faults: readonly Fault[],
  ): void {
    const { clock, ingestCounters } = this.#modules;
    for (const { reason, count, sample } of faults) {
      ingestCounters.receive(count);
      ingestCounters.drop(reason, monitor, count, () => sample);
      const before = dropped.get(reason)?.count ?? 0;
      dropped.set(reason, { reason, count: before + count, sample, at: clock.now() });
    }
  }

  /**
   * Both are observed, because two Graphites may have the same series; the warning is for a
   * possible mistake.
   */
  #noteShared({ name }: Monitor, state: MonitorState, readings: readonly Reading[]): void {
    const shared = this.#owners.take(name, readings);
    if (shared === null) return;
    if (state.shared?.monitor !== shared.monitor) {
      this.#modules.logger.warn('two monitors report the same series name; both are evaluated', {
        monitor: name,
        other: shared.monitor,
        series: shared.series,
      });
    }
    state.shared = shared;
  }

  #logChange({ name }: Monitor, before: string | null, now: string | null): void {
    const { logger } = this.#modules;
    if (before === null && now !== null)
      logger.warn('monitor poll failed', { monitor: name, problem: now });
    if (before !== null && now === null) logger.info('monitor recovered', { monitor: name });
  }
}

interface ValidatedReadings {
  readonly readings: readonly Reading[];
  readonly faults: readonly Fault[];
}

/** The valid readings of a poll, with normalized names; the others are faults. */
function validated({ readings, faults = [] }: PollResult): ValidatedReadings {
  const valid: Reading[] = [];
  const more: Fault[] = [];
  for (const [given, value] of readings) {
    const name = monitorSeriesName(given);
    const reason = name === null ? 'bad-name' : Number.isFinite(value) ? null : 'not-a-number';
    if (name !== null && reason === null) valid.push([name, value]);
    else if (reason !== null) more.push({ reason, count: 1, sample: `${given} ${value}` });
  }
  return { readings: valid, faults: [...faults, ...more] };
}

/** The destination of the readings of a monitor. */
interface Sink {
  write(readings: readonly Reading[], mentions: readonly string[]): void;
  close(): void;
}

function definitionOf(monitor: Monitor): string {
  const { name, type, intervalMs, timeoutMs, settings } = monitor;
  return JSON.stringify([name, type, intervalMs, timeoutMs, settings]);
}
