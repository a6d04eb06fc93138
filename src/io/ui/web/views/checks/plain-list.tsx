/** The lists of receivers and of time intervals. These definitions have no status to show. */

import type { DefinitionItem } from '../../../../api/definitions.ts';
import { counted } from '../../core/counted.ts';
import { useData } from '../../core/data.ts';
import { DefinitionText, Owner } from './definition.tsx';
import { KINDS } from './kinds.ts';
import { Entry, Listing, type TabProps } from './listing.tsx';
import { yamlText } from './words.ts';

const PURPOSES = {
  receivers: 'A receiver says where notifications go.',
  time_intervals: 'A time interval says when a route is muted or active.',
} as const;

export const Receivers = ({ query }: TabProps) => <PlainList kind="receivers" query={query} />;

export const TimeIntervals = ({ query }: TabProps) => (
  <PlainList kind="time_intervals" query={query} />
);

function PlainList({ kind, query }: TabProps & { readonly kind: keyof typeof PURPOSES }) {
  const data = useData<readonly DefinitionItem[]>(`tocsin/v1/${kind}`, ['config']);
  const { noun } = KINDS[kind];
  return (
    <Listing
      noun={`${noun}s`}
      query={query}
      data={data}
      items={data.value}
      rankOf={() => 0}
      textOf={({ definition }) => yamlText(definition)}
      summary={(all) => [counted(all.length, noun)]}
      none={PURPOSES[kind]}
    >
      {(page) => (
        <ul class="watched plain">
          {page.map((item) => (
            <Entry
              key={item.name}
              id={item.name}
              line={
                <span class="subject">
                  <span>
                    <bdi class="title">{item.name}</bdi>{' '}
                    {Object.keys(item.definition)
                      .flatMap((key) => /^(.+)_configs$/.exec(key)?.[1] ?? [])
                      .join(', ')}{' '}
                    <Owner {...item} />
                  </span>
                </span>
              }
            >
              <DefinitionText kind={kind} {...item} />
            </Entry>
          ))}
        </ul>
      )}
    </Listing>
  );
}
