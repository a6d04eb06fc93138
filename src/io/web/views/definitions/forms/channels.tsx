/** The channels of a receiver or person. A channel is one integration, which is an item of a list `TYPE_configs`. */

import type { ComponentChildren } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { answerText } from '#base/lib/text/failure-text.ts';
import type { FormField } from '#service/api/forms.ts';
import { Button } from '../../../components/button.tsx';
import { useData } from '../../../core/data.ts';
import { storedPosition } from '../editor/masks.ts';
import { CHANNELS_KEY } from '../editor/problems.ts';
import { isMap } from '../words.ts';
import { focusSoon, useField } from './draft-context.ts';
import { Box, Faults, Help } from './parts.tsx';
import { usualNtfyServer } from './team-server.ts';
import { listOf, newItem, valueAt, withValue, type Path } from './values.ts';

/** The number of types that are offered before the user asks for all of them. */
const OFFERED_FIRST = 8;

interface ChannelsProps {
  /** The list field of each type of integration. */
  readonly types: readonly FormField[];
  /** The path of the receiver or person. */
  readonly path: Path;
  /** Renders the fields of one channel. */
  readonly children: (item: FormField, path: Path, title: string) => ComponentChildren;
}

export function Channels({ children, path, types }: ChannelsProps) {
  const { editing, isReadOnly, set, value, within } = useField(path);
  const box = useRef<HTMLDivElement>(null);
  const [isAdding, setAdding] = useState(false);
  const [offersAll, setOffersAll] = useState(false);
  // The boxes are rebuilt after a removal, because a box remembers whether it has a stored secret.
  const [removals, setRemovals] = useState(0);
  const channels = Object.keys(isMap(value) ? value : {}).flatMap((key) => {
    const { item, title = key } = types.find((each) => each.key === key) ?? {};
    const all = listOf(valueAt(value, [key]));
    if (item === undefined) return [];
    return all.map((_, i) => ({ item, key, i, title: i === 0 ? title : `${title} ${i + 1}` }));
  });
  const { base, conflict } = editing;
  const deliveries = useData(base && '/integrations', ['notifications', 'config']).value;
  const failureOf = (key: string, i: number) => {
    // During a conflict, the positions of the integrations belong to the other version.
    if (base === null || conflict !== null) return null;
    const position = storedPosition(valueAt(value, [key, i]), listOf(base.definition[key]));
    const integration = `${base.name}/${key.replace(/_configs$/, '')}[${position}]`;
    const { failingSince, lastResult = '' } =
      deliveries?.find((each) => each.integration === integration) ?? {};
    return (
      failingSince && <p class="notice tone-bad">This channel fails: {answerText(lastResult)}</p>
    );
  };
  const ofLists = within.filter(
    (fault) =>
      fault.path.length === path.length + 1 && types.some(({ key }) => key === fault.path.at(-1)),
  );
  const ofAll = useField([...path, CHANNELS_KEY]).own;
  const add = async ({ item, key = '' }: FormField): Promise<void> => {
    const server = key === 'ntfy_configs' ? await usualNtfyServer() : undefined;
    const { length } = listOf(valueAt(value, [key]));
    const channel = item && newItem(item);
    set(server === undefined ? channel : withValue(channel, ['api_url'], server), [key, length]);
    setAdding(false);
    focusSoon(() => box.current?.querySelector(`[data-channel="${key} ${length}"]`));
  };
  const offerAt = (i: number): void =>
    void requestAnimationFrame(() =>
      box.current?.querySelectorAll<HTMLElement>('.offers button')[i]?.focus(),
    );
  return (
    <fieldset class="field part">
      <legend>Channels</legend>
      <div ref={box} class="rows">
        <ol>
          {channels.map(({ i, item, key, title }) => (
            <li key={`${removals} ${key} ${i}`} data-channel={`${key} ${i}`}>
              <Box
                title={title}
                tools={
                  <Button
                    kind="quiet"
                    icon="cross"
                    name={`Remove ${title}`}
                    onClick={() => {
                      set(undefined, [key, i]);
                      setRemovals(removals + 1);
                      focusSoon(() => box.current);
                    }}
                  />
                }
              >
                {failureOf(key, i)}
                {children(item, [...path, key, i], title)}
              </Box>
            </li>
          ))}
        </ol>
        <Faults texts={ofLists.map(({ path: at, text }) => `${at.join('.')}: ${text}`)} />
        <Faults texts={ofAll} />
        {channels.length === 0 && ofAll.length === 0 && (
          <Help
            text={
              editing.base === null
                ? 'Choose how the notifications arrive. You can add more channels afterwards.'
                : 'Without a channel, nobody is notified.'
            }
          />
        )}
        {!isReadOnly &&
          (channels.length === 0 || isAdding ? (
            <div class="offers" role="group" aria-label="Add a channel">
              {types.slice(0, offersAll ? undefined : OFFERED_FIRST).map((type) => (
                <Button key={type.key} onClick={() => void add(type)}>
                  {type.title}
                </Button>
              ))}
              {!offersAll && (
                <Button
                  kind="quiet"
                  onClick={() => {
                    setOffersAll(true);
                    offerAt(OFFERED_FIRST);
                  }}
                >
                  {types.length - OFFERED_FIRST} more…
                </Button>
              )}
            </div>
          ) : (
            <Button
              kind="quiet"
              icon="plus"
              onClick={() => {
                setAdding(true);
                offerAt(0);
              }}
            >
              Add channel
            </Button>
          ))}
      </div>
    </fieldset>
  );
}
