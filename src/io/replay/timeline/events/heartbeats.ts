/** The timeline events of heartbeats: a job pings, or does not ping in time. */

import { z } from 'zod';
import { durationText } from '#base/lib/time/durations.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import { lastCharacters, PING_SIGNALS } from '#commands/input/heartbeats.ts';
import { ABOUT_LABELS, defineEvent } from '../event-definition.ts';
import { labelsField, storedAs, timeField } from '../event-fields.ts';

/** How many characters from the end of a job's output the text of an event shows. The JSON has all stored output. */
const OUTPUT_SHOWN = 200;

const HEARTBEAT_FIELDS = {
  heartbeat: z.string(),
  /** The labels of the heartbeat's alert. If the state is unknown, only `alertname` is set. */
  labels: labelsField,
  fingerprint: storedAs<never>(z.string()),
};

export const ping = defineEvent(
  'ping',
  {
    ...HEARTBEAT_FIELDS,
    signal: z.enum(PING_SIGNALS),
    exitStatus: z.number().nullable(),
    /** The beginning of the ping's body, if the job failed. */
    output: z.string(),
    /** The end of the body; absent if `output` is the whole body. */
    outputEnd: z.string().optional(),
    runId: z.string().optional(),
    /** How long the job ran, if this ping ends a run whose start is known. Otherwise null. */
    durationMs: z.number().nullable(),
  },
  {
    ...ABOUT_LABELS,
    stage: 'input',
    text({ durationMs, exitStatus, output, outputEnd = output, runId, signal }) {
      const status = exitStatus === null ? '' : `, exit status ${exitStatus}`;
      const ran = durationMs === null ? '' : `, after ${durationText(durationMs)}`;
      const run = runId === undefined ? '' : `, run ${runId}`;
      const shown = lastCharacters(outputEnd.trim(), OUTPUT_SHOWN);
      const what = signal === 'fail' ? 'failed' : signal;
      return `${what}${run}${status}${ran}${shown === '' ? '' : `: ${JSON.stringify(shown)}`}`;
    },
    fromTransition: {
      ping: ({ kind, ...pinged }, { at, index }) => [{ index, at, what: kind, ...pinged }],
    },
    fromCommand: {
      ping: ({ kind, ...sent }, position) => [
        {
          ...position,
          what: kind,
          ...sent,
          labels: ['alertname', sent.heartbeat],
          durationMs: null,
        },
      ],
    },
  },
);

export const overdue = defineEvent(
  'overdue',
  {
    ...HEARTBEAT_FIELDS,
    reason: z.enum(['late', 'overrun']),
    /** When the grace period began. That is when the ping was due (`late`), or when the job started (`overrun`). */
    dueAt: timeField,
    graceMs: z.number(),
    lastPingAt: timeField,
  },
  {
    ...ABOUT_LABELS,
    stage: 'alert',
    text({ dueAt, graceMs, lastPingAt, reason }) {
      const since = reason === 'late' ? 'a ping was due' : 'the job started';
      const last = lastPingAt === 0 ? 'never pinged' : `last ping ${timeText(lastPingAt)}`;
      return `${reason}: ${since} at ${timeText(dueAt)}, grace ${durationText(graceMs)}; ${last}`;
    },
    fromTransition: {
      overdue: ({ kind, ...late }, position) => [{ ...position, what: kind, ...late }],
    },
  },
);
