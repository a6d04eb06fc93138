/**
 * Remembers the last test of each receiver and person. The server stores nothing about a test, so only the browser that
 * has sent it knows the result.
 */

import { computed } from '@preact/signals';
import type { DefinitionItem } from '#service/api/definitions.ts';
import type { ReceiverTestAnswer } from '#service/api/receivers.ts';
import { persistedSignal } from './settings.ts';

export interface LastTest {
  readonly name: string;
  /** The version of the definition that was tested. A result says nothing about any other version. */
  readonly version: number;
  /** When the test was sent, in epoch milliseconds. */
  readonly at: number;
  readonly sent: ReceiverTestAnswer['sent'];
}

/** The number of results that are kept. Beyond it, the oldest result is forgotten. */
const KEPT_MAX = 50;

const stored = persistedSignal<string>('tests', '[]');

const all = computed((): readonly LastTest[] => {
  try {
    return (JSON.parse(stored.value) as LastTest[]).filter(({ sent }) => Array.isArray(sent));
  } catch {
    return [];
  }
});

export function lastTestOf(name: string, version: number | undefined): LastTest | undefined {
  return all.value.find((each) => each.name === name && each.version === version);
}

export function rememberTest(test: LastTest): void {
  const others = all.peek().filter(({ name }) => name !== test.name);
  stored.value = JSON.stringify([test, ...others].slice(0, KEPT_MAX));
}

/** Call this after `draft` has replaced `before` as `version`. If no channel has changed, the last test stays on display. */
export function keepTestOfSameChannels(
  before: DefinitionItem,
  draft: object,
  version: number,
): void {
  const channels = (definition: object): string =>
    JSON.stringify(Object.entries(definition).filter(([key]) => key.endsWith('_configs')));
  const test = lastTestOf(before.name, before.version);
  if (test !== undefined && channels(before.definition) === channels(draft))
    rememberTest({ ...test, version });
}

/** Call this after a rename has turned `before` into `after`, so that its last test stays on display. */
export function keepTestOfRenamed(before: DefinitionItem, { name, version }: DefinitionItem): void {
  const test = lastTestOf(before.name, before.version);
  if (test !== undefined) rememberTest({ ...test, name, version });
}

/** The last test of a draft, with the draft as JSON. It is only in memory, because a draft may have secrets. */
let ofDraft: (Pick<LastTest, 'at' | 'sent'> & { readonly text: string }) | null = null;

export function rememberDraftTest(draft: unknown, test: Pick<LastTest, 'at' | 'sent'>): void {
  ofDraft = { ...test, text: JSON.stringify(draft) };
}

/** Call this after `draft` was saved as `version`. If exactly this draft was tested, its result stays on display. */
export function keepDraftTest(draft: unknown, name: string, version: number): void {
  const test = ofDraft;
  ofDraft = null;
  if (test?.text === JSON.stringify(draft))
    rememberTest({ name, version, at: test.at, sent: test.sent });
}
