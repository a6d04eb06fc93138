/** Heartbeats: their model in the configuration, the pings of jobs, and the due times that a leader reads from cron. */

import { annotationsSchema, labelsSchema } from './labels.ts';
import { LIMITS } from './limits.ts';
import { hexText, oneOf, optional, record, span, text, time, whole } from './schema.ts';
import type { TypeOf } from './schema.ts';

export const HEARTBEATS_MAX = 65_536;
export const HEARTBEAT_NAME_MAX = 200;
export const CRON_LENGTH_MAX = 400;
export const KEY_LENGTH_MIN = 16;
/** Characters that are kept of the beginning of a ping's body, and of its end. */
const OUTPUT_CHARACTERS_MAX = 1_000;
export const EXIT_STATUS_MAX = 255;
export const RUN_ID_LENGTH_MAX = 64;

const name = text(HEARTBEAT_NAME_MAX);

const cronSchema = record({
  /** Five fields. */
  expression: text(CRON_LENGTH_MAX),
  /** An IANA zone. */
  zone: text(LIMITS.name),
});

export type Cron = TypeOf<typeof cronSchema>;

export function isSameCron(a: Cron | null, b: Cron | null): boolean {
  return a?.expression === b?.expression && a?.zone === b?.zone;
}

export const heartbeatSchema = record({
  name,
  /** 0 with `cron`. */
  intervalMs: span,
  cron: optional(cronSchema),
  graceMs: span,
  /** The SHA-256 of its key, so that the content of a `key_file` stays out of the log; empty without a key. */
  keyHash: hexText(LIMITS.hash),
  /** `alertname`, `severity` and those of the file. */
  labels: labelsSchema,
  annotations: annotationsSchema,
});

export type Heartbeat = TypeOf<typeof heartbeatSchema>;

export const PING_SIGNALS = ['success', 'fail', 'start', 'log'] as const;

/** A character takes up to two UTF-16 units. */
const outputText = text(2 * OUTPUT_CHARACTERS_MAX);

export const pingSchema = record(
  {
    heartbeat: name,
    signal: oneOf(PING_SIGNALS),
    /** Null unless the job has sent one. */
    exitStatus: optional(whole(0, EXIT_STATUS_MAX)),
    /** The beginning of a failure's body; empty for other signals. */
    output: outputText,
  },
  {
    /** The same in the start and the end of one run of the job. */
    runId: text(RUN_ID_LENGTH_MAX),
    /** The end of the body, for any signal; absent if `output` is the whole body. */
    outputEnd: outputText,
  },
);

/** Appended by the member that a job has called. */
export type Ping = { readonly kind: 'ping' } & TypeOf<typeof pingSchema>;

/** The signal of the last part of a ping's URL, which is empty for a plain success; null if it is none. */
export function signalOf(suffix: string): Pick<Ping, 'exitStatus' | 'signal'> | null {
  if (suffix === '') return { signal: 'success', exitStatus: null };
  if (suffix === 'start' || suffix === 'fail' || suffix === 'log') {
    return { signal: suffix, exitStatus: null };
  }
  const exitStatus = /^\d+$/.test(suffix) ? Number(suffix) : Infinity;
  if (exitStatus > EXIT_STATUS_MAX) return null;
  return { signal: exitStatus === 0 ? 'success' : 'fail', exitStatus };
}

/** What a ping keeps of its body. */
export function outputsOf(
  signal: Ping['signal'],
  body: string,
): Pick<Ping, 'output' | 'outputEnd'> {
  const beginning = signal === 'fail' ? body.slice(0, 2 * OUTPUT_CHARACTERS_MAX) : '';
  const output = Array.from(beginning).slice(0, OUTPUT_CHARACTERS_MAX).join('');
  if (output === body) return { output };
  return { output, outputEnd: lastCharacters(body, OUTPUT_CHARACTERS_MAX) };
}

/** Never splits a character. The result is a copy, so it does not keep the whole text in memory. */
export function lastCharacters(body: string, count: number): string {
  return Array.from(body.slice(-2 * count))
    .slice(-count)
    .join('');
}

export const scheduleSchema = record({
  heartbeat: name,
  cron: cronSchema,
  after: time,
  /** The first time of `cron` after `after`. */
  dueAt: time,
});

/** Appended by the leader, because the rules of time zones differ between builds and must not enter the fold. */
export type Schedule = { readonly kind: 'schedule' } & TypeOf<typeof scheduleSchema>;
