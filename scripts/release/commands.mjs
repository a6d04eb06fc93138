/** Lists the commands of the built program. The manual page and the shell completions are generated from this list. */

import path from 'node:path';
import { PassThrough } from 'node:stream';
import { pathToFileURL } from 'node:url';
import { Command } from 'commander';
import { root } from '../prepare.mjs';

/**
 * `paths` has each way to call the command, aliases included; the first is its name.
 * @typedef {{ paths: string[], command: Command, options: import('commander').Option[], subcommands: Command[] }} Described
 */

/** @returns {Promise<Described[]>} `tocsin` itself, then each command before its subcommands */
export async function describeCommands() {
  const load = (name) => import(pathToFileURL(path.join(root, 'dist/io/cli', name)).href);
  const { commandList } = await load('command-list.js');
  const { NODE_TOOLS } = await load('node-tools.js');
  const io = { stdout: new PassThrough(), stderr: new PassThrough(), finish: () => undefined };
  const program = new Command('tocsin').option('-V, --version', 'print the version and the commit');
  for (const create of Object.values(commandList(io, io.finish)))
    program.addCommand(await create());
  const all = describe(program, ['tocsin']);
  // The program handles these two before it parses the command line.
  const remote = new Command()
    .option('--url <url>', 'ask this running node, instead of reading a data directory')
    .option('--web-client-config <file>', 'with --url: credentials and TLS').options;
  for (const { options, paths, subcommands } of all) {
    if (subcommands.length > 0 || !NODE_TOOLS.has(paths[0].split(' ')[1])) continue;
    options.push(...remote.filter(({ long }) => !options.some((each) => each.long === long)));
  }
  return all;
}

/** @returns {Described[]} */
function describe(command, paths) {
  const help = command.createHelp();
  const subcommands = help.visibleCommands(command).filter((each) => each.name() !== 'help');
  const below = subcommands.flatMap((each) => {
    const names = [each.name(), ...each.aliases()];
    return describe(
      each,
      paths.flatMap((parent) => names.map((name) => `${parent} ${name}`)),
    );
  });
  return [{ paths, command, options: help.visibleOptions(command), subcommands }, ...below];
}
