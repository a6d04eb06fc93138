/** `tocsin alert ls --pending` lists the alerts that are in breach and do not fire yet. */

import { EXIT, type ExitCode } from '#base/exit.ts';
import { numberText } from '#base/lib/text/evaluation-text.ts';
import type { Matcher } from '#commands/matchers.ts';
import type { PendingAlert } from '#service/api/notifications.ts';
import { WATCHED_OPERATIONS } from '#service/api/watched.ts';
import { ask, printFailure, type NodeFlags } from '../shared/ask-node.ts';
import type { Terminals } from '../shared/command-io.ts';
import { filterQuery, labelText } from '../shared/label-arguments.ts';
import { Output } from '../shared/render-output.ts';
import { listLines, type Column, type Format } from '../shared/render-table.ts';
import { withLocalTimes } from '../shared/time-flags.ts';

/** The most alerts that a node lists. A note counts the others. */
const LISTED_MAX = 1_000;

const COLUMNS: readonly Column<PendingAlert>[] = [
  { title: 'ALERT', text: ({ check }) => check },
  { title: 'STATE', text: ({ state }) => state },
  { title: 'VALUE', text: ({ value }) => numberText(value) },
  { title: 'SINCE', text: ({ since }) => since ?? '' },
  { title: 'FIRES', text: ({ firesAt }) => firesAt ?? '' },
  { title: 'LABELS', text: ({ labels }) => labelText(labels) },
];

export async function listPending(
  matchers: readonly Matcher[],
  flags: NodeFlags & { readonly output: Format },
  io: Terminals,
): Promise<ExitCode> {
  const query = { ...filterQuery(matchers), limit: LISTED_MAX };
  const asked = await ask(WATCHED_OPERATIONS.pending, { query }, flags);
  if (!asked.ok) return printFailure(asked, io);
  const { count, pending } = withLocalTimes(asked.value, flags);
  await new Output(io.stdout).lines(listLines('pending', COLUMNS, pending, flags.output));
  const cut = `note: only ${pending.length} of ${count} alerts are listed; add a matcher to see the others`;
  if (count > pending.length) await new Output(io.stderr).lines([cut]);
  return EXIT.ok;
}
