/**
 * One driver for each source of alerts: how to define it, and how to give it data.
 *
 * Every driver watches the same two hosts. The tests of the laws know a source only through its driver.
 */

import type { IntakeEvent } from '../../../src/commands/input/intakes.ts';
import { fingerprint, labelPairs, labelsFrom } from '../../../src/commands/labels.ts';
import type { RulesAnswer } from '../../../src/io/service/api/rules.ts';
import { instancesOfCheck } from '../../../src/io/service/queries/checks/instances.ts';
import { senderRows } from '../../../src/io/service/queries/shards/senders.ts';
import { heartbeatStatus } from '../../../src/io/service/queries/sources/heartbeats.ts';
import { rulesText } from '../../../src/io/service/queries/sources/rules.ts';
import { overridesOf } from '../../../src/projections/fold/alerting/on-call/schedules/overrides.ts';
import { checksNamed } from '../../../src/projections/fold/sources/conditions/check-census.ts';
import { ruleIndexOf } from '../../../src/projections/fold/sources/prometheus/definitions.ts';
import { NEW_RULES } from '../../../src/projections/fold/state/fold-rules.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { evaluationCommands } from '../../../src/projections/views/prometheus/changes.ts';
import type { SourceKind } from '../../../src/projections/views/sources/source.ts';
import { span } from '../../support/scenario-config.ts';
import type { Scenario } from '../../support/scenario.ts';
import { override } from '../../support/schedules.ts';
import { report, trouble } from '../../support/trouble-commands.ts';

export const HOSTS = ['alpha', 'beta'] as const;
export type Host = (typeof HOSTS)[number];
export type Fields = Readonly<Record<string, unknown>>;

/** Whether the text of an alert is about a host. An alert that names no host is about both. */
export function concerns(text: string, host: Host): boolean {
  return text.includes(host) || !HOSTS.some((each) => text.includes(each));
}

/** What a person writes about a source, and can edit. */
export interface Definition {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly summary: string;
  /** Selects one of the driver's ways to state the condition. */
  readonly form: number;
  /** A lenient definition has a threshold that no host reaches. */
  readonly isLenient: boolean;
  /** Its own routes, where the source can have any. */
  readonly routes: readonly Fields[];
}

export interface Written {
  readonly checks?: readonly Fields[];
  readonly heartbeats?: readonly Fields[];
  readonly intakes?: readonly Fields[];
  readonly ruleGroups?: readonly Fields[];
  readonly people?: readonly Fields[];
  readonly schedules?: readonly Fields[];
}

export interface Driver {
  /** The first `ownForms` forms give this kind of source. An edit can also choose the form of another kind. */
  readonly ownForms: number;
  /** How long a host may be silent before that is a breach; 0 if silence is no breach. */
  readonly silenceMs: number;
  /** The first reducer version that has this source, if the source ignores its commands under earlier versions. */
  readonly since?: number;
  write(definition: Definition): Written;
  /** Sends the data of one moment, at which the hosts in `broken` have the problem. */
  send(scenario: Scenario, broken: readonly Host[], definition: Definition): void;
  /** One moment at which no data arrives. */
  starve?(scenario: Scenario): void;
  /** The hosts that the queries show as healthy. Null for a source that has no status. */
  readonly shownOk: ((scenario: Scenario, definition: Definition) => readonly Host[]) | null;
}

const HIGH = 9;
const LOW = 0;

function check({ labels, name, routes, summary }: Definition, condition: Fields): Written {
  const { severity: _severity, ...others } = labels;
  // Levels set the severity themselves.
  const own = typeof condition['above'] === 'object' ? others : labels;
  const texts = { labels: own, annotations: { summary } };
  return { checks: [{ name, ...texts, ...(routes.length > 0 && { routes }), ...condition }] };
}

/** An instance that names no host stands for both. */
function okInstances({ now, state }: Scenario, { name }: Definition): readonly Host[] {
  const query = { text: '', offset: 0, countMax: 10 };
  const ok = checksNamed(state, name)
    .flatMap((each) => runToCompletion(instancesOfCheck(state, each, query, now)).items)
    .filter((instance) => instance.state === 'ok');
  return HOSTS.filter((host) => ok.some((instance) => concerns(instance.name, host)));
}

function formOf<Form>(forms: readonly Form[], { form }: Definition): Form {
  return forms[form % forms.length] as Form;
}

type Conditions = (above: number) => readonly Fields[];

const PLAIN: Conditions = (above) => [
  { series: '*.load', above },
  { series: '*.load', above: above + 1, for: '20s' },
  { series: '{alpha,beta}.load', above, recover: 2 },
];

const EXPRESSIONS: Conditions = (above) => [
  { series: '*.load', when: `series > ${above}` },
  { series: '*.load', above: { warning: above, critical: above + 2 } },
  { series: '*.load', above: { minor: above, major: above + 20 } },
  { series: '*.load', value: 'avg(series, 30s)', above },
  { series: '*.load', when: `held(series > ${above}, 20s)` },
  { series: '*.load', above, for: '2 of 3' },
  { series: '*.load', above, keep_firing_for: '20s' },
  { series: { x: '<host>.load' }, above, for: '20s' },
  { series: { x: '<node>.load' }, value: 'max(x, 20s)', above },
  { series: { x: '<host>.load', y: '<host>.limit' }, when: `x > ${above} && y > 0` },
  { series: { x: '*.load' }, value: 'max(x)', above },
];

