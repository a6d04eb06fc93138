/**
 * Decides which nodes may connect to this one, by their hello.
 *
 * Promise: pure; each refusal is a sentence that both sides can use, and states what to do.
 */

import { epochOf } from '../../log/epoch.ts';
import type { PeerHello } from './hello.ts';

/** The node that checks the hello. */
export interface Host {
  readonly clusterId: string;
  readonly nodeId: string;
  readonly name: string;
  /** The address at which it claims to listen. */
  readonly address: string;
}

/** The earlier connections of the member that sends the hello. */
export interface Seen {
  /** The highest incarnation; -1 for none. */
  readonly incarnation: number;
  /**
   * The nonce of the process with this incarnation, connected or not: two starts never have the
   * same number.
   */
  readonly nonce: string | null;
  /** The host received data from it within the last seconds. */
  readonly isAlive: boolean;
}

/** No node starts this often without being seen: with one start a second this takes twelve days. */
const UNSEEN_STARTS_MAX = 1_048_576;
/** Starts are counted from the milliseconds of the epoch at which the node was made: the year 2248. */
const FIRST_START_MAX = 0x800_0000_0000;

/**
 * Why the sender of `hello` is refused, or null. `isProven`: TLS or a secret proves that it belongs
 * to the cluster. Without either, the host accepts its start number only within limits, so that a
 * forged hello cannot lock out the real member.
 */
export function refusalOf(
  hello: PeerHello,
  host: Host,
  seen: Seen,
  isProven: boolean,
): string | null {
  const { nodeId, name, incarnation } = hello;
  if (hello.clusterId !== host.clusterId) return otherCluster(hello, host);
  if (hello.to !== host.nodeId) {
    return `at ${host.address} is node ${host.name} (${host.nodeId}), not ${hello.to}`;
  }
  if (nodeId === host.nodeId) {
    return `node ${name} (${nodeId}) connected to a process with its own identity: is a data directory a copy? ${START_EMPTY}`;
  }
  if (incarnation < seen.incarnation) {
    return `node ${name} (${nodeId}) has restarted since: this is start ${incarnation}, but start ${seen.incarnation} was seen. Stop the older process. If its data directory was restored from a copy: ${START_EMPTY}`;
  }
  if (!isProven && incarnation > seen.incarnation) {
    if (seen.isAlive) {
      return `node ${name} (${nodeId}) is connected and active as start ${seen.incarnation}: start ${incarnation} is accepted once that connection is idle. If both run, a data directory is a copy: stop one of them, and ${START_EMPTY}`;
    }
    const most = seen.incarnation < 0 ? FIRST_START_MAX : seen.incarnation + UNSEEN_STARTS_MAX;
    if (incarnation > most) {
      return `node ${name} (${nodeId}) claims start ${incarnation}, but at most ${most} is plausible: a higher value requires TLS or --cluster-secret-file`;
    }
  }
  if (incarnation === seen.incarnation && seen.nonce !== null && seen.nonce !== hello.nonce) {
    return `two processes have the identity of node ${name} (${nodeId}): is a data directory a copy? Stop one of them, and ${START_EMPTY}`;
  }
  return null;
}

/**
 * Whether a later start of the node was seen than that of `hello`, or another process of the same start:
 * its data directory is a copy, or was put back from one.
 */
export function isOutdated({ incarnation, nonce }: PeerHello, seen: Seen): boolean {
  const isOther = seen.nonce !== null && seen.nonce !== nonce;
  return incarnation < seen.incarnation || (incarnation === seen.incarnation && isOther);
}

const START_EMPTY = 'start it with an empty data directory and --join';

function otherCluster(hello: PeerHello, host: Host): string {
  const theirs = epochOf(hello.clusterId);
  const ours = epochOf(host.clusterId);
  if (theirs.origin !== ours.origin) {
    return `node ${host.name} (${host.nodeId}) at ${host.address} is in cluster ${host.clusterId}, not in cluster ${hello.clusterId}: an address in --join, in --etcd or in the member list points to another cluster`;
  }
  const old = theirs.epoch < ours.epoch ? hello : host;
  return `cluster ${ours.origin} was recovered with --standalone, and node ${old.name} (${old.nodeId}) has data from before the recovery: ${START_EMPTY}`;
}
