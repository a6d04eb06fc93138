/**
 * How many connections each part of a node may have, so that all of them together leave descriptors for
 * files: without one a node cannot write its log, and ends.
 */

import { CARBON_CONNECTIONS_MAX } from '../../monitors/carbon/carbon.ts';
import { HTTP_LIMITS, type ConnectionLimits } from '../../http/limits.ts';
import { descriptorLimit } from './descriptors.ts';
import type { DaemonOptions } from '../options.ts';

export interface ConnectionShares {
  /** The connection limits of each HTTP port. */
  readonly http: Pick<
    ConnectionLimits,
    'connections' | 'connectionsPerAddress' | 'reservedConnections'
  >;
  readonly carbon: number;
  /** Notifications under way. */
  readonly sends: number;
}

/** Files, members and their strangers, and monitors; with a very low limit half of it. */
const OWN_DESCRIPTORS = 256;

/** Notifications under way that are usual. */
const SENDS = 1_024;

export function connectionShares({ moreHttp }: Pick<DaemonOptions, 'moreHttp'>): ConnectionShares {
  return sharesOf(descriptorLimit() ?? Infinity, 1 + moreHttp.length);
}

/** A third for each; carbon also gets what the others do not need. */
export function sharesOf(descriptors: number, httpPorts: number): ConnectionShares {
  const { connections, connectionsPerAddress, reservedConnections } = HTTP_LIMITS;
  const rest = descriptors - Math.min(OWN_DESCRIPTORS, descriptors / 2);
  const third = Math.floor(rest / 3);
  const http = Math.min(connections + reservedConnections, Math.floor(third / httpPorts));
  const reserved = Math.min(reservedConnections, Math.ceil(http / 8));
  const others = http * httpPorts + Math.min(SENDS, third);
  return {
    http: {
      connections: http - reserved,
      connectionsPerAddress: Math.min(connectionsPerAddress, Math.ceil((http - reserved) / 2)),
      reservedConnections: reserved,
    },
    carbon: Math.min(CARBON_CONNECTIONS_MAX, Math.floor(rest - others)),
    sends: third,
  };
}
