/**
 * The data that notification templates receive. It mirrors `template.Data` of Alertmanager 0.34, including its types
 * and their methods. Pure.
 */

import { sortedKeys } from './format.ts';
import { joinList, mapOf } from './functions/functions.ts';
import { onCallValue, type OnCallData, type ShownAlerts } from './on-call-data.ts';
import { isPrivateKey } from './private-keys.ts';
import { ZERO_TIME } from './time.ts';
import { STRINGS } from './types.ts';
import {
  GoList,
  GoMap,
  GoStruct,
  GoTime,
  textArgument,
  type GoFunction,
  type GoListType,
  type GoMapType,
  type GoRun,
  type GoStructType,
  type GoValue,
} from './values.ts';

export type AlertStatus = 'firing' | 'resolved';

/** Labels or annotations by name. Use an object without a prototype if a name could be `__proto__` or the like. */
export type KeyValues = Readonly<Record<string, string>>;

export interface TemplateAlert {
  readonly Status: AlertStatus;
  readonly Labels: KeyValues;
  readonly Annotations: KeyValues;
  /** When the alert began, in epoch milliseconds. 0 stands for Go's zero time. */
  readonly StartsAt: number;
  /** When the alert resolved, in epoch milliseconds. It is 0, Go's zero time, while the alert is firing. */
  readonly EndsAt: number;
  readonly GeneratorURL: string;
  /** The fingerprint of the alert's labels, as 16 hexadecimal digits. */
  readonly Fingerprint: string;
}

export interface TemplateData {
  /** The name of the receiver, escaped for use in a regular expression, as in Alertmanager. */
  readonly Receiver: string;
  readonly Status: AlertStatus;
  readonly Alerts: readonly TemplateAlert[];
  readonly NotificationReason: string;
  readonly GroupLabels: KeyValues;
  readonly CommonLabels: KeyValues;
  readonly CommonAnnotations: KeyValues;
  readonly RouteLabels: KeyValues;
  readonly ExternalURL: string;
  /**
   * The fields that Tocsin adds, such as the escalation step. Undefined for a notification that Alertmanager could also
   * have sent.
   */
  readonly Tocsin?: OnCallData | undefined;
  /** Undefined if the link to the web interface lists the alerts of the receiver. */
  readonly shown?: ShownAlerts | undefined;
}

/**
 * Like {@link TemplateAlert}, but with times in nanosecond precision, as the data file of `amtool template render` may
 * have them.
 */
export interface ExactAlert extends Omit<TemplateAlert, 'StartsAt' | 'EndsAt' | 'Status'> {
  readonly Status: string;
  readonly StartsAt: GoTime;
  readonly EndsAt: GoTime;
}

/** Converts the data of a notification to the Go value that its templates read. */
export function dataValue(data: TemplateData): GoStruct {
  return exactDataValue(data, data.Alerts.map(notifiedValue));
}

/** Wraps labels or annotations as Alertmanager's `template.KV`. */
export function keyValues(entries: KeyValues): GoMap {
  return new GoMap(KV, entries);
}

/** Wraps `fields` as an alert without reading them, so they may be lazy getters. */
export function alertOfFields(
  fields: Readonly<Record<keyof TemplateAlert | 'Breach' | 'Instance' | 'Note', GoValue>>,
): GoStruct {
  return new GoStruct(ALERT, fields);
}

function notifiedValue(alert: TemplateAlert): GoStruct {
  const { EndsAt, StartsAt } = alert;
  return alertValue({ ...alert, StartsAt: timeOf(StartsAt), EndsAt: timeOf(EndsAt) });
}

/** Like {@link dataValue}, for alerts that are already converted to Go values. See `summary-data.ts` for `summary`. */
export function exactDataValue(
  data: Omit<TemplateData, 'Alerts' | 'Status'> & { readonly Status: string },
  alerts: readonly GoStruct[],
  summary: GoValue = null,
): GoStruct {
  const type = data.Tocsin === undefined ? DATA : DATA_ON_CALL;
  return new GoStruct(
    summary === null ? type : { ...type, unlistedFields: ['Tocsin', 'Summary'] },
    {
      Receiver: data.Receiver,
      Status: data.Status,
      Alerts: alertsValue(alerts),
      NotificationReason: data.NotificationReason,
      GroupLabels: new GoMap(KV, data.GroupLabels),
      CommonLabels: new GoMap(KV, data.CommonLabels),
      CommonAnnotations: new GoMap(KV, data.CommonAnnotations),
      RouteLabels: new GoMap(KV, data.RouteLabels),
      ExternalURL: data.ExternalURL,
      Tocsin: data.Tocsin === undefined ? NOT_ON_CALL : onCallValue(data.Tocsin, data.shown),
      Summary: summary,
    },
  );
}

