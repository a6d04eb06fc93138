/**
 * Finds the settings that need a newer reducer version, but that the model of a configuration does not show. For example,
 * the model does not keep `global`. So the text of the file is parsed again.
 */

import { PROVIDER_FIELDS } from '#base/schema/providers.ts';
import { isFields, type Fields } from '#base/schema/tree.ts';
import type { ApplyConfig } from '#commands/config/config.ts';
import { Reader } from '#config/reader.ts';
import type { FoldRule } from '#state/fold-rules.ts';
import { FAILURES_ALERT_NAME } from '#state/tables/failures.ts';

interface FileSetting {
  /** A cheap test that is true for every file that has the setting. It spares most files the parsing. */
  readonly mayBeIn: (command: ApplyConfig) => boolean;
  readonly isIn: (sections: Fields) => boolean;
}

const PROVIDER_KEYS = Object.keys(PROVIDER_FIELDS);

const FILE_SETTINGS: { readonly [Name in FoldRule]?: FileSetting } = {
  providers: {
    mayBeIn: ({ source }) => PROVIDER_KEYS.some((key) => source.includes(key)),
    isIn: ({ global = null }) => isFields(global) && PROVIDER_KEYS.some((key) => key in global),
  },
  routedFailureAlerts: {
    mayBeIn: ({ config }) => config.checks.some(({ name }) => name === FAILURES_ALERT_NAME),
    isIn: ({ delivery_failures: section = null }) =>
      isFields(section) && (section['receiver'] ?? null) === null,
  },
};

/** The file that was parsed last. The node asks about the same file on every tick. */
let parsed: { readonly source: string; readonly sections: Fields } | undefined;

/** Whether the file of `command` has the setting of `rule`. False for a rule whose setting the model shows. */
export function hasFileSetting(command: ApplyConfig, rule: FoldRule): boolean {
  const setting = FILE_SETTINGS[rule];
  if (setting?.mayBeIn(command) !== true) return false;
  const { source } = command;
  if (parsed?.source !== source) {
    const options = { file: '', classicNames: false, ignoresLater: () => true, isRecorded: true };
    parsed = { source, sections: new Reader(source, options).sections };
  }
  return setting.isIn(parsed.sections);
}
