/**
 * Hints for template functions that exist in other programs, such as Sprig or Prometheus, but not in notification
 * templates. Pure.
 *
 * Alertmanager rejects them with `function "x" not defined`. Tocsin gives the same error and adds the hint.
 */

const REPLACEMENTS: Readonly<Record<string, string>> = {
  abbrev: 'printf "%.30s"',
  b64dec: 'base64decode',
  b64enc: 'base64encode',
  coalesce: 'or',
  contains: 'match',
  default: 'or: {{ or .CommonLabels.team "nobody" }}',
  duration: 'humanizeDuration',
  fromJson: 'index, on the values themselves',
  hasPrefix: 'match "^…"',
  hasSuffix: 'match "…$"',
  lower: 'toLower',
  regexMatch: 'match',
  regexReplaceAll: 'reReplaceAll',
  replace: 'reReplaceAll',
  reReplaceAllLiteral: 'reReplaceAll',
  ternary: 'if and else',
  toPrettyJson: 'toJson',
  toString: 'print',
  toStrings: 'range',
  trim: 'trimSpace',
  trunc: 'printf "%.30s"',
  truncate: 'printf "%.30s"',
  upper: 'toUpper',
  urlquote: 'urlquery',
};

const OWNERS: Readonly<Record<string, string>> = {
  ...ownedBy('Grafana Mimir', 'tenantID grafanaExploreURL queryFromGeneratorURL'),
  ...ownedBy(
    'the rules of Prometheus, where annotations are made',
    'query first value strvalue label sortByLabel humanize humanize1024 humanizePercentage ' +
      'humanizeTimestamp parseDuration stripPort stripDomain toTime graphLink tableLink',
  ),
  ...ownedBy(
    'Sprig, which Alertmanager does not have',
    'add add1 cat date_in_zone dateInZone dateModify div empty env first get has hasKey indent int ' +
      'int64 keys last max min mod mul mustToDate nindent pick plural quote rest round set sortAlpha ' +
      'split splitList squote sub substr tpl unixEpoch values without',
  ),
};

function ownedBy(owner: string, names: string): Readonly<Record<string, string>> {
  return Object.fromEntries(names.split(' ').map((name) => [name, owner]));
}

/**
 * Returns a hint for an unknown function: what to use instead, or which program it belongs to. Returns '' if there is
 * no hint.
 */
export function hintForFunction(name: string): string {
  if (Object.hasOwn(REPLACEMENTS, name)) return `use ${REPLACEMENTS[name]}`;
  return Object.hasOwn(OWNERS, name) ? `it belongs to ${OWNERS[name]}` : '';
}
