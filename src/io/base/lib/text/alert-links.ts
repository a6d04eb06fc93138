/** Finds the links of an alert, for a message, the page of a link and an incident. */

import type { KeyValues } from '../../template/data.ts';

/** A URL that is longer than this is no link. */
const URL_MAX = 2_048;

/** The annotations that hold the URLs of the runbook and the dashboard. The first annotation that is not empty counts. */
export const HELP_ANNOTATIONS = {
  runbook: ['runbook_url', 'runbook'],
  dashboard: ['dashboard_url', 'dashboard', 'dashboardURL'],
} as const;

/** Returns the annotations that should hold the URLs of the runbook and the dashboard. A missing annotation is empty. */
export function helpTexts(
  annotations: KeyValues,
): Readonly<Record<'runbook' | 'dashboard', string>> {
  const firstOf = (names: readonly string[]): string =>
    names.map((name) => annotations[name]).find(Boolean) ?? '';
  return {
    runbook: firstOf(HELP_ANNOTATIONS.runbook),
    dashboard: firstOf(HELP_ANNOTATIONS.dashboard),
  };
}

/** Returns null unless the text is a URL with `http` or `https`. */
export function webUrl(text: string): URL | null {
  const url = text.length > URL_MAX ? null : URL.parse(text);
  return /^https?:$/.test(url?.protocol ?? '') ? url : null;
}

/** A longer URL does not become a button, because it would take the space of the text in a push message. */
const BUTTON_URL_MAX = 512;
/** Matches a URL without credentials, whose host has a dot, and whose other characters need no encoding. */
const PLAIN_URL =
  /^https?:\/\/[\w-]+(?:\.[\w-]+)+(?::\d+)?(?:[/?#](?:[\w.~!$&'()*+,;=:@/?#-]|%[\da-f]{2})*)?$/i;

/**
 * Returns the URL for a button, or undefined if the text must stay text. A service may refuse a whole message for the
 * URL of one button, as Telegram does for `http://wiki/`. So only the plainest URLs become buttons.
 */
export function buttonUrl(text: string): string | undefined {
  const isPlain = text.length <= BUTTON_URL_MAX && PLAIN_URL.test(text.trim());
  return isPlain ? webUrl(text)?.href : undefined;
}
