/**
 * Reads the settings of a monitor that the fold needs. The log stores them as a JSON string that the fold cannot
 * refuse, so a malformed setting is treated as absent.
 */

import type { Monitor } from '../../commands/config/config.ts';

function settingOf({ settings }: Pick<Monitor, 'settings'>, key: string): unknown {
  try {
    return (JSON.parse(settings) as Readonly<Record<string, unknown>> | null)?.[key];
  } catch {
    return undefined;
  }
}

/** Returns a string setting, or the empty string if it is absent. */
export function textSetting(monitor: Pick<Monitor, 'settings'>, key: string): string {
  const value = settingOf(monitor, key);
  return typeof value === 'string' ? value : '';
}

/** Returns a setting that is a list of strings, or an empty list if it is absent. */
export function listSetting(monitor: Pick<Monitor, 'settings'>, key: string): readonly string[] {
  const value = settingOf(monitor, key);
  return Array.isArray(value) ? value.filter((each) => typeof each === 'string') : [];
}
