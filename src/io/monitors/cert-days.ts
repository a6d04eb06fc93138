/** The series `<name>.cert_days` of `tcp` and `http` monitors: the days until a handshake will fail because a certificate has expired. */

import type { ServerCertificates } from '../http-client/connection.ts';
import { sentChainExpiry, trustedUntil } from '../lib/net/certificate-chains.ts';
import { authoritiesOf } from '../lib/net/trusted-roots.ts';
import { DAY_MS } from '../lib/time/durations.ts';
import type { Clock } from '../ports/system.ts';
import type { Reading } from './polling.ts';

/**
 * One reading for all servers of a poll, or none without a certificate. The chain to a trusted authority counts. Where
 * there is no such chain, the chain that the server has sent counts.
 */
export async function certDaysReadings(
  name: string,
  servers: readonly ServerCertificates[],
  clock: Clock,
): Promise<readonly Reading[]> {
  let endsAt = Infinity;
  for (const { sent, settings } of servers) {
    const authorities = await authoritiesOf(settings);
    endsAt = Math.min(endsAt, trustedUntil(sent, authorities) ?? sentChainExpiry(sent));
  }
  return Number.isFinite(endsAt) ? [[`${name}.cert_days`, (endsAt - clock.now()) / DAY_MS]] : [];
}
