/**
 * Divides the file descriptors among the parts of a node that open connections. Enough descriptors are left for files,
 * because a node that cannot open its log has to exit.
 */

import { CARBON_CONNECTIONS_MAX } from '#connectors/monitors/carbon/carbon.ts';
import { HTTP_LIMITS, type ConnectionLimits } from '../../http/limits.ts';
import type { DaemonOptions } from '../options.ts';
import { descriptorLimit } from './descriptors.ts';

export interface ConnectionShares {
  /** The connection limits of each HTTP port. */
  readonly http: Pick<
    ConnectionLimits,
    'connections' | 'connectionsPerAddress' | 'reservedConnections'
  >;
  readonly carbon: number;
  /** The most notifications in progress at once. */
  readonly sends: number;
}

/**
 * The descriptors reserved for files, the peer port and monitors. With a very low limit, half of the limit is reserved
 * instead.
 */
const OWN_DESCRIPTORS = 256;

/** The descriptors that notifications are expected to need. Carbon may use whatever they leave. */
const SENDS = 1_024;

export function connectionShares({ moreHttp }: Pick<DaemonOptions, 'moreHttp'>): ConnectionShares {
  return sharesOf(descriptorLimit() ?? Infinity, 1 + moreHttp.length);
}

/**
 * Gives a third of the remaining descriptors each to HTTP, notifications and carbon. Carbon also gets what the other
 * two do not need.
 */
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
