/** The switch "My teams" of the Alerts view. It is loaded only for a user who has a team. */

import { useLayoutEffect } from 'preact/hooks';
import type { AlertDetails } from '#service/api/alert-details.ts';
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
  /** Whether the alert belongs only to other teams. Such an alert is visible only if it concerns the user. */
  readonly isOfOthers: (alert: Pick<AlertDetails, 'teams'>) => boolean;
  readonly showAll: () => void;
}

function isOfOthers({ teams = [] }: Pick<AlertDetails, 'teams'>): boolean {
  return teams.length > 0 && teams.every((team) => !myTeams().includes(team));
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
      return isOfOthers({ teams }) && !concerned.some((name) => name && isSameName(name, user));
    },
  );
  // After a failed request, the last answer may hide an alert that has begun to page the user.
  const isHiding = showsOnlyMyTeams() && problem === null;
  useLayoutEffect(() => {
    onHide(isHiding ? { fingerprints, isOfOthers, showAll: showAllTeams } : null);
    return () => onHide(null);
  }, [fingerprints, isHiding]);
  return (
    <span class="my-teams">
      <MyTeamsSwitch />
    </span>
  );
}