export function alertsValue(alerts: readonly GoStruct[]): GoList {
  return new GoList(ALERTS, alerts);
}

export function alertValue(alert: ExactAlert): GoStruct {
  return new GoStruct(ALERT, {
    Status: alert.Status,
    Labels: new GoMap(KV, alert.Labels),
    Annotations: new GoMap(KV, alert.Annotations),
    StartsAt: alert.StartsAt,
    EndsAt: alert.EndsAt,
    GeneratorURL: alert.GeneratorURL,
    Fingerprint: alert.Fingerprint,
    Breach: '',
    Instance: '',
    Note: '',
  });
}

export function timeOf(ms: number): GoTime {
  return ms === 0 ? ZERO_TIME : GoTime.ofMs(ms);
}

/** The type of the lists that `Names` and `Values` return. */
const TEXTS: GoListType = {
  ...STRINGS,
  methods: new Map([
    [
      'Join',
      {
        parameters: ['string'],
        call: ([separator], run, self) => joinList(self as GoList, textArgument(separator), run),
      } satisfies GoFunction,
    ],
  ]),
};

const PAIR: GoStructType = {
  name: 'template.Pair',
  // Tocsin adds these methods for its mail.
  methods: new Map<string, GoFunction>([
    ['Lines', { parameters: [], call: (_args, run, self) => linesOf(self, run) }],
    [
      'IsPrivate',
      {
        parameters: [],
        call: (_args, _run, self) => isPrivateKey(textArgument((self as GoStruct).fields['Name'])),
      },
    ],
  ]),
  fields: ['Name', 'Value'],
};

/** Returns the lines of a pair's value. Their indentation becomes no-break spaces, which HTML does not collapse. */
function linesOf(pair: GoValue | undefined, run: GoRun): GoList {
  const text = textArgument((pair as GoStruct).fields['Value']);
  run.spend(text.length / 16);
  const indented = text.trimEnd().replace(/^[ \t]+/gm, (blank) => '\u00A0'.repeat(blank.length));
  return new GoList(STRINGS, indented.split(/\r\n?|\n/));
}

const PAIRS: GoListType = {
  name: 'template.Pairs',
  element: 'struct',
  text: pairsText,
  methods: new Map([
    ['Names', listMethod((pairs) => fieldsOf(pairs, 'Name'))],
    ['Values', listMethod((pairs) => fieldsOf(pairs, 'Value'))],
    ['String', listMethod(pairsText)],
  ]),
};

const KV: GoMapType = {
  name: 'template.KV',
  missing: '',
  text: (labels) => pairsText(sortedPairs(labels as GoMap)),
  methods: new Map([
    ['SortedPairs', labelsMethod(sortedPairs)],
    ['Names', labelsMethod((labels) => fieldsOf(sortedPairs(labels), 'Name'))],
    ['Values', labelsMethod((labels) => fieldsOf(sortedPairs(labels), 'Value'))],
    [
      'Remove',
      { parameters: ['[]string'], call: ([names], run, self) => without(self, names, run) },
    ],
    ['String', labelsMethod((labels) => pairsText(sortedPairs(labels)))],
  ]),
};

const ALERT: GoStructType = {
  name: 'template.Alert',
  methods: new Map(),
  fields: 'Status Labels Annotations StartsAt EndsAt GeneratorURL Fingerprint'.split(' '),
  // Tocsin adds these fields for the alerts of checks. They are unlisted, so that JSON stays as Alertmanager writes it.
  unlistedFields: ['Breach', 'Instance', 'Note'],
  jsonNames: {
    Status: 'status',
    Labels: 'labels',
    Annotations: 'annotations',
    StartsAt: 'startsAt',
    EndsAt: 'endsAt',
    GeneratorURL: 'generatorURL',
    Fingerprint: 'fingerprint',
  },
};

