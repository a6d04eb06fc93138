/**
 * The command `alerts` holds alerts that Prometheus, amtool or a script has pushed. The command `refresh` is the short
 * form of a push that repeats stored alerts and changes only their end times.
 *
 * In `startsAt` and `endsAt`, zero means "not set". The fold fills in the defaults, because only the fold knows the
 * time of receipt (`at`) and the `resolve_timeout` that applies then.
 */

import { annotationsSchema, fingerprintText, labelsSchema } from '../labels.ts';
import { LIMITS } from '../limits.ts';
import {
  list,
  MalformedCommand,
  offset,
  record,
  text,
  time,
  whole,
  type Schema,
  type WithOptional,
  type TypeOf,
} from '../schema.ts';

const pushedAlertSchema = record({
  labels: labelsSchema,
  annotations: annotationsSchema,
  startsAt: time,
  endsAt: time,
  generatorUrl: text(LIMITS.labelValue),
});

export type PushedAlert = TypeOf<typeof pushedAlertSchema>;

export const pushAlertsSchema = record({
  /** Identifies the client: the first word of its User-Agent, or else its address. */
  source: text(LIMITS.name),
  alerts: list(pushedAlertSchema, LIMITS.alertsPerCommand),
  /** How far the wall clock was ahead of log time when the alerts were accepted. Their times are wall-clock times. */
  offsetMs: offset,
});

export type PushAlerts = { readonly kind: 'alerts' } & WithOptional<
  typeof pushAlertsSchema,
  'offsetMs'
>;

const FINGERPRINT_BYTES = 8;
const DIGITS = '0123456789abcdef';
const DIGIT_VALUES = Int8Array.from({ length: 128 }, (_, code) =>
  DIGITS.indexOf(String.fromCharCode(code)),
);

/** Stores a list of fingerprints as one byte array, with 8 bytes for each fingerprint. */
const fingerprintColumn: Schema<readonly string[]> = {
  encode: (keys, where) => {
    if (keys.length > LIMITS.alertsPerCommand) {
      throw new MalformedCommand(where, `has over ${LIMITS.alertsPerCommand} fingerprints`);
    }
    const bytes = new Uint8Array(keys.length * FINGERPRINT_BYTES);
    let at = 0;
    for (const key of keys) {
      for (let i = 0; i < 2 * FINGERPRINT_BYTES; i += 2) {
        const byte =
          ((DIGIT_VALUES[key.charCodeAt(i)] ?? -1) << 4) |
          (DIGIT_VALUES[key.charCodeAt(i + 1)] ?? -1);
        if (byte < 0 || key.length !== 2 * FINGERPRINT_BYTES) {
          throw new MalformedCommand(where, 'has a text that is not 16 hexadecimal digits');
        }
        bytes[at++] = byte;
      }
    }
    return bytes;
  },
  decode: (wire, where) => {
    const count = wire instanceof Uint8Array ? wire.length / FINGERPRINT_BYTES : NaN;
    if (!Number.isInteger(count) || count > LIMITS.alertsPerCommand) {
      throw new MalformedCommand(
        where,
        `is not a column of up to ${LIMITS.alertsPerCommand} fingerprints`,
      );
    }
    const bytes = wire as Uint8Array;
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const keys: string[] = [];
    for (let at = 0; at < bytes.length; at += FINGERPRINT_BYTES) {
      keys.push(fingerprintText(view.getInt32(at), view.getInt32(at + 4)));
    }
    return keys;
  },
};

const times = list(time, LIMITS.alertsPerCommand);
const differences = list(
  whole(-Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER),
  LIMITS.alertsPerCommand,
);

/**
 * Stores each time as the difference from the previous time. The alerts of one Prometheus evaluation have the same end
 * time, so most differences are zero and take one byte.
 */
const timeColumn: Schema<readonly number[]> = {
  encode: (value, where) => times.decode(value, where).map((each, i) => each - (value[i - 1] ?? 0)),
  decode: (wire, where) => {
    let sum = 0;
    return times.decode(
      differences.decode(wire, where).map((each) => (sum += each)),
      where,
    );
  },
};

/**
 * In `ends` of a refresh, this value means that the push had neither a start nor an end. Such a push counts as starting
 * at the time of its log entry.
 */
export const NO_TIMES = 1;

const refreshFields = record({
  source: text(LIMITS.name),
  fingerprints: fingerprintColumn,
  /** For each fingerprint, the pushed `endsAt` or {@link NO_TIMES}. */
  ends: timeColumn,
  offsetMs: offset,
});

/**
 * The member that receives a push proposes a refresh for the alerts that its state already holds unchanged
 * (docs/internals/adr/0051).
 */
export type RefreshAlerts = { readonly kind: 'refresh' } & WithOptional<
  typeof refreshFields,
  'offsetMs'
>;

export const refreshAlertsSchema: typeof refreshFields = {
  encode: (value, where) => refreshFields.encode(checkEqualLengths(value, where), where),
  decode: (wire, where) => checkEqualLengths(refreshFields.decode(wire, where), where),
};

function checkEqualLengths(
  refresh: TypeOf<typeof refreshFields>,
  where: string,
): TypeOf<typeof refreshFields> {
  const { ends, fingerprints } = refresh;
  if (ends.length === fingerprints.length) return refresh;
  throw new MalformedCommand(where, `has ${ends.length} ends for ${fingerprints.length} alerts`);
}
