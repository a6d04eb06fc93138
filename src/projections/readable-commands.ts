/**
 * Which commands, and which parts of them, every member can read: a leader appends only these while
 * members may run the previous build.
 */

import type { Command } from '../commands/command.ts';
import { RULES, type RuleDefinition } from './rules.ts';
import type { State } from './state.ts';

const DEFINITIONS: readonly RuleDefinition[] = Object.values(RULES);

/** The commands without what a member may not be able to read. */
export function readableCommands(
  { reducers }: Pick<State, 'reducers'>,
  commands: readonly Command[],
): readonly Command[] {
  return DEFINITIONS.reduce((readable, { fields = [], kind, since }) => {
    const isIn = (command: Command): boolean =>
      command.kind === kind || fields.some((field) => field in command);
    if (reducers.version >= since || !readable.some(isIn)) return readable;
    return readable.flatMap((command) => (command.kind === kind ? [] : [without(command, fields)]));
  }, commands);
}

/** A command without some of its fields; all others are as they were. */
export function without<T extends object>(command: T, fields: readonly string[]): T {
  const kept = Object.entries(command).filter(([field]) => !fields.includes(field));
  return Object.fromEntries(kept) as T;
}