function thresholdDriver(own: Conditions, others: Conditions): Driver {
  return {
    ownForms: own(0).length,
    silenceMs: 0,
    write(definition) {
      const above = definition.isLenient ? 50 : 5;
      return check(definition, formOf([...own(above), ...others(above)], definition));
    },
    send(scenario, broken) {
      const readings = HOSTS.flatMap((host) => [
        [`${host}.load`, broken.includes(host) ? HIGH : LOW] as const,
        [`${host}.limit`, 1] as const,
      ]);
      scenario.readings(Object.fromEntries(readings));
    },
    shownOk: okInstances,
  };
}

const SILENCE_MS = 30_000;
const healthy = (broken: readonly Host[]) => HOSTS.filter((host) => !broken.includes(host));

const MISSING: Driver = {
  ownForms: 4,
  silenceMs: SILENCE_MS,
  write(definition) {
    const missing = definition.isLenient ? '10m' : '30s';
    const forms = [
      { series: '*.load', missing },
      { series: '{alpha,beta}.load', missing },
      { series: '*.load', when: `missing(series, ${missing})` },
      { series: { x: '<host>.load' }, when: `missing(x, ${missing})` },
    ];
    return check(definition, formOf(forms, definition));
  },
  send(scenario, broken) {
    for (const host of healthy(broken)) scenario.reading(`${host}.load`, LOW);
  },
  shownOk: okInstances,
};

const HEARTBEAT: Driver = {
  ownForms: 2,
  silenceMs: SILENCE_MS,
  write(definition) {
    const { isLenient, labels, name, routes, summary } = definition;
    const times = {
      interval: formOf(['10s', '15s'], definition),
      grace: isLenient ? '10m' : '15s',
    };
    const heartbeats = HOSTS.map((host) => ({
      name: `${name}-${host}`,
      ...times,
      labels,
      annotations: { summary },
      ...(routes.length > 0 && { routes }),
    }));
    return { heartbeats };
  },
  send(scenario, broken, { name }) {
    for (const host of healthy(broken)) scenario.ping(`${name}-${host}`);
  },
  shownOk: ({ state }, { name }) =>
    HOSTS.filter((host) => heartbeatStatus(state, `${name}-${host}`)?.state === 'up'),
};

/** Appends what a monitor appends for each group; `broken` is null if the queries fail. */
function evaluate(scenario: Scenario, broken: readonly Host[] | null): void {
  for (const group of ruleIndexOf(scenario.state).groups.values()) {
    const rules = group.rules.map(({ expr, id, labels: own, name }) => {
      const isReached = HIGH > Number(/> ?(\d+)/.exec(expr)?.[1]);
      const alerts = (isReached ? (broken ?? []) : []).map((host) => {
        const labels = labelsFrom([['host', host], ...labelPairs(own), ['alertname', name]]);
        return [fingerprint(labels), { labels, annotations: [], value: String(HIGH) }] as const;
      });
      const error = broken === null ? 'connection refused' : null;
      return { rule: id, error, tookMs: 1, generatorUrl: null, alerts: new Map(alerts) };
    });
    const outcome = { group: group.id, at: scenario.now, isAnswered: broken !== null, rules };
    scenario.append(...runToCompletion(evaluationCommands(scenario.state, outcome)));
  }
}

const RULE: Driver = {
  ownForms: 4,
  silenceMs: 0,
  write(definition) {
    const { isLenient, labels, name, summary } = definition;
    const expr = `load > ${isLenient ? 50 : 5}`;
    const forms = [
      ['hosts', { expr }],
      ['hosts', { expr, for: '20s' }],
      ['hosts', { expr: `max by (host) (${expr})`, keep_firing_for: '20s' }],
      ['nodes', { expr }],
    ] as const;
    const [group, condition] = formOf(forms, definition);
    const rule = { alert: name, ...condition, labels, annotations: { summary } };
    const other = { alert: 'Idle', expr: 'idle > 99' };
    return { ruleGroups: [{ name: group, rules: [rule, other] }] };
  },
  send: evaluate,
  starve: (scenario) => evaluate(scenario, null),
  shownOk({ now, state }, { name }) {
    const all = { groups: new Set<string>(), files: new Set<string>() };
    const query = { ...all, names: new Set([name]), wantsAlertingRules: true, wantsAlerts: true };
    const answer = JSON.parse([...rulesText(state, now, query)].join('')) as RulesAnswer;
    const { alerts = [], health } = answer.data.groups[0]?.rules[0] ?? {};
    const isQuiet = (host: Host) => !alerts.some(({ labels }) => labels['host'] === host);
    return health === 'ok' ? HOSTS.filter(isQuiet) : [];
  },
};

