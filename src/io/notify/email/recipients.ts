/**
 * Who still needs a mail that the server has accepted for only some of its recipients.
 *
 * Promise: a recipient who is told "later" (4xx) is tried again, and the others get no copy from this
 * process. One who is deferred for an hour counts as refused, so that the notification ends. The
 * memory is that of the process: another leader sends all one more copy, with the same Message-ID.
 */

import { TemporaryValues } from '../../lib/temporary-values.ts';
import type { DeliveryResult } from '../../ports/notifier.ts';
import type { Clock } from '../../ports/system.ts';
import type { Refusal, Sent } from './smtp.ts';

/** In the detail of an outcome, before the addresses that do not get the mail. */
export const REFUSED_DETAIL = 'refused for ';

/** Greylisting takes some minutes. */
const DEFERRED_MS_MAX = 60 * 60_000;

/** After so long without a further try, the hour of an address begins again. */
const DEFERRAL_KEPT_MS = 10 * 60_000;

/** The limit on remembered partly sent mails, and on deferred addresses. */
const KEPT_MAX = 16_384;

interface Progress {
  readonly accepted: readonly string[];
  readonly refused: readonly Refusal[];
}

/** By idempotency key. */
const progress = new TemporaryValues<Progress>(KEPT_MAX);
/** By integration and address. */
const deferredSince = new TemporaryValues<number>(KEPT_MAX);

export interface Addressed {
  readonly idempotencyKey: string;
  readonly integration: string;
  readonly to: readonly string[];
}

/** Sends to those who do not have it yet. */
export async function sendToRest(
  { idempotencyKey: key, integration, to }: Addressed,
  clock: Clock,
  send: (to: readonly string[]) => Promise<Sent>,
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
  // Not `retry`, which says that nobody has it: the next decision would have another key, and those
  // who have the mail would not be told when its alerts end.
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
