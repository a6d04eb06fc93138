/** The frame of a tab that lists the definitions of one kind in words, such as the people or the receivers. */

import type { ComponentChildren } from 'preact';
import { useMemo } from 'preact/hooks';
import type { DefinitionItem, DefinitionKind } from '#service/api/definitions.ts';
import { counted } from '../../../core/counted.ts';
import { useData } from '../../../core/data.ts';
import { KINDS } from '../kinds.ts';
import { yamlText } from '../words.ts';
import { EditButton, Owner } from './definition.tsx';
import { Listing, ListItem, type TabProps } from './listing.tsx';

interface DefinitionListProps extends TabProps {
  readonly kind: DefinitionKind;
  /** What this kind of definition is for, and where it is used. */
  readonly purpose: ComponentChildren;
  /** The names of the definitions that come first, usually because they have a problem. */
  readonly troubled?: readonly string[];
  /** Renders the row of one definition. */
  readonly children: (item: DefinitionItem) => ComponentChildren;
}

export function DefinitionList(props: DefinitionListProps) {
  const { children, kind, purpose, query, troubled = [] } = props;
  const data = useData(`/definitions/${kind}`, ['config']);
  // `Listing` sorts only when it gets a new array, so make one whenever other definitions are troubled.
  const items = useMemo(() => data.value && [...data.value], [data.value, troubled.join()]);
  const first = new Set(troubled);
  const plural = KINDS[kind].title.toLowerCase();
  return (
    <>
      {(items ?? []).length > 0 && <p class="soft">{purpose}</p>}
      <Listing
        noun={plural}
        query={query}
        data={data}
        items={items}
        rankOf={({ name }) => (first.has(name) ? 0 : 1)}
        textOf={({ definition }) => yamlText(definition)}
        summary={(all) => [counted(all.length, KINDS[kind].noun, plural)]}
        none={purpose}
      >
        {(page) => <ul class="framed watched plain">{page.map(children)}</ul>}
      </Listing>
    </>
  );
}

interface RowProps {
  readonly kind: DefinitionKind;
  readonly item: DefinitionItem;
  readonly isBad?: boolean;
  /** The buttons that stand before the button Edit. */
  readonly tools?: ComponentChildren;
  readonly children: ComponentChildren;
}

/** A definition that shows all its text at once, with its buttons beside the text. */
export function Row({ children, isBad = false, item, kind, tools }: RowProps) {
  return (
    <ListItem id={item.name} isBad={isBad}>
      <div class="worded">
        <div>
          <h2>
            <bdi>{item.name}</bdi> <Owner isLinked {...item} />
          </h2>
          {children}
        </div>
        <div class="tools">
          {tools}
          <EditButton kind={kind} {...item} />
        </div>
      </div>
    </ListItem>
  );
}