const ALERT_LIST: GoListType = { name: '[]template.Alert', methods: new Map(), element: 'struct' };

const ALERTS: GoListType = {
  name: 'template.Alerts',
  element: 'struct',
  methods: new Map([
    ['Firing', listMethod((alerts) => withStatus(alerts, 'firing'))],
    ['Resolved', listMethod((alerts) => withStatus(alerts, 'resolved'))],
    ['OfChecks', listMethod(ofChecks)],
  ]),
};

const DATA: GoStructType = {
  name: 'template.Data',
  methods: new Map(),
  fields: (
    'Receiver Status Alerts NotificationReason GroupLabels CommonLabels CommonAnnotations ' +
    'RouteLabels ExternalURL'
  ).split(' '),
  jsonNames: {
    Receiver: 'receiver',
    Status: 'status',
    Alerts: 'alerts',
    NotificationReason: 'notification_reason',
    GroupLabels: 'groupLabels',
    CommonLabels: 'commonLabels',
    CommonAnnotations: 'commonAnnotations',
    RouteLabels: 'routeLabels',
    ExternalURL: 'externalURL',
    Tocsin: 'tocsin',
  },
  unlistedFields: ['Tocsin'],
};

const DATA_ON_CALL: GoStructType = { ...DATA, fields: [...DATA.fields, 'Tocsin'] };

const NOT_ON_CALL = onCallValue({});

/** A method that scans a list is charged one step for this many items. */
const ITEMS_PER_STEP = 16;

/** Returns a method that scans a list, and is charged by the length of the list. */
function listMethod(get: (list: GoValue) => GoValue): GoFunction {
  return {
    parameters: [],
    call: (_args, run, self) => {
      run.spend((self as GoList).items.length / ITEMS_PER_STEP);
      return get(self);
    },
  };
}

/**
 * Returns a method of `KV`. It is charged by the number of labels if it returns a list, and a fixed amount otherwise.
 */
function labelsMethod(get: (labels: GoMap) => GoValue): GoFunction {
  return {
    parameters: [],
    call: (_args, run, self) => {
      const result = get(self as GoMap);
      run.spend(result instanceof GoList ? result.items.length * 4 : 16);
      return result;
    },
  };
}

/** Returns the pairs sorted by name, with `alertname` first. */
function sortedPairs(labels: GoMap): GoList {
  const { entries } = labels;
  const others = sortedKeys(labels).filter((name) => name !== 'alertname');
  const names = Object.hasOwn(entries, 'alertname') ? ['alertname', ...others] : others;
  return new GoList(
    PAIRS,
    names.map((name) => new GoStruct(PAIR, { Name: name, Value: entries[name] ?? '' })),
  );
}

function fieldsOf(pairs: GoValue, field: 'Name' | 'Value'): GoList {
  const { items } = pairs as GoList;
  return new GoList(
    TEXTS,
    items.map((pair) => (pair as GoStruct).fields[field] ?? ''),
  );
}

/** Formats pairs as `a=1, b=2`. */
function pairsText(pairs: GoValue): string {
  const { items } = pairs as GoList;
  return items
    .map((pair) => (pair as GoStruct).fields)
    .map(({ Name, Value }) => `${textArgument(Name)}=${textArgument(Value)}`)
    .join(', ');
}

function without(labels: GoValue, names: GoValue | undefined, run: GoRun): GoValue {
  const removed = new Set((names as GoList).items);
  const entries = Object.entries((labels as GoMap).entries);
  run.spend(entries.length * 4 + (names as GoList).items.length / 4);
  return mapOf(
    KV,
    entries.filter(([name]) => !removed.has(name)),
  );
}

function withStatus(alerts: GoValue, status: AlertStatus): GoList {
  const { items } = alerts as GoList;
  return new GoList(
    ALERT_LIST,
    items.filter((alert) => (alert as GoStruct).fields['Status'] === status),
  );
}

/** Returns the alerts that checks have raised, the firing alerts first. */
function ofChecks(alerts: GoValue): GoList {
  const statuses = ['firing', 'resolved'] as const;
  return new GoList(
    ALERTS,
    statuses.flatMap((status) =>
      withStatus(alerts, status).items.filter(
        (alert) => (alert as GoStruct).fields['Breach'] !== '',
      ),
    ),
  );
}
