/**
 * `tocsin alert note` writes a note on alerts, and `tocsin alert reassign` gives alerts to another policy. Both print the
 * fingerprints of the alerts to stdout, one per line.
 *
 * Exit code 0 means that the change is committed.
 */

import { Command } from 'commander';
import type { Matcher } from '../../../commands/matchers.ts';
import {
  noteAnswerSchema,
  reassignAnswerSchema,
  type NoteRequest,
  type ReassignRequest,
} from '../../api/acks.ts';
import { TOCSIN_API } from '../../api/operation.ts';
import { EXIT, type ExitCode } from '../../daemon/process/exit.ts';
import { askNode, printFailure, type NodeFlags } from '../shared/ask-node.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { matchersArgument } from '../shared/label-arguments.ts';
import { Output } from '../shared/render-output.ts';
import { cellText } from '../shared/render-table.ts';
import { filterText } from './alert-acks.ts';
import { userName } from './change-flags.ts';

interface NoteFlags extends NodeFlags {
  readonly author: string;
  readonly text: string;
}

interface ReassignFlags extends NodeFlags {
  readonly author: string;
  readonly to: string;
  readonly comment?: string;
}

export function noteCommands(io: CommandIo): readonly Command[] {
  const note = new Command('note')
    .description(
      'write a note on the alerts that match, and print their fingerprints; it pages nobody',
    )
    .addArgument(matchersArgument())
    .requiredOption('--text <text>', 'the note')
    .option('-a, --author <name>', 'name of the person who writes the note', userName())
    .action(async (matchers: readonly Matcher[], flags: NoteFlags) =>
      io.finish(await writeNote(matchers, flags, io)),
    );
  const reassign = new Command('reassign')
    .description(
      'give the firing alerts that match to another policy, and print their fingerprints',
    )
    .addArgument(matchersArgument())
    .requiredOption('--to <policy>', 'the policy whose first step is taken now')
    .option('-c, --comment <text>', 'a note for whoever is paged')
    .option('-a, --author <name>', 'name of the person who reassigns the alerts', userName())
    .action(async (matchers: readonly Matcher[], flags: ReassignFlags) =>
      io.finish(await reassignAlerts(matchers, flags, io)),
    );
  return [note, reassign];
}

async function writeNote(
  matchers: readonly Matcher[],
  flags: NoteFlags,
  io: Terminals,
): Promise<ExitCode> {
  const body: NoteRequest = {
    filter: filterText(matchers),
    author: flags.author,
    text: flags.text,
  };
  const request = { method: 'POST', path: `${TOCSIN_API}/alerts/notes`, body } as const;
  const asked = await askNode(request, noteAnswerSchema, flags);
  if (!asked.ok) return printFailure(asked, io);
  await new Output(io.stdout).lines(asked.value.noted);
  return EXIT.ok;
}

async function reassignAlerts(
  matchers: readonly Matcher[],
  flags: ReassignFlags,
  io: Terminals,
): Promise<ExitCode> {
  const { author, comment = '', to } = flags;
  const body: ReassignRequest = { filter: filterText(matchers), author, comment, to };
  const request = { method: 'POST', path: `${TOCSIN_API}/alerts/reassign`, body } as const;
  const asked = await askNode(request, reassignAnswerSchema, flags);
  if (!asked.ok) return printFailure(asked, io);
  const { notifies, reassigned } = asked.value;
  await new Output(io.stderr).lines([`the first step notifies ${cellText(notifies.join(', '))}`]);
  await new Output(io.stdout).lines(reassigned);
  return EXIT.ok;
}
