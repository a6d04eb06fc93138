/** Warns of the tokens that lose a team. A rename through the API updates stored tokens, but not the web configuration file. */

import { worded } from '#base/lib/text/form-messages.ts';
import { listText } from '#base/lib/text/message-words.ts';
import type { FormMessage } from '#base/ports/forms.ts';
import type { DefinitionChange } from '#commands/config/definitions.ts';
import { titleOf } from '#fold/admin/definitions/references.ts';
import { tokenRows } from '#service/queries/accounts.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { WebSettings } from '../../http/auth/web-settings.ts';

/** The most tokens that one warning names. */
const NAMED_MAX = 5;

/** Returns a warning for each team that `changes` delete or rename, and that a token of this node still lists. */
export function tokenTeamWarnings(
  changes: readonly DefinitionChange[],
  { tokens }: WebSettings,
): readonly FormMessage[] {
  const hintFor = (file: string): string => `change their teams in ${file}, on every member`;
  const gone = changes.filter(({ definition, kind }) => kind === 'teams' && definition === null);
  return gone.flatMap(({ name }) => {
    const members = [...tokens.values()].filter(({ teams }) => teams?.includes(name));
    const inForm = { hint: hintFor('the web configuration file') };
    return messagesOf(name, members).map((text) =>
      worded(text, hintFor('the file of --web-config'), inForm),
    );
  });
}

/** Returns a warning for each team that a reload or the API has removed, and that a valid stored token still lists. */
export function* storedTokenTeamWarnings(
  before: State,
  after: State,
  now: number,
): Interruptible<readonly string[]> {
  const [former = [], present = []] = [before, after].map(
    ({ config }) => config?.command.config.teams,
  );
  const kept = new Set(present.map(({ name }) => name));
  const gone = former.filter(({ name }) => !kept.has(name));
  if (gone.length === 0) return [];
  const tokens = (yield* tokenRows(after, now)).filter(({ isExpired }) => !isExpired);
  const hint =
    'replace or revoke these tokens, because they would be members of a new team with this name';
  const warnings: string[] = [];
  for (const { name } of gone) {
    yield;
    const members = tokens.filter(({ teams }) => teams.includes(name));
    warnings.push(...messagesOf(name, members).map((text) => worded(text, hint).detail));
  }
  return warnings;
}

function messagesOf(team: string, tokens: readonly { readonly name: string }[]): readonly string[] {
  if (tokens.length === 0) return [];
  const named = tokens.slice(0, NAMED_MAX).map(({ name }) => JSON.stringify(name));
  return [
    `${titleOf('teams', team)} no longer exists, but these tokens still list it: ${listText(named, tokens.length)}`,
  ];
}
