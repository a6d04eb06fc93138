/** The tab Teams. Each row leads to the page of a team. The user's teams come first. */

import { ButtonLink } from '../../components/button.tsx';
import { Icon } from '../../components/icon.tsx';
import { lazy } from '../../components/lazy.tsx';
import { myTeams } from '../../components/teams/my-teams.tsx';
import { missingScopeMessage } from '../../core/access.ts';
import { pastPoint } from '../../core/past.ts';
import { linkTo } from '../../core/router.ts';
import { teamLink } from '../definitions/kinds.ts';
import { DefinitionList } from '../definitions/list/definition-list.tsx';
import { Owner } from '../definitions/list/definition.tsx';
import { ListItem, type TabProps } from '../definitions/list/listing.tsx';
import { membersText } from '../definitions/sentences.ts';

const UnnamedTeam = lazy(
  async () => (await import('../setup/new-team/first-team-form.tsx')).UnnamedTeam,
);

const PURPOSE = 'Each team has a page with its shifts, alerts, people, sources and chat.';

export function Teams({ query }: TabProps) {
  return (
    <>
      <UnnamedTeam />
      <DefinitionList kind="teams" query={query} purpose={PURPOSE} troubled={myTeams()}>
        {(item) => (
          <ListItem key={item.name} id={item.name}>
            <a class="opener" href={teamLink(item.name)}>
              <span class="subject">
                <span>
                  <bdi class="title">{item.name}</bdi> <Owner {...item} />
                </span>
                <bdi class="soft">{membersText(item.definition)}</bdi>
              </span>
              <span class="counts soft">
                {myTeams().includes(item.name) && 'You are a member.'}
              </span>
              <Icon name="right" />
            </a>
          </ListItem>
        )}
      </DefinitionList>
    </>
  );
}

export function canAddTeam(): boolean {
  return pastPoint === null && missingScopeMessage('admin') === null;
}

/** Leads to the guided setup for a further team. */
export function AddTeamButton() {
  if (!canAddTeam()) return null;
  return (
    <ButtonLink icon="plus" href={linkTo(['setup', 'name'])}>
      Add a team
    </ButtonLink>
  );
}
