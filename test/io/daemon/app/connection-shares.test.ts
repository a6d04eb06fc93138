/** The connections of a node leave descriptors for its files, whatever the system allows. */

import { expect, it } from 'vitest';
import { sharesOf } from '../../../../src/io/daemon/app/process/connection-shares.ts';
import { HTTP_LIMITS } from '../../../../src/io/daemon/http/limits.ts';

it('with enough descriptors each part has its usual limit', () => {
  const { connections, connectionsPerAddress, reservedConnections } = HTTP_LIMITS;
  for (const descriptors of [6_500, 1_048_576, Infinity]) {
    const { carbon, http, sends } = sharesOf(descriptors, 1);
    expect(http).toEqual({ connections, connectionsPerAddress, reservedConnections });
    expect(carbon).toBe(4_096);
    expect(sends).toBeGreaterThan(1_024);
  }
});

it.each([
  [128, 1, 64],
  [300, 1, 150],
  [1_024, 1, 256],
  [1_024, 3, 256],
  [4_096, 2, 256],
])('of %d descriptors, with %d HTTP ports, %d are left for files', (descriptors, ports, own) => {
  const { carbon, http, sends } = sharesOf(descriptors, ports);
  const { connections, connectionsPerAddress, reservedConnections } = http;
  const all = ports * (connections + reservedConnections) + carbon + Math.min(sends, 1_024);
  expect(descriptors - all).toBeGreaterThanOrEqual(own);
  for (const share of [connections, connectionsPerAddress, reservedConnections, carbon, sends]) {
    expect(share).toBeGreaterThan(0);
  }
});
