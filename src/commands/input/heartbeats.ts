/**
 * Defines the model of a heartbeat in the configuration, and two commands. `ping` records a call from a job. `schedule`
 * records the next due time that the leader has computed from a cron expression.
 */

import { annotationsSchema, labelsSchema } from '../labels.ts';
import { LIMITS } from '../limits.ts';
import {
  hexText,
  oneOf,
  optional,
  record,
  span,
  text,
  time,
  whole,
  type TypeOf,
} from '../schema.ts';

export const HEARTBEATS_MAX = 65_536;
export const HEARTBEAT_NAME_MAX = 200;
export const CRON_LENGTH_MAX = 400;
export const KEY_LENGTH_MIN = 16;
/** How many characters are kept from the beginning of a ping's body, and how many from its end. */
const OUTPUT_CHARACTERS_MAX = 1_000;
export const EXIT_STATUS_MAX = 255;
export const RUN_ID_LENGTH_MAX = 64;

const name = text(HEARTBEAT_NAME_MAX);

const cronSchema = record({
  /** A cron expression with five fields. */
  expression: text(CRON_LENGTH_MAX),
  /** An IANA time zone. */
  zone: text(LIMITS.name),
});

export type Cron = TypeOf<typeof cronSchema>;

export function isSameCron(a: Cron | null, b: Cron | null): boolean {
  return a?.expression === b?.expression && a?.zone === b?.zone;
}

export const heartbeatSchema = record({
  name,
  /** The expected time between two pings; 0 if `cron` is set. */
  intervalMs: span,
  cron: optional(cronSchema),
  graceMs: span,
  /**
   * The SHA-256 of the heartbeat's key, or empty if it has no key. Storing the hash keeps the content of a `key_file`
   * out of the log.
   */
  keyHash: hexText(LIMITS.hash),
  /** `alertname`, `severity` and the labels that the file gives. */
  labels: labelsSchema,
  annotations: annotationsSchema,
});

export type Heartbeat = TypeOf<typeof heartbeatSchema>;

export const PING_SIGNALS = ['success', 'fail', 'start', 'log'] as const;

/** The limit is doubled, because a character takes up to two UTF-16 units. */
const outputText = text(2 * OUTPUT_CHARACTERS_MAX);

export const pingSchema = record(
  {
    heartbeat: name,
    signal: oneOf(PING_SIGNALS),
    /** The exit status of the job, or null if the job sent none. */
    exitStatus: optional(whole(0, EXIT_STATUS_MAX)),
    /** The beginning of the body if the signal is `fail`; otherwise empty. */
    output: outputText,
  },
  {
    /** Pairs the start of one run of the job with its end: both pings have the same id. */
    runId: text(RUN_ID_LENGTH_MAX),
    /** The end of the body, for any signal; absent if `output` is the whole body. */
    outputEnd: outputText,
  },
);

/** The member that receives the job's request appends this command. */
export type Ping = { readonly kind: 'ping' } & TypeOf<typeof pingSchema>;

/**
 * Parses the last part of a ping's URL: `start`, `fail`, `log`, an exit status, or the empty string for a success.
 * Returns null for anything else.
 */
export function signalOf(suffix: string): Pick<Ping, 'exitStatus' | 'signal'> | null {
  if (suffix === '') return { signal: 'success', exitStatus: null };
  if (suffix === 'start' || suffix === 'fail' || suffix === 'log') {
    return { signal: suffix, exitStatus: null };
  }
  const exitStatus = /^\d+$/.test(suffix) ? Number(suffix) : Infinity;
  if (exitStatus > EXIT_STATUS_MAX) return null;
  return { signal: exitStatus === 0 ? 'success' : 'fail', exitStatus };
}

/** Returns the parts of a ping's body that are stored. */
export function outputsOf(
  signal: Ping['signal'],
  body: string,
): Pick<Ping, 'output' | 'outputEnd'> {
  const beginning = signal === 'fail' ? body.slice(0, 2 * OUTPUT_CHARACTERS_MAX) : '';
  const output = Array.from(beginning).slice(0, OUTPUT_CHARACTERS_MAX).join('');
  if (output === body) return { output };
  return { output, outputEnd: lastCharacters(body, OUTPUT_CHARACTERS_MAX) };
}

/**
 * Returns the last `count` characters, without splitting a surrogate pair. The result is a copy, so it does not keep
 * the whole body in memory.
 */
export function lastCharacters(body: string, count: number): string {
  return Array.from(body.slice(-2 * count))
    .slice(-count)
    .join('');
}

export const scheduleSchema = record({
  heartbeat: name,
  cron: cronSchema,
  after: time,
  /** The first time that matches `cron` and is later than `after`. */
  dueAt: time,
});

/**
 * The leader computes the due time and appends this command. The fold cannot compute it, because builds may have
 * different time zone data, and all members must fold to the same state.
 */
export type Schedule = { readonly kind: 'schedule' } & TypeOf<typeof scheduleSchema>;
