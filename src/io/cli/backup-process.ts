/** The entry point of the process in which a node uses the directory of `--backup-dir`. It carries out one order. */

import { newestBackup, storeBackup } from '#daemon/app/backups/backup-files.ts';
import type { BackupOrder, BackupReport } from '#daemon/app/backups/protocol.ts';

// If the node has died, stdin ends too early. The backup then fails its verification, and its file is deleted.
process.stdout.on('error', () => undefined);

const order = JSON.parse(process.argv[2] ?? '') as BackupOrder;
const work =
  order.kind === 'list'
    ? newestBackup(order)
    : storeBackup(order, process.stdin, () => void process.stdout.write('\n'));
const report = await work.catch((error: Error): BackupReport => ({ problem: error.message }));
process.stdout.write(`${JSON.stringify(report)}\n`, () => process.exit());
