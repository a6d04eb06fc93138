/** A cluster with one source of alerts, and all that can happen to both. Definitions go through the real readers. */

import { stringify } from 'yaml';
import type { Command } from '../../../src/commands/command.ts';
import type { DefinitionChange } from '../../../src/commands/config/definitions.ts';
import { labelsText } from '../../../src/commands/labels.ts';
import { readDefinition } from '../../../src/io/config/definitions/read.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { readRuleFile } from '../../../src/io/config/rule-files/rule-file.ts';
import { ruleGroupsOf } from '../../../src/io/config/rule-files/rule-files.ts';
import { configOf } from '../../../src/projections/fold/state/match/routing.ts';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { define, remove } from '../../support/scenario-definitions.ts';
import { Scenario, type ReceivedNotification } from '../../support/scenario.ts';
import { concerns, PUSHED_NAME, push } from './drivers.ts';
import type { Definition, Driver, Fields, Host, Written } from './drivers.ts';

/** The pause between two moments with data, and the `group_interval`. */
export const TICK_MS = 10_000;
export const RECEIVERS = ['team', 'pager', 'own'];
const KINDS = ['checks', 'heartbeats', 'intakes'] as const;

/** The definition of the source, and the file around it. */
export interface Setup extends Definition {
  readonly isInFile: boolean;
  readonly groupBy: readonly string[];
  readonly groupWait: string;
  /** Whether a route that matches nothing comes before the others. */
  readonly hasIdleRoute: boolean;
  /** Whether keys, and lists whose order has no meaning, are written backwards. */
  readonly isReversed: boolean;
  readonly isJson: boolean;
}

export class World {
  readonly scenario: Scenario;
  readonly driver: Driver;
  setup: Setup;
  broken: readonly Host[] = [];
  /** The labels that a second source fires, or null. */
  #shared: Readonly<Record<string, string>> | null = null;
  #leaders = 1;
  /** How many edits have changed a `group_by`. */
  regroupings = 0;

  constructor(driver: Driver, setup: Setup, reducers = REDUCERS_MAX) {
    this.scenario = new Scenario({ config: null, reducers: Math.max(reducers, driver.since ?? 1) });
    this.driver = driver;
    this.setup = setup;
    this.reload();
    if (!setup.isInFile) this.#define({});
  }

  /** Lets data arrive so many times. */
  run(ticks: number, broken = this.broken): this {
    this.broken = broken;
    for (let i = 0; i < ticks; i++) this.driver.send(this.#tick(), broken, this.setup);
    return this;
  }

  /** No data arrives for so long. A source that asks for its data fails at the beginning. */
  starve(ms: number): void {
    this.#tick();
    this.driver.starve?.(this.scenario);
    this.scenario.until(this.scenario.now + ms - TICK_MS);
  }

  #tick(): Scenario {
    return this.scenario.until(this.scenario.now + TICK_MS);
  }

  failover(gapMs: number): void {
    const { scenario } = this;
    scenario
      .dies()
      .until(scenario.now + gapMs)
      .leads(`node-${++this.#leaders}`);
  }

  upgrade(): void {
    this.scenario.append({ kind: 'reducers', version: REDUCERS_MAX });
  }

