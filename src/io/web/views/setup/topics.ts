/** Saves the ntfy channel of a person, and remembers its topic, which the server never shows again. */

import { signal } from '@preact/signals';
import type { DefinitionItem } from '#service/api/definitions.ts';
import { readItem, renameItem, writeItem } from '../definitions/editor/requests.ts';
import { useAnswer } from '../definitions/editor/use-answer.ts';
import type { Definition } from '../definitions/words.ts';
import type { Topic } from './ntfy.ts';
import {
  ntfyChannelsOf,
  ntfyServerOf,
  withPhone,
  type Phone,
  type Providers,
} from './person-definition.ts';

/**
 * The topics that this page has saved, under each of their {@link keysOf keys}. A topic that has been replaced anywhere
 * is no longer found, because the keys of its person have changed.
 */
const topics = signal<ReadonlyMap<string, string>>(new Map());

/** A cluster makes its key for tags only once it has a person. So the tag of a new topic is asked for several times. */
const TAG_TRIES_MAX = 10;
const TAG_PAUSE_MS = 500;

/** Returns the person's version, and the tagged mask of the topic if there is one. The mask outlasts other edits. */
function keysOf(person: DefinitionItem): readonly string[] {
  const mask = String(ntfyChannelsOf(person.definition)[0]?.['topic']);
  return [`${person.version} ${person.name}`, ...(mask.startsWith('<secret ') ? [mask] : [])];
}

function knownTopic(person: DefinitionItem | null): string | undefined {
  const keys = person === null ? [] : keysOf(person);
  return keys.map((key) => topics.value.get(key)).find((each) => each !== undefined);
}

/** Returns the topic that the person has now. Returns null if this page does not know it, and undefined while it asks. */
export function useTopic(
  { name, version }: DefinitionItem,
  providers: Providers,
): Topic | null | undefined {
  const key = JSON.stringify([name, version]);
  const { isBusy, value } = useAnswer(key, 0, () => readItem('people', name));
  if (isBusy) return undefined;
  const topic = knownTopic(value);
  const server = ntfyServerOf(value?.definition, providers);
  return topic === undefined || server === undefined ? null : { server, name: topic };
}

function remember(person: DefinitionItem, topic: string): void {
  topics.value = new Map([...topics.peek(), ...keysOf(person).map((key) => [key, topic] as const)]);
}

async function rememberTag({ name, version }: DefinitionItem, topic: string): Promise<void> {
  for (let tries = 0; tries < TAG_TRIES_MAX; tries++) {
    const stored = await readItem('people', name).catch(() => null);
    // Somebody else may have replaced the topic since it was saved.
    if (stored?.version !== version) return;
    if (keysOf(stored).length > 1) return remember(stored, topic);
    await new Promise((resolve) => setTimeout(resolve, TAG_PAUSE_MS));
  }
}

/** Saves a person. `topic` is the topic of their first ntfy channel if that topic is new, and is otherwise empty. */
export async function savePerson(
  name: string,
  definition: Definition,
  topic: string,
  over: DefinitionItem | null,
): Promise<void> {
  const saved = await writeItem('people', name, definition, over);
  if (topic === '') return;
  remember(saved, topic);
  void rememberTag(saved, topic);
}

/** Changes the given parts of a person's first ntfy channel. */
export async function changePhone(
  person: DefinitionItem,
  phone: Phone,
  providers: Providers,
): Promise<void> {
  const stored = (await readItem('people', person.name)) ?? person;
  const definition = withPhone(stored.definition, phone, providers);
  await savePerson(person.name, definition, phone.topic ?? '', stored);
}

/** Renames a person, and keeps their topic known. */
export async function renamePerson(from: string, to: string): Promise<void> {
  const topic = knownTopic(await readItem('people', from));
  await renameItem('people', from, to);
  const renamed = await readItem('people', to);
  if (topic !== undefined && renamed !== null) remember(renamed, topic);
}
