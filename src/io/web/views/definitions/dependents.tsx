/** Loads and lists the definitions and overrides that use a definition. */

import type { DefinitionKind, Dependents } from '#service/api/definitions.ts';
import { resource } from '../../core/api.ts';
import { useData, type Data } from '../../core/data.ts';
import { linkTo } from '../../core/router.ts';
import { momentText } from '../../core/time.ts';
import { editLink, KINDS } from './kinds.ts';
import './dependents.css';

export function useDependents(kind: DefinitionKind, name: string): Data<Dependents> {
  const path = resource(`/definitions/${kind}/{name}/dependents`, { name });
  return useData(path, ['config', 'overrides']);
}

/** Each link leads to where the use can be removed: the form of a definition, or the calendar that has an override. */
export function UserList({ count, usedBy }: Dependents) {
  return (
    <ul class="users">
      {usedBy.map(({ kind, name, override, owner }) => (
        <li key={`${kind} ${name} ${override?.id}`}>
          {override && 'an override in '}the {KINDS[kind].noun}{' '}
          <a href={override ? linkTo(['on-call', name]) : editLink(kind, { name })}>
            <bdi>{name}</bdi>
          </a>
          <span class="soft">
            {override && `, ${momentText(override.startsAt)} to ${momentText(override.endsAt)}`}
            {owner === 'file' && ', from the file'}
          </span>
        </li>
      ))}
      {count > usedBy.length && <li>and {count - usedBy.length} more</li>}
    </ul>
  );
}