  /** A second source begins to fire an alert of the host, or stops. */
  share(host: Host, fires: boolean): void {
    const firing = this.scenario.firing().map(({ labels }) => labels);
    const labels = this.#shared ?? firing.find((each) => concerns(JSON.stringify(each), host));
    if (labels === undefined || (!fires && this.#shared === null)) return;
    if (labels['alertname'] === PUSHED_NAME) this.scenario.reading(`${host}.twin`, fires ? 9 : 0);
    else push(this.scenario, labels, fires);
    this.#shared = fires ? labels : null;
  }

  /** Changes the setup, by a reload or through the API, depending on where the changed parts are. */
  edit(change: Partial<Setup>): void {
    const filesBefore = JSON.stringify(this.#files());
    const written = this.driver.write(this.setup);
    const groupingBefore = this.#grouping();
    this.setup = { ...this.setup, ...change };
    if (this.#grouping() !== groupingBefore) this.regroupings++;
    if (!this.setup.isInFile) this.#define(written);
    if (JSON.stringify(this.#files()) !== filesBefore) this.reload();
  }

  /** The `group_by` of the root route and of the source's own routes, as text. */
  #grouping(): string {
    const { checks = [], heartbeats = [], intakes = [] } = this.driver.write(this.setup);
    const [item] = [...checks, ...heartbeats, ...intakes];
    const routes = (item?.['routes'] ?? []) as readonly Fields[];
    return JSON.stringify([this.setup.groupBy, ...routes.map((route) => route['group_by'])]);
  }

  reload(): void {
    this.scenario.append(commandOf(this.#files()));
  }

  #files(): Files {
    const { groupBy, groupWait, hasIdleRoute, isInFile, isJson, isReversed } = this.setup;
    const { people = [], ruleGroups, schedules = [], ...items } = this.driver.write(this.setup);
    const { checks = [], heartbeats = [], intakes = [] } = isInFile ? items : {};
    const routes = [
      ...(hasIdleRoute ? [{ matchers: ['alertname="Idle"'], receiver: 'own' }] : []),
      { matchers: ['severity="critical"'], receiver: 'pager' },
    ];
    const prometheus = { url: 'http://127.0.0.1:1', rule_files: ['rules.yml'], interval: '10s' };
    const times = { group_wait: groupWait, group_interval: '10s' };
    const file = {
      route: { receiver: 'team', group_by: groupBy, ...times, routes },
      receivers: RECEIVERS.map((name) => ({
        name,
        webhook_configs: [{ url: 'http://127.0.0.1:1/' }],
      })),
      checks: [...checks, { name: 'Idle', series: 'idle.*', above: 1 }],
      heartbeats,
      intakes,
      people,
      schedules,
      monitors: ruleGroups === undefined ? [] : [{ name: 'prom', prometheus }],
    };
    const ordered = (fields: Fields): unknown => (isReversed ? reversed(fields) : fields);
    return { configuration: ordered(file), rules: ordered({ groups: ruleGroups ?? [] }), isJson };
  }

  #define(before: Written): void {
    const after = this.driver.write(this.setup);
    const context = { applied: configOf(this.scenario.state).command, classicNames: false };
    const changes = KINDS.flatMap((kind): DefinitionChange[] => {
      const [items = [], olds = []] = [after[kind], before[kind]];
      const gone = olds.filter((old) => !items.some(({ name }) => name === old['name']));
      const going = { [kind]: gone.map(({ name }) => String(name)) };
      const puts = items.map((item) => {
        const name = String(item['name']);
        const read = readDefinition(kind, name, JSON.stringify(item), { ...context, going });
        if (!read.ok) throw new Error(read.message);
        return { kind, name, expected: null, definition: read.definition };
      });
      return [...gone.map(({ name }) => remove(kind, String(name))), ...puts];
    });
    if (changes.length > 0) this.scenario.append(define(...changes));
    const [refusal] = this.scenario.timeline('ignored').filter((line) => line.includes('define'));
    if (refusal !== undefined) throw new Error(refusal);
  }

  /** Each time that a receiver has learnt that an alert fires or is resolved. Repetitions of what it knew are left out. */
  news(): readonly News[] {
    const known = new Map<string, boolean>();
    return this.told().filter(({ isResolved, subject }) => {
      const isNew = known.get(subject) !== isResolved;
      known.set(subject, isResolved);
      return isNew;
    });
  }

  /** Each alert of each notification that a receiver got. */
  told(): readonly News[] {
    return this.scenario.notifications.flatMap((notification) =>
      notification.alerts.map(({ labels, resolved }) => ({
        at: notification.at,
        notification,
        subject: `${notification.integration.split('/')[0]} ${labelsText(labels)}`,
        isResolved: resolved,
      })),
    );
  }

  /** The subjects that receivers take for firing. */
  open(): readonly string[] {
    const last = new Map(this.news().map(({ isResolved, subject }) => [subject, isResolved]));
    return [...last].flatMap(([subject, isResolved]) => (isResolved ? [] : [subject]));
  }

  /** For the message of a failure. */
  story(): string {
    const { scenario } = this;
    const events = scenario.timeline('firing', 'resolved', 'config', 'definition', 'leader');
    return [...events, '', ...scenario.notified(), ''].join('\n');
  }
}

interface News {
  readonly at: number;
  /** The receiver and the labels of the alert. */
  readonly subject: string;
  readonly isResolved: boolean;
  readonly notification: ReceivedNotification;
}

/** The content of the configuration file and of the rule file, and the syntax in which both are written. */
interface Files {
  readonly configuration: unknown;
  readonly rules: unknown;
  readonly isJson: boolean;
}

/**
 * The commands of the files that were read before, by the files' content. Histories share many files, and reading them
 * again would take up to a third of a test's time.
 */
const commands = new Map<string, Command>();
/** The cache is emptied at this size, because other test files share the process. */
const COMMANDS_MAX = 512;

/** Returns the command that a reload of these files appends. */
function commandOf(files: Files): Command {
  const key = JSON.stringify(files);
  const command = commands.get(key) ?? readFiles(files);
  if (commands.size >= COMMANDS_MAX) commands.clear();
  commands.set(key, command);
  return command;
}

function readFiles({ configuration, isJson, rules }: Files): Command {
  const text = (content: unknown): string =>
    isJson ? JSON.stringify(content) : stringify(content, { aliasDuplicateObjects: false });
  const read = readConfig(text(configuration), { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  const monitors = read.command.config.monitors.map((monitor) => {
    const { groups, problems } = readRuleFile(text(rules), 'rules.yml', false);
    if (problems.length > 0) throw new Error(JSON.stringify(problems));
    return { ...monitor, ruleGroups: ruleGroupsOf(monitor, [['rules.yml', groups]]) };
  });
  return { kind: 'config', ...read.command, config: { ...read.command.config, monitors } };
}

/** Routes are tried in their order, and levels are listed from the lowest. */
const ORDERED = new Set(['routes', 'above']);

function reversed(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(reversed).toReversed();
  if (typeof value !== 'object' || value === null) return value;
  const fields = Object.entries(value).map(([key, each]) => [
    key,
    ORDERED.has(key) ? each : reversed(each),
  ]);
  return Object.fromEntries(fields.toReversed());
}
