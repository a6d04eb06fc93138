/**
 * `attempt` and `outcome`: the two records of one attempt to deliver a notification.
 *
 * The attempt is committed before anything is sent, the outcome afterwards. An attempt without an
 * outcome is `unknown`: the process ended in between, and only the receiver knows the result.
 *
 * An attempt that a service has only `accepted` gets a second outcome when the service reports its end.
 */

import { LIMITS } from './limits.ts';
import {
  list,
  MalformedCommand,
  oneOf,
  record,
  span,
  text,
  whole,
  type Schema,
  type Since2,
  type TypeOf,
} from './schema.ts';

const tryNumber = whole(1, 1_000_000);

/**
 * The part of a receiver's answer that identifies its message, such as the `ts` and the `channel`
 * of Slack: texts by name. The next delivery for the same group and integration gets it, so that it
 * can update that message. A name has the form of {@link RECEIPT_NAME}; no value is empty.
 */
export type Receipt = Readonly<Record<string, string>>;

const RECEIPT_NAME = /^[A-Za-z][A-Za-z0-9_.-]{0,63}$/;

/** Why a receipt cannot be stored, or null. */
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

/** Written as `[name, value, …]`, sorted by name; absent is written as null. */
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
    // Not by assignment, which would lose `__proto__` instead of refusing it.
    const receipt = Object.fromEntries(pairs) as Receipt;
    const problem = receiptProblem(receipt);
    if (problem !== null) throw new MalformedCommand(where, problem);
    return receipt;
  },
};

const retryAfter = whole(0, LIMITS.retryAfterMs);

/** The Retry-After of a receiver, in milliseconds; absent is written as zero. */
const retryAfterField: Schema<number | undefined> = {
  encode: (value, where) => retryAfter.encode(value ?? 0, where),
  decode: (wire, where) => retryAfter.decode(wire, where) || undefined,
};

export const attemptSchema = record({
  /** The notification's id: the log index of its decision and a count within that entry. */
  notification: text(64),
  try: tryNumber,
  /** The node that sends. */
  node: text(LIMITS.name),
});

export type Attempt = { readonly kind: 'attempt' } & TypeOf<typeof attemptSchema>;

/**
 * The status for an unreadable answer. No protocol uses the number, and members that do not know
 * its meaning can still read the outcome.
 */
export const UNREADABLE_STATUS = 1;
/** In the detail of such an outcome. The row of a failing integration has the detail, and not the status. */
export const UNREADABLE_DETAIL = 'answered what is no HTTP';

/**
 * The status for an attempt that ended for a reason of the cluster, such as a crashed leader, and
 * not of the receiver. Members that do not know its meaning can still read it, like {@link
 * UNREADABLE_STATUS}.
 */
export const OWN_FAULT_STATUS = 2;

/** The start of the detail of a `rejected` outcome for a message that a service had accepted. */
export const UNDELIVERED_DETAIL = 'not delivered';

export const outcomeSchema = record({
  notification: text(64),
  try: tryNumber,
  /**
   * `delivered`: the receiver accepted it. `retry`: it did not, and a later attempt may succeed.
   * `rejected`: every further attempt would fail as well. `unknown`: the receiver may or may not
   * have got it. `accepted`: a service has queued it, and reports later whether it reached somebody.
   */
  result: oneOf(['delivered', 'retry', 'rejected', 'unknown', 'accepted']),
  /** The HTTP status or the like; 0 when there was no answer; see {@link UNREADABLE_STATUS}. */
  status: whole(0, 999),
  detail: text(LIMITS.detail),
  tookMs: span,
  /** Only with `retry`. */
  retryAfterMs: retryAfterField,
  /** With `delivered`; and with `accepted`, where it names the message whose status is polled. */
  receipt: receiptField,
});

export type Outcome = { readonly kind: 'outcome' } & Since2<
  typeof outcomeSchema,
  'retryAfterMs' | 'receipt'
>;

/** The one outcome that ends an attempt. */
export type FinalOutcome = Outcome & { readonly result: Exclude<Outcome['result'], 'accepted'> };

export function isFinalOutcome(outcome: Outcome): outcome is FinalOutcome {
  return outcome.result !== 'accepted';
}
