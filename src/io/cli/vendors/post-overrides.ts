/**
 * Makes the imported overrides on a node equal to the overrides of a conversion. It asks the node what is there, so a
 * second run changes nothing. It knows its own overrides by their author, and never changes any other override.
 */

import { EXIT, type ExitCode } from '#base/exit.ts';
import { printable } from '#base/lib/text/characters.ts';
import { counted } from '#base/lib/text/counted.ts';
import { warningSentences } from '#base/lib/text/form-messages.ts';
import { timeText, timeTextIn } from '#base/lib/time/time-text.ts';
import {
  SCHEDULE_OPERATIONS,
  type ListedOverride,
  type PostedOverride,
} from '#service/api/schedules.ts';
import type { Override } from '#tools/importer/conversion.ts';
import type { SavedOverrides } from '#tools/importer/source/saved-overrides.ts';
import { ask, printFailure, type NodeFlags } from '../shared/ask-node.ts';
import type { Terminals } from '../shared/command-io.ts';
import { Output } from '../shared/render-output.ts';

export interface ImportedOverrides extends SavedOverrides {
  readonly vendorTitle: string;
  /** The command that applies the definitions of the conversion, for hints. */
  readonly applyCommand: string;
}

/** An override that the node has. */
interface Present extends Override {
  readonly id: string;
  readonly author: string;
  readonly comment: string;
}

/** The comment of an imported override consists of these words and the time of the fetch. */
const COMMENT_START = 'Fetched at ';

export async function postOverrides(
  { applyCommand, fetchedAt, overrides, schedules, vendorTitle }: ImportedOverrides,
  node: NodeFlags,
  io: Terminals,
): Promise<ExitCode> {
  const asked = await ask(SCHEDULE_OPERATIONS.onCall, {}, node);
  if (!asked.ok) return printFailure(asked, io);
  const stdout = new Output(io.stdout);
  const stderr = new Output(io.stderr);
  const tell = (line: string): Promise<void> => stdout.lines([printable(line)]);
  const complain = (line: string): Promise<void> => stderr.lines([printable(line)]);
  const author = `import from ${vendorTitle}`;
  const now = Date.parse(asked.value.now);
  const zones = new Map(asked.value.schedules.map(({ location, name }) => [name, location]));
  const textOf = (override: Override): string => overrideText(override, zones);

  // Other schedules may come from another account at the same vendor, so their overrides are left alone.
  const imported = new Set(schedules);
  const present = asked.value.schedules
    .filter(({ name }) => imported.has(name))
    .flatMap((schedule) => schedule.overrides.map((each) => presentOverride(schedule.name, each)))
    .filter(({ to }) => to > now);
  const own = present.filter((each) => each.author === author);
  const newer = own.find(
    ({ comment }) => Date.parse(comment.slice(COMMENT_START.length)) > fetchedAt,
  );
  if (newer !== undefined) {
    const message = `the node has overrides from a newer fetch (${newer.comment}), and these answers of ${timeText(fetchedAt)} would undo them. Use the directory of the newer fetch, or fetch again.`;
    return printFailure({ exit: EXIT.refused, message }, io);
  }

  const wanted = overrides.filter(({ to }) => to > now);
  const { missing, stale } = compare(wanted, own, Math.max(now, fetchedAt));
  let exit: ExitCode = EXIT.ok;
  for (const schedule of new Set(missing.map((each) => each.schedule))) {
    if (zones.has(schedule)) continue;
    await complain(
      `error: the node has no schedule "${schedule}", so its overrides were not posted. Apply the definitions first: ${applyCommand}`,
    );
    exit = EXIT.refused;
  }

  let posted = 0;
  let cancelled = 0;
  // New overrides are posted before old overrides are cancelled, so that the rotation's person is not on call in between.
  for (const override of missing.filter(({ schedule }) => zones.has(schedule))) {
    const input = { name: override.schedule, body: bodyOf(override, author, fetchedAt) };
    const added = await ask(SCHEDULE_OPERATIONS.createOverride, input, node);
    if (!added.ok) {
      const isKnown = override.people.every((name) => asked.value.people.includes(name));
      const hint = isKnown ? '' : `. Apply the definitions first: ${applyCommand}`;
      await complain(
        `error: not posted: ${textOf(override)}: ${added.reason ?? added.message}${hint}`,
      );
      // The node answers 429 if one schedule has too many overrides. The other schedules can still get theirs.
      if (added.exit === EXIT.unavailable && added.status !== 429) return added.exit;
      exit = EXIT.refused;
      continue;
    }
    posted++;
    await tell(`posted ${textOf(override)}`);
    for (const warning of warningSentences(added.value)) await complain(`warning: ${warning}`);
    for (const other of present.filter(
      (each) => each.author !== author && overlap(each, override),
    )) {
      await complain(
        `warning: this override takes precedence over the override ${other.id} by ${other.author} (${textOf(other)}). If that override should count, add it again.`,
      );
    }
  }
  for (const override of stale) {
    const { id, schedule: name } = override;
    const removed = await ask(SCHEDULE_OPERATIONS.cancelOverride, { name, id }, node);
    if (!removed.ok) return printFailure(removed, io);
    cancelled++;
    await tell(`cancelled ${textOf(override)}, because ${vendorTitle} no longer has this override`);
  }
  const kept = wanted.length - missing.length;
  await tell(
    `${counted(posted, 'override')} posted, ${cancelled} cancelled, ${kept} already there`,
  );
  return exit;
}

/**
 * Returns the wanted overrides that the node lacks, and the node's overrides that are not wanted. Times before `since`
 * do not count, because each fetch cuts an override that is in force at the time of that fetch.
 */
function compare(
  wanted: readonly Override[],
  own: readonly Present[],
  since: number,
): { readonly missing: readonly Override[]; readonly stale: readonly Present[] } {
  const keyOf = ({ from, people, schedule, to }: Override): string =>
    JSON.stringify([schedule, Math.max(from, since), to, people.toSorted()]);
  const wantedKeys = new Set(wanted.map(keyOf));
  const ownKeys = new Set(own.map(keyOf));
  return {
    missing: wanted.filter((each) => !ownKeys.has(keyOf(each))),
    stale: own.filter((each) => !wantedKeys.has(keyOf(each))),
  };
}

function presentOverride(schedule: string, listed: ListedOverride): Present {
  const { author, comment, endsAt, id, people, startsAt } = listed;
  return {
    schedule,
    id,
    author,
    comment,
    people,
    from: Date.parse(startsAt),
    to: Date.parse(endsAt),
  };
}

function bodyOf({ from, people, to }: Override, author: string, fetchedAt: number): PostedOverride {
  const comment = COMMENT_START + timeText(fetchedAt);
  return { people, startsAt: timeText(from), endsAt: timeText(to), author, comment };
}

function overlap(a: Override, b: Override): boolean {
  return a.schedule === b.schedule && a.from < b.to && b.from < a.to;
}

function overrideText(
  { from, people, schedule, to }: Override,
  zones: ReadonlyMap<string, string>,
): string {
  const local = (at: number): string =>
    timeTextIn(at, zones.get(schedule) ?? null).replace('.000', '');
  return `${schedule}: ${people.join(', ') || 'nobody'} from ${local(from)} to ${local(to)}`;
}
