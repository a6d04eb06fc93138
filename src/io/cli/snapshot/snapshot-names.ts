/** Gives names to the ids in a state, and writes its rows for people. An id without a known name stays as it is. */

import { headlineOf } from '#base/lib/text/alert-title.ts';
import { listText, oneLine } from '#base/lib/text/message-words.ts';
import { timeTextIn } from '#base/lib/time/time-text.ts';
import { labelPairs, labelsText, type Labels } from '#commands/labels.ts';
import { matcherText } from '#commands/matchers.ts';
import { integrationOfTimer } from '#fold/alerting/on-call/digest-windows.ts';
import { expressionChecksOf } from '#fold/sources/conditions/compiled-checks.ts';
import { indexRules } from '#fold/sources/prometheus/definitions.ts';
import { AlertNames } from '#replay/report/alert-names.ts';
import { checksOf } from '#state/match/checks.ts';
import { groupOfTimer } from '#state/off-ticks.ts';
import { rowAt } from '#state/store/paged-table.ts';
import { entries, get } from '#state/store/table.ts';
import type { State, TableName } from '#state/tables.ts';
import type { Names, TimeText } from '#state/tables/layout.ts';
import { mayBeTime } from './snapshot-change.ts';

/** The tables from which names are taken. Every client may read them, so a name reveals nothing of a closed table. */
export const NAMING_TABLES: readonly string[] = [
  'config',
  'facts',
  'series',
  'alerts',
  'groups',
  'silences',
  'notifications',
  'members',
] satisfies readonly TableName[];

/** A description of a row has at most this many fields. JSON output has all fields. */
const FIELDS_MAX = 8;
/** Matches the tables and fields that hold readings, which may be as large as a time. */
const READINGS = /\b(values?|samples|\w+Windows)\b/;

type Fields = ReadonlyMap<string, string>;

export class StateNames implements Names {
  readonly time: TimeText;
  readonly #states: readonly State[];
  readonly #alerts: AlertNames;

