/** What all fields of a generated form share: the draft, its errors, and the names that a field may offer. */

import { createContext, type ComponentChildren } from 'preact';
import { useContext } from 'preact/hooks';
import type { DefinitionKind } from '#service/api/definitions.ts';
import type { FormField } from '#service/api/forms.ts';
import type { Owned } from '../../../components/teams/by-team.tsx';
import type { Editing } from '../editor/editing.ts';
import type { Definition } from '../words.ts';
import { isWithin, type Fault } from './faults.ts';
import { valueAt, withValue, type Path } from './values.ts';

export interface Draft {
  readonly editing: Editing;
  readonly faults: readonly Fault[];
  /** The notices to show below the top-level fields, by the key of the field. */
  readonly notices: Readonly<Record<string, ComponentChildren>>;
  /** The names of the definitions of each kind, with their teams. A kind is absent until its names are loaded. */
  readonly names: Readonly<Partial<Record<DefinitionKind, readonly Owned[]>>>;
  readonly isReadOnly: boolean;
}

export const DraftContext = createContext<Draft | null>(null);

export interface FieldProps {
  readonly field: FormField;
  readonly path: Path;
  /** The accessible name of an item of a list or map, which has no visible title. */
  readonly label?: string | undefined;
}

/** Returns the value and the errors at `path`, and a function that changes the value. Undefined removes the value. */
export function useField(path: Path) {
  const draft = useContext(DraftContext) as Draft;
  const within = draft.faults.filter((fault) => isWithin(fault.path, path));
  return {
    ...draft,
    value: valueAt(draft.editing.definition, path),
    /** The errors of this field, without the errors of the fields in it. */
    own: within.filter((fault) => fault.path.length === path.length).map(({ text }) => text),
    within,
    set: (value: unknown, below: Path = []): void =>
      draft.editing.change((before) => withValue(before, [...path, ...below], value) as Definition),
  };
}

/** Moves the focus to the first control in the element that `find` returns, once the next change is rendered. */
export function focusSoon(find: () => Element | null | undefined): void {
  const focused = document.activeElement;
  requestAnimationFrame(() => {
    // On a busy device, the user may already have chosen another field.
    if (document.activeElement !== focused && document.activeElement !== document.body) return;
    const part = find();
    const control = part?.querySelector<HTMLElement>('input, select, textarea');
    (control ?? part?.querySelector<HTMLElement>('button'))?.focus();
  });
}
