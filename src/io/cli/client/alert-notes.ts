/**
 * `tocsin alert note` writes or withdraws a note, and `tocsin alert reassign` gives alerts to another policy. Both print the
 * fingerprints of the alerts to stdout, one per line.
 *
 * Exit code 0 means that the change is committed.
 */

import { Command, InvalidArgumentError } from 'commander';
import type { z } from 'zod';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { countedWithCommas } from '#base/lib/text/counted.ts';
import {
  beginsLikeIncidentId,
  INCIDENT_ID_EXAMPLE,
  INCIDENT_ID_HINT,
  parseIncidentAddress,
} from '#base/lib/text/incident-id.ts';
import { shellQuoted } from '#base/lib/text/text.ts';
import { timeText, timeTextIn } from '#base/lib/time/time-text.ts';
import { precisionMsOf } from '#base/ports/noted-firings.ts';
import type { Matcher } from '#commands/matchers.ts';
import {
  ACK_OPERATIONS,
  noteAnswerSchema,
  type NoteRequest,
  type ReassignRequest,
} from '#service/api/acks.ts';
import { ask, printFailure, type NodeFlags } from '../shared/ask-node.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { matchersArgument } from '../shared/label-arguments.ts';
import { withAnswer } from '../shared/node-operations.ts';
import { Output } from '../shared/render-output.ts';
import { cellText } from '../shared/render-table.ts';
import { timeParser, zoneOption, type TimeFlag, type ZoneFlag } from '../shared/time-flags.ts';
import { filterText } from './alert-acks.ts';
import { userName } from './change-flags.ts';

interface NoteFlags extends NodeFlags, ZoneFlag {
  readonly author: string;
  readonly text: string;
  /** The id of an incident, or a time at which the selected alerts fired. */
  readonly incident?: string | TimeFlag;
  readonly withdraw?: boolean;
}

interface ReassignFlags extends NodeFlags {
  readonly author: string;
  readonly to: string;
  readonly comment?: string;
}

/** The most alerts that the confirmation of a note names. Further alerts are only counted. */
const TITLES_MAX = 10;

const NOTE_HELP = `
In place of matchers, you can give the FINGERPRINT of one alert, or --incident with the ID of a
whole incident. tocsin incidents lists the ids.

Examples:
  tocsin alert note HostDown host=db-1 --text 'The switch is down too'
  tocsin alert note --incident ${INCIDENT_ID_EXAMPLE} --text 'Rolled back release 412'
  tocsin alert note 5f0e3c1a9b7d2468 --incident 03:00 --text 'The cause was the backup'
  tocsin alert note 5f0e3c1a9b7d2468 --withdraw --text 'The cause was the backup'`;

