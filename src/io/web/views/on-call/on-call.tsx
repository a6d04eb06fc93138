/** The On call view, and its tab Now. That tab shows who is on call now and next, and the calendar of one schedule. */

import { useState } from 'preact/hooks';
import type { ScheduleDetails } from '#service/api/schedules.ts';
import { knownAuthor } from '../../components/account/author.tsx';
import { ButtonLink } from '../../components/button.tsx';
import { Icon } from '../../components/icon.tsx';
import { lazy } from '../../components/lazy.tsx';
import { Mark } from '../../components/mark.tsx';
import { Empty, Loading, Problem } from '../../components/notices.tsx';
import { byTeam } from '../../components/teams/by-team.tsx';
import { access } from '../../core/access.ts';
import { watchedLink } from '../../core/attention.ts';
import { counted } from '../../core/counted.ts';
import { useData } from '../../core/data.ts';
import { useKeys } from '../../core/keys.ts';
import { pastPoint } from '../../core/past.ts';
import { plainText } from '../../core/plain-text.ts';
import { linkTo, setQuery, type Route } from '../../core/router.ts';
import { editLink, teamLink } from '../definitions/kinds.ts';
import { editorOf, NewButton, OnlyNow, SectionHead } from '../definitions/section.tsx';
import { Calendar } from './calendar.tsx';
import { useOnCall } from './data.ts';
import { hasShifts, MyShifts } from './my-shifts.tsx';
import './on-call.css';
import { PageButton } from './pages.tsx';
import { People } from './people.tsx';
import { Absences } from './people/absences.tsx';
import { PersonPage } from './person.tsx';
import { Policies } from './policies.tsx';
import { ScheduleCards } from './schedule-cards.tsx';
import { Schedules } from './schedules.tsx';
import { useShowMore } from './show-more.tsx';
import { Subscriptions } from './subscriptions.tsx';
import { AddTeamButton, canAddTeam, Teams } from './teams.tsx';

const Me = lazy(async () => (await import('./me/me.tsx')).Me);
const TeamPage = lazy(async () => (await import('./team/team.tsx')).TeamPage);

/** The search field appears once there are at least this many schedules. */
const SEARCHED_FROM = 6;
/** A phone has less space, so it shows the search field only for longer lists. */
const SEARCHED_ON_PHONE_FROM = 12;

/** The tabs are chosen by the parameter `show`, because the path names a schedule, which may have any name. */
const LISTS = [
  { kind: 'people', List: People },
  { kind: 'schedules', List: Schedules },
  { kind: 'escalations', List: Policies },
  { kind: 'subscriptions', List: Subscriptions },
  { kind: 'teams', List: Teams },
] as const;

export function OnCall({ path, query }: Route) {
  const editor = editorOf(query);
  if (editor !== null) return editor;
  if (query.get('show') === 'me') return <Me />;
  const list = LISTS.find(({ kind }) => kind === query.get('show'));
  if (list === undefined) return <Now path={path} query={query} />;
  const person = list.kind === 'people' && pastPoint === null ? query.get('open') : null;
  if (person) return <PersonPage key={person} name={person} />;
  const team = list.kind === 'teams' && (query.get('team') ?? query.get('open'));
  if (team && pastPoint === null) return <TeamPage key={team} name={team} />;
  return (
    <div class="page">
      <SectionHead view="On call" tab={list.kind}>
        {list.kind === 'teams' ? (
          <span class="end">
            <AddTeamButton />
          </span>
        ) : (
          <NewButton kind={list.kind} />
        )}
      </SectionHead>
      {pastPoint === null ? <list.List query={query} /> : <OnlyNow />}
    </div>
  );
}

