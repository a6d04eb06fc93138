/**
 * Turns the changes that the user requests into a `Change` for the second fold (B).
 *
 * If a silence is left out, so are the later commands that edit or expire it. A configuration that applies from the
 * beginning does not act as a reload; a configuration that applies from a given time does.
 */

import { timeText } from '#base/lib/time/time-text.ts';
import type { Command } from '#commands/command.ts';
import type { ApplyConfig } from '#commands/config/config.ts';
import { matcherText, type Matcher } from '#commands/matchers.ts';
import { silenceStatus } from '#fold/alerting/muting/silences.ts';
import { fileCommandOf, isInFile } from '#state/config/lists.ts';
import type { State } from '#state/state.ts';
import { entries } from '#state/store/table.ts';
import type { Transition } from '#state/transitions.ts';
import { definitionIn, type Put } from '../recording/definitions.ts';
import type { Addition, Change, LogPosition } from './change.ts';
import { defineInB, defineOf, editedDefinitions, type DefinitionEdit } from './definitions.ts';
import { LaterPushes, type LongerFor } from './later-pushes.ts';

/** A change that the user requests. `kind` appears as the kind of `change` in the JSON document. */
export type RequestedChange =
  /**
   * Use this configuration in place of all recorded configurations, or only from the time `from` on (epoch
   * milliseconds). With `withEdits`, each recorded configuration stays, and gets only the edits that led to this one.
   */
  | {
      readonly kind: 'config';
      readonly command: ApplyConfig;
      readonly from: number | null;
      readonly withEdits?: (recorded: ApplyConfig) => ApplyConfig;
      readonly text: string;
    }
  /**
   * Apply an edit to every configuration and to every definition of the API. The edit may throw {@link ChangeRefused}.
   */
  | {
      readonly kind: 'edit';
      readonly edit: (command: ApplyConfig) => ApplyConfig;
      readonly editDefinition?: DefinitionEdit;
      readonly text: string;
    }
  /**
   * Create each of these definitions that does not exist when B begins. If B begins without a configuration, all are
   * created at the time `from`.
   */
  | {
      readonly kind: 'definitions';
      readonly puts: readonly Put[];
      readonly from: number;
      readonly text: string;
    }
  /** Leave out the configuration that was applied at `index`. `before` is the configuration that it replaced. */
  | { readonly kind: 'without config'; readonly index: number; readonly before: ApplyConfig | null }
  /** Let a pushed alert fire only after it has lasted for an extra time. */
  | LongerFor
  /** Leave out the silence whose id is, or begins with, `id`. */
  | { readonly kind: 'without silence'; readonly id: string }
  | {
      readonly kind: 'with silence';
      readonly matchers: readonly Matcher[];
      readonly from: number;
      readonly to: number;
    };

/** Thrown when a requested change cannot be applied. The message says what is wrong and how to fix it. */
export class ChangeRefused extends Error {
  override readonly name = 'ChangeRefused';
}

export function requestedChangeText(wanted: RequestedChange): string {
  switch (wanted.kind) {
    case 'config':
      return wanted.from === null
        ? `under ${wanted.text}`
        : `under ${wanted.text} from ${timeText(wanted.from)} on`;
    case 'edit':
    case 'definitions':
      return `with ${wanted.text}`;
    case 'without config':
      return `without the configuration of entry ${wanted.index}`;
    case 'longer for':
      return `with ${wanted.text}`;
    case 'without silence':
      return `without silence ${wanted.id}`;
    case 'with silence': {
      const matching = wanted.matchers.map(matcherText).join(', ');
      return `with a silence of ${matching} from ${timeText(wanted.from)} to ${timeText(wanted.to)}`;
    }
  }
}

/** Returns the change for a second fold that starts from the state in `begins`. */
export function changeOf(
  wanted: readonly RequestedChange[],
  begins: LogPosition & { readonly state: State },
): Change {
  const configurations = new Configurations(wanted);
  const silences = new Silences(wanted);
  const longerFor = wanted.find((each) => each.kind === 'longer for');
  const pushes = longerFor?.extraMs ? new LaterPushes(longerFor) : undefined;
  const additions = [
    ...configurations.atBeginning(begins),
    ...silences.atBeginning(begins),
    ...configurations.later(begins.at),
    ...silences.later(begins.at),
  ];
  const isConfigured = wanted.some(({ kind }) =>
    ['config', 'edit', 'definitions', 'without config'].includes(kind),
  );
  const edits = definitionEdits(wanted);
  return {
    ...(isConfigured && { verify: requireApplied }),
    additions: additions.sort((one, other) => one.at - other.at),
    delayed: pushes,
    instead: (command, position, sides) => {
      if (pushes !== undefined && (command.kind === 'alerts' || command.kind === 'refresh'))
        return pushes.instead(command, position.at, sides);
      if (command.kind === 'define' && isConfigured) return defineInB(command, sides, edits);
      if (command.kind === 'config') return configurations.instead(command, position);
      return silences.isLeftOut(command) ? null : command;
    },
  };
}

export function definitionEdits(wanted: readonly RequestedChange[]): readonly DefinitionEdit[] {
  return wanted.flatMap((each) => (each.kind === 'edit' ? (each.editDefinition ?? []) : []));
}

function requireApplied(b: readonly Transition[], a: readonly Transition[], at: number): void {
  for (const transition of b) {
    if (transition.kind !== 'ignored' || !['config', 'define'].includes(transition.command))
      continue;
    if (a.some((each) => each.kind === 'ignored' && each.why === transition.why)) continue;
    throw new ChangeRefused(
      `the change does not fit the definitions of the API at ${timeText(at)}: ${transition.why}`,
    );
  }
}