export function noteCommands(io: CommandIo): readonly Command[] {
  const note = new Command('note')
    .description(
      'write a note on the alerts that match, or on an incident, and print their fingerprints; it pages nobody',
    )
    .addArgument(matchersArgument().argOptional())
    .requiredOption('--text <text>', 'the note')
    .option(
      '--incident <id-or-time>',
      'the id of an incident; or, with matchers, a time at which the alerts fired (default: the newest firing)',
      idOrTimeOf,
    )
    .option(
      '--withdraw',
      'withdraw the note that has exactly this text; only its author or an administrator can',
    )
    .addOption(zoneOption())
    .option('-a, --author <name>', 'name of the person who writes the note', userName())
    .addHelpText('after', NOTE_HELP)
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

function idOrTimeOf(text: string): string | TimeFlag {
  if (parseIncidentAddress(text) !== null) return text;
  if (beginsLikeIncidentId(text)) throw new InvalidArgumentError(`${INCIDENT_ID_HINT}.`);
  return timeParser('past')(text);
}

async function writeNote(
  matchers: readonly Matcher[],
  flags: NoteFlags,
  io: Terminals,
): Promise<ExitCode> {
  const { author, incident: given, text, tz, withdraw = false } = flags;
  const hasId = typeof given === 'string';
  if (hasId === matchers.length > 0) {
    const message = 'give either matchers, or --incident with the id of an incident';
    return printFailure({ exit: EXIT.usage, message }, io);
  }
  const incident = hasId ? given : given && firingTime(given, tz ?? 'UTC');
  const selection = hasId ? {} : selectionOf(matchers);
  const body: NoteRequest = { ...selection, author, text, incident, withTitles: true };
  const operation = withdraw ? ACK_OPERATIONS.withdrawNote : ACK_OPERATIONS.note;
  const asked = await ask(withAnswer(operation, noteAnswerSchema.partial()), { body }, flags);
  if (!asked.ok) {
    const hint = asked.status === 404 && body.filter !== undefined ? nameHint(matchers) : '';
    return printFailure({ ...asked, message: asked.message + hint }, io);
  }
  const { incidents = [] } = asked.value;
  const { noted = [...new Set(incidents.map(({ fingerprint }) => fingerprint))] } = asked.value;
  await new Output(io.stdout).lines(noted);
  // The confirmation comes last, so that a long list of fingerprints does not push it off the screen.
  await new Output(io.stderr).lines(confirmationLines({ ...asked.value, noted }, flags));
  return EXIT.ok;
}

/** Says where the note went, with the firing alerts first. Titles are missing without the scope `read`. */
function* confirmationLines(
  { incidents = [], noted, titles = [] }: z.infer<typeof noteAnswerSchema>,
  { incident, tz, withdraw }: NoteFlags,
): Generator<string> {
  const done = withdraw ? 'withdrew the note from' : 'added the note to';
  // A note on an incident that has ended is stored with only one of its alerts, so a list of alerts would mislead.
  if (typeof incident === 'string') return yield `${done} the incident ${incident}`;
  yield `${done} ${countedWithCommas(noted.length, 'alert')}${titles.length > 0 ? ':' : ''}`;
  const firing = titles.filter(({ isFiring }) => isFiring);
  const resolved = titles.filter(({ isFiring }) => !isFiring);
  for (const { fingerprint, isFiring, title } of [...firing, ...resolved].slice(0, TITLES_MAX)) {
    const start = incidents.find((each) => each.fingerprint === fingerprint)?.startedAt;
    const began = start && `the firing that began at ${timeTextIn(Date.parse(start), tz ?? null)}`;
    yield `  ${cellText(title)} (${began ?? (isFiring ? 'firing' : 'resolved')})`;
  }
  if (titles.length > TITLES_MAX) yield `  and ${titles.length - TITLES_MAX} more`;
  if (!withdraw && !incident && firing.length > 0 && resolved.length > 0)
    yield `note: ${resolved.length} of these alerts had already resolved (hint: --incident now selects only the firing alerts)`;
}

/** Says how a bare word was read. `explain` searches for such a word, but a command that writes must not guess. */
function nameHint(matchers: readonly Matcher[]): string {
  const matcher = matchers.find(({ name, op }) => name === 'alertname' && op === '=');
  if (matcher === undefined) return '';
  const word = shellQuoted(matcher.value);
  return `\nhint: ${word} was read as the exact name of an alert. If it is a part of a label or of a fingerprint, run tocsin explain ${word}, and give tocsin alert note the whole fingerprint that is shown in [brackets]`;
}

/** Returns the time in UTC, without the zeros that the user has not written, because 03:00 stands for a whole minute. */
function firingTime({ at, text }: TimeFlag, zone: string): string {
  const time = timeText(at(zone, Date.now()));
  const precisionMs = precisionMsOf(text);
  return precisionMs === 1 ? time : time.replace(precisionMs === 1_000 ? '.000Z' : ':00.000Z', 'Z');
}

/** A single word of 16 hexadecimal digits, with or without square brackets, is a fingerprint, and not the name of an alert. */
function selectionOf(matchers: readonly Matcher[]): Pick<NoteRequest, 'alerts' | 'filter'> {
  const filter = filterText(matchers);
  const [, fingerprint] = /^\{alertname="\[?([0-9a-f]{16})\]?"\}$/.exec(filter) ?? [];
  return fingerprint === undefined ? { filter } : { alerts: [fingerprint] };
}

async function reassignAlerts(
  matchers: readonly Matcher[],
  flags: ReassignFlags,
  io: Terminals,
): Promise<ExitCode> {
  const { author, comment = '', to } = flags;
  const body: ReassignRequest = { filter: filterText(matchers), author, comment, to };
  const asked = await ask(ACK_OPERATIONS.reassign, { body }, flags);
  if (!asked.ok) return printFailure(asked, io);
  const { notifies, reassigned } = asked.value;
  await new Output(io.stderr).lines([`the first step notifies ${cellText(notifies.join(', '))}`]);
  await new Output(io.stdout).lines(reassigned);
  return EXIT.ok;
}
