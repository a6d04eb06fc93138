/** Saves one definition outside the editor, and asks first if the change causes warnings. */

import { resource } from '../../../core/api.ts';
import { read, RequestError } from '../../../core/request.ts';
import { dryRun, writeItem } from '../editor/requests.ts';
import { confirmWarnings, showLateWarnings } from './warnings.tsx';
import { existingIn, warningsIn, withoutCodes } from './words.ts';

/** Works like `writeItem`, but rejects if the user declines to save. */
export const writeChecked: typeof writeItem = async (kind, name, definition, over) => {
  const found = await dryRun(kind, name, { definition }, over);
  // The guided setup shows this warning beside the turns. It needs no question, because new colleagues always cause it.
  const warnings = withoutCodes(warningsIn(found), ['unopened-invitation']);
  const form =
    warnings.length === 0
      ? undefined
      : await read(resource('/forms/{kind}', { kind })).catch(() => undefined);
  if (!(await confirmWarnings({ form, warnings }))) throw new RequestError(400, 'Not saved.');
  const saved = await writeItem(kind, name, definition, over);
  const seen = [...warningsIn(found), ...existingIn(found)];
  await showLateWarnings('Saved, with a warning', { form, warnings: warningsIn(saved) }, seen);
  return saved;
};
