/** The part of `AbortSignal` that an attempt to send a notification uses. `base/lib/cancellation.ts` implements it. */

/** Signals that work must stop. An `AbortSignal` satisfies this interface. */
export interface Cancellation {
  readonly aborted: boolean;
  readonly reason: unknown;
  addEventListener(type: 'abort', listener: () => void): void;
  removeEventListener(type: 'abort', listener: () => void): void;
}
