/**
 * Declares the definitions of a configuration in the form in which they were written, and the port for changing
 * definitions that the API owns.
 */

import type { Config } from '#commands/config/config.ts';
import type { Definition, DefinitionKind } from '#commands/config/definitions.ts';
import type { DefinitionRefusal } from '#fold/admin/definitions/refusals.ts';
import type { State } from '#state/state.ts';
import type { FormMessage, Providers, Warning } from './forms.ts';
import type { Proposed } from './ingest.ts';
import type { Principal } from './principal.ts';

export interface WrittenDefinition {
  readonly name: string;
  /**
   * The definition as JSON, without secrets. It is a string because receiving thousands of objects from a thread would
   * block the event loop.
   */
  readonly json: string;
  /** The `checkKey` that the definition has if it is a plain check. Null if it cannot be a plain check. */
  readonly plainKey: string | null;
}

/** The definitions of each kind, in the order of the file. */
export type WrittenDefinitions = Readonly<Record<DefinitionKind, readonly WrittenDefinition[]>>;

export interface WantedChange {
  readonly kind: DefinitionKind;
  readonly name: string;
  /** The new definition as a JSON value, or null to delete it. A mask such as `<secret>` keeps a stored secret. */
  readonly value: unknown;
  /** Optional JSON to store with the definition. */
  readonly attachment?: string;
  /** The version that the stored definition must have. 0 means that the name must be unused. */
  readonly expected?: number;
  /** If true, the change is skipped when it equals the stored definition. */
  readonly onlyIfChanged?: boolean;
  /** If true, the change only updates a reference to a renamed definition. It is then allowed whichever team owns it. */
  readonly followsRename?: boolean;
  /** For the deletion of a person who leaves: the person who takes their overrides and open pages by hand. */
  readonly successor?: string;
  /** For the deletion of a person who leaves without a successor: the caller ends their overrides afterwards. */
  readonly endsOverrides?: boolean;
  /** For the deletion of the old name of a renamed person or team: the new name. */
  readonly renamedTo?: string;
}

export type DefinitionsChanged =
  | {
      readonly ok: true;
      /** The log index of the command. If nothing changed, the current version of the first definition. */
      readonly version: number;
      /** The definitions that the command stored, with their secrets. A deletion is null. */
      readonly definitions: readonly (Definition | null)[];
      /** `before` is the state in which the changes were planned, and `state` is a state that includes them. */
      readonly before: State;
      readonly state: State;
      /** The configuration with the changes. After a dry run, `state` is `before`, and only this has the changes. */
      readonly config: Config;
      readonly warnings: readonly Warning[];
      /** The `warnings` about what the change does to alerts, pages and tokens, without the warnings about a definition's content. */
      readonly consequences: readonly Warning[];
    }
  | {
      readonly ok: false;
      readonly code:
        | DefinitionRefusal['code']
        /** The definition is invalid. The message names the key. */
        | 'invalid'
        /** `mayAct` has refused the change. */
        | 'forbidden'
        /** The change needs an upgrade of the cluster that is not finalized yet. */
        | 'too-early'
        | Extract<Proposed, { readonly ok: false }>['code'];
      readonly message: string;
      /** The parts of `message`, if a form can show them at its fields. */
      readonly problems?: readonly FormMessage[];
    };

export type ValidatedDraft =
  | (Pick<Definition, 'model' | 'routes'> & {
      readonly ok: true;
      readonly warnings: readonly Warning[];
    })
  | Extract<DefinitionsChanged, { readonly ok: false }>;

/** Returned by a plan that decides to change nothing. `change` returns it to its caller. */
export interface Declined<Own> {
  readonly declined: Own;
}

type Planned<Own> = readonly WantedChange[] | Declined<Own>;

/** Decides which changes to make in a state. */
export type Plan<Own> = (state: State) => Planned<Own> | Promise<Planned<Own>>;

export interface Definitions {
  /**
   * Validates the changes that `plan` returns for the current state, and commits all or none of them. `plan` is called
   * again if a concurrent change was committed first. A dry run is refused for the same reasons, but commits nothing.
   */
  change<Own = never>(
    plan: Plan<Own>,
    principal: Principal,
    options?: { readonly isDryRun: boolean },
  ): Promise<DefinitionsChanged | Declined<Own>>;
  /** Reads a draft as `change` would, and returns its model. It commits nothing. */
  validate(draft: WantedChange): Promise<ValidatedDraft>;
  /** Returns the providers that the channels of a definition can use now. */
  providers(): Promise<Providers>;
}
