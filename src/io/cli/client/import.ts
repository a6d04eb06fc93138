/**
 * `tocsin import alertmanager STORAGE-DIR` sends Alertmanager's stored silences and notification log to a running node.
 *
 * The files are only read. Exit code 0 means that everything was imported. Repeating the import changes nothing.
 * The other subcommands of `tocsin import` are in `../vendors`.
 */

import { Command } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { readStorage } from '#daemon/app/data/alertmanager-files.ts';
import { printFailure, type NodeFlags } from '../shared/ask-node.ts';
import { withNodeOptions } from '../shared/client.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { Output } from '../shared/render-output.ts';
import { vendorCommands } from '../vendors/vendor-command.ts';
import { importParts, partsOf } from './import-parts.ts';

export function importCommand(io: CommandIo): Command {
  const alertmanager = withNodeOptions(new Command('alertmanager'))
    .description("import Alertmanager's silences and notification log")
    .argument(
      '<storage-dir>',
      "Alertmanager's --storage.path, the directory with the files silences and nflog",
    )
    .addHelpText('after', HELP)
    .action(async (folder: string, flags: NodeFlags) =>
      io.finish(await importAlertmanager(folder, flags, io)),
    );
  const commands = [alertmanager, ...vendorCommands(io)];
  return commands.reduce((parent, each) => parent.addCommand(each), new Command('import'));
}

const HELP = `
Stop Alertmanager first, because it writes its files when it shuts down. To avoid repeated
notifications, import before alerts reach the new cluster, or start the cluster with --start-delay
and import during the delay.

Exit codes:
  0  everything was imported
  1  something could not be read or was rejected; the rest may have been imported
  2  invalid command line
  4  the node is unreachable or unavailable; retry later

Example:
  tocsin import alertmanager /var/lib/alertmanager --url http://127.0.0.1:9093`;

async function importAlertmanager(
  folder: string,
  flags: NodeFlags,
  io: Terminals,
): Promise<ExitCode> {
  const read = await readStorage(folder).catch((error: Error) => error);
  if (read instanceof Error || read === null) {
    const nothing = `${folder} has neither silences nor nflog: name Alertmanager's --storage.path`;
    return printFailure({ exit: EXIT.refused, message: read?.message ?? nothing }, io);
  }
  const imported = await importParts(partsOf(read), flags, io);
  if (typeof imported === 'number') return imported;
  await new Output(io.stdout).lines([imported.silences, imported.groups]);
  return imported.exit;
}
