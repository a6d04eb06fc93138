/**
 * The applied configurations of a recorded log, in order.
 *
 * Promise: only one is in memory at a time, for any number of reloads. If entries are missing, the
 * configuration comes from the next snapshot.
 */

import { actorText, type Actor } from '../../../commands/actor.ts';
import type { ApplyConfig } from '../../../commands/config.ts';
import type { Define } from '../../../commands/definitions.ts';
import { decodeBatch } from '../../../log/codec.ts';
import { fileCommandOf } from '../../../projections/definitions/lists.ts';
import type { State } from '../../../projections/state.ts';
import { PageHashes } from '../../snapshots/root.ts';
import { COMMANDS } from './fold.ts';
import { recordedState, type Recording } from './recording.ts';

export interface RecordedConfiguration {
  /** From 1, in the order of the log. */
  readonly number: number;
  readonly index: number;
  readonly at: number;
  /** Who applied it; empty where that was not recorded. */
  readonly by: string;
  readonly command: Omit<ApplyConfig, 'kind' | 'actor'>;
}

export interface ConfigurationsRead {
  /** What of the log could not be read: there may have been others. */
  readonly damages: string[];
}

export async function* configurationsOf(
  recording: Recording,
  read: ConfigurationsRead,
): AsyncGenerator<RecordedConfiguration, void, undefined> {
  for await (const item of configuringIn(recording, read)) {
    const configuration = item.kind === 'gap' ? item.lost : item.configuration;
    if (configuration !== null) yield configuration;
  }
}

/** A command that configures, or entries that are missing and may have done so. */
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
      /** That of the snapshot behind them. */
      readonly state: State | null;
      /** The last configuration that they applied, if that snapshot still has it. */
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
      read.damages.push(`${recording.logFolder}/${file} at byte ${offset}: ${what}`);
    }
    if (item.kind !== 'entry') continue;
    const { data, index, type } = item.entry;
    if (index > next) {
      const gap = { from: next, to: index - 1 };
      yield gapOf(gap, await stateBehind(recording, gap, read));
    }
    next = index + 1;
    if (type !== COMMANDS) continue;
    const { at, commands } = decodeBatch(data);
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
  const state = await stateBehind(recording, rest, read);
  if (state !== null) yield gapOf(rest, state);
}

async function stateBehind(
  recording: Recording,
  { from, to }: Gap,
  { damages }: ConfigurationsRead,
): Promise<State | null> {
  const { manifests } = recording;
  const behind = manifests.find(({ index }) => index >= to) ?? manifests.at(-1);
  if (behind === undefined || behind.index < from) return null;
  const state = await recordedState(recording, behind, new PageHashes());
  if (typeof state !== 'string') return state;
  damages.push(state);
  return null;
}

export function byOf(actor: Actor | null | undefined): string {
  return actor === null || actor === undefined ? '' : actorText(actor);
}
