/**
 * Computes the series `<name>.cert_days` of `tcp` and `http` monitors: the days until a handshake will fail because a
 * certificate has expired.
 */

import type { ServerCertificates } from '#base/http-client/connection.ts';
import { sentChainExpiry, trustedUntil } from '#base/lib/net/certificate-chains.ts';
import { authoritiesOf } from '#base/lib/net/trusted-roots.ts';
import { DAY_MS } from '#base/lib/time/durations.ts';
import type { Clock } from '#base/ports/system.ts';
import type { Reading } from './polling.ts';

/**
 * Returns one reading with the earliest expiry among the servers of a poll, or no reading if none showed a certificate.
 * The expiry is taken from the chain to a trusted authority or, if there is none, from the chain that the server sent.
 */
export async function certDaysReadings(
  name: string,
  servers: readonly ServerCertificates[],
  clock: Clock,
): Promise<readonly Reading[]> {
  let endsAt = Infinity;
  for (const { sent, settings } of servers) {
    const authorities = await authoritiesOf(settings);
    // The trusted chain comes first, because a server may also send an expired cross-signature that no client needs.
    endsAt = Math.min(endsAt, trustedUntil(sent, authorities) ?? sentChainExpiry(sent));
  }
  return Number.isFinite(endsAt) ? [[`${name}.cert_days`, (endsAt - clock.now()) / DAY_MS]] : [];
}
