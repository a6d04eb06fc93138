/**
 * Removes secrets from a state before it is shown. These are the cluster's own keys, and the secrets in the settings of
 * integrations and monitors.
 */

import type { AppliedConfig, State } from '../../../projections/fold/state/state.ts';
import { runToCompletion } from '../../../projections/fold/state/store/interruptible.ts';
import type { KeysAndRows } from '../../../projections/fold/state/store/row-page.ts';
import { changedTable, entries, get } from '../../../projections/fold/state/store/table.ts';
import type { DefinitionRow } from '../../../projections/fold/state/tables/definitions.ts';
import { LINK_KEY, type Secret } from '../../../projections/fold/state/tables/secrets.ts';
import { maskedConfig } from '../../replay/masked-config.ts';

export const HIDDEN_SECRET: Secret = { value: '<secret>' };

/** Returns the text of a configuration file with its secrets redacted. */
export type Redact = (source: string) => string;

export function redactedConfig(applied: AppliedConfig, redact: Redact): AppliedConfig {
  const { config, externalUrl, source, templates } = applied.command;
  const masked = maskedConfig(config, {
    secret: () => '<secret>',
    url: redact,
    settings: ({ settings }, keys) => redactSettings(keys, settings, redact),
  });
  return {
    ...applied,
    command: {
      ...applied.command,
      source: redact(source),
      externalUrl: externalUrl === null ? null : redact(externalUrl),
      config: runToCompletion(masked),
      // Show only the length of a template. It may contain a URL or a token at any position.
      ...(templates === undefined
        ? {}
        : { templates: templates.map(({ name, text }) => ({ name, text: lengthOf(text) })) }),
    },
  };
}

export function redactedDefinition(row: DefinitionRow, redact: Redact): DefinitionRow {
  const { attachment, kind, text } = row;
  // Show only the length of an attachment. It uses the keys of another API, so its secrets cannot be identified.
  return {
    ...row,
    text: redactSettings([kind], text, redact),
    attachment: attachment && lengthOf(attachment),
  };
}

function lengthOf(text: string): string {
  return `<${text.length} characters>`;
}

/**
 * Redacts JSON settings with the redactor for YAML files, which works because JSON is YAML. Whether a URL is secret
 * depends on the keys above it. The settings are therefore wrapped in their parent `keys`, redacted, and unwrapped
 * again.
 */
function redactSettings(keys: readonly string[], settings: string, redact: Redact): string {
  const before = keys.map((key) => `{${JSON.stringify(key)}: [`).join('');
  const after = ']}'.repeat(keys.length);
  const text = redact(before + settings + after);
  const isIntact = text.startsWith(before) && text.endsWith(after);
  return isIntact ? text.slice(before.length, -after.length) : '<secret>';
}

export function redactedState(state: State, redact: Redact): State {
  const { config, definitions, secrets } = state;
  const rows = Array.from(
    entries(definitions),
    ([key, row]) => [key, redactedDefinition(row, redact)] as const,
  );
  const hasKey = get(secrets, LINK_KEY) !== undefined;
  return {
    ...state,
    config: config && redactedConfig(config, redact),
    definitions: changedTable(definitions, rows),
    secrets: hasKey ? changedTable(secrets, [[LINK_KEY, HIDDEN_SECRET]]) : secrets,
  };
}

export function redactedPage(path: string, page: object, redact: Redact): object {
  if (path === 'config') return redactedConfig(page as AppliedConfig, redact);
  if (path.startsWith('definitions/')) {
    const rows = (page as KeysAndRows).rows as readonly DefinitionRow[];
    return { ...page, rows: rows.map((row) => redactedDefinition(row, redact)) };
  }
  if (!path.startsWith('secrets/')) return page;
  return { ...page, rows: (page as KeysAndRows).rows.map(() => HIDDEN_SECRET) };
}
