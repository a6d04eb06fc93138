/**
 * A message: a notification as its receiver counts it. A group decides again at every tick until its
 * receiver accepts the notification; those decisions are one message.
 */

/** What `replay --against`, what-if and the report all know of a message. */
export interface Message extends Content {
  /** The key of the integration: `web/webhook[0]`. */
  readonly integration: string;
  readonly reason: string;
  /** The log index of its first decision. */
  readonly index: number;
  /** The time of its first decision; epoch milliseconds, as all times here. */
  readonly decidedAt: number;
}

/** The alerts of a message, by fingerprint. */
export interface Content {
  readonly firing: readonly string[];
  readonly resolved: readonly string[];
}

/** A part of the time, with both ends; -Infinity and Infinity where it has none. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

export function isRepeat({ reason }: Pick<Message, 'reason'>): boolean {
  return reason === 'repeat interval elapsed';
}

/** The same text for the same alerts, in any order. */
export function contentKey({ firing, resolved }: Content): string {
  return JSON.stringify([firing.toSorted(), resolved.toSorted()]);
}

/** The alerts that one message has and the other lacks. */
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
