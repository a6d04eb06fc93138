/** Bugs of refreshes that are answered from memory. Each loses a page, or brings a resolved alert back. */

import type { Mutant } from './mutants.ts';

const ENDS = 'proposals/remembered-ends';

function mutant(name: string, file: string, was: string, becomes: string): Mutant {
  const edit = { file: `src/io/daemon/node/${file}.ts`, was, becomes };
  return { name, attack: 'refreshes', edits: [edit] };
}

export const REFRESH_MUTANTS: readonly Mutant[] = [
  mutant(
    'a refresh is remembered without a margin',
    ENDS,
    'extensionMs + MARGIN_MS',
    'extensionMs',
  ),
  mutant('a first repeat is remembered', ENDS, 'this.#repeated.delete(each.labels);', ''),
  mutant('the push of a watchdog is remembered', ENDS, 'isWatchdog(labels) || ', ''),
  mutant(
    'a member without a leader remembers',
    ENDS,
    'REMEMBERED_MAX || !isReady()',
    'REMEMBERED_MAX',
  ),
  mutant('a refresh overtakes an open push', ENDS, 'if (isChanging()) return false;', ''),
  mutant(
    'a remembered end revives a resolved alert',
    ENDS,
    'if (isLastPush && row !==',
    'if (row !==',
  ),
  mutant(
    'a remembered new firing is dropped',
    ENDS,
    'if (isLastPush && row !==',
    'if (isLastPush && heardAt < 0 && row !==',
  ),
  mutant(
    'a remembered end undoes an early recovery',
    ENDS,
    'if (!isLastPush && row.endsAt < end.row.endsAt) continue;',
    '',
  ),
  mutant('a remembered end is judged by a stale state', ENDS, 'await this.#catchUp();', 'true;'),
  mutant(
    'a remembered end undoes the extension of a gap',
    ENDS,
    'endsAt > expiryOf(state, row)',
    'endsAt > row.endsAt',
  ),
  mutant('a stop drops the remembered ends', 'node', 'this.#parts.rememberedEnds.stop();', ''),
  mutant(
    'the copy lacks the remembered ends',
    'alone/copy',
    'of rememberedRefreshes())',
    'of [...rememberedRefreshes()].slice(1))',
  ),
];
