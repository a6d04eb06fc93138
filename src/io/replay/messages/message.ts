/**
 * Defines a message: a notification as its receiver counts it. A group decides again at every tick until the receiver
 * accepts the notification, and all those decisions count as one message.
 */

/** The fields of a message that `replay --against`, what-if and the report have in common. */
export interface Message extends Content {
  /** The key of the integration: `web/webhook[0]`. */
  readonly integration: string;
  readonly reason: string;
  /** The log index of the message's first decision. */
  readonly index: number;
  /** The time of the message's first decision. All times in this file are epoch milliseconds. */
  readonly decidedAt: number;
}

/** The alerts of a message, by fingerprint. */
export interface Content {
  readonly firing: readonly string[];
  readonly resolved: readonly string[];
}

/** A time interval, inclusive at both ends. An open end is -Infinity or Infinity. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

export function isRepeat({ reason }: Pick<Message, 'reason'>): boolean {
  return reason === 'repeat interval elapsed';
}

/** Returns a key that is equal for messages with the same alerts, in any order. */
export function contentKey({ firing, resolved }: Content): string {
  return JSON.stringify([firing.toSorted(), resolved.toSorted()]);
}

/** Returns the alerts that are in `one` and not in `other`. */
export function alertsOnlyIn(one: Content, other: Content): Content {
  const only = (what: keyof Content): readonly string[] => {
    const others = new Set(other[what]);
    return one[what].filter((fingerprint) => !others.has(fingerprint));
  };
  return { firing: only('firing'), resolved: only('resolved') };
}

/** Whether two spans overlap, or lie within `toleranceMs` of each other. */
export function overlaps(a: Span, b: Span, toleranceMs = 0): boolean {
  return a.from <= b.to + toleranceMs && b.from <= a.to + toleranceMs;
}
