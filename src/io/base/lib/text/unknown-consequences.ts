/** The warning of a dry run that could not find out what a change does. The server and the forms use the same words. */

import type { FormMessage } from '../../ports/forms.ts';
import { worded } from './form-messages.ts';

export function unknownConsequencesWarning(reason: string): FormMessage {
  const message = `Tocsin has not worked out what this change does to alerts, pages, accounts and tokens, because ${reason}`;
  return worded(message, 'read the warnings that come after you save');
}

/** The warning of a dry run that is beyond the server's limits. */
export const TOO_LARGE_FOR_DRY_RUN = unknownConsequencesWarning(
  'there are too many alerts or series for a dry run',
);
