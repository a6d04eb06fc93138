/**
 * How a node asks a member to admit it to the cluster, or reports a new address.
 *
 * Promise: neither side rejects, and both end within a known time.
 */

import type { JoinRequest, JoinAnswer } from '../ports/membership.ts';
import { reachableAt } from './addresses.ts';
import type { Dialled } from './dial.ts';
import type { Hello } from './hello.ts';

/** A membership change must be committed by the cluster, and may wait for a new leader. */
export const JOIN_LIMIT_MS = 10_000;

/** Sends the request to the member that `dialWith` reaches. */
export async function askToJoin(
  applicant: JoinRequest,
  dialWith: (hello: Hello) => Promise<Dialled>,
): Promise<JoinAnswer> {
  const dialled = await dialWith({ kind: 'join', applicant });
  if (!dialled.ok) {
    const { code: answered } = dialled;
    // A process that asks to join is never outdated: it has no start yet.
    const isKnown = answered === 'retry' || answered === 'refused' || answered === 'superseded';
    const code = isKnown ? answered : 'retry';
    return { ok: false, code, message: dialled.problem };
  }
  dialled.socket.destroy();
  if (dialled.answer.kind === 'joined') return { ok: true, clusterId: dialled.answer.clusterId };
  return { ok: false, code: 'refused', message: 'unexpected response type' };
}

/** The applicant with the address at which this node can reach it. */
export function verifyReachable(applicant: JoinRequest, remoteHost: string): JoinRequest {
  return {
    ...applicant,
    peerAddress: reachableAt(applicant.peerAddress, remoteHost),
    httpAddress: reachableAt(applicant.httpAddress, remoteHost),
  };
}
