/** Renders a definition as YAML, where it is edited, and the button that opens its editor. Also builds the link to the alerts of a definition. */

import type { DefinitionItem, DefinitionKind } from '#service/api/definitions.ts';
import { ButtonLink } from '../../../components/button.tsx';
import { equalTo } from '../../../components/matchers/equal-to.ts';
import { filtersText } from '../../../core/filters.ts';
import { linkTo } from '../../../core/router.ts';
import { editLink, teamLink } from '../kinds.ts';
import { isOtherTeam, maySave } from '../ownership.ts';
import { yamlText } from '../words.ts';

interface DefinitionProps extends Pick<DefinitionItem, 'definition' | 'name' | 'owner' | 'team'> {
  readonly kind: DefinitionKind;
}

export function DefinitionText({ definition, kind, name, owner, team }: DefinitionProps) {
  const readOnly = isOtherTeam(team) ? `owned by the team ${team}` : 'read-only for you';
  const remark = maySave(kind, team) ? '' : `, ${readOnly}`;
  return (
    <figure class="definition">
      <figcaption>
        Definition{owner === 'file' ? ', from the configuration file' : remark}
      </figcaption>
      <pre>{yamlText(definition)}</pre>
      {kind !== 'checks' && <EditButton {...{ kind, name, owner, team }} />}
    </figure>
  );
}

/** Opens the editor. The button says Edit only if the user can save the definition. */
export function EditButton({ kind, name, owner, team }: Omit<DefinitionProps, 'definition'>) {
  const title = owner === 'file' ? 'How to edit' : maySave(kind, team) ? 'Edit' : 'View';
  return (
    <ButtonLink icon={title === 'Edit' ? 'edit' : 'info'} href={editLink(kind, { name })}>
      {title}
    </ButtonLink>
  );
}

interface OwnerProps extends Pick<DefinitionItem, 'owner' | 'team'> {
  /** Whether the team links to its page. It cannot within a row that is itself a link or a button. */
  readonly isLinked?: boolean;
}

export function Owner({ isLinked, owner, team }: OwnerProps) {
  const name = <bdi>{team}</bdi>;
  return (
    <>
      {team !== undefined && (
        <>
          <span class="owner team">
            team {isLinked ? <a href={teamLink(team)}>{name}</a> : name}
          </span>{' '}
        </>
      )}
      {owner === 'file' && <span class="owner">from the file</span>}
    </>
  );
}

/** Returns the link to the firing and pending alerts with this `alertname`. */
export function alertsLink(name: string): string {
  return linkTo(['alerts'], { filter: filtersText(equalTo({ alertname: name })) });
}
