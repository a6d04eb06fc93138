/**
 * The configuration of a node that has no file. It has the settings that `tocsin init` writes, so the
 * guided setup works in the same way. It never replaces a configuration that came from a file.
 */

import { DISK, type ConfigFiles } from '#config/files/file.ts';
import type { State } from '#state/state.ts';

/** Stands in place of the file's path. The log stores it as the origin of the configuration, so it must not change. */
export const BUILT_IN = '(built-in)';

const TEXT = `# Tocsin's built-in configuration. To use a file instead, run \`tocsin init\`, and start with --config tocsin.yml.
route:
  receiver: default
  group_by: [alertname]
  group_wait: 5s
  group_interval: 1m
  repeat_interval: 4h
  routes:
    - {matchers: [alertname="Watchdog"], receiver: nobody}
receivers:
  - name: nobody
  - name: default
trouble_alerts: true
`;

export const BUILT_IN_FILES: ConfigFiles = {
  ...DISK,
  readText: () => Promise.resolve({ ok: true, value: TEXT }),
};

/** Returns the path of the file that the cluster's configuration came from, or null if it came from no file. */
export function storedFileOf({ config }: State): string | null {
  return config === null || config.command.origin === BUILT_IN ? null : config.command.origin;
}
