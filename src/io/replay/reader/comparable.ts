/**
 * Compares configurations although the journal masks their settings. Two masks can be compared only if both have the
 * cluster's key. Otherwise the originals are compared, as long as the log has them.
 */

import { hash } from 'node:crypto';
import { redactSecrets } from '#config/redact.ts';
import { decodeBatch } from '#log/codec.ts';
import { fileCommandOf } from '#state/config/lists.ts';
import { INITIAL_STATE } from '#state/initial.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { Masks } from '../journal/masks.ts';
import type { RecordedConfiguration } from '../recording/configurations.ts';
import { COMMANDS } from '../recording/fold.ts';
import type { Recording } from '../recording/recording.ts';
import { contentOf } from '../timeline/configuration-changes.ts';
import type { Revision } from './definition-history.ts';
import { originalOf } from './revisions.ts';

/** The most earlier configurations of the same shape with which a configuration is compared through the log. */
const LOOK_ALIKES_MAX = 16;

export interface Pair {
  readonly revisions: readonly [Revision, Revision];
  /** Whether the files have the same text; null if their secrets and the settings of channels cannot be compared. */
  readonly isSameText: boolean | null;
}

/** Returns two revisions in the same form, so that only real differences remain. */
export async function comparable(recording: Recording, a: Revision, b: Revision): Promise<Pair> {
  const tagOfA = a.file.sourceTag;
  const tagOfB = b.file.sourceTag;
  if (tagOfA && tagOfB) return { revisions: [a, b], isSameText: tagOfA === tagOfB };
  const one = await originalOf(recording, a);
  const other = one && (await originalOf(recording, b));
  return one && other
    ? { revisions: [one, other], isSameText: one.file.command.source === other.file.command.source }
    : { revisions: [withPlainMasks(a), withPlainMasks(b)], isSameText: null };
}

function withPlainMasks(revision: Revision): Revision {
  const { file, state } = revision;
  const { config } = runToCompletion(
    new Masks().of({ ...INITIAL_STATE, config: state?.config ?? file }),
  );
  const command = fileCommandOf(config ?? file);
  return { ...revision, file: { ...file, command }, state: state && { ...state, config } };
}

interface Seen extends Pick<RecordedConfiguration, 'index' | 'number' | 'sourceTag'> {
  /** The hash of the content with its secrets, once it has been looked up; null if the log no longer has it. */
  original?: string | null;
}

/** Recognizes a configuration that was applied before: a rollback, or a reload that changed nothing. */
export class Repetitions {
  readonly #recording: Recording;
  /** The number of the first configuration with each content, by the hash of that content. */
  readonly #firsts = new Map<string, number>();
  /** The masked configurations that are no repetitions, by the hash of their redacted text. */
  readonly #lookAlikes = new Map<string, readonly Seen[]>();
  #previous = { content: '', first: 0 };

  constructor(recording: Recording) {
    this.#recording = recording;
  }

  /** Returns the number of the first configuration with the same content, or null if none is known. Call it in order. */
  async firstOf(file: RecordedConfiguration): Promise<number | null> {
    const { changes, command, isMasked, number, sourceTag } = file;
    const content = hash('sha256', `${sourceTag ?? ''} ${contentOf(command)}`);
    const isUnchanged = changes?.length === 0 && content === this.#previous.content;
    const first = isUnchanged
      ? this.#previous.first
      : (this.#firsts.get(content) ?? (await this.#firstInLog(file)) ?? number);
    if (isMasked !== true || sourceTag !== undefined) this.#firsts.set(content, first);
    this.#previous = { content, first };
    return first === number ? null : first;
  }

  async #firstInLog({
    command,
    index,
    isMasked,
    number,
    sourceTag,
  }: RecordedConfiguration): Promise<number | undefined> {
    if (isMasked !== true && this.#lookAlikes.size === 0) return undefined;
    const text = hash('sha256', isMasked ? command.source : redactSecrets(command.source));
    const own = { index, number, sourceTag };
    const earlier = this.#lookAlikes.get(text) ?? [];
    for (const each of earlier) {
      if (each.sourceTag !== undefined && sourceTag !== undefined) continue;
      const original = await this.#originalOf(each);
      if (original !== null && original === (await this.#originalOf(own))) return each.number;
    }
    this.#lookAlikes.set(text, [...earlier, own].slice(-LOOK_ALIKES_MAX));
    return undefined;
  }

  async #originalOf(seen: Seen): Promise<string | null> {
    const { index } = seen;
    if (seen.original !== undefined) return seen.original;
    seen.original = null;
    if (index < (this.#recording.segments[0] ?? 1)) return null;
    for await (const item of this.#recording.read({ from: index, to: index })) {
      if (item.kind !== 'entry' || item.entry.type !== COMMANDS) continue;
      for (const command of decodeBatch(item.entry.data).commands)
        if (command.kind === 'config') seen.original = hash('sha256', contentOf(command));
    }
    return seen.original;
  }
}
