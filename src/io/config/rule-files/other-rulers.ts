/**
 * Handles the keys that Thanos, Mimir and vmalert add to Prometheus rule files.
 *
 * None of these keys makes a file invalid, whatever its value. Each key is either honoured or ignored with a warning.
 */

import { duration, goDuration } from '#base/schema/fields.ts';
import { scalarText, isFields, type Fields, type Path, type Value } from '#base/schema/tree.ts';
import type { RuleGroup } from '#commands/config/rule-groups.ts';
import { LIMITS } from '#commands/limits.ts';
import type { Reader } from '../reader.ts';

const SPREAD = 'groups are spread over their interval';
const TENANT = 'use a monitor whose url or http_config names the tenant';

/** The ignored keys at each level of a rule file, each with the hint for its warning. */
const IGNORED = {
  file: { namespace: 'the file takes the place of the namespace' },
  group: {
    align_evaluation_time_on_interval: SPREAD,
    concurrency: 'the rules of a group are sent one after the other',
    debug: '',
    eval_alignment: SPREAD,
    eval_offset: SPREAD,
    extra_filter_labels: 'write params: {extra_label: [NAME=VALUE]}',
    headers: 'use a monitor that has them in its http_config',
    notifier_headers: 'receivers have their own http_config',
    source_tenants: TENANT,
    tenant: TENANT,
  },
  rule: { debug: '', update_entries_limit: '' },
} as const;

const HONOURED = ['eval_delay', 'evaluation_delay', 'params', 'partial_response_strategy', 'type'];

/** Returns a file, group or rule without the keys of the other tools, and warns of each ignored key. */
export function withoutOtherKeys(
  reader: Reader,
  part: keyof typeof IGNORED,
  value: Value,
  path: Path,
): Value {
  if (!isFields(value)) return value;
  const hints = new Map<string, string>(Object.entries(IGNORED[part]));
  const kept = Object.entries(value).filter(([key]) => {
    if (hints.has(key)) reader.warning([...path, key], 'is ignored', hints.get(key));
    return !hints.has(key) && !(part === 'group' && HONOURED.includes(key));
  });
  return kept.length === Object.keys(value).length ? value : Object.fromEntries(kept);
}

/**
 * Returns whether a group's queries are PromQL. If vmalert's key `type` names another language, it warns and returns
 * false.
 */
export function hasPromQl(reader: Reader, group: Value, path: Path): boolean {
  const type = isFields(group) ? scalarText(group['type']) : '';
  if (type === '' || type === 'prometheus') return true;
  reader.warning(
    [...path, 'type'],
    `skipped a group of the type ${type}`,
    'it must stay in vmalert',
  );
  return false;
}

type QuerySettings = Partial<Pick<RuleGroup, 'allowsPartial' | 'params' | 'queryOffsetMs'>>;

/** Returns the query settings that the keys of the other tools give a group. */
export function querySettingsOf(reader: Reader, group: Value, path: Path): QuerySettings {
  if (!isFields(group)) return {};
  const ignore = (key: string, hint: string): QuerySettings => {
    reader.warning([...path, key], 'is ignored', hint);
    return {};
  };
  return { ...delayOf(group, ignore), ...strategyOf(group, ignore), ...paramsOf(group, ignore) };
}

type Ignore = (key: string, hint: string) => QuerySettings;

function delayOf(group: Fields, ignore: Ignore): QuerySettings {
  const key = ['eval_delay', 'evaluation_delay'].find((each) => (group[each] ?? null) !== null);
  if (key === undefined) return {};
  if ((group['query_offset'] ?? null) !== null) return ignore(key, 'query_offset takes its place');
  const ms = duration.safeParse(group[key]).data ?? goDuration.safeParse(group[key]).data ?? -1;
  return ms >= 0 ? { queryOffsetMs: Math.round(ms) } : ignore(key, 'write a duration, such as 30s');
}

function strategyOf(group: Fields, ignore: Ignore): QuerySettings {
  const key = 'partial_response_strategy';
  const strategy = scalarText(group[key]).toLowerCase();
  if (strategy === 'warn') return { allowsPartial: true };
  return strategy === '' || strategy === 'abort' ? {} : ignore(key, 'write abort or warn');
}

function paramsOf({ params = null }: Fields, ignore: Ignore): QuerySettings {
  if (params === null) return {};
  if (!isFields(params)) return ignore('params', 'write {NAME: [VALUE]}');
  const pairs = Object.entries(params).flatMap(([name, values]) =>
    [values].flat().map((value): [string, string] => [name, scalarText(value)]),
  );
  const encoded = new URLSearchParams(pairs).toString();
  if (encoded.length > LIMITS.labelValue)
    return ignore('params', `it can have ${LIMITS.labelValue} characters`);
  return encoded === '' ? {} : { params: encoded };
}
