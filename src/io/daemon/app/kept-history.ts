/** Creates the parts that keep a node's history beside its own log: the journal, the copies of the older log, and their disk. */

import type { ConfigThread } from './config/config-thread.ts';
import { NodeDisk } from './data/node-disk.ts';
import { FORMER_PATH, SEGMENT_PATH } from './history/protocol.ts';
import { diskSpaceOf } from './journal/limits.ts';
import { NodeJournal, type NodeJournalModules } from './journal/node-journal.ts';
import { OlderLog } from './older-log/older-log.ts';
import type { StoredSegment } from './older-log/segment.ts';
import type { DaemonOptions } from './options.ts';

export interface KeptHistory {
  readonly journal: NodeJournal;
  readonly olderLog: OlderLog;
  readonly disk: NodeDisk;
}

export function keepHistory(
  options: DaemonOptions,
  modules: NodeJournalModules,
  configThread: Pick<ConfigThread, 'ask'>,
): KeptHistory {
  const journal = new NodeJournal(options, modules, configThread);
  const olderLog = new OlderLog(options, {
    ...modules,
    diskSpace: () => diskSpaceOf(options.dataDirectory),
    storeSegment: (order) => journal.inBackground(SEGMENT_PATH, order) as Promise<StoredSegment>,
    storeFormer: async (order) => {
      const stored = await journal.inBackground(FORMER_PATH, order);
      if (stored === undefined) throw new Error('the history thread has not started yet');
      return stored as StoredSegment | null;
    },
  });
  const historyBytes = (): number => journal.status().bytes + olderLog.bytes();
  return { journal, olderLog, disk: new NodeDisk(options.dataDirectory, historyBytes) };
}
