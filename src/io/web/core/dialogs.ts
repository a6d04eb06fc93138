/** Says which of the dialogs that belong to no view is open. */

import { signal } from '@preact/signals';
import type { AlertAnswer } from '../../service/api/alertmanager.ts';

/** The list of keyboard shortcuts, the choice of a time in the past, or the palette. Null while none is open. */
export const openDialog = signal<'keys' | 'past' | 'palette' | null>(null);

/** The alerts that the user is about to close, from their rows or from the palette. Null while that dialog is not open. */
export const closing = signal<readonly AlertAnswer[] | null>(null);
