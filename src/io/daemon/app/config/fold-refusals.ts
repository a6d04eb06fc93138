/** Adds the parts for a form to the fold's reason for refusing a definition. The fold itself knows no forms. */

import { worded, type InForm } from '#base/lib/text/form-messages.ts';
import type { DefinitionsChanged, WantedChange } from '#base/ports/definitions.ts';
import { singular } from '#commands/config/definitions.ts';
import { kindOfNamesake, titleOf } from '#fold/admin/definitions/references.ts';
import type { DefinitionRefusal } from '#fold/admin/definitions/refusals.ts';
import { fileConfigOf } from '#state/config/lists.ts';
import { configOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';

export function refusedByFold(
  refusal: DefinitionRefusal,
  [first]: readonly WantedChange[],
  state: State,
): Extract<DefinitionsChanged, { readonly ok: false }> {
  const inForm = first?.value ? inFormOf(refusal, first, state) : null;
  const problems = inForm && [{ ...worded(refusal.message), ...inForm }];
  return { ok: false, ...refusal, ...(problems && { problems }) };
}

function inFormOf(
  { code, key, message }: DefinitionRefusal,
  { kind, name }: WantedChange,
  state: State,
): InForm | null {
  if (key === 'key')
    return { path: key, message: `another ${singular(kind)} has this key. Choose another key` };
  if (key !== undefined) return { path: key, message: message.replace(`${key}: `, '') };
  if (code === 'invalid' && kind === 'people')
    return { code: 'needs-channel', message: message.replace(titleOf(kind, name), 'a person') };
  if (code !== 'file') return null;
  const owned =
    kindOfNamesake(fileConfigOf(configOf(state).command.config), { kind, name }) ?? kind;
  return {
    message: `${titleOf(owned, name)} is owned by the configuration file`,
    hint: 'choose another name',
  };
}
