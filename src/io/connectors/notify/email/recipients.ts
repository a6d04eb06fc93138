/**
 * Tracks which recipients still need a mail that the server has accepted for only some of them.
 *
 * A recipient that the server deferred (4xx) is retried, and the other recipients get no duplicate. A recipient that
 * has been deferred for an hour counts as rejected, so that the notification can finish.
 *
 * The progress is kept only in this process. A new leader sends the mail to all recipients again, with the same
 * Message-ID.
 */

import { TemporaryValues } from '#base/lib/temporary-values.ts';
import type { DeliveryResult } from '#base/ports/notifier.ts';
import type { Clock } from '#base/ports/system.ts';
import type { Refusal, SessionResult } from './smtp.ts';

/** In the detail of an outcome, this precedes the addresses that will not get the mail. */
export const REFUSED_DETAIL = 'refused for ';

/** How long a deferred recipient is retried. Greylisting usually takes a few minutes. */
const DEFERRED_MS_MAX = 60 * 60_000;

/** If an address is not retried for this long, its deferral is forgotten, and its hour starts again. */
const DEFERRAL_KEPT_MS = 10 * 60_000;

/** The capacity of each of the two caches below. */
const KEPT_MAX = 16_384;

interface Progress {
  readonly accepted: readonly string[];
  readonly refused: readonly Refusal[];
}

/** The progress of each partly sent mail, by idempotency key. */
const progress = new TemporaryValues<Progress>(KEPT_MAX);
/** When each recipient was first deferred, by integration and address. */
const deferredSince = new TemporaryValues<number>(KEPT_MAX);

export interface Addressed {
  readonly idempotencyKey: string;
  readonly integration: string;
  readonly to: readonly string[];
}

/**
 * Sends the mail to the recipients that have neither accepted nor rejected it yet, and returns the result for the whole
 * notification.
 */
export async function sendToRest(
  { idempotencyKey: key, integration, to }: Addressed,
  clock: Clock,
  send: (to: readonly string[]) => Promise<SessionResult>,
): Promise<DeliveryResult> {
  const before = progress.get(key, clock) ?? { accepted: [], refused: [] };
  const done = new Set([...before.accepted, ...before.refused.map(({ address }) => address)]);
  const rest = to.filter((address) => !done.has(address));
  const { accepted, refusals, result } = await send(rest.length > 0 ? rest : to);
  const all = [...before.accepted, ...accepted];
  if (all.length === 0 || accepted.length + refusals.length === 0) return result;
  for (const address of accepted) deferredSince.forget(`${integration} ${address}`);
  const deferred = refusals.filter((refusal) => isWorthWaiting(refusal, integration, clock));
  const refused = [...before.refused, ...refusals.filter((each) => !deferred.includes(each))];
  const lost = refused.length === 0 ? [] : [REFUSED_DETAIL + textOf(refused)];
  const [first] = deferred;
  if (first === undefined) {
    progress.forget(key);
    const answer = accepted.length > 0 ? result : { status: 250, detail: 'the others have it' };
    const detail = [...lost, answer.detail].join('; ');
    return { result: 'delivered', status: answer.status, detail, connected: true };
  }
  progress.keep(key, { accepted: all, refused }, clock.now() + DEFERRED_MS_MAX);
  const detail = [`deferred for ${textOf(deferred)}`, ...lost, 'the others have it'].join('; ');
  // The result is `unknown` because `retry` would mean that nobody has the mail. The next decision would then get
  // another idempotency key, and the recipients who do have the mail would not be notified when its alerts resolve.
  return { result: 'unknown', status: first.status, detail, connected: true };
}

function isWorthWaiting({ address, status }: Refusal, integration: string, clock: Clock): boolean {
  if (status >= 500) return false;
  const key = `${integration} ${address}`;
  const since = deferredSince.get(key, clock) ?? clock.now();
  deferredSince.keep(key, since, clock.now() + DEFERRAL_KEPT_MS);
  return clock.now() - since < DEFERRED_MS_MAX;
}

function textOf(refusals: readonly Refusal[]): string {
  return refusals.map(({ address, answer }) => `${address} (${answer})`).join(', ');
}
