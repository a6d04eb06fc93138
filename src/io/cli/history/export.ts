/**
 * `tocsin export DATA-DIR --out FOLDER` copies one incident into a small data directory. The copy can be kept beyond
 * the retention period, or given to others.
 *
 * The source directory is only read. The output directory is written completely or not at all, and a directory that
 * already has files is never changed.
 */

import { Command, Option } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { VERSION } from '#base/version.ts';
import { readConfig } from '#config/read.ts';
import { exportRange } from '#replay/export/export.ts';
import { NotExported } from '#replay/export/not-exported.ts';
import type { ReadFile } from '#replay/export/redact/context.ts';
import { Pseudonyms } from '#replay/export/redact/pseudonyms.ts';
import { RealNames } from '#replay/export/redact/real-names.ts';
import { Redaction } from '#replay/export/redact/redaction.ts';
import type { WrittenRange } from '#replay/reader/written-range.ts';
import type { Range } from '#replay/recording/point.ts';
import type { Recording } from '#replay/recording/recording.ts';
import { CommandFailed } from '../shared/command-failed.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { fillDirectory } from '../shared/fill-directory.ts';
import { notEmpty } from '../shared/flag-values.ts';
import { Output } from '../shared/render-output.ts';
import { POINT_HELP, rangeOf, rangeOptions, type RangeFlags } from './range-options.ts';
import { inRange } from './recorded-range.ts';
import { Progress } from './replay-progress.ts';

interface Flags extends RangeFlags {
  readonly out: string;
  readonly withSecrets?: true;
  readonly redact?: true;
  readonly keep?: readonly string[];
}

export function exportCommand(io: CommandIo): Command {
  const command: Command = new Command('export')
    .argument('<data-dir>', 'data directory of a node; it is only read, so the node may be running')
    .requiredOption(
      '--out <folder>',
      'directory to create; it must be empty or not exist',
      notEmpty,
    )
    .addOption(
      new Option(
        '--no-secrets',
        'keep names, labels and series, and omit secrets, settings and free text; this is the default',
      ).conflicts(['redact', 'withSecrets']),
    )
    .addOption(
      new Option(
        '--with-secrets',
        'keep everything, including the secrets of the configuration and the key that signs links',
      ).conflicts('redact'),
    )
    .option(
      '--redact',
      'replace label values, names and series with pseudonyms, and omit free text and settings',
    )
    .option(
      '--keep <labels>',
      'with --redact, keep the values of these labels, such as alertname,severity',
      (text) => text.split(',').map((each) => each.trim()),
    )
    .addHelpText('after', HELP);
  for (const option of rangeOptions()) command.addOption(option);
  return command.action(async (directory: string, flags: Flags) => {
    const { range, remarks } = rangeOf(flags, command);
    await new Output(io.stderr).lines(remarks);
    const { keep, out, redact, withSecrets } = flags;
    if (keep !== undefined && redact !== true) command.error('error: --keep requires --redact');
    const keptLabels = redact === true ? (keep ?? []) : null;
    const keepsNames = redact !== true && withSecrets !== true;
    io.finish(await exportTo({ directory, range, out, keptLabels, keepsNames }, io));
  });
}

const HELP = `${POINT_HELP}

The export contains the state at the start of the range, and the log entries of the range. tocsin
replay, explain, what-if, report, config, snapshot and verify read it like the directory of a node.

By default, for a colleague, the export has the real names, labels and series. Free text,
addresses, credentials and the settings of channels and monitors are omitted. A label value is
replaced only if its label is named like a secret, or if it has a URL that may hold one.

With --redact, for a stranger, the same is omitted. Also, each label value, each name and each part
of a series name is replaced with a pseudonym, which is the same throughout the export. Label names,
times, the values of readings and the types of channels are kept.

With --with-secrets, for your own archive, nothing is omitted. The export then has the texts of
alerts and messages, but also the secrets of the configuration and the key that signs links.

Exit codes:
  0  success
  1  a directory cannot be used, or the replayed state differs from a snapshot
  2  invalid command line
  3  part of the range is not known
  5  the data has a newer format than this build can read
  6  the output directory cannot be written

Examples:
  tocsin export /var/lib/tocsin --around 03:12 --within 30m --out incident-42
  tocsin export /var/lib/tocsin --from -2h --with-secrets --out archive
  tocsin export /var/lib/tocsin --from -2h --redact --keep alertname,severity --out for-bug-report`;

const OMITTED =
  'note: secrets, settings and free text, such as annotations, are omitted; --with-secrets keeps them';

export interface ExportArgs {
  readonly directory: string;
  readonly range: WrittenRange;
  readonly out: string;
  /** The labels whose values a redacted export keeps. Null means that the export has no pseudonyms. */
  readonly keptLabels: readonly string[] | null;
  /** True for an export that has the real names, but no secrets. */
  readonly keepsNames?: boolean;
}

export function exportTo(args: ExportArgs, io: Terminals): Promise<ExitCode> {
  return inRange({ directory: args.directory, written: args.range }, io, (recording, range) =>
    write(recording, range, args, io),
  );
}

async function write(
  recording: Recording,
  range: Range,
  { keepsNames = false, keptLabels, out }: ExportArgs,
  { stderr }: Terminals,
): Promise<ExitCode> {
  const diagnostics = new Output(stderr);
  const progress = new Progress(stderr, recording, range.to);
  try {
    const onProgress = (index: number): void => progress.at(index);
    const names = keepsNames ? new RealNames() : keptLabels && new Pseudonyms(new Set(keptLabels));
    const redaction = names && new Redaction(names, readRedacted);
    const done = await fillDirectory(out, (folder) =>
      exportRange(recording, { range, folder, build: VERSION, redaction, onProgress }),
    );
    progress.clear();
    const { differing, firstIndex, lastIndex } = done;
    await diagnostics.lines([
      ...Array.from(recording.healed, (each) => `healed: ${each}`),
      ...differing.map(
        (index) => `differs: the recorded state at ${index} does not match the replayed log`,
      ),
      `${out}: entries ${firstIndex} to ${lastIndex}, with the state before them`,
      ...(keepsNames ? [OMITTED] : []),
    ]);
    return differing.length > 0 ? EXIT.refused : EXIT.ok;
  } catch (error) {
    progress.clear();
    const { code, message } = error as NodeJS.ErrnoException;
    if (error instanceof CommandFailed) return diagnostics.fail(error.exit, message);
    if (!(error instanceof NotExported) && code === undefined) throw error;
    const text = keepsNames ? message.replace('without --redact', 'with --with-secrets') : message;
    return diagnostics.fail(error instanceof NotExported ? EXIT.unknown : EXIT.disk, text);
  }
}

const readRedacted: ReadFile = (source) => {
  const read = readConfig(source, { file: 'redacted.yml', localZone: 'UTC' });
  if (read.ok) return read.command;
  const [problem] = read.problems;
  throw new NotExported(`the redacted configuration is not valid: ${problem?.message ?? ''}`);
};
