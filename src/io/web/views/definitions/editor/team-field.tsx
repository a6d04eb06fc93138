/**
 * The field that chooses the team of a check, and the line that says what the choice has added to a new source. The forms of
 * the other kinds get the field from the server.
 */

import { useId } from 'preact/hooks';
import { Options } from '../../../components/options.tsx';
import { access } from '../../../core/access.ts';
import { useData } from '../../../core/data.ts';
import { filterText } from '../../../core/filters.ts';
import { valueAt } from '../forms/values.ts';
import { isOtherTeam } from '../ownership.ts';
import { isSource, wayTo } from './chosen-team.ts';
import { fieldText, withKey } from './draft.ts';
import type { Editing } from './editing.ts';
import { FieldErrors, type Form } from './fields.tsx';

export function TeamField({ form }: { readonly form: Form }) {
  const id = useId();
  const path = access.value?.teams === undefined ? null : '/definitions/teams';
  const teams = useData(path, ['config']).value ?? [];
  const chosen = fieldText(form.check['team']);
  const faults = form.faultsOf('team');
  if (path === null && chosen === '') return null;
  const offered = teams.map(({ name }) => name).filter((name) => !isOtherTeam(name));
  return (
    <div class="field">
      <label for={id}>Team</label>
      <select
        id={id}
        class="input"
        aria-invalid={faults.length > 0}
        aria-describedby={`${id}-faults ${id}-help`}
        value={chosen}
        onChange={({ currentTarget: { value } }) =>
          form.change((check) => withKey(check, 'team', value || undefined))
        }
      >
        <option value="">None</option>
        <Options names={[...new Set([...offered, chosen])].filter(Boolean).sort()} />
      </select>
      <FieldErrors id={`${id}-faults`} texts={faults} />
      <p id={`${id}-help`} class="soft small">
        With a team, only its members and admins can change this.
      </p>
    </div>
  );
}

/** Names the labels that a new source has for its team, because the field Labels is folded away. */
export function TeamWay({ editing: { base, definition, kind } }: { readonly editing: Editing }) {
  const way = base === null && isSource(kind) ? wayTo(definition['team']) : undefined;
  const labels = Object.entries(way?.labels ?? {})
    .filter(([name, value]) => valueAt(definition, ['labels', name]) === value)
    .map(([name, value]) => filterText({ name, operator: '=', value }));
  if (labels.length === 0) return null;
  return (
    <p class="soft small">
      Its alerts get the label <bdi>{labels.join(' and ')}</bdi>, which routes them to the team.
    </p>
  );
}
