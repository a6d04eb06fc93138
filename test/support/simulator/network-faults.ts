/** Injects faults into a simulated network. Each function starts a fault, and returns a function that ends it. */

import type { SimulatedCluster } from './cluster.ts';
import type { Host } from './host.ts';
import { FAIR_WEATHER } from './network.ts';

export type Repair = () => void;

function othersThan(host: Host, { hosts }: SimulatedCluster): readonly string[] {
  return [...hosts.values()].filter((each) => each !== host).map(({ nodeId }) => nodeId);
}

export function partition(cluster: SimulatedCluster, host: Host): Repair {
  cluster.network.partition([host.nodeId], othersThan(host, cluster));
  return () => cluster.network.heal();
}

export function cutOneWay(cluster: SimulatedCluster, host: Host, how: number): Repair {
  const { network } = cluster;
  for (const other of othersThan(host, cluster)) {
    if (how < 0.5) network.cut(host.nodeId, other);
    else network.cut(other, host.nodeId);
  }
  return () => network.heal();
}

/** Cuts the links between all other hosts, so that they can reach only `host`. */
export function bridge(cluster: SimulatedCluster, host: Host): Repair {
  const others = othersThan(host, cluster);
  for (const a of others) for (const b of others) if (a !== b) cluster.network.cut(a, b);
  return () => cluster.network.heal();
}

export function badWeather({ network }: SimulatedCluster, how: number): Repair {
  network.weather = {
    delayMsMin: 1,
    delayMsMax: 5 + how * 400,
    lossShare: how * 0.3,
    doubledShare: (1 - how) * 0.3,
  };
  return () => {
    network.weather = FAIR_WEATHER;
  };
}
