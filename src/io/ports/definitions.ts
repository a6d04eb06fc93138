/** The items of a configuration as they were written, and the changes of those that the API owns. */

import type { Actor } from '../../commands/actor.ts';
import type { Definition, DefinitionKind } from '../../commands/definitions.ts';
import type { DefinitionRefusal } from '../../projections/definitions/refusals.ts';
import type { State } from '../../projections/state.ts';
import type { Proposed } from './ingest.ts';

export interface WrittenDefinition {
  readonly name: string;
  /** Without secrets. It is text, because thousands of objects from a thread would hold the event loop. */
  readonly json: string;
  /** The `checkKey` that it has if it is a plain check; null if it cannot be one. */
  readonly plainKey: string | null;
}

/** In the order of the file. */
export type WrittenDefinitions = Readonly<Record<DefinitionKind, readonly WrittenDefinition[]>>;

export interface WantedChange {
  readonly kind: DefinitionKind;
  readonly name: string;
  /** The item as a JSON value, in which `<secret>` keeps what is stored; null deletes it. */
  readonly value: unknown;
  /** JSON to keep with it; none if absent. */
  readonly attachment?: string;
  /** The version that it must have; 0 if the name must be free. */
  readonly expected?: number;
  /** Whether it is left out if it equals what is stored. */
  readonly onlyIfChanged?: boolean;
}

export type DefinitionsChanged =
  | {
      readonly ok: true;
      /** The log index of the command; if none was needed, the version of the first item. */
      readonly version: number;
      /** What the command stored, with secrets; null for a deletion. */
      readonly definitions: readonly (Definition | null)[];
      /** The state that the changes were planned in, and one that has them. */
      readonly before: State;
      readonly state: State;
      readonly warnings: readonly string[];
    }
  | {
      readonly ok: false;
      readonly code:
        | DefinitionRefusal['code']
        /** The reader refuses it; the message names the key. */
        | 'invalid'
        /** The upgrade of the cluster is not finalized. */
        | 'too-early'
        | Extract<Proposed, { readonly ok: false }>['code'];
      readonly message: string;
    };

/** What a plan returns in place of changes; `change` passes it on. */
export interface Declined<Own> {
  readonly declined: Own;
}

export interface Definitions {
  /**
   * Validates the changes that `plan` wants in a state, and commits all or none. `plan` is called again if another change
   * came between, and before a refusal if this member may be behind.
   */
  change<Own = never>(
    plan: (state: State) => readonly WantedChange[] | Declined<Own>,
    actor: Actor,
  ): Promise<DefinitionsChanged | Declined<Own>>;
}
