/** Warns in the form of a team that removing a member does not take the person out of the team's turns and steps. */

import { Problem } from '../../../components/notices.tsx';
import { Note } from '../../../components/signs.tsx';
import { namesText } from '../../../core/names.ts';
import { useOnCall } from '../../on-call/data.ts';
import { singleStepLink } from '../../on-call/team/parts.tsx';
import { useCluster } from '../../setup/cluster.ts';
import { stepsOf, type Item } from '../../setup/own.ts';
import { storedTeam } from '../../setup/team.ts';
import type { Editing } from '../editor/editing.ts';
import { editLink } from '../kinds.ts';
import { textsOf } from '../sentences.ts';

const notifiedBy = (policy: Item) => stepsOf(policy).flatMap(({ notify = [] }) => notify);

export function RemovedMembers({ base, definition, name: team }: Editing) {
  const { cluster, problem } = useCluster({ team });
  const onCall = useOnCall();
  if (!base || !cluster || !onCall.value) return <Problem message={problem ?? onCall.problem} />;
  const kept = textsOf(definition['people']);
  const removed = textsOf(base.definition['people']).filter((each) => !kept.includes(each));
  const warning = (people: readonly string[], place: string, action: string, href: string) => {
    const names = removed.filter((each) => people.includes(each));
    return names.length === 0 ? null : (
      <Note key={place} tone="warn">
        <p role="status">
          <bdi>{namesText(names)}</bdi> {names.length === 1 ? 'is' : 'are'} still in {place}, and
          will still get the team's alerts.{' '}
          <a href={href} target="_blank" rel="noreferrer">
            {action} in a new tab
          </a>
        </p>
      </Note>
    );
  };
  const policies = cluster.policies.filter((each) => each.team === team);
  const schedules = onCall.value.schedules.filter(
    (each) => each.team === team || policies.flatMap(notifiedBy).includes(each.name),
  );
  // The setup's step changes the schedules of the first two steps together. Any other schedule has its own form.
  const setupSteps = storedTeam(cluster, Date.now()) ? stepsOf(cluster.policy).slice(0, 2) : [];
  const ofSetup = schedules.filter(({ name }) =>
    setupSteps.some((it) => it.notify?.includes(name)),
  );
  const inTurns = ofSetup.flatMap(({ people }) => people);
  return [
    warning(inTurns, "the team's turns", 'Change the turns', singleStepLink(base, 'team')),
    ...schedules
      .filter((each) => !ofSetup.includes(each))
      .map(({ name, people }) =>
        warning(
          people,
          `the schedule ${name}`,
          'Change the turns',
          editLink('schedules', { name }),
        ),
      ),
    ...policies.map((each) => {
      const href = editLink('escalations', { name: each.name });
      return warning(notifiedBy(each), `the policy ${each.name}`, 'Change the steps', href);
    }),
  ];
}
