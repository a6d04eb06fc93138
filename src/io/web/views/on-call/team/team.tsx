/** The page of a team. Each section describes one part of the team's work, and leads to the form that changes that part. */

import { useLayoutEffect } from 'preact/hooks';
import { ButtonLink } from '../../../components/button.tsx';
import { NameLink } from '../../../components/name-link.tsx';
import { NotLoaded, Problem } from '../../../components/notices.tsx';
import { Note } from '../../../components/signs.tsx';
import { watchedLink } from '../../../core/attention.ts';
import { useData } from '../../../core/data.ts';
import { linkTo } from '../../../core/router.ts';
import { useLogins } from '../../definitions/accounts/logins.ts';
import { ChannelMarks, useDeliveries } from '../../definitions/list/channels.tsx';
import { Owner } from '../../definitions/list/definition.tsx';
import { maySave } from '../../definitions/ownership.ts';
import { membersText, textsOf } from '../../definitions/sentences.ts';
import { useCluster } from '../../setup/cluster.ts';
import { isQuietPolicy, stepsOf, type Item } from '../../setup/own.ts';
import { storedTeam } from '../../setup/team.ts';
import { useOnCall } from '../data.ts';
import { PageButton } from '../pages.tsx';
import { ReadinessMarks } from '../people.tsx';
import { PolicySteps } from '../policies.tsx';
import { ScheduleCards } from '../schedule-cards.tsx';
import { TeamChat } from './chat.tsx';
import { OpenAlerts } from './open-alerts.tsx';
import { editorLink, Section, singleStepLink, type TeamProps } from './parts.tsx';
import { PagedFor, Sources } from './sources.tsx';
import './team.css';

export function TeamPage({ name }: { readonly name: string }) {
  const { cluster, problem: clusterProblem } = useCluster({ team: name });
  const onCall = useOnCall();
  const routing = useData('/routing', ['config', 'notifications']);
  const targets = useData('/pages', ['config']).value?.targets ?? [];
  useLayoutEffect(() => {
    document.title = `Team ${name} · Tocsin`;
    scrollTo({ top: 0 });
  }, []);
  const problem = clusterProblem ?? onCall.problem ?? routing.problem;
  if (!cluster || !onCall.value || !routing.value)
    return <NotLoaded title={name} problem={problem} />;
  const { policy, team } = cluster;
  if (team === undefined)
    return <NotLoaded title={name} problem="There is no such team. It may have been renamed." />;
  const rankOf = (each: Item): number => Number(isQuietPolicy(each)) - Number(each === policy);
  const policies = cluster.policies
    .filter((each) => each.team === name)
    .sort((a, b) => rankOf(a) - rankOf(b));
  const { people, schedules: all } = onCall.value;
  const paged = notifiedNames(policies).flatMap((one) => all.filter((each) => each.name === one));
  const schedules = [...new Set([...paged, ...all.filter((each) => each.team === name)])];
  const props = { cluster, policies, routing: routing.value, schedules, team };
  const to = (policy ?? schedules[0])?.name;
  return (
    <div class="page on-call home">
      <a class="way-back" href={watchedLink('teams')}>
        ← Teams
      </a>
      <div class="bar">
        <h1>
          Team <bdi>{name}</bdi>
        </h1>
        <Owner {...team} />
        <span class="end">
          {to && <PageButton targets={targets} to={to} title="Page this team" />}
        </span>
      </div>
      <Problem message={problem} />
      <div class="halves">
        <div class="parts">
          <Section title="On call now">
            {schedules.length === 0 ? (
              <p>The team has no schedule.</p>
            ) : (
              <ScheduleCards label="Schedules" schedules={schedules} people={people} offersCover />
            )}
            <div class="bar">
              {schedules[0] && (
                <ButtonLink href={linkTo(['on-call', schedules[0].name])}>Later shifts</ButtonLink>
              )}
              {maySave('schedules', name) && <TurnsButtons {...props} />}
            </div>
          </Section>
          <OpenAlerts team={name} />
          <People {...props} />
        </div>
        <div class="parts">
          <Policies {...props} />
          <PagedFor {...props} />
          <Sources {...props} />
          <Section title="Chat">
            <TeamChat {...props} />
          </Section>
        </div>
      </div>
      {!maySave('schedules', name) && (
        <p class="soft">
          Only admins, and members who may edit, can change how this team is paged.
        </p>
      )}
    </div>
  );
}

