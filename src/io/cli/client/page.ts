/**
 * `tocsin page` pages a person, a schedule or an escalation policy by hand, or closes such a page.
 *
 * Exit code 0 means that the change is committed.
 */

import { Command } from 'commander';
import { z } from 'zod';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { PAGE_OPERATIONS, type PageRequest } from '#service/api/pages.ts';
import { ask, askAndPrint, printFailure, type NodeFlags } from '../shared/ask-node.ts';
import { CLIENT_EXIT_CODES, withNodeOptions } from '../shared/client.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { withAnswer } from '../shared/node-operations.ts';
import { Output } from '../shared/render-output.ts';
import { userName } from './change-flags.ts';

interface PageFlags extends NodeFlags {
  readonly author: string;
  readonly close?: string;
}

export function pageCommand(io: CommandIo): Command {
  const command = new Command('page')
    .argument('[name]', 'person, schedule or policy to page')
    .argument('[summary...]', 'what the paged person reads')
    .option('-a, --author <name>', 'name of the person who pages', userName())
    .option('--close <fingerprint>', 'close this page, instead of paging somebody')
    .addHelpText('after', HELP)
    .action(async (to: string | undefined, words: readonly string[], flags: PageFlags) => {
      const { author, close } = flags;
      if (close && to === undefined) return io.finish(await closePage(close, flags, io));
      if (close === undefined && to !== undefined && words.length > 0)
        return io.finish(await openPage({ to, summary: words.join(' '), author }, flags, io));
      const message = 'give either a name and a summary, or --close with a fingerprint';
      return io.finish(await printFailure({ exit: EXIT.usage, message }, io));
    });
  return withNodeOptions(command);
}

const HELP = `
The command prints the fingerprint of the page. On stderr it says who is paged now and who next, or
warns that nobody is. The page repeats until somebody acknowledges it, and resolves when it is
closed, or after a day.

${CLIENT_EXIT_CODES}

Examples:
  tocsin page mia "Checkout is down, please join the call"
  tocsin alert ls -o json TocsinPage      # shows the open pages with their fingerprints
  tocsin page --close 5f2b1c0de4a79386`;

async function openPage(body: PageRequest, flags: NodeFlags, io: Terminals): Promise<ExitCode> {
  const asked = await ask(PAGE_OPERATIONS.create, { body }, flags);
  if (!asked.ok) return printFailure(asked, io);
  const { course, fingerprint, warnings = [] } = asked.value;
  const notes = course === undefined ? warnings.map((each) => `warning: ${each}`) : [course.text];
  await new Output(io.stderr).lines(notes);
  await new Output(io.stdout).lines([fingerprint]);
  return EXIT.ok;
}

function closePage(fingerprint: string, flags: NodeFlags, io: Terminals): Promise<ExitCode> {
  const operation = withAnswer(PAGE_OPERATIONS.delete, z.unknown());
  return askAndPrint(operation, { fingerprint }, { flags, io });
}
