/**
 * The form of an action that serves one operation of the API. Such an action gets the input of the request, and returns
 * the change together with its answer. `serveChange` in `daemon/http` commits the change, unless the body has
 * `dryRun: true`.
 */

import type { z } from 'zod';
import type { DefinitionsChanged, WantedChange } from '#base/ports/definitions.ts';
import type { Principal } from '#base/ports/principal.ts';
import type { Command } from '#commands/command.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { AddressOf, AnswerOf } from '../api/operation-types.ts';
import type { Refusal } from './action.ts';

/**
 * The parameters and the body of a request. The body may be invalid, and the action then refuses the request. So the
 * action words that refusal, and decides which other refusals come first.
 */
export type ActionInput<Op> = Omit<AddressOf<Op>, 'query'> & {
  readonly body: Op extends { body: { 'application/json': infer Schema } }
    ? z.ZodSafeParseResult<z.output<Schema>>
    : undefined;
};

/** All that an action knows apart from its input. */
export interface Situation {
  readonly state: State;
  readonly principal: Principal;
  /** The present log time. */
  readonly now: number;
  /** The present time on the cluster's wall clock. The times that clients send are on this clock. */
  readonly wallTime: number;
  readonly newId: () => string;
}

export type PlannedChange<Op> =
  | CommandsChange<AnswerOf<Op>>
  | DefinitionsChange<AnswerOf<Op>>
  | Refusal;

/** Commands that are committed in one log entry. */
export interface CommandsChange<Answer> {
  readonly ok: true;
  readonly commands: readonly Command[];
  readonly answer: Answer;
  /**
   * The fold can drop a command, for example if a concurrent request has reached a limit first. This function gets the
   * state after the commit, and returns the refusal in that case.
   */
  readonly refusalIfDropped?: (after: State) => Dropped | null;
}

export interface Dropped extends Refusal {
  /** The commands that take back the part of the change that the fold has stored. */
  readonly undo?: readonly Command[];
}

/** A change of definitions. The port `Definitions` asks `mayAct`, validates the definitions, and commits them. */
export interface DefinitionsChange<Answer> {
  readonly ok: true;
  /** Is called again if a concurrent change of definitions was committed first. */
  readonly definitions: (situation: Situation) => Interruptible<readonly WantedChange[] | Refusal>;
  readonly finish: (
    changed: ChangedDefinitions,
    situation: Situation,
  ) => Interruptible<Finished<Answer>>;
}

export type ChangedDefinitions = Extract<DefinitionsChanged, { readonly ok: true }> & {
  readonly wanted: readonly WantedChange[];
};

export interface Finished<Answer> {
  /** The commands that are committed after the definitions. */
  readonly commands: readonly Command[];
  readonly answer: Answer;
  /** The answer if the definitions are committed, but `commands` are not. */
  readonly partialAnswer: Answer;
}
