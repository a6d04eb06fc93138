/**
 * The commands `attempt` and `outcome` record the start and the result of one attempt to deliver a notification.
 *
 * The attempt is committed before anything is sent, and the outcome afterwards. If the process ends in between, the
 * result is `unknown`: only the receiver knows whether the notification arrived.
 *
 * If a service has only `accepted` the notification, a second outcome follows when the service reports the final
 * result.
 *
 * The commands `edited` and `connections` record what the leader does for interactive integrations.
 */

import { LIMITS } from '../limits.ts';
import {
  list,
  MalformedCommand,
  omittable,
  oneOf,
  optional,
  record,
  span,
  text,
  whole,
  type Schema,
  type WithOptional,
  type TypeOf,
} from '../schema.ts';
import { OBSTACLES } from './obstacles.ts';

const tryNumber = whole(1, 1_000_000);

/**
 * The named strings in a receiver's response that identify the message, such as Slack's `ts` and `channel`. The next
 * delivery for the same group and integration gets the receipt, so that it can update that message. Each name matches
 * {@link RECEIPT_NAME}, and no value is empty.
 */
export type Receipt = Readonly<Record<string, string>>;

const RECEIPT_NAME = /^[A-Za-z][A-Za-z0-9_.-]{0,63}$/;

/** Returns why a receipt cannot be stored, or null if it is valid. */
export function receiptProblem(receipt: Receipt): string | null {
  const pairs = Object.entries(receipt);
  if (pairs.length === 0) return 'is empty';
  if (pairs.length > LIMITS.receiptEntries) {
    return `has ${pairs.length} entries, at most ${LIMITS.receiptEntries} fit`;
  }
  for (const [name, value] of pairs) {
    if (!RECEIPT_NAME.test(name)) return `has the name '${name.slice(0, 64)}'`;
    if (typeof value !== 'string' || value === '' || !value.isWellFormed()) {
      return `has no text under '${name}'`;
    }
    if (value.length > LIMITS.receiptValue) {
      return `has ${value.length} characters under '${name}', at most ${LIMITS.receiptValue} fit`;
    }
  }
  return null;
}

const receiptTexts = list(text(LIMITS.receiptValue), 2 * LIMITS.receiptEntries);

/** A receipt is stored as `[name, value, …]`, sorted by name. An absent receipt is stored as null. */
const receiptField: Schema<Receipt | undefined> = {
  encode: (value, where) => {
    if (value === undefined) return null;
    const problem = receiptProblem(value);
    if (problem !== null) throw new MalformedCommand(where, problem);
    const names = Object.keys(value).sort();
    return names.flatMap((name) => [name, value[name] as string]);
  },
  decode: (wire, where) => {
    if (wire === null) return undefined;
    const texts = receiptTexts.decode(wire, where);
    const pairs: (readonly [string, string | undefined])[] = [];
    for (let i = 0; i < texts.length; i += 2) {
      const name = texts[i] as string;
      if (i > 0 && name <= (texts[i - 2] as string)) {
        throw new MalformedCommand(where, 'is not sorted by name');
      }
      pairs.push([name, texts[i + 1]]);
    }
    // Assigning to an object would silently lose the name `__proto__`. `fromEntries` keeps it, so it is rejected below.
    const receipt = Object.fromEntries(pairs) as Receipt;
    const problem = receiptProblem(receipt);
    if (problem !== null) throw new MalformedCommand(where, problem);
    return receipt;
  },
};

/** A receipt that must be present. */
export const receiptSchema: Schema<Receipt> = {
  encode: (value, where) => receiptField.encode(value, where),
  decode: (wire, where) => {
    const receipt = receiptField.decode(wire, where);
    if (receipt === undefined) throw new MalformedCommand(where, 'is missing');
    return receipt;
  },
};

const retryAfter = whole(0, LIMITS.retryAfterMs);

/** The delay that a receiver asked for with Retry-After, in milliseconds. An absent delay is stored as zero. */
const retryAfterField: Schema<number | undefined> = {
  encode: (value, where) => retryAfter.encode(value ?? 0, where),
  decode: (wire, where) => retryAfter.decode(wire, where) || undefined,
};

export const attemptSchema = record({
  /** The id of the notification: the log index of its decision, and a counter within that entry. */
  notification: text(64),
  try: tryNumber,
  /** The name of the node that sends the notification. */
  node: text(LIMITS.name),
});

export type Attempt = { readonly kind: 'attempt' } & TypeOf<typeof attemptSchema>;

/**
 * The `status` of an outcome if the receiver's response could not be parsed. No protocol uses this number. Older
 * members that do not know its meaning can still decode the outcome.
 */
