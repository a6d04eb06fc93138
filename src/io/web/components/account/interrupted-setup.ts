/** Remembers where the guided setup has asked for the first admin, so that the admin's invitation leads back there. */

import { persistedSignal } from '../../core/settings.ts';

/** The link to the step, or '' if the setup waits for no admin. */
export const interruptedSetup = persistedSignal<string>('interrupted-setup', '');
