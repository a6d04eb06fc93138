/** The list of all checks with their conditions and counts. Firing checks come first, and then checks that cannot fire. */

import { useMemo } from 'preact/hooks';
import type { DefinitionItem } from '#service/api/definitions.ts';
import { SEVERITY_RANKS, severityOf } from '#service/api/severity.ts';
import { Icon } from '../../components/icon.tsx';
import { counted } from '../../core/counted.ts';
import { linkTo } from '../../core/router.ts';
import { editLink } from '../definitions/kinds.ts';
import { Owner } from '../definitions/list/definition.tsx';
import { Listing, countPhrase, type TabProps } from '../definitions/list/listing.tsx';
import { conditionText, patternsOf } from '../definitions/words.ts';
import {
  CheckMark,
  Counts,
  hasNoValue,
  matchesNothing,
  Notes,
  Unknown,
  Unmatched,
} from './check-state.tsx';
import { usePolledData } from './data.ts';

interface Check extends DefinitionItem<'checks'> {
  /** The index of this check among the checks that have the same name. */
  readonly position: number;
}

export function CheckList({ query }: TabProps) {
  const data = usePolledData('/checks');
  const checks = useMemo(() => data.value && withPositions(data.value), [data.value]);
  return (
    <Listing
      noun="checks"
      query={query}
      data={data}
      items={checks}
      rankOf={rankOf}
      textOf={({ definition, name }) =>
        [name, conditionText(definition), ...patternsOf(definition)].join('\n')
      }
      summary={(all) => [
        counted(all.length, 'check'),
        countPhrase(all, 'firing', ({ status }) => status.firing > 0),
        countPhrase(all, 'matching nothing', ({ status }) => matchesNothing(status)),
        countPhrase(all, 'without a value', ({ status }) => hasNoValue(status)),
        countPhrase(all, 'pending', ({ status }) => status.pending > 0),
      ]}
      none={
        <>
          A check turns readings into alerts: add one here, or to <code>checks</code> in the
          configuration. Alerts that are pushed need none.
        </>
      }
    >
      {(page) => (
        <ul class="framed watched">
          {page.map((check) => (
            <CheckRow key={`${check.position} ${check.name}`} {...check} />
          ))}
        </ul>
      )}
    </Listing>
  );
}

function rankOf({ definition: { severity }, status }: Check): number {
  // A check without the key `severity` may have a critical level, so it ranks between critical checks and warnings.
  if (status.firing > 0)
    return typeof severity === 'string' ? SEVERITY_RANKS[severityOf(severity)] - 4 : -3.5;
  if (matchesNothing(status) || hasNoValue(status)) return 1;
  if (status.pending > 0) return 2;
  return status.unknown === undefined ? 4 : 3;
}

function withPositions(items: readonly DefinitionItem<'checks'>[]): readonly Check[] {
  const seen = new Map<string, number>();
  return items.map((item) => {
    const position = seen.get(item.name) ?? 0;
    seen.set(item.name, position + 1);
    return { ...item, position };
  });
}

function CheckRow({ definition, name, owner, position, status, team }: Check) {
  return (
    <li class={matchesNothing(status) || hasNoValue(status) ? 'troubled' : undefined}>
      <a
        class="opener"
        href={linkTo(['checks', name], position === 0 ? {} : { position: `${position}` })}
      >
        <span class="lead">
          <CheckMark name={name} definition={definition} status={status} />
        </span>
        <span class="subject">
          <span>
            <bdi class="title">{name}</bdi> {conditionText(definition)}
          </span>
          <span>
            <code class="soft">{patternsOf(definition).join(', ')}</code>{' '}
            <Owner owner={owner} team={team} />
          </span>
        </span>
        <Counts {...status} />
        <Icon name="right" />
      </a>
      <Unmatched
        owner={owner}
        editor={editLink('checks', { name, position: `${position}` })}
        {...status}
      />
      <Unknown {...status} />
      <Notes {...status} />
    </li>
  );
}
