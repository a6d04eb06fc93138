/**
 * `tocsin page` pages a person, a schedule or an escalation policy by hand, or closes such a page. With `--incident`, the
 * page adds a responder to an incident.
 *
 * Exit code 0 means that the change is committed.
 */

import { Command, InvalidArgumentError } from 'commander';
import { z } from 'zod';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { alertTitle } from '#base/lib/text/alert-title.ts';
import {
  INCIDENT_ID_EXAMPLE,
  INCIDENT_ID_HINT,
  parseIncidentAddress,
} from '#base/lib/text/incident-id.ts';
import { responderSummary } from '#base/lib/text/responder-summary.ts';
import { labels } from '#service/api/common-schemas.ts';
import { INCIDENT_OPERATION } from '#service/api/incident.ts';
import { NOTIFICATION_OPERATIONS } from '#service/api/notifications.ts';
import { PAGE_OPERATIONS, type PageRequest } from '#service/api/pages.ts';
import {
  ask,
  askAndPrint,
  printFailure,
  type NodeFlags,
  type NodeResponse,
} from '../shared/ask-node.ts';
import { CLIENT_EXIT_CODES, withNodeOptions } from '../shared/client.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { withAnswer } from '../shared/node-operations.ts';
import { Output } from '../shared/render-output.ts';
import { userName } from './change-flags.ts';

interface PageFlags extends NodeFlags {
  readonly author: string;
  readonly close?: string;
  readonly incident?: string;
}

/** The command waits this long for the history to find an incident, because a busy history must not hold up a page. */
const LOOKUP_MS = 2_000;

export function pageCommand(io: CommandIo): Command {
  const command = new Command('page')
    .argument('[name]', 'person, schedule or policy to page')
    .argument('[summary...]', 'what the paged person reads')
    .option('-a, --author <name>', 'name of the person who pages', userName())
    .option(
      '--incident <id>',
      "add a responder to this incident; the page begins with the incident's title, and the summary is optional",
      incidentIdOf,
    )
    .option('--close <fingerprint>', 'close this page, instead of paging somebody')
    .addHelpText('after', HELP)
    .action(async (to: string | undefined, words: readonly string[], flags: PageFlags) => {
      const { author, close, incident } = flags;
      if (close && (to ?? incident) === undefined)
        return io.finish(await closePage(close, flags, io));
      const summary = words.join(' ');
      if (close === undefined && to !== undefined && incident !== undefined)
        return io.finish(await addResponder({ to, summary, author, incident }, flags, io));
      if (close === undefined && to !== undefined && words.length > 0)
        return io.finish(await openPage({ to, summary, author }, flags, io));
      const message =
        'give either a name and a summary, or a name and --incident, or --close with a fingerprint';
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
  tocsin page mia --incident ${INCIDENT_ID_EXAMPLE}
  tocsin alert ls -o json TocsinPage      # shows the open pages with their fingerprints
  tocsin page --close 5f2b1c0de4a79386`;

function incidentIdOf(text: string): string {
  if (parseIncidentAddress(text) !== null) return text;
  throw new InvalidArgumentError(`${INCIDENT_ID_HINT}.`);
}

/** Looks up the incident's title, and pages. If the incident is unknown, only a page with a summary goes out. */
async function addResponder(
  body: PageRequest & { readonly incident: string },
  flags: NodeFlags,
  io: Terminals,
): Promise<ExitCode> {
  const quick = { ...flags, timeout: Math.min(flags.timeout, LOOKUP_MS) };
  const operation = withAnswer(INCIDENT_OPERATION, z.object({ id: z.string(), title: z.string() }));
  const found = await ask(operation, { id: body.incident }, quick);
  const reason = whyUnknown(found);
  if (reason !== undefined && body.summary === '') {
    const message = `nobody was paged: ${reason}\nhint: to page anyway, give a summary after the name`;
    return printFailure({ exit: EXIT.refused, message }, io);
  }
  const { id, title } = found.ok
    ? found.value
    : { id: body.incident, title: reason ? '' : await titleWithoutHistory(body.incident, quick) };
  const summary = responderSummary(title, body.summary);
  const exit = await openPage({ ...body, incident: id, summary }, flags, io);
  if (exit === EXIT.ok && reason !== undefined)
    await new Output(io.stderr).lines([
      `warning: the page was sent, but no incident shows it: ${reason}`,
    ]);
  return exit;
}

/** Returns the node's message if its history shows that there is no such incident. A busy or incomplete history cannot. */
function whyUnknown(found: NodeResponse<unknown>): string | undefined {
  return !found.ok && found.code === 'incident-unknown' ? found.reason : undefined;
}

/** Returns the title of the alert whose fingerprint ends the id, if the live state still has that alert. */
async function titleWithoutHistory(id: string, flags: NodeFlags): Promise<string> {
  const schema = z.object({ alerts: z.array(z.object({ labels })) });
  const query = { alert: parseIncidentAddress(id)?.fingerprint ?? '' };
  const asked = await ask(withAnswer(NOTIFICATION_OPERATIONS.explain, schema), { query }, flags);
  const alert = asked.ok ? asked.value.alerts[0] : undefined;
  return alert === undefined
    ? `Please help with incident ${id}`
    : alertTitle(Object.entries(alert.labels).flat(), {});
}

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
