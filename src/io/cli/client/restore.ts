/**
 * `tocsin restore` creates a data directory from a backup.
 *
 * The whole state is read and checked before anything is written, and the journal is then streamed. A directory that is
 * not empty is never changed. Exit code 0 means that `tocsin start` can use the directory.
 */

import { createReadStream } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { Command } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { spanText } from '#base/lib/text/reader-time.ts';
import { timeTextIn } from '#base/lib/time/time-text.ts';
import { createRestoredCluster, type RestoredCluster } from '#daemon/app/data/restored-cluster.ts';
import { restoreJournal } from '#daemon/app/journal/backups.ts';
import type { StatePage } from '#state/tables/snapshot-pages.ts';
import {
  BackupDamaged,
  readBackup,
  type BackupHead,
  type BackupPart,
} from '#storage/disk/backup-format.ts';
import { CommandFailed } from '../shared/command-failed.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { fillDirectory, requireEmpty } from '../shared/fill-directory.ts';
import { barOn, transferStep } from '../shared/progress-bar.ts';
import { Output } from '../shared/render-output.ts';
import { tableLines } from '../shared/render-table.ts';
import { withLocalTimes, zoneOption, type ZoneFlag } from '../shared/time-flags.ts';
import { ACCOUNT_COLUMNS } from './people/account.ts';
import { TOKEN_COLUMNS } from './people/token.ts';

export function restoreCommand(io: CommandIo): Command {
  return new Command('restore')
    .argument('<file>', 'file that tocsin backup or --backup-dir wrote, or - for stdin')
    .argument('<data-dir>', 'data directory to fill; it must be empty or not exist')
    .addOption(zoneOption())
    .addHelpText('after', HELP)
    .action(async (file: string, directory: string, flags: ZoneFlag) => {
      io.finish(await restore(file, directory, flags, io));
    });
}

const HELP = `
The node that starts on the restored directory continues the backed-up cluster under a new epoch.
Restore on one machine only, as the node's user. All other members must join with empty data
directories: the node refuses to start while a node that its flags or etcd name has data.
Notifications that were delivered before the backup are not sent again. Everything that happened
after the backup is lost. If the command is interrupted, run it again.
Accounts and tokens that have ended since the backup work again, so the command lists them all.
If only the journal in the backup is damaged, the command warns, and restores everything else.

Exit codes:
  0  success
  1  the directory is not empty, or a path cannot be used
  2  invalid command line
  5  the state in the backup is damaged or truncated
  6  the disk is full or failed
  7  another process uses the directory

Examples:
  tocsin restore /var/backups/tocsin/monday /var/lib/tocsin
  tocsin start --data-dir /var/lib/tocsin …
  gunzip < tocsin-monday.gz | tocsin restore - /var/lib/tocsin`;

/** The most backups that the error about a directory names. */
const CHOICES_MAX = 7;

const AFTER_A_RESTORE = [
  'Everything that happened after the backup is lost. When the node has started:',
  '  1. Run `tocsin status`. If the configuration file is refused, the configuration of the backup is in force.',
  '  2. Compare `tocsin alert ls` with each tool that sends to an intake. Alerts that were opened after the',
  '     backup are gone: send them again. Alerts that were closed after the backup are open: close them.',
  '  3. Repeat the definitions, overrides, silences and acknowledgements that were made after the backup.',
  '  4. A cron job that was due after the backup is reported as late. If the job did run, send its ping by hand.',
];

async function restore(
  file: string,
  directory: string,
  flags: ZoneFlag,
  { stderr }: Terminals,
): Promise<ExitCode> {
  const output = new Output(stderr);
  if (file === '-' && process.stdin.isTTY) {
    const hint =
      'redirect the backup into it, and run kubectl exec or docker run with -i and without -t';
    return output.fail(EXIT.usage, `stdin is a terminal: ${hint}`);
  }
  try {
    await requireEmpty(directory);
    const found = file === '-' ? undefined : await stat(file);
    if (found?.isDirectory() === true)
      return await output.fail(EXIT.refused, await choicesIn(file));
    const size = found?.size;
    const source = file === '-' ? process.stdin : createReadStream(file);
    const parts = readBackup(source, 'warn');
    const bar = barOn(stderr);
    const step = () => transferStep('read', source.bytesRead, size);
    const { head, pages } = await bar.during(() => readState(parts), step);
    const restored = await bar.during(
      () =>
        fillDirectory(directory, async (folder) => {
          const cluster = await createRestoredCluster(folder, head, pages);
          await restoreJournal(folder, head.clusterId, parts, (text) =>
            output.lines([`warning: ${text}`]),
          );
          return cluster;
        }),
      step,
    );
    // After severe damage, the rest of the journal stays unread.
    source.destroy();
    const { clusterId, index } = restored;
    const time = timeTextIn(head.at, flags.tz ?? null);
    await output.lines([
      `${directory}: cluster ${clusterId} continues from entry ${index} (${time}) of ${head.clusterId}`,
      `The backup is ${spanText(Math.max(0, Date.now() - head.at))} old.`,
      ...AFTER_A_RESTORE,
      ...credentialLines(withLocalTimes(restored, flags)),
    ]);
    return EXIT.ok;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (error instanceof CommandFailed) return output.fail(error.exit, message);
    if (error instanceof BackupDamaged) {
      return output.fail(EXIT.corrupt, `${file === '-' ? 'stdin' : file}: ${message}`);
    }
    if (code === undefined) throw error;
    if (code === 'EACCES') {
      const hint =
        "the node's user must be able to read the backup, and to write to the data directory";
      return output.fail(EXIT.refused, `${message}: ${hint}`);
    }
    return output.fail(code === 'ENOSPC' || code === 'EIO' ? EXIT.disk : EXIT.refused, message);
  }
}

/** Returns the error for a directory in place of a file. It names the newest backups, because the image has no `ls`. */
async function choicesIn(directory: string): Promise<string> {
  const names = (await readdir(directory)).filter((name) => name.endsWith('.backup'));
  const newest = names.sort().slice(-CHOICES_MAX).join(', ');
  return `${directory} is a directory: give the path of one backup file${newest && `. It has ${newest}`}`;
}

function credentialLines({ accounts, tokens }: RestoredCluster): readonly string[] {
  if (accounts.length + tokens.length === 0) return [];
  return [
    '  5. The accounts and tokens below work again, with the roles, passwords and links that they had in the backup.',
    '     Repeat each later revocation with `tocsin account end` or `tocsin token revoke`. Tokens that were made',
    '     after the backup are gone: give their senders new tokens.',
    ...(accounts.length === 0 ? [] : ['', ...tableLines(ACCOUNT_COLUMNS, accounts)]),
    ...(tokens.length === 0 ? [] : ['', ...tableLines(TOKEN_COLUMNS, tokens)]),
  ];
}

/** Reads `parts` up to the journal, and leaves the rest unread. */
async function readState(
  parts: AsyncIterator<BackupPart>,
): Promise<{ readonly head: BackupHead; readonly pages: readonly StatePage[] }> {
  let head: BackupHead | null = null;
  const pages: StatePage[] = [];
  for (let next = await parts.next(); next.done !== true; next = await parts.next()) {
    const part = next.value;
    if (part.kind === 'head') ({ head } = part);
    else if (part.kind === 'page') pages.push(part.page);
    else break;
  }
  if (head === null) throw new BackupDamaged('it is empty');
  return { head, pages };
}
