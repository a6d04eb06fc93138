/**
 * Reads the section `global`. Keys that the file omits get Alertmanager's defaults here, so that the integrations need
 * not repeat these defaults.
 */

import { MINUTE_MS } from '#base/lib/time/durations.ts';
import { GLOBAL_DEFAULTS, globalFields, type GlobalSettings } from '#base/schema/global.ts';
import type { Reader } from '../reader.ts';

export interface GlobalConfig {
  readonly resolveTimeoutMs: number;
  readonly settings: GlobalSettings;
}

export function readGlobal(reader: Reader): GlobalConfig {
  const read = reader.read(globalFields, reader.sections['global'] ?? {}, ['global']) ?? {};
  const given = Object.entries(read).filter(([, value]) => value !== undefined);
  const settings = { ...GLOBAL_DEFAULTS, ...Object.fromEntries(given) } as GlobalSettings;
  return { resolveTimeoutMs: settings.resolve_timeout ?? 5 * MINUTE_MS, settings };
}
