/** The tab Teams. Each row says who the members of a team are. */

import { Fragment } from 'preact';
import { ButtonLink } from '../../components/button.tsx';
import { access, missingScopeMessage } from '../../core/access.ts';
import { pastPoint } from '../../core/past.ts';
import { linkTo } from '../../core/router.ts';
import { DefinitionList, Row } from '../definitions/list/definition-list.tsx';
import type { TabProps } from '../definitions/list/listing.tsx';
import { textsOf } from '../definitions/sentences.ts';
import type { Definition } from '../definitions/words.ts';
import { PeopleLinks } from './names.tsx';

const PURPOSE =
  'Only members and admins can change what a team owns, such as its schedules and checks. Everybody can still read, acknowledge, silence, override and page across teams.';

export function Teams({ query }: TabProps) {
  const mine = access.value?.teams ?? [];
  return (
    <DefinitionList
      kind="teams"
      query={query}
      purpose={
        <>
          {PURPOSE}{' '}
          {canAddTeam() && (
            <a href={linkTo(['setup', 'name'])}>Add a team with its turns and alerts.</a>
          )}
        </>
      }
    >
      {(item) => (
        <Row
          key={item.name}
          kind="teams"
          item={item}
          tools={
            (canAddTeam() || mine.includes(item.name)) && (
              <ButtonLink
                icon="on-call"
                needs="define"
                href={linkTo(['setup', 'team'], { team: item.name })}
              >
                Turns
              </ButtonLink>
            )
          }
        >
          <Members team={item.definition} isMine={mine.includes(item.name)} />
        </Row>
      )}
    </DefinitionList>
  );
}

export function canAddTeam(): boolean {
  return pastPoint === null && missingScopeMessage('admin') === null;
}

/** Leads to the guided setup for a further team. */
export function AddTeamButton() {
  if (!canAddTeam()) return null;
  return (
    <ButtonLink kind="quiet" icon="plus" href={linkTo(['setup', 'name'])}>
      Add a team
    </ButtonLink>
  );
}

function Members({ isMine, team }: { readonly team: Definition; readonly isMine: boolean }) {
  const [people, groups] = [textsOf(team['people']), textsOf(team['groups'])];
  if (people.length + groups.length === 0)
    return <p class="soft">This team lists no people and no groups.</p>;
  return (
    <p>
      Members: {people.length > 0 && <PeopleLinks people={people} />}
      {groups.length > 0 && `${people.length > 0 ? ', and ' : ''}whoever signs in with the group `}
      {groups.map((group, i) => (
        <Fragment key={i}>
          {i > 0 && ' or '}
          <bdi class="label">{group}</bdi>
        </Fragment>
      ))}
      .{isMine && <span class="soft"> You are a member.</span>}
    </p>
  );
}
