/**
 * Which commands, and which parts of them, every member can read: a leader appends only these while
 * members may run the previous build.
 */

import type { Command } from '../commands/command.ts';
import {
  appliesRouteLabels,
  appliesTemplates,
  defersAlerts,
  keepsImportedTimes,
  limitsState,
  readsImported,
  readsReceipts,
  recordsActors,
  recordsLosses,
} from './reducers.ts';
import type { State } from './state.ts';

type Folding = Pick<State, 'reducers'>;

/** Commands and fields that builds before a reducer version cannot read. */
interface Novelty {
  /** Whether every member can read it. */
  readonly isRead: (state: Folding) => boolean;
  /** Fields of commands that carry it, or a kind of command. */
  readonly fields: readonly string[];
  readonly kind?: Command['kind'];
}

const NOVELTIES: readonly Novelty[] = [
  { isRead: recordsActors, fields: ['actor'], kind: 'admin' },
  { isRead: readsReceipts, fields: ['retryAfterMs', 'receipt'] },
  { isRead: appliesTemplates, fields: ['templates'] },
  { isRead: readsImported, fields: [], kind: 'imported' },
  { isRead: limitsState, fields: ['limits', 'generation'], kind: 'forgetSeries' },
  { isRead: recordsLosses, fields: [], kind: 'lost' },
  { isRead: defersAlerts, fields: [], kind: 'room' },
  { isRead: appliesRouteLabels, fields: ['routeLabels'] },
  { isRead: keepsImportedTimes, fields: ['updatedAt'] },
];

/** The commands without what a member may not be able to read. */
export function readableCommands(state: Folding, commands: readonly Command[]): readonly Command[] {
  return NOVELTIES.reduce<readonly Command[]>((readable, novelty) => {
    const { fields, isRead, kind } = novelty;
    const isIn = (command: Command): boolean =>
      command.kind === kind || fields.some((field) => field in command);
    if (isRead(state) || !readable.some(isIn)) return readable;
    return readable.flatMap((command) => (command.kind === kind ? [] : [without(command, fields)]));
  }, commands);
}

/** A command without some of its fields; all others are as they were. */
export function without<T extends object>(command: T, fields: readonly string[]): T {
  const kept = Object.entries(command).filter(([field]) => !fields.includes(field));
  return Object.fromEntries(kept) as T;
}
