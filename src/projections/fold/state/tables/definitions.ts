/**
 * The table of the definitions that the API owns, keyed by `KIND/NAME`. Their parsed models are stored in the applied
 * configuration.
 */

import type { Definition, DefinitionKind } from '#commands/config/definitions.ts';
import { entries, type Table } from '../store/table.ts';
import { keyed, section } from './layout.ts';

export interface DefinitionRow extends Omit<Definition, 'model'> {
  readonly kind: DefinitionKind;
  readonly name: string;
  /** The log index of the definition's last change. */
  readonly version: number;
  readonly at: number;
  /** The objects that the definition refers to, such as `receivers/NAME`. See `definitions/references.ts`. */
  readonly uses: readonly string[];
}

export const DEFINITIONS = {
  ...keyed<DefinitionRow>(),
  counted: 'with rows',
  section: section(
    'DEFINITIONS',
    ({ definitions }: { readonly definitions: Table<DefinitionRow> }) => entries(definitions),
    [
      { title: 'KIND', cell: ([, { kind }]) => kind },
      { title: 'NAME', cell: ([, { name }]) => name },
      { title: 'VERSION', cell: ([, { version }]) => String(version) },
      { title: 'CHANGED', cell: ([, { at }], timeText) => timeText(at) },
    ],
  ),
} as const;
