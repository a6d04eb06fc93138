/** The settings of a monitor that the fold reads. The log holds them as a text that the fold cannot refuse, so a malformed setting is absent. */

import type { Monitor } from '../../commands/config.ts';

function settingOf({ settings }: Pick<Monitor, 'settings'>, key: string): unknown {
  try {
    return (JSON.parse(settings) as Readonly<Record<string, unknown>> | null)?.[key];
  } catch {
    return undefined;
  }
}

/** Empty if it is absent. */
export function textSetting(monitor: Pick<Monitor, 'settings'>, key: string): string {
  const value = settingOf(monitor, key);
  return typeof value === 'string' ? value : '';
}

/** Empty if it is absent. */
export function listSetting(monitor: Pick<Monitor, 'settings'>, key: string): readonly string[] {
  const value = settingOf(monitor, key);
  return Array.isArray(value) ? value.filter((each) => typeof each === 'string') : [];
}
