/**
 * Removes secrets from a state before it is shown. These are the cluster's own keys, the hashes of credentials, and the
 * secrets in the settings of integrations and monitors.
 */

import { maskedConfig } from '#replay/masked-config.ts';
import type { AppliedConfig, State } from '#state/state.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import type { KeysAndRows, RowPage } from '#state/store/row-page.ts';
import type { Account, Token } from '#state/tables/accounts.ts';
import type { DefinitionRow } from '#state/tables/definitions.ts';
import { pagesOf, stateFrom, tableOf } from '#state/tables/snapshot-pages.ts';
import { redactedKey, type TableWithSecrets } from '#views/table-access.ts';

const HIDDEN = '<secret>';

/** Returns the text of a configuration file with its secrets redacted. */
export type Redact = (source: string) => string;

type Mask = (row: never, redact: Redact) => object;

/** For each table with secrets, the function that returns a row without its secrets. */
const MASKS: Readonly<Record<string, Mask>> = {
  config: redactedConfig,
  definitions: redactedDefinition,
  secrets: () => ({ value: HIDDEN }),
  accounts: (account: Account): Account => ({
    ...account,
    ...(account.password && { password: { ...account.password, hash: HIDDEN } }),
    ...(account.invitation && { invitation: { ...account.invitation, hash: HIDDEN } }),
  }),
  tokens: (token: Token): Token => ({ ...token, hash: HIDDEN }),
} satisfies Record<TableWithSecrets, Mask>;

export function redactedConfig(applied: AppliedConfig, redact: Redact): AppliedConfig {
  const { config, externalUrl, source, templates } = applied.command;
  const masked = maskedConfig(config, {
    secret: () => HIDDEN,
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

function redactedDefinition(row: DefinitionRow, redact: Redact): DefinitionRow {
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
  return isIntact ? text.slice(before.length, -after.length) : HIDDEN;
}

export function redactedRow(table: string, row: unknown, redact: Redact): unknown {
  return MASKS[table]?.(row as never, redact) ?? row;
}

export function redactedState(state: State, redact: Redact): State {
  return stateFrom(
    Array.from(pagesOf(state), ({ page, path }) => ({
      path,
      page: redactedPage(path, page, redact),
    })),
  );
}

export function redactedPage(path: string, page: object, redact: Redact): object {
  if (path === 'config') return redactedConfig(page as AppliedConfig, redact);
  const table = tableOf(path);
  const withKeys = (rows: object): object => ({
    ...rows,
    keys: (rows as RowPage<unknown>).keys.map((key) => redactedKey(table, key)),
  });
  if (table === 'sessions') return withKeys(page);
  if (table === 'foldTimers')
    return Object.fromEntries(
      Object.entries(page).map(([bucket, rows]) => [bucket, withKeys(rows as object)]),
    );
  if (MASKS[table] === undefined) return page;
  return {
    ...page,
    rows: (page as KeysAndRows).rows.map((row) => redactedRow(table, row, redact)),
  };
}
