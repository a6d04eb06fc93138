/**
 * Builds the refusals with which recovery declines to open a log.
 */

import type { SegmentRef } from './closed-segment.ts';
import { damageMessage, type LogDamage, type LogRefusal } from './damage.ts';
import { MARK_FILE, type DurablePosition } from './durable-mark.ts';
import type { LogIdentity } from './entry.ts';
import { VOTE_RECORD_FILE } from './vote-record.ts';

export function checkOwner(
  { header }: SegmentRef,
  file: string,
  expected: LogIdentity,
  directory: string,
): LogRefusal | undefined {
  const position = { file, offset: 0, index: 0, intactUpTo: 0 };
  if (header.clusterId !== expected.clusterId) {
    const message =
      `the log in ${directory} belongs to cluster ${header.clusterId}, not ${expected.clusterId}. ` +
      'Give this node its own data directory.';
    return { code: 'other-cluster', ...position, message };
  }
  if (header.nodeId !== expected.nodeId) {
    const message =
      `the log in ${directory} belongs to node ${header.nodeId}, not ${expected.nodeId}. ` +
      'Give each node its own data directory.';
    return { code: 'other-node', ...position, message };
  }
  return undefined;
}

export function emptyRefusal(directory: string): LogRefusal {
  const message = `there is no log in ${directory}.`;
  return { code: 'empty', file: '', offset: 0, index: 1, intactUpTo: 0, message };
}

/** Returns the refusal for an empty log directory when the witness shows that this node had a log. */
export function goneRefusal(directory: string): LogRefusal {
  const message =
    `${directory}: this node had a log, and its log is gone. ` +
    'Let this node rejoin with an empty data directory, or restore it from a backup.';
  return { code: 'corrupt', file: '', offset: 0, index: 1, intactUpTo: 0, message };
}

export function missing(mark: DurablePosition): LogDamage {
  const what = `it records that segment ${mark.sequence} was written, and no segment is there`;
  return { file: MARK_FILE, offset: 0, index: 1, intactUpTo: 0, what };
}

export const VOTE_RECORD_ALONE: LogDamage = {
  file: VOTE_RECORD_FILE,
  offset: 0,
  index: 1,
  intactUpTo: 0,
  what: 'it was written beside a log, and no segment is there',
};

export function corrupt(damage: LogDamage, directory: string): LogRefusal {
  const { what: _, ...position } = damage;
  return { code: 'corrupt', ...position, message: damageMessage(damage, directory) };
}
