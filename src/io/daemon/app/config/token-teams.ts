/** Warns of the tokens that lose a team, because a rename cannot rewrite the web configuration file. */

import type { DefinitionChange } from '../../../../commands/config/definitions.ts';
import { titleOf } from '../../../../projections/fold/admin/definitions/references.ts';
import { listText } from '../../../base/lib/text/message-words.ts';
import type { WebSettings } from '../../http/auth/web-settings.ts';

/** The most tokens that one warning names. */
const NAMED_MAX = 5;

/** Returns a warning for each team that `changes` delete or rename, and that a token of this node still lists. */
export function tokenTeamWarnings(
  changes: readonly DefinitionChange[],
  { tokens }: WebSettings,
): readonly string[] {
  const gone = changes.filter(({ definition, kind }) => kind === 'teams' && definition === null);
  return gone.flatMap(({ name }) => {
    const members = [...tokens.values()].filter(({ teams }) => teams?.includes(name));
    if (members.length === 0) return [];
    const named = members.slice(0, NAMED_MAX).map((token) => JSON.stringify(token.name));
    return (
      `${titleOf('teams', name)} no longer exists, but these tokens still list it: ${listText(named, members.length)} ` +
      '(hint: change their teams in the file of --web-config, on every member)'
    );
  });
}
