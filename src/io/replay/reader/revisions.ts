/**
 * Lists the reloads and the API's changes of definitions in the whole history. It reads the journal, and scans the log only
 * where the journal has a hole.
 */

import { fileCommandOf } from '#state/config/lists.ts';
import { damageOf, loadChunks, type JournalFile } from '../journal/files.ts';
import type { MaskedCommand } from '../journal/masks.ts';
import { EMPTY_STATE, recordsIn, withChanges, type JournalState } from '../journal/records.ts';
import type { Section } from '../journal/sections.ts';
import type { Stretch } from '../journal/stretches.ts';
import {
  byOf,
  type ConfigurationsRead,
  type RecordedConfiguration,
} from '../recording/configurations.ts';
import { limitedTo, type Recording } from '../recording/recording.ts';
import { changesBetween } from '../timeline/configuration-changes.ts';
import { revisionsInLog, type Revision } from './definition-history.ts';
import { journalOf, replacing, stretchesIn } from './plan.ts';

export interface RevisionsRead extends ConfigurationsRead {
  /** Receives a sentence for each run of entries that neither the journal nor the log has. */
  readonly unknown?: string[];
}

const CHANGES: readonly Section[] = [
  'rows.config',
  'rows.definitions',
  'events.config',
  'events.definition',
];
const BASE: readonly Section[] = ['base.config', 'base.definitions'];

/** Yields the revisions in order. The configurations are numbered from the oldest known configuration on. */
export async function* revisionsOf(
  recording: Recording,
  read: RevisionsRead,
): AsyncGenerator<Revision, void, undefined> {
  let file: RecordedConfiguration | null = null;
  let number = 0;
  let lastIndex = 0;
  for await (const revisions of byStretch(recording, read)) {
    // A stretch begins with what was in force before it, which an earlier stretch may have listed.
    const listedUpTo = lastIndex;
    let listed: RecordedConfiguration | null = null;
    for await (const revision of revisions) {
      const { file: own, index, isReload } = revision;
      if (index <= listedUpTo) {
        listed = own;
        continue;
      }
      if (isReload) {
        const changes: readonly string[] | null =
          own.changes ?? (listed && changesBetween(listed.command, own.command));
        [file, listed] = [{ ...own, number: ++number, ...(changes && { changes }) }, null];
      }
      lastIndex = index;
      yield { ...revision, file: { ...own, ...(isReload ? file : { number }) } };
    }
  }
}

async function* byStretch(
  recording: Recording,
  read: RevisionsRead,
): AsyncGenerator<Iterable<Revision> | AsyncIterable<Revision>> {
  const journal = await journalOf(recording);
  const stretches = [...stretchesIn(journal, { from: null, to: null })];
  const damaged = [...journal.damaged];
  const logFrom = recording.segments[0] ?? 1;
  const fold = new RevisionFold();
  let { files } = journal;
  for (let stretch = stretches.shift(); stretch !== undefined; stretch = stretches.shift()) {
    const { file, from, to } = stretch;
    await recording.checkpoint?.();
    if (file !== null) {
      try {
        yield await fold.load(stretch, file);
      } catch (error) {
        damaged.push(...[damageOf(file.path, error) ?? []].flat());
        files = files.filter((each) => each !== file);
        stretches.unshift(...replacing(stretch, files));
      }
      continue;
    }
    const lostTo = Math.min(to, logFrom - 1);
    if (from <= lostTo && recording.exportedFrom === null) {
      read.unknown?.push(
        from === 1
          ? `the ${lostTo + 1 < logFrom ? 'journal' : 'log'} begins at entry ${lostTo + 1}; earlier configurations are not known`
          : `entries ${from} to ${lostTo} are missing; the configurations in them are not known`,
      );
      for (const each of damaged)
        if (each.from <= lostTo && each.to >= from) read.damages.push(each.problem);
    }
    if (to >= logFrom) yield revisionsInLog(partOfLog(recording, stretch), read);
  }
}

/** Returns the log from the last snapshot before the entry `from`, up to the entry `to`. */
function partOfLog(recording: Recording, { from, to }: Pick<Stretch, 'from' | 'to'>): Recording {
  const cut = to === Infinity ? recording : limitedTo(recording, to);
  const start = recording.manifests.findLast(({ index }) => index < from);
  if (start === undefined || start.index + 1 < (recording.segments[0] ?? 1)) return cut;
  return { ...cut, read: (range) => cut.read({ ...range, from: start.index + 1 }) };
}

/** Returns a revision with its secrets, or null if only the journal still has it. */
export async function originalOf(
  recording: Recording,
  revision: Revision,
): Promise<Revision | null> {
  const { file, index } = revision;
  if (file.isMasked !== true) return revision;
  // The log's first snapshot still has the last revision before the log.
  const logFrom = recording.segments[0] ?? 1;
  const first = recording.manifests.find((each) => each.index >= logFrom - 1);
  const to = logFrom === 1 ? index : Math.max(index, (first?.index ?? 0) + 1);
  const part = partOfLog(recording, { from: index, to });
  // The log has a revision for each command. The journal has the state after the entry, and so after its last command.
  let last: Revision | null = null;
  for await (const each of revisionsInLog(part, { damages: [] }))
    if (each.index === index && each.state !== null) last = each;
  return last && { ...revision, state: last.state, file: { ...last.file, number: file.number } };
}

/** Applies the changes of the configuration and of the definitions in one file after the other. */
class RevisionFold {
  #state = EMPTY_STATE;
  #index = -1;

  async load({ to }: Stretch, file: JournalFile): Promise<Iterable<Revision>> {
    const isContinued = this.#index === file.base.index;
    const wanted = isContinued ? CHANGES : [...CHANGES, ...BASE];
    const chunks = await loadChunks(file, (section) => wanted.includes(section));
    if (!isContinued) this.#state = EMPTY_STATE;
    this.#index = to;
    return this.#revisions(recordsIn(chunks), file.base.index, to);
  }

  *#revisions(
    records: ReturnType<typeof recordsIn>,
    baseIndex: number,
    to: number,
  ): Generator<Revision> {
    for (const record of records) {
      const { at, index } = record;
      if (index > to) return;
      const state = (this.#state = withChanges(this.#state, record));
      if (state.config === null) continue;
      const command = fileCommandOf(state.config);
      const { sourceTag }: MaskedCommand = state.config.command;
      const file = {
        ...state.config,
        command,
        sourceTag,
        number: 0,
        by: '',
        isMasked: true,
      } as const;
      if (index === baseIndex) yield* inForce(file, state);
      const reload = record.events.findLast((event) => event.what === 'config');
      const events = record.events.filter((event) => event.what === 'definition');
      const cause = reload ?? events[0];
      if (cause === undefined) continue;
      const by = byOf(cause.actor);
      const isReload = reload !== undefined;
      const own = {
        ...file,
        ...(reload && { by }),
        ...(reload?.changes && { changes: reload.changes }),
      };
      yield { file: own, isReload, index, at, by, events, state };
    }
  }
}

/** Yields the last reload and the last change of a definition before a file of the journal. */
function* inForce(file: RecordedConfiguration, state: JournalState): Generator<Revision> {
  const { at, index } = state.config?.command.config.defined ?? file;
  const hasChanged = index > file.index;
  const common = { file, by: '', events: [] };
  yield {
    ...common,
    isReload: true,
    index: file.index,
    at: file.at,
    state: hasChanged ? null : state,
  };
  if (hasChanged) yield { ...common, isReload: false, index, at, state };
}
