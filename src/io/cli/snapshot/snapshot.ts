/**
 * `tocsin snapshot` inspects the snapshots in a data directory or a backup. It never writes, so a node may be running on the
 * directory, and the store may be damaged or on read-only media.
 */

import { Command, Option } from 'commander';
import { redactSecrets } from '#config/redact.ts';
import { clockOf, POINT_HELP, zoneOption, type ZoneFlag } from '../history/range-options.ts';
import type { CommandIo } from '../shared/command-io.ts';
import { Output } from '../shared/render-output.ts';
import { FORMATS, outputOption, type Format } from '../shared/render-table.ts';
import { diffCommand } from './snapshot-diff.ts';
import { filterOf, filterOptions, type FilterFlags, type RowFilter } from './snapshot-filter.ts';
import { listCommand } from './snapshot-ls.ts';
import type { SnapshotIo } from './snapshot-session.ts';
import { showCommand } from './snapshot-show.ts';
import { tableListLines } from './snapshot-table-list.ts';
import { verifyCommand } from './snapshot-verify.ts';

interface Flags extends ZoneFlag, FilterFlags {
  readonly output: Format;
  readonly at?: string;
  readonly from?: string;
  readonly to?: string;
  readonly path?: string;
  readonly verbose?: true;
}

export function snapshotCommand({
  checkpoint,
  closedTables = [],
  finish,
  lastIndex,
  stderr,
  stdout,
}: CommandIo): Command {
  const ioFor = ({ verbose }: Flags): SnapshotIo => ({
    stdout,
    stderr,
    lastIndex,
    checkpoint,
    isVerbose: verbose,
    now: Date.now,
    redact: redactSecrets,
  });
  const filterFor = (flags: Flags, command: Command): RowFilter => {
    const filter = filterOf(flags, command, closedTables);
    if (closedTables.length > 0 && filter.tables === null && flags.path === undefined)
      stderr.write(
        `note: the tables ${closedTables.join(', ')} are left out, because they need the scope admin\n`,
      );
    return filter;
  };
  const ls = sub('ls', 'list the snapshots, newest first')
    .argument('<data-dir>', DATA_DIR)
    .addOption(zoneOption())
    .action(async (dataDir: string, flags: Flags) =>
      finish(await listCommand(dataDir, flags, ioFor(flags))),
    );
  const show: Command = sub(
    'show',
    'show a snapshot, or the state at any point of the log',
    STATE_FORMATS,
  )
    .argument('<data-dir>', DATA_DIR)
    .argument('[point]', WHICH, 'latest')
    .option('--at <point>', 'the same as the argument [point]')
    .addOption(
      new Option(
        '--path <page>',
        'show only this page (a stored block of rows), such as alerts/3/17',
      ).conflicts(FILTERS),
    )
    .addOption(zoneOption())
    .action(async (dataDir: string, point: string, flags: Flags) => {
      refuseRepeatedPoints(show, ['at']);
      const { at: index = point, output: format, path = null } = flags;
      const clock = clockOf(flags);
      const filter = filterFor(flags, show);
      finish(await showCommand({ dataDir, index, path, filter, format, clock }, ioFor(flags)));
    });
  const diff: Command = sub(
    'diff',
    'say what has changed between two snapshots, or between two points of the log',
  )
    .argument('<data-dir>', DATA_DIR)
    .argument('[from]', WHICH, 'previous')
    .argument('[to]', WHICH, 'latest')
    .option('--from <point>', 'the same as the argument [from]')
    .option('--to <point>', 'the same as the argument [to] (default with --from: now)')
    .addOption(zoneOption())
    .action(async (dataDir: string, first: string, second: string, flags: Flags) => {
      refuseRepeatedPoints(diff, ['from', 'to']);
      const {
        from = first,
        output: format,
        to = flags.from === undefined ? second : 'now',
      } = flags;
      const clock = clockOf(flags);
      const filter = filterFor(flags, diff);
      finish(await diffCommand({ dataDir, from, to, filter, format, clock }, ioFor(flags)));
    });
  for (const option of filterOptions()) for (const each of [show, diff]) each.addOption(option);
  const verify = sub('verify', 'read every snapshot completely, and report any damage')
    .argument('<data-dir>', DATA_DIR)
    .addOption(zoneOption())
    .action(async (dataDir: string, flags: Flags) =>
      finish(await verifyCommand(dataDir, flags, ioFor(flags))),
    );
  const tables = new Command('tables')
    .description('say what each table of the state holds')
    // The list is the same for every data directory, so a directory is accepted and ignored.
    .allowExcessArguments()
    .action(() => new Output(stdout).lines(tableListLines(undefined, stdout.columns)));
  return [ls, show, diff, verify, tables].reduce(
    (parent, each) => parent.addCommand(each),
    new Command('snapshot').addHelpText('after', HELP),
  );
}

/** Exits with a usage error if a point is given as an argument and as a flag. `flags` is in the order of the arguments. */
function refuseRepeatedPoints(command: Command, flags: readonly string[]): void {
  for (const [i, flag] of flags.entries()) {
    const argument = command.args[i + 1];
    if (argument !== undefined && command.getOptionValue(flag) !== undefined)
      command.error(
        `error: --${flag} cannot be combined with the argument ${argument} (hint: give all points as flags, or all as arguments)`,
      );
  }
}

const DATA_DIR = 'data directory of a node, the snapshot store inside it, or a backup file';
/** Commander's names for the flags `--table` and `--where`, which conflict with `--path`. */
const FILTERS = ['table', 'where'];
const WHICH = 'which state: latest, previous, the index of a snapshot, or any point of the log';

const HELP = `${POINT_HELP}

--where selects alerts by a name (HighCpu), by matchers (team="db",host=~"web.*") or by a
fingerprint. The output then has those alerts, the breaches of their checks, their groups and their
notifications. It also has the silences that match one of the alerts or that have the given
matchers. Tables that do not concern alerts are omitted.

show prints an overview: firing alerts, who is on call, active silences, pending checks and failing
integrations. --table shows the named tables, and -o wide shows the whole state.

diff begins with what has changed for a user. It only counts the bookkeeping, such as timers.
-o wide lists every row that differs, and --table lists the bookkeeping of the named tables.

A backup has one snapshot, and no log. To compare two backups, give both files to diff.

The store is only read, so the node may be running. Secrets of the configuration are hidden.
Damage is shown in the row of each affected snapshot, and on stderr with one line for each cause.

Exit codes:
  0  success
  1  the command failed, for example because the snapshot does not exist
  2  invalid command line
  3  the state at a given point is not known
  5  damage was found

Examples:
  tocsin snapshot ls data
  tocsin snapshot show data latest -o json
  tocsin snapshot show data 2026-01-05T03:12:30Z
  tocsin snapshot show data 03:12 --table alerts,groups --where team=db
  tocsin snapshot diff data 1200 latest
  tocsin snapshot diff data 03:10 03:12
  tocsin snapshot show tocsin-monday.backup
  tocsin snapshot diff tocsin-monday.backup tocsin-tuesday.backup
  tocsin snapshot verify data`;

/** The output formats for a state. CSV is not offered, because a state consists of several tables. */
const STATE_FORMATS = ['table', 'wide', 'json', 'jsonl'] as const;

function sub(name: string, description: string, formats: readonly Format[] = FORMATS): Command {
  return new Command(name)
    .description(description)
    .addOption(outputOption(formats))
    .option('--verbose', 'also say on stderr what was read')
    .showHelpAfterError('(add --help for the flags)')
    .exitOverride();
}
