/**
 * Parses a Prometheus rule file into its groups of alerting rules, following model/rulefmt/rulefmt.go of Prometheus 3.
 *
 * It accepts and rejects the same files as `promtool check rules`, with two exceptions. PromQL is not parsed, and the
 * keys that Thanos, Mimir and vmalert add are accepted.
 */

import type { z } from 'zod';
import { counted } from '#base/lib/text/counted.ts';
import { duration, fields, integer, maybe, name, text, textTree } from '#base/schema/fields.ts';
import { isFields, type Path, type Value } from '#base/schema/tree.ts';
import { ruleTextErrorOf } from '#base/template/prometheus/rule-texts.ts';
import {
  GROUP_RULES_MAX,
  type AlertingRule,
  type RuleGroup,
} from '#commands/config/rule-groups.ts';
import { annotationsFrom, type Labels } from '#commands/labels.ts';
import { LIMITS } from '#commands/limits.ts';
import { alertsSeriesIn } from '#views/prometheus/alerts-series.ts';
import type { LabelFields, Pairs } from '../label-fields.ts';
import type { Problem } from '../problems.ts';
import { Reader } from '../reader.ts';
import { hasPromQl, querySettingsOf, withoutOtherKeys } from './other-rulers.ts';

/** A group as its file has it, before it is assigned to a monitor. `intervalMs` is 0 if the group sets no interval. */
export interface WrittenGroup extends Omit<RuleGroup, 'id' | 'file' | 'rules'> {
  readonly rules: readonly Omit<AlertingRule, 'id'>[];
}

export interface RuleFile {
  readonly groups: readonly WrittenGroup[];
  readonly problems: readonly Problem[];
  readonly warnings: readonly Problem[];
}

/** The shortest interval of a group, which is the same as for monitors. A shorter interval is raised to it. */
const INTERVAL_MIN_MS = 100;
/** How many names the warning about skipped recording rules lists. */
const NAMED_RECORDS_MAX = 5;

function schemasOf({ labels }: LabelFields) {
  return {
    group: fields({
      name: name(LIMITS.name),
      interval: maybe(duration),
      query_offset: maybe(duration),
      limit: maybe(integer),
      labels: maybe(labels),
      rules: maybe(textTree),
    }),
    rule: fields({
      alert: maybe(text(LIMITS.name)),
      record: maybe(text(LIMITS.labelValue)),
      expr: name(LIMITS.labelValue),
      for: maybe(duration),
      keep_firing_for: maybe(duration),
      labels: maybe(labels),
      annotations: maybe(labels),
    }),
  };
}

type GivenRule = z.infer<ReturnType<typeof schemasOf>['rule']>;

interface Reading {
  readonly reader: Reader;
  readonly schemas: ReturnType<typeof schemasOf>;
  readonly pathByName: Map<string, Path>;
  readonly records: { readonly name: string; readonly path: Path }[];
}

export function readRuleFile(source: string, file: string, classicNames: boolean): RuleFile {
  const emptyHint = 'write groups: [{name: NAME, rules: [{alert: NAME, expr: QUERY}]}]';
  const reader = new Reader(source, {
    file,
    classicNames,
    emptyHint,
    mayBeEmpty: true,
    ignoresLater: () => true,
  });
  const schemas = schemasOf(reader.labels);
  const reading: Reading = { reader, schemas, pathByName: new Map(), records: [] };
  for (const key of Object.keys(withoutOtherKeys(reader, 'file', reader.sections, []) ?? {})) {
    if (key !== 'groups') reader.unknownKey([], key, ['groups']);
  }
  const groups = reader
    .presentItems(reader.sections['groups'], ['groups'])
    .flatMap(([value, path]) => readGroup(reading, value, path));
  warnOfRecords(reading);
  return { groups, problems: reader.problems, warnings: reader.warnings };
}

