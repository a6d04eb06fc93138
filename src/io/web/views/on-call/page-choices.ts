/** Orders and names the choices of the dialog that pages by hand. Teams come first, because their policies escalate. */

import type { PageList } from '#service/api/pages.ts';
import { byTeam } from '../../components/teams/by-team.tsx';

type Target = PageList['targets'][number];

interface Section {
  readonly title: string;
  readonly options: readonly { readonly name: string; readonly label: string }[];
}

const TITLES = ['Teams', 'Policies', 'Schedules', 'People', 'Quiet message only'] as const;

function titleOf({ kind, team, urgency }: Target): (typeof TITLES)[number] {
  if (kind !== 'escalation') return kind === 'schedule' ? 'Schedules' : 'People';
  if (urgency === 'low') return 'Quiet message only';
  return team === undefined ? 'Policies' : 'Teams';
}

export function pageChoices(targets: readonly Target[]): readonly Section[] {
  return TITLES.map((title) => {
    const teams = byTeam(targets.filter((each) => titleOf(each) === title));
    const options = teams.flatMap(([team, own]) =>
      own.map(({ course, kind, name }) => {
        const ofTeam = own.length === 1 ? team : `${team} (${name})`;
        const label = (title === 'Teams' && ofTeam) || name;
        if (course === undefined || (kind === 'person' && course.notifies.length > 0))
          return { name, label };
        const next = course.next === null ? '' : `, then ${course.next.notifies.join(', ')}`;
        return { name, label: `${label}: ${course.notifies.join(', ') || 'nobody now'}${next}` };
      }),
    );
    return { title, options };
  }).filter(({ options }) => options.length > 0);
}
