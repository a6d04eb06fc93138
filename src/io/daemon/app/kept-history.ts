/** Creates the two parts that keep a node's history beside its own log: the journal, and the copies of the older log. */

import type { ConfigThread } from './config/config-thread.ts';
import { FORMER_PATH, SEGMENT_PATH } from './history/protocol.ts';
import { diskSpaceOf } from './journal/limits.ts';
import { NodeJournal, type NodeJournalModules } from './journal/node-journal.ts';
import { OlderLog } from './older-log/older-log.ts';
import type { StoredSegment } from './older-log/segment.ts';
import type { DaemonOptions } from './options.ts';

export interface KeptHistory {
  readonly journal: NodeJournal;
  readonly olderLog: OlderLog;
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
  return { journal, olderLog };
}
