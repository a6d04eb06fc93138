/** The switch "My teams" of the Alerts view. It is loaded only for a user who has a team. */

import { useLayoutEffect } from 'preact/hooks';
import { knownAuthor } from '../../components/account/author.tsx';
import {
  myTeams,
  MyTeamsSwitch,
  showAllTeams,
  showsOnlyMyTeams,
} from '../../components/teams/my-teams.tsx';
import { useSelectedAlerts } from './list/details.ts';
import { isSameName } from './list/needs.ts';
import './my-teams.css';

/** The alerts that the switch hides. */
export interface Hidden {
  readonly fingerprints: ReadonlySet<string>;
  readonly showAll: () => void;
}

/**
 * The server names the alerts to hide, and not the alerts to show. So an alert is visible until it is known to belong
 * only to other teams. An alert that notifies the user, or that the user has acknowledged, is never hidden.
 */
export function MyTeams({ onHide }: { readonly onHide: (hidden: Hidden | null) => void }) {
  const user = knownAuthor();
  const { fingerprints, problem } = useSelectedAlerts(
    showsOnlyMyTeams() ? { outsideTeam: myTeams() } : null,
    ['alerts', 'escalations', 'acks', 'silences', 'config'],
    ({ acknowledgedBy, escalation, teams }) => {
      const concerned = [escalation?.paging, escalation?.notifying, acknowledgedBy].flat();
      const isOfOthers = teams?.every((team) => !myTeams().includes(team)) === true;
      return isOfOthers && !concerned.some((name) => name && isSameName(name, user));
    },
  );
  // After a failed request, the last answer may hide an alert that has begun to page the user.
  const isHiding = fingerprints.size > 0 && problem === null;
  useLayoutEffect(() => {
    onHide(isHiding ? { fingerprints, showAll: showAllTeams } : null);
    return () => onHide(null);
  }, [fingerprints, isHiding]);
  return (
    <span class="my-teams">
      <MyTeamsSwitch />
    </span>
  );
}