function notifiedNames(policies: readonly Item[]): readonly string[] {
  return policies.flatMap(stepsOf).flatMap(({ notify = [] }) => notify);
}

/** The setup's step changes the primary and the secondary schedule together. Any other schedule has its own form. */
function TurnsButtons({ cluster, schedules, team }: TeamProps) {
  const hasTurns = storedTeam(cluster, Date.now()) !== null;
  const inTurns = stepsOf(cluster.policy)
    .slice(0, hasTurns ? 2 : 0)
    .flatMap(({ notify }) => notify);
  const others = schedules.filter(
    (each) => !inTurns.includes(each.name) && maySave('schedules', each.team),
  );
  return (
    <>
      {hasTurns && <ButtonLink href={singleStepLink(team, 'team')}>Change the turns</ButtonLink>}
      {others.map(({ name }) => (
        <a key={name} href={editorLink(team, 'schedules', { name })}>
          Change <bdi>{name}</bdi>
        </a>
      ))}
      {schedules.length === 0 && (
        <ButtonLink
          href={
            cluster.policy
              ? editorLink(team, 'schedules')
              : linkTo(['setup', 'team'], { team: team.name })
          }
        >
          Set up turns
        </ButtonLink>
      )}
    </>
  );
}

/** Lists the members, and everybody else whom the team's policies and own schedules name. */
function People({ cluster, policies, schedules, team }: TeamProps) {
  const { isAdmin, people, progress } = cluster;
  const deliveries = useDeliveries();
  const loginOf = useLogins(progress);
  const members = textsOf(team.definition['people']);
  const own = schedules.filter((each) => (each.team ?? team.name) === team.name);
  const paged = [...own.flatMap((each) => each.people), ...notifiedNames(policies)];
  const listed = people
    .filter(({ name }) => members.includes(name) || paged.includes(name))
    .sort((a, b) => a.name.localeCompare(b.name));
  return (
    <Section title="People">
      {(members.length === 0 || 'groups' in team.definition) && (
        <p>{membersText(team.definition)}</p>
      )}
      <ul class="lines">
        {listed.map((person) => (
          <li key={person.name}>
            <span>
              <NameLink kind="people" name={person.name} />{' '}
              <span class="soft">
                {!members.includes(person.name) && 'is not listed as a member'}
                {!paged.includes(person.name) && 'takes no turns'}
              </span>
            </span>
            <span class="counts">
              <ReadinessMarks {...{ person, progress }} obstacle={loginOf?.(person).obstacle} />
              <ChannelMarks item={person} deliveries={deliveries} />
            </span>
          </li>
        ))}
      </ul>
      {isAdmin ? (
        <div class="bar">
          {storedTeam(cluster, Date.now()) && (
            <ButtonLink href={singleStepLink(team, 'team')}>Add a colleague</ButtonLink>
          )}
          <ButtonLink href={editorLink(team, 'teams', { name: team.name })}>
            Change the members or the name
          </ButtonLink>
        </div>
      ) : (
        <p class="soft">An admin can change the members, and see who cannot sign in yet.</p>
      )}
    </Section>
  );
}

function Policies({ cluster, policies, routing, schedules, team }: TeamProps) {
  const mayChange = maySave('escalations', team.name);
  return (
    <Section title="When nobody answers">
      {cluster.policy === undefined && <Note tone="warn">The team owns no policy that pages.</Note>}
      {cluster.policy === undefined && mayChange && schedules.length > 0 && (
        <ButtonLink href={editorLink(team, 'escalations')}>Add a policy</ButtonLink>
      )}
      {policies.map((policy) => (
        <details key={policy.name} open={policy === policies[0]}>
          <summary>
            The policy <bdi>{policy.name}</bdi>
            {isQuietPolicy(policy) && ', for quiet messages'}
          </summary>
          <div class="parts">
            <PolicySteps {...{ policy, routing, schedules }} />
            {mayChange && (
              <ButtonLink href={editorLink(team, 'escalations', { name: policy.name })}>
                Change the steps
              </ButtonLink>
            )}
          </div>
        </details>
      ))}
    </Section>
  );
}
