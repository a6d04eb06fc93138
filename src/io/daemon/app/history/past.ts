/**
 * Answers requests with `at`, by loading an earlier state from the node's own log and snapshots.
 *
 * It never shows entries beyond the node's applied index at the time of the query. If the state at the requested point
 * is unknown, the error names the earliest known point.
 */

import type { Hono } from 'hono';
import { timeText } from '#base/lib/time/time-text.ts';
import type { LogTime, KeptView } from '#base/ports/node.ts';
import { lastingOffsetMs } from '#commands/cluster/clock-records.ts';
import { stateAt } from '#replay/reader/state-at.ts';
import { withTimes } from '#replay/reader/times.ts';
import { pointIn } from '#replay/reader/written-range.ts';
import { withCheckpoints, type Checkpoint } from '#replay/recording/checkpoints.ts';
import { parsePoint, type Point } from '#replay/recording/point.ts';
import { earliestKnown } from '#replay/recording/range.ts';
import { limitedTo, openRecording, type Recording } from '#replay/recording/recording.ts';
import { unknownText } from '#replay/timeline/unknown-events.ts';
import { PROBLEM_JSON, type ProblemParts } from '#service/api/problems.ts';
import type { HttpEnv } from '../../http/env.ts';
import { PastNode } from './past-node.ts';
import { behindOf, type Present } from './protocol.ts';

/** How many states are cached. A client usually sends several queries for the same point. */
const STATES_MAX = 3;

interface PastState {
  readonly view: KeptView;
  readonly now: number;
  /** The time of the wall clock at the log time `now`. */
  readonly wallAt: number;
  /** If this member may lack entries before the point: the time of the wall clock from which it may lack them. */
  readonly unknownFrom?: number;
}

export interface QueryContext {
  readonly present: Present;
  /** Called at intervals. Throws if the client has disconnected. */
  readonly onProgress: () => void;
  readonly checkpoint: Checkpoint;
  /** Resolves when the whole answer has been sent, or the query was cancelled. */
  readonly ended: Promise<void>;
}

export class Past {
  readonly #dataDirectory: string;
  readonly #node = new PastNode();
  readonly #routes: Hono<HttpEnv>;
  /** The cached states by parsed point, the most recently used last. */
  readonly #moments = new Map<string, PastState>();

  constructor(dataDirectory: string, routesOver: (node: PastNode) => Hono<HttpEnv>) {
    this.#dataDirectory = dataDirectory;
    this.#routes = routesOver(this.#node);
  }

  /** Answers a request from the state at its `at` parameter. Rejects only if `onProgress` throws. */
  async answer(target: URL, asked: QueryContext): Promise<Response> {
    const moment = await this.#momentAt(target.searchParams.get('at') ?? '', asked);
    if (moment instanceof Response) return moment;
    target.searchParams.delete('at');
    const offsetMs = moment.wallAt - moment.now;
    this.#node.show(moment.view, moment.now, { ...asked.present, offsetMs });
    const headers = { Accept: PROBLEM_JSON };
    const response = await this.#routes.request(target, { headers });
    response.headers.set('Tocsin-Index', String(moment.view.index));
    response.headers.set('Tocsin-At', timeText(moment.wallAt));
    if (moment.unknownFrom !== undefined)
      response.headers.set('Tocsin-Unknown-From', timeText(moment.unknownFrom));
    return response;
  }

  async #momentAt(text: string, asked: QueryContext): Promise<PastState | Response> {
    const { now, offsetMs } = asked.present;
    const written = parsePoint(text, { now: now + offsetMs, zone: null });
    if (!written.ok) return refused(400, `at=${text}: ${written.message} (hint: ${written.hint})`);
    const { value } = written;
    // `now` in a query means the wall clock, which may be ahead of log time.
    const current = now + lastingOffsetMs(offsetMs);
    if (value.kind === 'time' && value.at > Math.max(current, now + offsetMs)) {
      return refused(400, `at=${text} is in the future: the current time is ${timeText(current)}`);
    }
    const key = JSON.stringify(value);
    const known = this.#moments.get(key);
    if (known !== undefined) return this.#remember(key, known);
    const opened = await openRecording(this.#dataDirectory, asked.present.manifests);
    if (!opened.ok) return refused(503, opened.message);
    const applied = limitedTo(
      withCheckpoints(opened.recording, asked.checkpoint),
      asked.present.appliedIndex,
    );
    try {
      const recording = await withTimes(applied, {
        behind: behindOf(asked.present),
        range: { from: value, to: value },
        readsOnlyLog: true,
      });
      const point = await pointIn(recording, value);
      if (!point.ok) return refused(400, `at=${text}: ${point.message}`);
      const at = point.value.kind === 'time' ? point.value.at : 0;
      const part = recording.unrecorded.find(
        (each) => each.fromAt < at && at <= (each.toAt || Infinity),
      );
      if (part?.cause === 'restored')
        return refused(410, `at=${text}: ${unknownText(recording.clock.inWallTime(part))}`);
      const moment = await momentIn(recording, point.value, asked);
      if (moment === null) return await unknown(recording, text);
      if (part === undefined) return this.#remember(key, moment);
      // This state is not cached, because the member may soon know better.
      return { ...moment, unknownFrom: recording.clock.wallTimeOf(part.fromAt) };
    } finally {
      await applied.close();
    }
  }

  #remember(key: string, moment: PastState): PastState {
    this.#moments.delete(key);
    this.#moments.set(key, moment);
    const [oldest] = this.#moments.keys();
    if (this.#moments.size > STATES_MAX && oldest !== undefined) this.#moments.delete(oldest);
    return moment;
  }
}

async function momentIn(
  recording: Recording,
  point: Point,
  { onProgress, present }: QueryContext,
): Promise<PastState | null> {
  const { appliedAt, appliedIndex } = present;
  // Stop at the applied index, because later entries in the log may be uncommitted.
  const isApplied = point.kind === 'index' ? point.index <= appliedIndex : point.at < appliedAt;
  const known: Point = isApplied ? point : { kind: 'index', index: appliedIndex };
  const found = await stateAt(recording, known, { onProgress });
  if (found === null) return null;
  const { at, index, state, term } = found;
  const now: LogTime['at'] = point.kind === 'time' ? Math.max(at, point.at) : at;
  return { view: { state, index, term, at }, now, wallAt: recording.clock.wallTimeOf(now) };
}

async function unknown(recording: Recording, text: string): Promise<Response> {
  const earliest = await earliestKnown(recording);
  if (earliest === null) return refused(410, `at=${text}: this node has no past state`);
  const begins = timeText(recording.clock.wallTimeOf(earliest.at));
  const message = `the state at ${text} is not available on this node; the earliest is at ${begins}`;
  const response = refused(410, message);
  response.headers.set('Tocsin-Earliest', begins);
  return response;
}

/**
 * Returns an error of the history thread: the message as a JSON string, or an object if the error has `parts`. The HTTP
 * server then gives the error the form that its client expects.
 */
export function refused(status: number, message: string, parts?: ProblemParts): Response {
  return Response.json(parts === undefined ? message : { detail: message, ...parts }, { status });
}