export const UNREADABLE_STATUS = 1;
/**
 * A phrase in the `detail` of an outcome with {@link UNREADABLE_STATUS}. The fold looks for this phrase, because the
 * row of a failing integration stores the detail but not the status.
 */
export const UNREADABLE_DETAIL = 'answered what is no HTTP';

/**
 * The `status` of an outcome if the attempt failed because of the cluster, such as by a crash of the leader, and not
 * because of the receiver. Older members that do not know its meaning can still decode the outcome.
 */
export const OWN_FAULT_STATUS = 2;

/**
 * Returns the `detail` of the outcome that a new leader records for an attempt that `node` had begun. The log does not
 * show whether `node` has stopped, or has only lost the leadership.
 */
export function interruptedDetail(node: string): string {
  return `the leadership of node ${node} ended before it recorded the result of the attempt`;
}

/** Whether the `status` of an outcome is a code that the receiver sent. Tocsin's own codes mean nothing to a reader. */
export function isReceiverStatus(status: number): boolean {
  return status !== 0 && status !== UNREADABLE_STATUS && status !== OWN_FAULT_STATUS;
}

/**
 * The `detail` of a `rejected` outcome starts with this phrase if a service accepted the message and then failed to
 * deliver it.
 */
export const UNDELIVERED_DETAIL = 'not delivered';

export const outcomeSchema = record({
  notification: text(64),
  try: tryNumber,
  /**
   * The result of the attempt:
   * - `delivered`: the receiver has the notification.
   * - `retry`: the attempt failed, and a later attempt may succeed.
   * - `rejected`: the attempt failed, and every further attempt would fail too.
   * - `unknown`: the receiver may or may not have the notification.
   * - `accepted`: a service has queued the notification, and reports later whether it reached somebody.
   */
  result: oneOf(['delivered', 'retry', 'rejected', 'unknown', 'accepted']),
  /**
   * The HTTP status, or the status of another protocol. 0 if there was no response. See also {@link UNREADABLE_STATUS}.
   */
  status: whole(0, 999),
  detail: text(LIMITS.detail),
  tookMs: span,
  /** How long the receiver asked to wait before the next attempt. Only set if the result is `retry`. */
  retryAfterMs: retryAfterField,
  /**
   * Only set if the result is `delivered` or `accepted`. For `accepted`, it identifies the message whose status is
   * polled.
   */
  receipt: receiptField,
  /** Only set if the result is `rejected`, and the response shows that every other message would be rejected too. */
  obstacle: omittable(oneOf(OBSTACLES)),
});

export type Outcome = { readonly kind: 'outcome' } & WithOptional<
  typeof outcomeSchema,
  'retryAfterMs' | 'receipt' | 'obstacle'
>;

/** An outcome that ends an attempt, which is any outcome except `accepted`. */
export type FinalOutcome = Outcome & { readonly result: Exclude<Outcome['result'], 'accepted'> };

export function isFinalOutcome(outcome: Outcome): outcome is FinalOutcome {
  return outcome.result !== 'accepted';
}

/** The most edits, and the most finished messages, in one `edited` command. */
export const EDITS_PER_COMMAND = 1_024;

export const editedSchema = record({
  /** `copy` is an index into the `copies` of the message, and `shown` identifies the status that the copy now shows. */
  edits: list(
    record({ notification: text(64), copy: whole(0, 255), shown: text(64) }),
    EDITS_PER_COMMAND,
  ),
  /** The ids of the messages that show their resolution, and need no further edit. */
  finished: list(text(64), EDITS_PER_COMMAND),
});

/** The leader appends this command after it has edited messages, so that the next leader does not edit them again. */
export type Edited = { readonly kind: 'edited' } & TypeOf<typeof editedSchema>;

/** The most connections for answers that a node opens: one for each Slack app, Telegram bot and sending number. */
export const CONNECTIONS_MAX = 256;

export const connectionsSchema = record({
  connections: list(
    record({
      /** The key of the first integration that uses the connection. */
      integration: text(LIMITS.integrationKey),
      /** The number of integrations that use the connection. */
      integrations: whole(1, Number.MAX_SAFE_INTEGER),
      /** Why the connection is down, or null if it is up. */
      problem: optional(text(LIMITS.detail)),
    }),
    // One further item stands for the connections beyond the limit.
    CONNECTIONS_MAX + 1,
  ),
});

/** The leader appends the whole list of connections for answers whenever the list changes. */
export type ReportConnections = { readonly kind: 'connections' } & TypeOf<typeof connectionsSchema>;
