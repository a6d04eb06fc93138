/** Tells the user why a request has failed. */

import { messageOf } from '../core/data.ts';
import { showMessage } from './messages.tsx';

export function showError(error: unknown): void {
  showMessage(messageOf(error), { isProblem: true });
}