function readGroup(reading: Reading, value: Value, path: Path): readonly WrittenGroup[] {
  const { pathByName, reader, schemas } = reading;
  if (!hasPromQl(reader, value, path)) return [];
  const given = reader.read(schemas.group, withoutOtherKeys(reader, 'group', value, path), path);
  const shared = given?.labels ?? [];
  const rules = reader
    .presentItems(isFields(value) ? value['rules'] : null, [...path, 'rules'])
    .flatMap(([rule, at]) => readRule(reading, rule, at, shared));
  if (given === undefined) return [];
  const other = pathByName.get(given.name);
  if (other === undefined) pathByName.set(given.name, [...path, 'name']);
  else {
    const message = `a group "${given.name}" is already on line ${reader.positionOf(other).line}`;
    reader.problem([...path, 'name'], message, 'names are unique in a file: rename one');
  }
  refuseMetricName(reader, shared, [...path, 'labels']);
  for (const [label, template] of shared) {
    // This is only a warning, because Prometheus parses the labels of a group only when it expands them.
    const fault = ruleTextErrorOf(template);
    if (fault !== null)
      reader.warning([...path, 'labels', label], `is not a template: ${fault.reason}`);
  }
  if (rules.length > GROUP_RULES_MAX) {
    const message = `has ${rules.length} alerting rules; the limit is ${GROUP_RULES_MAX}`;
    reader.problem([...path, 'rules'], message, 'split the group');
  }
  const { interval = 0, limit = 0, query_offset: queryOffsetMs = 0 } = given;
  const isShort = interval > 0 && interval < INTERVAL_MIN_MS;
  if (isShort) reader.warning([...path, 'interval'], `is raised to ${INTERVAL_MIN_MS}ms`);
  const intervalMs = isShort ? INTERVAL_MIN_MS : interval;
  const group = { name: given.name, intervalMs, queryOffsetMs, limit: Math.max(0, limit), rules };
  return rules.length === 0 ? [] : [{ ...group, ...querySettingsOf(reader, value, path) }];
}

function readRule(
  reading: Reading,
  value: Value,
  path: Path,
  shared: Pairs,
): WrittenGroup['rules'] {
  const { reader, records, schemas } = reading;
  const given = reader.read(schemas.rule, withoutOtherKeys(reader, 'rule', value, path), path);
  if (given === undefined) return [];
  const { alert = '', record = '', labels = [], annotations = [] } = given;
  refuseMetricName(reader, labels, [...path, 'labels']);
  if ((alert === '') === (record === '')) {
    const message = alert === '' ? 'has neither alert nor record' : 'has both alert and record';
    reader.problem(path, message, 'a rule has one of them');
    return [];
  }
  if (record !== '') {
    checkRecord(reader, given, path);
    warnOfAlertsSeries(reader, given.expr, [...path, 'expr']);
    records.push({ name: record, path: [...path, 'record'] });
    return [];
  }
  warnOfAlertsSeries(reader, given.expr, [...path, 'expr']);
  checkTemplates(reader, labels, [...path, 'labels']);
  checkTemplates(reader, annotations, [...path, 'annotations']);
  return [
    {
      name: alert,
      expr: given.expr,
      forMs: given.for ?? 0,
      keepFiringMs: given.keep_firing_for ?? 0,
      labels: bounded(reader, [...shared, ...labels], [...path, 'labels']),
      annotations: bounded(reader, annotations, [...path, 'annotations']),
    },
  ];
}

function checkRecord(reader: Reader, given: GivenRule, path: Path): void {
  const sizes = {
    for: given.for,
    keep_firing_for: given.keep_firing_for,
    annotations: given.annotations?.length,
  };
  for (const [key, size = 0] of Object.entries(sizes)) {
    if (size > 0) reader.problem([...path, key], 'is not for a recording rule', 'remove it');
  }
  if (/[{}]/.test(given.record ?? '')) {
    reader.problem([...path, 'record'], 'is a metric name and has braces', 'put the query in expr');
  }
}

function warnOfAlertsSeries(reader: Reader, expr: string, path: Path): void {
  const series = alertsSeriesIn(expr);
  if (series === undefined) return;
  const message = `reads ${series}, which Prometheus writes only for the rules that it evaluates itself`;
  reader.warning(path, message, 'let it scrape /tocsin/v1/rules/metrics with honor_labels: true');
}

function refuseMetricName(reader: Reader, labels: Pairs, path: Path): void {
  if (!labels.some(([label]) => label === '__name__')) return;
  reader.problem([...path, '__name__'], 'is not a name for a label of a rule', 'remove it');
}

function checkTemplates(reader: Reader, texts: Pairs, path: Path): void {
  for (const [key, template] of texts) {
    const fault = ruleTextErrorOf(template);
    if (fault === null) continue;
    reader.problemWithin([...path, key], fault.before, `is not a template: ${fault.reason}`);
  }
}

function bounded(reader: Reader, texts: Pairs, path: Path): Labels {
  const list = annotationsFrom(texts);
  if (list.length > 2 * LIMITS.labelsPerAlert) {
    reader.problem(path, `has ${list.length / 2} entries; the limit is ${LIMITS.labelsPerAlert}`);
  }
  return list;
}

function warnOfRecords({ reader, records }: Reading): void {
  const [first] = records;
  if (first === undefined) return;
  const names = records.slice(0, NAMED_RECORDS_MAX).map((each) => each.name);
  const listed = [...names, ...(records.length > names.length ? ['…'] : [])].join(', ');
  const message = `skipped ${counted(records.length, 'recording rule')}: ${listed}`;
  reader.warning(first.path, message, 'recording rules must stay in Prometheus');
}