function Now({ path, query }: Route) {
  const { value, problem } = useOnCall();
  const paging = useData('/pages', ['config']).value;
  const [field, setField] = useState<HTMLInputElement | null>(null);
  useKeys('On call', [{ keys: '/', does: 'Search', run: () => field?.focus() }]);
  const text = query.get('q') ?? '';
  const has = (...texts: readonly string[]): boolean =>
    plainText(texts.join('\n')).includes(plainText(text.trim()));
  const pagedFirst = new Set(value?.pagedFirst);
  const all = (value?.schedules ?? []).toSorted(
    (a, b) => Number(pagedFirst.has(b.name)) - Number(pagedFirst.has(a.name)),
  );
  const me = access.value?.signedIn?.person ?? access.value?.matchedPerson ?? null;
  const mine = new Set(all.filter((each) => hasShifts(each, me, value?.now ?? '')));
  const found = all
    .filter(({ name, people, peopleOnCall, team = '' }) =>
      has(name, team, ...peopleOnCall, ...people),
    )
    .toSorted(
      (a, b) =>
        Number(a.peopleOnCall.length > 0) - Number(b.peopleOnCall.length > 0) ||
        Number(mine.has(b)) - Number(mine.has(a)),
    );
  const hasTeams = all.some(({ team }) => team !== undefined);
  // A team with a gap comes first, so that the gap is not among the cards that are left out.
  const teams = byTeam(found).toSorted(([, a], [, b]) => Number(hasGap(b)) - Number(hasGap(a)));
  const [cards, more] = useShowMore(
    teams.flatMap(([, some]) => some),
    hasTeams ? 24 : 8,
    'schedule',
  );
  if (value === null && problem === null) return <Loading />;
  const own = all.filter((each) => hasShifts(each, knownAuthor(), value?.now ?? ''));
  const chosen =
    all.find(({ name }) => name === path[0]) ??
    [...own, ...cards].find((each) => found.includes(each));
  const gaps = all.filter(({ peopleOnCall }) => peopleOnCall.length === 0).length;
  const searched = text === '' ? all.length : Infinity;
  return (
    <div class="page on-call">
      <SectionHead view="On call" tab="now">
        {gaps > 0 && (
          <Mark tone="bad" icon="warning">
            {`${counted(gaps, 'schedule has', 'schedules have')} nobody`}
          </Mark>
        )}
        <span class="end">{paging !== null && <PageButton targets={paging.targets} />}</span>
      </SectionHead>
      {searched >= SEARCHED_FROM && (
        <label class={searched < SEARCHED_ON_PHONE_FROM ? 'search optional' : 'search'}>
          <Icon name="search" />
          <input
            ref={setField}
            aria-label="Search"
            placeholder="Schedule, team or person"
            value={text}
            onInput={(event) => setQuery({ q: event.currentTarget.value }, { replace: true })}
          />
        </label>
      )}
      <Problem message={problem} />
      {value !== null && path[0] !== undefined && chosen?.name !== path[0] && (
        <Problem message={`There is no schedule ${path[0]}.`} />
      )}
      {value !== null && me !== null && all.length > 0 && text === '' && (
        <MyShifts title="My shifts" person={me} schedules={[...mine]} now={value.now} />
      )}
      {all.length > 0 && found.length === 0 && <p class="soft">No schedule matches.</p>}
      {found.length > 0 && (
        <div class={hasTeams ? 'by-team' : undefined}>
          {teams.map(([team, some]) => {
            const shown = some.filter((each) => cards.includes(each));
            const title = team ?? 'Without a team';
            return (
              shown.length > 0 && (
                <div key={title}>
                  {hasTeams && (
                    <h2>
                      {team === undefined ? (
                        title
                      ) : (
                        <a href={teamLink(team)}>
                          Team <bdi>{team}</bdi>
                        </a>
                      )}
                    </h2>
                  )}
                  <ScheduleCards
                    label={hasTeams ? `Schedules: ${title}` : 'Schedules'}
                    schedules={shown}
                    people={value?.people ?? []}
                    chosen={chosen}
                    offersCover={teams.length === 1 || shown.some((each) => own.includes(each))}
                  />
                </div>
              )
            );
          })}
        </div>
      )}
      {(more !== false || (all.length > 0 && canAddTeam())) && (
        <div class="bar">
          {more}
          {!hasTeams && canAddTeam() && (
            <ButtonLink href={watchedLink('teams')}>Name your team</ButtonLink>
          )}
          <AddTeamButton />
        </div>
      )}
      {chosen && (
        <Calendar
          key={chosen.name}
          schedule={chosen}
          people={value?.people ?? []}
          isAsked={chosen.name === path[0]}
        />
      )}
      {value !== null && <Absences title="Absences" onCall={value} />}
      {value?.schedules.length === 0 && (
        <Empty title="No schedule yet">
          <p>
            A schedule says who is on call, and a policy pages that person until somebody
            acknowledges.
          </p>
          <span class="changes">
            <ButtonLink href={linkTo(['setup'])}>Start the guided setup</ButtonLink>{' '}
            {value.people.length === 0 ? (
              <ButtonLink kind="primary" icon="plus" needs="admin" href={editLink('people')}>
                Add a person
              </ButtonLink>
            ) : (
              <ButtonLink kind="primary" icon="plus" needs="define" href={editLink('schedules')}>
                Make a schedule
              </ButtonLink>
            )}
          </span>
        </Empty>
      )}
    </div>
  );
}

function hasGap(schedules: readonly ScheduleDetails[]): boolean {
  return schedules.some(({ peopleOnCall }) => peopleOnCall.length === 0);
}