  /** The first of the `states` that knows an id gives its name. `others` has the labels of further alerts, by fingerprint. */
  constructor(
    states: readonly State[],
    zone: string | null,
    others: Iterable<readonly [string, Labels]> = [],
  ) {
    this.#states = states;
    this.time = (at) => timeTextIn(at, zone);
    // oxlint-disable-next-line walks/interruptible -- runs in a command-line tool, where no other work waits
    const rows = states.toReversed().flatMap(({ alerts }) => [...entries(alerts)]);
    this.#alerts = new AlertNames([
      ...Array.from(others, ([fingerprint, labels]) => ({ fingerprint, labels })),
      ...rows.map(([fingerprint, { annotations, labels }]) => {
        const headline = headlineOf(labels, Object.fromEntries(labelPairs(annotations)));
        return { fingerprint, labels, headline };
      }),
    ]);
  }

  alert(fingerprint: string): string {
    return this.#alerts.one(fingerprint);
  }

  /** Names the alerts of a notification. It can outlast its alerts, and then the labels of its group stand for them. */
  notified({ firing, groupLabels, resolved }: Parameters<Names['notified']>[0]): string {
    const all = [...firing, ...resolved];
    if (all.every((each) => this.alert(each) !== each)) return this.#alerts.all(all);
    return groupLabels.length > 0 ? labelsText(groupLabels) : `${all.length} former alerts`;
  }

  member(id: string): string {
    return this.#find(({ members }) => get(members, id))?.name ?? id;
  }

  rule(id: string): string {
    const rules = this.#find(
      ({ config }) => config && indexRules(config.command.config).rules.get(id),
    );
    return rules?.rule.name ?? id;
  }

  silence(id: string): string {
    const matchers = this.#find(({ silences }) => get(silences, id))?.matchers;
    return matchers === undefined
      ? id
      : `${id.slice(0, 8)} (${matchers.map(matcherText).join(', ')})`;
  }

  group(key: string): string {
    const group = this.#find(({ groups }) => get(groups, key));
    if (group === undefined) return key;
    return `${this.#alerts.all(group.alerts) || labelsText(group.labels)} for ${group.receiver}`;
  }

  /** Says what a timer is about, and what happens at its time. */
  timer(table: string, key: string): string {
    if (table === 'attemptTimers') return `${this.key('notifications', key)}: next attempt`;
    if (table === 'scheduleTimers') return `heartbeat ${key}: find the next time of its cron job`;
    if (table === 'reviewTimers')
      return key === ''
        ? 'tell people how their shifts have changed'
        : `schedule ${key}: review the coming shifts`;
    if (table === 'flushTimers') {
      const integration = integrationOfTimer(key);
      if (integration !== null) return `digest for ${integration}: send what was held back`;
      const group = groupOfTimer(key);
      const what = group === key ? 'decide whether to notify' : 'next escalation step or deadline';
      return `${this.group(group)}: ${what}`;
    }
    const [, kind = '', id = key] = /^(\w+):(.*)$/s.exec(key) ?? [];
    const [check = '', series = ''] = id.split(':');
    const onSeries = (): string => `${this.#check(check)} on ${this.#series(series)}`;
    const sentences: Readonly<Record<string, () => string>> = {
      pending: () => `${onSeries()}: fire if still in breach`,
      missing: () => `${onSeries()}: look for missing readings`,
      track: () => `${onSeries()}: evaluate again`,
      instance: () => `${this.key('instances', id)}: evaluate again`,
      heartbeat: () => `heartbeat ${id}: look for a missing ping`,
      sender: () => `shard ${id}: look for a missing announcement`,
      rule: () => `rule ${this.rule(id)}: look for missing results`,
      alert: () => `${this.alert(id)}: expire, or forget if resolved`,
      ack: () => `${this.alert(id)}: end the acknowledgement`,
      overrides: () => `${id === '' ? 'absences' : `overrides of ${id}`}: forget what has ended`,
      silence: () => `silence ${this.silence(id)}: forget`,
      notification: () => `${this.key('notifications', id)}: forget`,
    };
    return sentences[kind]?.() ?? `${kind} ${id}: expire`;
  }

  /** Returns the name of the row with this key. */
  key(table: string, key: string): string {
    if (table.endsWith('Timers')) return this.timer(table, key.replace(/@\d+$/, ''));
    switch (table) {
      case 'breaches':
      case 'values':
      case 'deferred':
      case 'seen':
      case 'undecided':
      case 'newestPoints':
      case 'tracks':
        return this.#series(key);
      case 'alerts':
      case 'acks':
      case 'notes':
      case 'labelSets':
        return this.alert(key);
      case 'notifications':
      case 'followed':
      case 'messages': {
        const row = this.#find(({ notifications }) => get(notifications, key));
        return `notification ${key}${row === undefined ? '' : ` to ${row.integration}`}`;
      }
      case 'instances':
        return key.replace(/^(\d+):/, (_, id: string) => `${this.#check(id)} on `);
      case 'checkEdits':
        return this.#check(key);
      case 'alertingRules':
        return this.rule(key);
      case 'ruleGroups':
        return (
          this.#find(({ config }) => config && indexRules(config.command.config).groups.get(key))
            ?.name ?? key
        );
      case 'silences':
      case 'withheld':
        return this.silence(key);
      case 'groups':
        return this.group(key);
      case 'members':
      case 'requests':
        return this.member(key);
      default:
        return key;
    }
  }

  /** Describes a stored row by its fields. */
  row(table: string, row: unknown): string {
    const fields = [...this.#fieldsOf(table, row)];
    return briefly(fields.map(([path, text]) => (path === '' ? text : `${path}: ${text}`)));
  }

  /** Describes the fields that differ between two stored rows. It skips each field whose path matches `routine`. */
  differences(table: string, before: unknown, after: unknown, routine?: RegExp): string {
    const old = this.#fieldsOf(table, before);
    const now = this.#fieldsOf(table, after);
    const paths = [...new Set([...old.keys(), ...now.keys()])].filter(
      (path) => old.get(path) !== now.get(path) && routine?.test(path) !== true,
    );
    const sides = (path: string): string =>
      [old, now].map((fields) => oneLine(fields.get(path) ?? '-')).join(' → ');
    return briefly(paths.map((path) => (path === '' ? sides(path) : `${path}: ${sides(path)}`)));
  }

  /** Returns the text of each value in a row, by its path such as `escalation.step`. */
  #fieldsOf(table: string, row: unknown): Fields {
    const fields = new Map<string, string>();
    const visit = (value: unknown, path: string): void => {
      if (value === null || value === undefined) return;
      if (typeof value !== 'object') fields.set(path, this.#valueText(`${table}.${path}`, value));
      else if (Array.isArray(value) && value.every((each) => typeof each !== 'object')) {
        const items = value.map((each) => this.#valueText(`${table}.${path}`, each));
        const isLabels = /(labels|annotations)$/i.test(path);
        if (items.length > 0) fields.set(path, isLabels ? labelsText(value) : items.join(', '));
      } else {
        for (const [key, inner] of Object.entries(value)) {
          const name = table === 'breaches' && path === '' ? this.#check(key) : this.alert(key);
          visit(inner, path === '' ? name : `${path}.${name}`);
        }
      }
    };
    visit(row, '');
    return fields;
  }

  #valueText(path: string, value: unknown): string {
    const text = String(value);
    if (typeof value !== 'number') return this.alert(text);
    if (/^undecided\.|\.checkId$/.test(path)) return this.#check(text);
    if (value >= 0 && /\.series(\.|$)/.test(path)) return this.#series(text);
    return mayBeTime(value) && !READINGS.test(path) ? this.time(value) : text;
  }

  #series(id: string): string {
    return this.#find(({ series }) => rowAt(series, Number(id))) ?? `series ${id}`;
  }

  #check(id: string): string {
    const compiled = this.#find(
      (state) =>
        checksOf(state.config, state.facts).byId.get(Number(id)) ??
        expressionChecksOf(state).byId.get(Number(id)),
    );
    return compiled?.check.name ?? `check ${id}`;
  }

  #find<Found>(lookUp: (state: State) => Found | null | undefined): Found | undefined {
    for (const state of this.#states) {
      const found = lookUp(state) ?? undefined;
      if (found !== undefined) return found;
    }
    return undefined;
  }
}

function briefly(fields: readonly string[]): string {
  return listText(
    fields.slice(0, FIELDS_MAX).map((text) => oneLine(text, FIELD_CHARACTERS_MAX)),
    fields.length,
  );
}

/** A field is cut to this length, because it may hold a whole file or thousands of alerts. */
const FIELD_CHARACTERS_MAX = 240;