class Configurations {
  readonly #wanted: readonly RequestedChange[];
  /** Whether B has already applied the configuration that replaces all recorded configurations. */
  #hasFile = false;

  constructor(wanted: readonly RequestedChange[]) {
    this.#wanted = wanted;
  }

  /** Returns the entry that changes the configuration in force when B begins, if a change is needed. */
  atBeginning({ at, state }: LogPosition & { readonly state: State }): readonly Addition[] {
    const created = this.#wanted.filter((each) => each.kind === 'definitions');
    if (state.config === null) {
      return created
        .filter(({ puts }) => puts.length > 0)
        .map(({ from, puts }) => ({
          at: from,
          commands: [defineOf(puts)],
          keepsTicks: false,
          isSetup: true,
        }));
    }
    const { index } = state.config;
    const recorded = fileCommandOf(state.config);
    const own = this.instead(recorded, { at, index }) ?? this.#before(index) ?? recorded;
    const changes = [
      ...created.flatMap(({ puts }) =>
        puts.filter(
          (put) => definitionIn(state, put) === null && !isInFile(own.config, put.kind, put.name),
        ),
      ),
      ...editedDefinitions(state, own, definitionEdits(this.#wanted)),
    ];
    // Delete the definitions that are left out before applying the file, so that they cannot conflict with it.
    const [gone, kept] = [true, false].map((isGone) =>
      changes.filter(({ definition }) => (definition === null) === isGone),
    );
    const commands = [
      ...(gone?.length ? [defineOf(gone)] : []),
      ...(own === recorded ? [] : [own]),
      ...(kept?.length ? [defineOf(kept)] : []),
    ];
    return commands.length === 0 ? [] : [{ at, commands, keepsTicks: true, isSetup: true }];
  }

  /** Returns an entry for each requested configuration that applies from a given time. */
  later(beganAt: number): readonly Addition[] {
    return this.#wanted.flatMap((each): Addition[] => {
      if (each.kind !== 'config' || each.from === null) return [];
      const command = this.#applyEdits(each.command);
      return [
        { at: Math.max(each.from, beganAt), commands: [command], keepsTicks: each.from < beganAt },
      ];
    });
  }

  instead(command: ApplyConfig, { at, index }: LogPosition): ApplyConfig | null {
    for (const each of this.#wanted) {
      if (each.kind === 'without config' && each.index === index) return null;
      if (each.kind !== 'config') continue;
      if (each.from !== null) {
        if (each.from <= at) return null;
        continue;
      }
      if (each.withEdits !== undefined) return this.#applyEdits(each.withEdits(command));
      if (this.#hasFile) return null;
      this.#hasFile = true;
      return this.#applyEdits(each.command);
    }
    return this.#applyEdits(command);
  }

  #before(index: number): ApplyConfig | null {
    for (const each of this.#wanted) {
      if (each.kind === 'without config' && each.index === index && each.before !== null) {
        return this.#applyEdits(each.before);
      }
    }
    return null;
  }

  #applyEdits(command: ApplyConfig): ApplyConfig {
    return applyEdits(command, this.#wanted);
  }
}

/** Returns a configuration with all requested edits applied. Throws {@link ChangeRefused} if an edit is invalid. */
export function applyEdits(command: ApplyConfig, wanted: readonly RequestedChange[]): ApplyConfig {
  return wanted.reduce(
    (before, each) => (each.kind === 'edit' ? each.edit(before) : before),
    command,
  );
}

class Silences {
  /**
   * The id prefixes of the silences to leave out. `#replacements` has the full ids of the silences that replaced them.
   */
  readonly #leftOut: readonly string[];
  readonly #replacements = new Set<string>();
  readonly #wanted: readonly RequestedChange[];

  constructor(wanted: readonly RequestedChange[]) {
    this.#wanted = wanted;
    this.#leftOut = wanted.flatMap((each) => (each.kind === 'without silence' ? [each.id] : []));
  }

  /** Returns the entry that expires the silences to leave out that are already in force when B begins. */
  atBeginning({ at, state }: LogPosition & { readonly state: State }): readonly Addition[] {
    if (this.#leftOut.length === 0) return [];
    const ids: string[] = [];
    // oxlint-disable-next-line walks/interruptible -- runs once for each what-if, and does not block a node
    for (const [id, silence] of entries(state.silences)) {
      if (this.#isMeant(id) && silenceStatus(silence, at) !== 'expired') ids.push(id);
    }
    if (ids.length === 0) return [];
    const commands = ids.map((id): Command => ({ kind: 'expireSilence', id }));
    return [{ at, commands, keepsTicks: false, isSetup: true }];
  }

  later(beganAt: number): readonly Addition[] {
    return this.#wanted.flatMap((each, i): Addition[] => {
      if (each.kind !== 'with silence' || each.to <= beganAt) return [];
      const at = Math.max(each.from, beganAt);
      const silence: Command = {
        kind: 'silence',
        id: '',
        freshId: `what-if-${i + 1}`,
        matchers: each.matchers,
        startsAt: at,
        endsAt: each.to,
        createdBy: 'what-if',
        comment: '',
        annotations: [],
      };
      return [{ at, commands: [silence], keepsTicks: false }];
    });
  }

  isLeftOut(command: Command): boolean {
    if (this.#leftOut.length === 0) return false;
    if (command.kind === 'expireSilence') return this.#isMeant(command.id);
    if (command.kind !== 'silence') return false;
    if (!this.#isMeant(command.freshId) && (command.id === '' || !this.#isMeant(command.id)))
      return false;
    this.#replacements.add(command.freshId);
    return true;
  }

  #isMeant(id: string): boolean {
    return (
      this.#replacements.has(id) || this.#leftOut.some((beginning) => id.startsWith(beginning))
    );
  }
}
