/** `tocsin init` writes a starter configuration. It never replaces an existing file. */

import { readFile, writeFile } from 'node:fs/promises';
import { Command } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { shellQuoted } from '#base/lib/text/text.ts';
import { CONFIG_SCHEMA, example } from '../programs.ts';
import type { CommandIo } from '../shared/command-io.ts';
import { notEmpty } from '../shared/flag-values.ts';

export function initCommand(io: CommandIo): Command {
  return new Command('init')
    .argument('[file]', 'the file to create', notEmpty, 'tocsin.yml')
    .addHelpText('after', '\nExample:\n  tocsin init && tocsin start')
    .action(async (file: string) => io.finish(await init(file, io)));
}

async function init(file: string, { stdout, stderr }: CommandIo): Promise<ExitCode> {
  // This line gives editors the JSON Schema, so that they can complete keys.
  const schema = `# yaml-language-server: $schema=${CONFIG_SCHEMA.href}\n`;
  const text = schema + (await readFile(example('starter.yml'), 'utf8'));
  const start = `tocsin start --config ${shellQuoted(file)}`;
  try {
    await writeFile(file, text, { flag: 'wx' });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    stderr.write(
      code === 'EEXIST'
        ? `error: ${file} exists and is left as it is (hint: run \`${start}\`, or name another file: tocsin init FILE)\n`
        : `error: cannot create ${file}: ${code} (hint: name a file in a directory that you can write to)\n`,
    );
    return EXIT.refused;
  }
  stdout.write(`Wrote ${file}. It works as it is. Next:

  ${start}

Then open http://127.0.0.1:9093/#/setup, which leads you to a first page on your phone.
`);
  return EXIT.ok;
}
