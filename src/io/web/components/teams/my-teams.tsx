/** The switch "My teams", which all lists of alerts and definitions share. It hides what belongs only to other teams. */

import { access } from '../../core/access.ts';
import { persistedSignal } from '../../core/settings.ts';
import { Button } from '../button.tsx';

const setting = persistedSignal('my-teams', 'off', ['off', 'on'] as const);

export function myTeams(): readonly string[] {
  return access.value?.teams ?? [];
}

/** Whether the lists hide other teams. A user without a team has no switch, and sees everything. */
export function showsOnlyMyTeams(): boolean {
  return setting.value === 'on' && myTeams().length > 0;
}

export function showAllTeams(): void {
  setting.value = 'off';
}

export function MyTeamsSwitch() {
  if (myTeams().length === 0) return null;
  const isOn = showsOnlyMyTeams();
  return (
    <Button pressed={isOn} onClick={() => (setting.value = isOn ? 'off' : 'on')}>
      My teams
    </Button>
  );
}
