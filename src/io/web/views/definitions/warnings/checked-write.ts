/** Saves one definition outside the editor, and asks first if the change causes warnings. */

import { resource } from '../../../core/api.ts';
import { read, RequestError } from '../../../core/request.ts';
import { dryRun, writeItem } from '../editor/requests.ts';
import { confirmWarnings, showLateWarnings } from './warnings.tsx';

/** Matches the warning that the guided setup shows beside the turns. It needs no question, because new colleagues always cause it. */
const UNOPENED_INVITATION = /never opened their invitation/;

/** Works like `writeItem`, but rejects if the user declines to save. */
export const writeChecked: typeof writeItem = async (kind, name, definition, over) => {
  const { existing, warnings: all } = await dryRun(kind, name, { definition }, over);
  const warnings = all.filter((text) => !UNOPENED_INVITATION.test(text));
  const form =
    warnings.length === 0
      ? undefined
      : await read(resource('/forms/{kind}', { kind })).catch(() => undefined);
  if (!(await confirmWarnings({ form, warnings }))) throw new RequestError(400, 'Not saved.');
  const saved = await writeItem(kind, name, definition, over);
  await showLateWarnings('Saved, with a warning', { form, warnings: saved.warnings ?? [] }, [
    ...all,
    ...existing,
  ]);
  return saved;
};