const SENDER: Driver = {
  ownForms: 1,
  silenceMs: 36_000,
  write: () => ({}),
  send(scenario, broken) {
    const times = { periodMs: 10_000, refreshMs: 120_000, settleMs: 300_000 };
    const terms = { cluster: 'shards', shards: HOSTS, ...times };
    for (const sender of healthy(broken)) {
      scenario.append({ kind: 'sender', sender, signal: 'alive', terms });
    }
  },
  shownOk: ({ state }) =>
    HOSTS.filter((host) =>
      senderRows(state).some((row) => row.name === host && row.state === 'up'),
    ),
};

/** Each host has a schedule whose gap comes near after 15 seconds. A host is healthy while an override fills that gap. */
const SCHEDULE: Driver = {
  ownForms: 2,
  silenceMs: 0,
  write(definition) {
    const times = { start: '2026-01-01T00:00', end: '2026-01-06T00:00:15' };
    const shift = formOf(['1h', '1w'], definition);
    return {
      people: HOSTS.map((host) => ({
        name: `keeper-of-${host}`,
        webhook_configs: [{ url: `http://127.0.0.1:1/${host}` }],
      })),
      schedules: HOSTS.map((host) => ({
        name: `${definition.name}-${host}`,
        gaps: { warn_before: '1d' },
        rotations: [{ people: [`keeper-of-${host}`], ...times, shift }],
      })),
    };
  },
  send(scenario, broken, { name }) {
    for (const host of HOSTS) {
      const schedule = `${name}-${host}`;
      const isFilled = overridesOf(scenario.state, schedule).length > 0;
      const filling = override(host, `keeper-of-${host}`, scenario.now, scenario.now + span('30d'));
      if (!broken.includes(host) && !isFilled) scenario.append({ ...filling, schedule });
      if (broken.includes(host) && isFilled)
        scenario.append({ kind: 'cancelOverride', schedule, id: host });
    }
  },
  shownOk: null,
};

/** A tool repeats the trigger of each broken host, and the close of each healthy host. A renamed intake keeps its key. */
const INTAKE: Driver = {
  ownForms: 2,
  silenceMs: 0,
  write(definition) {
    const { labels, name, routes } = definition;
    const own = { key: '0123456789abcdef0123456789abcdef', labels };
    const lasting = { close_after: formOf(['30d', '1d'], definition) };
    return { intakes: [{ name, ...own, ...lasting, ...(routes.length > 0 && { routes }) }] };
  },
  send(scenario, broken, { labels: own, name, summary }) {
    const events = HOSTS.map((host): IntakeEvent => {
      const event = { id: host, labels: [], annotations: [], url: '', senderAt: 0, user: '' };
      if (!broken.includes(host)) return { ...event, action: 'close' };
      const all = { alertname: name, severity: 'error', ...own, intake: name, intake_id: host };
      const labels = labelsFrom(Object.entries(all));
      return { ...event, action: 'trigger', labels, annotations: ['summary', summary] };
    });
    scenario.append({ kind: 'intake', intake: name, format: 'pagerduty', events });
  },
  shownOk: null,
};

/** Two members report the trouble of each broken host. A member repeats its list, which a real member does only after a change. */
const TROUBLE: Driver = {
  ownForms: 1,
  silenceMs: 0,
  since: NEW_RULES.troubleAlerts.since,
  write: () => ({}),
  send(scenario, broken) {
    const troubles = broken.map((host) => trouble('failing-monitor', host));
    scenario.append(report('n1', troubles), report('n2', troubles));
  },
  shownOk: null,
};

export const PUSHED_NAME = 'Pushed';

/** Pushes an alert that is valid for longer than any history, or its end. */
export function push(
  scenario: Scenario,
  labels: Readonly<Record<string, string>>,
  fires: boolean,
): void {
  scenario.push(labels, { from: 'unset', until: fires ? '99:00:00' : scenario.clock() });
}

const PUSHED: Driver = {
  ownForms: 1,
  silenceMs: 0,
  // The check is the second source of the pushed alerts.
  write: ({ routes }) => ({
    checks: [
      {
        name: PUSHED_NAME,
        series: { x: '<host>.twin' },
        above: 5,
        ...(routes.length > 0 && { routes }),
      },
    ],
  }),
  send(scenario, broken) {
    for (const host of HOSTS) {
      const fires = broken.includes(host);
      const isOpen = scenario.firing().some(({ labels }) => labels['host'] === host);
      if (fires || isOpen) push(scenario, { alertname: PUSHED_NAME, host }, fires);
    }
  },
  shownOk: null,
};

export const SOURCE_DRIVERS: Readonly<Record<SourceKind, Driver>> = {
  plain: thresholdDriver(PLAIN, EXPRESSIONS),
  expression: thresholdDriver(EXPRESSIONS, PLAIN),
  rule: RULE,
  heartbeat: HEARTBEAT,
  sender: SENDER,
  schedule: SCHEDULE,
  intake: INTAKE,
  trouble: TROUBLE,
};

/** Checks of silence are of two kinds, and the fold does not raise pushed alerts. */
export const DRIVERS = Object.entries({ ...SOURCE_DRIVERS, missing: MISSING, pushed: PUSHED });
