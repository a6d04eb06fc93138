/**
 * Folds generated points under one check. The points arrive as from collectd behind a relay: each host sends all its series
 * every 10 seconds, and the hosts are spread over these 10 seconds. The timestamps are whole seconds, with a second of jitter.
 */

import type { Command } from '../../src/commands/command.ts';
import { timesField, type Observe } from '../../src/commands/input/observe.ts';
import { encodeCanonical } from '../../src/log/codec.ts';
import { Projection } from '../../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../../src/projections/fold/state/initial.ts';
import { REDUCERS_MAX } from '../../src/projections/fold/state/reducers.ts';
import {
  runToCompletion,
  type Interruptible,
} from '../../src/projections/fold/state/store/interruptible.ts';
import { hasDue } from '../../src/projections/fold/state/store/timers.ts';
import { pagesOf, storedPage } from '../../src/projections/fold/state/tables/snapshot-pages.ts';
import {
  check,
  config,
  expressionCheck,
  type ExpressionSketch,
} from '../../test/support/scenario-config.ts';
import { isLost, jitterSeconds } from '../footprint/jitter.ts';
import { longestPiece } from '../turns/pieces.ts';

/** Readings in one entry, as a busy node batches them. */
export const READINGS = 4_096;
const STEP_MS = 10_000;
const SERIES_PER_HOST = 20;

/** What the senders do besides their jitter. */
export interface Senders {
  /** Whether one point in a hundred is lost. */
  readonly losesPoints: boolean;
  /** Whether one point in a hundred is four times as high as the others. */
  readonly sendsSpikes: boolean;
  /** Whether one host in a hundred sends each pair of its rounds in the wrong order. */
  readonly swapsRounds: boolean;
}

const REAL_SENDERS: Senders = { losesPoints: true, sendsSpikes: false, swapsRounds: true };

const THIS_BUILD = { INITIAL_STATE, Projection, REDUCERS_MAX };
export type Build = typeof THIS_BUILD;

export class History {
  readonly projection: Projection;
  readonly series: number;
  at = 1_700_000_000_000;
  /** False for the log of a release whose points have no times. */
  hasTimes = true;
  senders = REAL_SENDERS;
  #index = 0;
  /** The points that were sent or lost, without the first point of each series. */
  #sent = 0;
  readonly #startsAt = this.at;

  /** Null is a plain check. The fold runs at the reducer version that new clusters of its build run. */
  constructor(sketch: ExpressionSketch | null, series: number, build: Build = THIS_BUILD) {
    this.projection = new build.Projection(build.INITIAL_STATE);
    this.series = series;
    longestPiece(this.fold({ kind: 'reducers', version: build.REDUCERS_MAX }));
    longestPiece(this.reload(sketch));
  }

  fold(command: Command): Interruptible<unknown> {
    return this.projection.foldInterruptibly(++this.#index, { at: this.at, commands: [command] });
  }

  reload(sketch: ExpressionSketch | null): Interruptible<unknown> {
    const model = config(
      sketch === null ? { checks: [check()] } : { expressionChecks: [expressionCheck(sketch)] },
    );
    return this.fold({
      kind: 'config',
      origin: 'bench',
      source: '',
      externalUrl: null,
      config: model,
    });
  }

  *create(): Interruptible<void> {
    for (let first = 0; first < this.series; first += READINGS) {
      const length = Math.min(READINGS, this.series - first);
      const names = Array.from({ length }, (_, i) => `servers.web-${first + i}.cpu`);
      const ids = Int32Array.from(names, (_, i) => -1 - i);
      yield* this.fold({
        kind: 'observe',
        source: 'bench',
        names,
        ids,
        values: new Float64Array(length).fill(0.5),
        ...(this.hasTimes && timesField(new Float64Array(length).fill(this.at))),
      });
    }
  }

  /** The next entry of points, with values a little over `base`. Log time moves to the arrival of its last point. */
  nextPoints(base: number): Observe {
    const ids = new Int32Array(READINGS);
    const values = new Float64Array(READINGS);
    const times = new Float64Array(READINGS);
    const { losesPoints, sendsSpikes, swapsRounds } = this.senders;
    for (let i = 0; i < READINGS; this.#sent++) {
      const step = 1 + Math.floor(this.#sent / this.series);
      const id = this.#sent % this.series;
      if (losesPoints && isLost(id, step)) continue;
      const host = Math.floor(id / SERIES_PER_HOST);
      const sentAt = this.#startsAt + STEP_MS * (step + (host * SERIES_PER_HOST) / this.series);
      const lateMs = swapsRounds && host % 100 === 99 && step % 2 === 1 ? 2 * STEP_MS : 0;
      ids[i] = id;
      const isSpike = sendsSpikes && (id + step) % 100 === 0;
      values[i] = (isSpike ? 4 * base : base) + ((id * 31 + step * 17) % 100) / 10;
      times[i++] = 1_000 * (Math.floor(sentAt / 1_000) + jitterSeconds(host, step)) - lateMs;
      this.at = Math.max(this.at, Math.floor(sentAt));
    }
    return {
      kind: 'observe',
      source: 'bench',
      names: [],
      ids,
      values,
      ...(this.hasTimes && timesField(times)),
    };
  }

  *read(steps: number, base = 50): Interruptible<void> {
    for (let sent = 0; sent < steps * this.series; sent += READINGS)
      yield* this.fold(this.nextPoints(base));
  }

  /** The processor time of the fold for each of the next readings, without the time that makes them. */
  nsPerReading(readings: number): number {
    const entries = Math.ceil(readings / READINGS);
    let microseconds = 0;
    for (let entry = 0; entry < entries; entry++) {
      const points = this.nextPoints(50);
      const before = process.cpuUsage();
      runToCompletion(this.fold(points));
      const { system, user } = process.cpuUsage(before);
      microseconds += system + user;
    }
    return (1_000 * microseconds) / (entries * READINGS);
  }

  *wait(ms: number): Interruptible<void> {
    this.at += ms;
    while (hasDue(this.projection.state.foldTimers, this.at)) yield* this.fold({ kind: 'clock' });
  }

  *encode(): Interruptible<void> {
    for (const page of pagesOf(this.projection.state)) {
      encodeCanonical(storedPage(page));
      yield;
    }
  }
}
