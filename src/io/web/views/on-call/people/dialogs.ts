/** Loads the dialogs for an absence and for a leaver when they are opened, because most visits open neither. */

import { lazy } from '../../../components/lazy.tsx';

export const AwayDialog = lazy(async () => (await import('./away-dialog.tsx')).AwayDialog);
export const LeaveDialog = lazy(async () => (await import('./leave-dialog.tsx')).LeaveDialog);
