/**
 * Implements the join request, with which a node asks to be admitted to a cluster or reports its new address. Neither
 * side ever rejects, and both finish within a bounded time.
 */

import { reachableAt } from '#base/lib/net/addresses.ts';
import type { JoinRequest, JoinAnswer } from '#base/ports/membership.ts';
import type { Dialled } from './dial.ts';
import type { Hello } from './hello.ts';

/**
 * The timeout of a join request. It is long because the membership change must be committed, and may wait for a new
 * leader.
 */
export const JOIN_LIMIT_MS = 10_000;

/** Sends the request to the member that `dialWith` reaches. */
export async function askToJoin(
  applicant: JoinRequest,
  dialWith: (hello: Hello) => Promise<Dialled>,
): Promise<JoinAnswer> {
  const dialled = await dialWith({ kind: 'join', applicant });
  if (!dialled.ok) {
    const { code: answered } = dialled;
    // Treat any other code as `retry`. A join request carries no incarnation, so it cannot be `outdated`.
    const isKnown = answered === 'retry' || answered === 'refused' || answered === 'superseded';
    const code = isKnown ? answered : 'retry';
    return { ok: false, code, message: dialled.problem };
  }
  dialled.socket.destroy();
  if (dialled.answer.kind === 'joined') return { ok: true, clusterId: dialled.answer.clusterId };
  return { ok: false, code: 'refused', message: 'unexpected response type' };
}

/** Returns `applicant` with its wildcard addresses replaced by the host that it connected from. */
export function verifyReachable(applicant: JoinRequest, remoteHost: string): JoinRequest {
  return {
    ...applicant,
    peerAddress: reachableAt(applicant.peerAddress, remoteHost),
    httpAddress: reachableAt(applicant.httpAddress, remoteHost),
  };
}
