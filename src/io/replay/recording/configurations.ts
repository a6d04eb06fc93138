/**
 * The applied configurations of a recorded log, in order.
 *
 * Promise: only one is in memory at a time, for any number of reloads. If entries are missing, the
 * configuration comes from the next snapshot.
 */

import { actorText, type Actor } from '../../../commands/actor.ts';
import type { ApplyConfig } from '../../../commands/config.ts';
import { decodeBatch } from '../../../log/codec.ts';
import type { AppliedConfig } from '../../../projections/state.ts';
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
  let number = 0;
  let next = 1;
  for await (const item of recording.read({})) {
    if (item.kind === 'damage') {
      const { file, offset, what } = item.damage;
      read.damages.push(`${recording.logFolder}/${file} at byte ${offset}: ${what}`);
    }
    if (item.kind !== 'entry') continue;
    const { data, index, type } = item.entry;
    const lost =
      index > next ? await configIn(recording, { from: next, to: index - 1 }, read) : null;
    if (lost !== null) yield { number: ++number, by: '', ...lost };
    next = index + 1;
    if (type !== COMMANDS) continue;
    const { at, commands } = decodeBatch(data);
    for (const command of commands) {
      if (command.kind !== 'config') continue;
      yield { number: ++number, index, at, by: byOf(command.actor), command };
    }
  }
  const lost = await configIn(recording, { from: next, to: Infinity }, read);
  if (lost !== null) yield { number: ++number, by: '', ...lost };
}

/** The last configuration that was applied by entries that are not there, if a snapshot behind them still has it. */
async function configIn(
  recording: Recording,
  { from, to }: { readonly from: number; readonly to: number },
  { damages }: ConfigurationsRead,
): Promise<AppliedConfig | null> {
  const { manifests } = recording;
  const behind = manifests.find(({ index }) => index >= to) ?? manifests.at(-1);
  if (behind === undefined || behind.index < from) return null;
  const state = await recordedState(recording, behind, new PageHashes());
  if (typeof state === 'string') {
    damages.push(state);
    return null;
  }
  const { config } = state;
  return config !== null && config.index >= from && config.index <= to ? config : null;
}

function byOf(actor: Actor | null | undefined): string {
  return actor === null || actor === undefined ? '' : actorText(actor);
}
