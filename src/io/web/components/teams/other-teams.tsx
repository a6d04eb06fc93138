/** Warns that a silence mutes alerts of teams to which the user does not belong. */

import type { SilencePreview } from '#service/api/silences.ts';
import { counted } from '../../core/counted.ts';
import { myTeams } from './my-teams.tsx';

/** The most teams that the warning names. */
const NAMED_MAX = 10;

export function OtherTeams({ teams = [] }: Pick<SilencePreview, 'teams'>) {
  const others = teams.filter(({ name }) => !myTeams().includes(name));
  if (others.length === 0) return null;
  const named = others.slice(0, NAMED_MAX).map(({ alerts, name }) => `${name} (${alerts})`);
  return (
    <p class="tone-warn notice">
      <span>
        This mutes alerts of {counted(others.length, myTeams().length > 0 ? 'other team' : 'team')}:{' '}
        <bdi>{named.join(', ')}</bdi>
        {others.length > NAMED_MAX && ', …'}.
      </span>
    </p>
  );
}
