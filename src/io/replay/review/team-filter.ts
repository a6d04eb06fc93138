/**
 * Selects what belongs to one team, for `incidents --team` and `noise --team`. As in a review, an alert belongs to the
 * teams of its policies, and a page belongs to the team of the policy that sent it.
 */

import { good, type Parsed } from '#base/lib/parsed.ts';
import { journalOf } from '../reader/plan.ts';
import type { Question } from '../reader/question.ts';
import { HistoryReader } from '../reader/reader.ts';
import type { Recording } from '../recording/recording.ts';
import { NameChanges, RENAME_SECTIONS } from '../shifts/name-changes.ts';
import { PastOwners, type IsOfTeam } from '../shifts/past-owners.ts';
import { readEnd, teamsOf } from './review.ts';

/** Reads who owned each policy during the range. Returns undefined without a team, and an error for an unknown team. */
export async function readTeam(
  recording: Recording,
  team: string | undefined,
  { onProgress, range }: Pick<Question, 'onProgress' | 'range'>,
): Promise<Parsed<IsOfTeam | undefined>> {
  if (team === undefined) return good(undefined);
  const reading = { journal: await journalOf(recording), onProgress };
  const { state: latest } = await readEnd(recording, reading);
  const teams = teamsOf(latest, team);
  if (!teams.ok) return teams;
  const names = new NameChanges();
  const owners = new PastOwners(latest, names);
  const reader = new HistoryReader(recording, {
    ...reading,
    range,
    tables: ['config', 'definitions'],
    sections: RENAME_SECTIONS,
    alertFilter: null,
    needsOnlyThinSections: true,
    onStart: ({ state }, { at, index }) => owners.take(state, { at, index: index - 1 }),
    onEntry(entry) {
      if (entry.after !== null) owners.take(entry.after.state, entry);
    },
  });
  await reader.read((event) => names.take(event.index, reader.annexOf(event)));
  // A range without any entry has no start, but alerts may fire throughout it.
  if (reader.cursor.first === null && reader.state !== null)
    owners.take(reader.state, { at: 0, index: 0 });
  const endsAt = recording.clock.logTimeOf(reader.endsAt);
  await names.takeAfter(endsAt, reading.journal.files, onProgress);
  return good((policies, at) => owners.teamsOfPolicies(policies, at).includes(team));
}
