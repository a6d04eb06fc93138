/**
 * Converts the outcome of a proposed entry into the answer for a local caller or for the member that forwarded the
 * request.
 */

import type { Proposed } from '#base/ports/ingest.ts';
import type { Frame } from '../consensus/wire.ts';

type ForwardedFrame = Extract<Frame, { kind: 'forwarded' }>;
const ANSWER_CHARACTERS_MAX = 4_096;

export type EntryOutcome =
  | { readonly type: 'applied'; readonly index: number }
  | {
      readonly type: 'refused';
      readonly code: 'not-leader' | 'busy' | 'malformed';
      readonly message: string;
    }
  | { readonly type: 'unknown'; readonly message: string };

export type ForwardAnswer = Pick<ForwardedFrame, 'result'> &
  Partial<Pick<ForwardedFrame, 'index' | 'at' | 'message'>>;

/** Returns the answer for a caller on this node. `at` is the log time of the entry. */
export function proposedOf(outcome: EntryOutcome, at: number): Proposed {
  switch (outcome.type) {
    case 'applied':
      return { ok: true, index: outcome.index, at };
    case 'refused':
      return { ok: false, code: outcome.code, message: outcome.message };
    case 'unknown':
      return { ok: false, code: 'indeterminate', message: outcome.message };
  }
}

/** Returns the answer for the member that forwarded the request. `at` is the log time of the entry. */
export function answerOf(outcome: EntryOutcome, at: number): ForwardAnswer {
  switch (outcome.type) {
    case 'applied':
      return { result: 'ok', index: outcome.index, at };
    case 'refused':
      return { result: outcome.code, message: outcome.message };
    case 'unknown':
      return { result: 'indeterminate', message: outcome.message };
  }
}

/**
 * Builds the frame that answers a forwarded request, identified by the member's `incarnation` and the request's
 * `sequence`.
 */
export function forwardedFrame(
  incarnation: number,
  sequence: number,
  { result, index = 0, at = 0, message = '' }: ForwardAnswer,
): ForwardedFrame {
  const text = message.slice(0, ANSWER_CHARACTERS_MAX).toWellFormed();
  return { kind: 'forwarded', incarnation, sequence, result, index, at, message: text };
}
