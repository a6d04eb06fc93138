/** Finds the links of an alert, for the page of a link and for an incident. */

import type { KeyValues } from '../../template/data.ts';

/** A URL that is longer than this is no link. */
const URL_MAX = 2_048;

/** Returns the annotations that should hold the URLs of the runbook and the dashboard. A missing annotation is empty. */
export function helpTexts(
  annotations: KeyValues,
): Readonly<Record<'runbook' | 'dashboard', string>> {
  const firstOf = (...names: readonly string[]): string =>
    names.map((name) => annotations[name]).find(Boolean) ?? '';
  return {
    runbook: firstOf('runbook_url', 'runbook'),
    dashboard: firstOf('dashboard_url', 'dashboard', 'dashboardURL'),
  };
}

/** Returns null unless the text is a URL with `http` or `https`. */
export function webUrl(text: string): URL | null {
  const url = text.length > URL_MAX ? null : URL.parse(text);
  return /^https?:$/.test(url?.protocol ?? '') ? url : null;
}
