/**
 * Lists the configurations that were applied in a recorded log, in order.
 *
 * Only one configuration is in memory at a time, however many reloads there were. If entries are missing, the
 * configuration is taken from the next snapshot.
 */

import { actorText, type Actor } from '#commands/actor.ts';
import type { ApplyConfig } from '#commands/config/config.ts';
import type { Define } from '#commands/config/definitions.ts';
import { decodeBatch } from '#log/codec.ts';
import { fileCommandOf } from '#state/config/lists.ts';
import type { State } from '#state/state.ts';
import { PageHashes } from '#storage/snapshots/root.ts';
import { COMMANDS } from './fold.ts';
import { recordedState, type Recording } from './recording.ts';

export interface RecordedConfiguration {
  /** The position of this configuration in the log, counted from 1. */
  readonly number: number;
  readonly index: number;
  readonly at: number;
  /** Who applied the configuration; empty if that was not recorded. */
  readonly by: string;
  readonly command: Omit<ApplyConfig, 'kind' | 'actor'>;
  /** Sentences about what the reload has changed, if they were recorded. */
  readonly changes?: readonly string[];
  /** Present if the journal has supplied `command`, whose secrets and settings are then masked. */
  readonly isMasked?: true;
  /** The keyed hash of the file's text, if the masks have a key. */
  readonly sourceTag?: string | undefined;
}

export interface ConfigurationsRead {
  /** Describes each part of the log that could not be read. Such a part may have held further configurations. */
  readonly damages: string[];
}

/** A command that changes the configuration, or a run of missing entries that may have changed it. */
export type Configuring =
  | {
      readonly kind: 'command';
      readonly index: number;
      readonly at: number;
      readonly command: ApplyConfig | Define;
      readonly configuration: RecordedConfiguration | null;
    }
  | (Gap & {
      readonly kind: 'gap';
      /** The state in the snapshot after the missing entries, or null if there is none. */
      readonly state: State | null;
      /** The last configuration that the missing entries applied, if that snapshot still has it. */
      readonly lost: RecordedConfiguration | null;
    });

interface Gap {
  readonly from: number;
  readonly to: number;
}

export async function* configuringIn(
  recording: Recording,
  read: ConfigurationsRead,
): AsyncGenerator<Configuring, void, undefined> {
  let number = 0;
  let next = 1;
  const gapOf = (gap: Gap, state: State | null): Configuring => {
    const config = state?.config ?? null;
    const isLost = config !== null && config.index >= gap.from && config.index <= gap.to;
    const lost = isLost
      ? { number: ++number, by: '', ...config, command: fileCommandOf(config) }
      : null;
    return { kind: 'gap', ...gap, state, lost };
  };
  for await (const item of recording.read({})) {
    if (item.kind === 'damage') {
      const { file, offset, what } = item.damage;
      const damage = `${recording.logFolder}/${file} at byte ${offset}: ${what}`;
      if (!read.damages.includes(damage)) read.damages.push(damage);
    }
    // An entry that has lost only readings still has its other commands.
    const entry = item.kind === 'entry' ? item.entry : item.kind === 'damage' && item.remains;
    if (!entry || entry.index < next) continue;
    const { index } = entry;
    if (index > next) {
      const gap = { from: next, to: index - 1 };
      yield gapOf(gap, await stateAfterGap(recording, gap, read));
    }
    next = index + 1;
    if ('type' in entry && entry.type !== COMMANDS) continue;
    const { at, commands } = 'data' in entry ? decodeBatch(entry.data) : entry;
    for (const command of commands) {
      if (command.kind !== 'config' && command.kind !== 'define') continue;
      const configuration =
        command.kind === 'config'
          ? { number: ++number, index, at, by: byOf(command.actor), command }
          : null;
      yield { kind: 'command', index, at, command, configuration };
    }
  }
  const rest = { from: next, to: Infinity };
  const state = await stateAfterGap(recording, rest, read);
  if (state !== null) yield gapOf(rest, state);
}

async function stateAfterGap(
  recording: Recording,
  { from, to }: Gap,
  { damages }: ConfigurationsRead,
): Promise<State | null> {
  const { manifests } = recording;
  const following = manifests.find(({ index }) => index >= to) ?? manifests.at(-1);
  if (following === undefined || following.index < from) return null;
  const state = await recordedState(recording, following, new PageHashes(), [
    'config',
    'definitions',
    'facts',
  ]);
  if (typeof state !== 'string') return state;
  damages.push(state);
  return null;
}

export function byOf(actor: Actor | null | undefined): string {
  return actor === null || actor === undefined ? '' : actorText(actor);
}
