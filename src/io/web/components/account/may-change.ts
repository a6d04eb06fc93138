/** Guards the changes that need the scope `silence`, such as acknowledgements and overrides. */

import { missingScopeMessage } from '../../core/access.ts';
import { pastPoint } from '../../core/past.ts';
import { showMessage } from '../messages.tsx';

/**
 * Returns whether the user may make such a change, and shows the reason if not. Keyboard shortcuts need this
 * check; buttons have their own.
 */
export function mayChange(): boolean {
  const why =
    pastPoint === null ? missingScopeMessage('silence') : 'Nothing can be changed in the past.';
  if (why !== null) showMessage(why, { isProblem: true });
  return why === null;
}
