/**
 * Reads the settings of a monitor or an integration. The log stores them as a JSON string that the fold cannot refuse,
 * so a malformed setting is treated as absent.
 */

interface HasSettings {
  readonly settings: string;
}

/** Returns the settings by key. The result is empty if they are not a JSON object. */
export function settingsOf({ settings }: HasSettings): Readonly<Record<string, unknown>> {
  try {
    const parsed: unknown = JSON.parse(settings);
    return typeof parsed === 'object' && parsed !== null ? (parsed as Record<string, unknown>) : {};
  } catch {
    return {};
  }
}

/** Returns a string setting, or the empty string if it is absent. */
export function textSetting(item: HasSettings, key: string): string {
  const value = settingsOf(item)[key];
  return typeof value === 'string' ? value : '';
}

/** Returns a setting that is a list of strings, or an empty list if it is absent. */
export function listSetting(item: HasSettings, key: string): readonly string[] {
  const value = settingsOf(item)[key];
  return Array.isArray(value) ? value.filter((each) => typeof each === 'string') : [];
}
