/** Says which of the dialogs that belong to no view is open. */

import { signal } from '@preact/signals';
import type { AlertAnswer } from '#service/api/alertmanager.ts';
import type { AlertSelection } from '#service/api/selection.ts';

/** The open dialog, or null. `keys` lists the keyboard shortcuts, and `more` is the menu of the bar on a phone. */
export const openDialog = signal<'account' | 'keys' | 'more' | 'past' | 'palette' | null>(null);

export interface Closing {
  /** The alerts that the user sees. */
  readonly alerts: readonly AlertAnswer[];
  /** The group or the incident that these alerts stand for, if there is one. */
  readonly scope?: AlertSelection | undefined;
}

/** The alerts that the user is about to close, from their rows or from the palette. Null while that dialog is not open. */
export const closing = signal<Closing | null>(null);
