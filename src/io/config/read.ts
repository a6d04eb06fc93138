/**
 * Reads the text of a configuration file into a `config` command, or into a list of problems. It reads no other file;
 * `readConfigFile` adds the files of templates and rules.
 *
 * Guarantees:
 * - A valid Alertmanager file is accepted unchanged.
 * - An accepted command fits into the log.
 * - One call reports all problems of a file, each with its line, its column and a hint.
 */

import { counted } from '#base/lib/text/counted.ts';
import { isFields, Scalar, type Fields, type Path, type Value } from '#base/schema/tree.ts';
import { withoutPeople, type ApplyConfig, type Config } from '#commands/config/config.ts';
import { LIMITS } from '#commands/limits.ts';
import { MalformedCommand } from '#commands/schema.ts';
import { encodeBatch } from '#log/codec.ts';
import { warnOfMasks, type MaskedSecret } from './definitions/masks.ts';
import { readKeyFiles, type KeyFile } from './files/key-files.ts';
import { readNamedFiles, type NamedFile } from './files/named-files.ts';
import type { TextPosition } from './files/yaml.ts';
import { pathText, type Problem } from './problems.ts';
import { Reader } from './reader.ts';
import { readRulePatterns, type EmptyPattern, type RulePattern } from './rule-files/rule-files.ts';
import type { SchedulePosition } from './schedule-gaps.ts';
import { isSecret } from './secret-keys.ts';
import { withSecretsOf, withStandIns, type Environment } from './secrets-of-environment.ts';
import { ALERTMANAGER_SECTIONS, IGNORED_SECTIONS, SECTIONS } from './sections.ts';
import { readChecks } from './sections/checks.ts';
import { withDeliveryFailures } from './sections/delivery-failures.ts';
import { readGlobal, type GlobalConfig } from './sections/global.ts';
import { readHeartbeats } from './sections/heartbeats.ts';
import { readHostedGraphite, readPrefixFile } from './sections/hosted-graphite.ts';
import { readInhibitRules } from './sections/inhibition.ts';
import { readIntakes } from './sections/intakes.ts';
import { readIntervals } from './sections/intervals.ts';
import { warnOfLocation } from './sections/location.ts';
import { readMonitors } from './sections/monitors.ts';
import { Names } from './sections/names.ts';
import { schedulePositionsOf, readOnCall } from './sections/on-call.ts';
import { withOwnRoutes, type AlertSource, type IntakeRoutes } from './sections/own-routes.ts';
import { readReceivers } from './sections/receivers.ts';
import { countRoutes, placedLabels, readRoute } from './sections/routes.ts';
import { readShard, warnOfRepeatedSources } from './sections/shard.ts';
import { readStateLimits } from './sections/state-limits.ts';
import { readSubscriptions, withSubscriptions } from './sections/subscriptions.ts';
import { readOwnerships, readTeams } from './sections/teams.ts';
import { readReceiverTexts, type ReceiverText } from './sections/templates.ts';
import { warnOfAnnouncements } from './warnings/announcements.ts';
import { warnOfEscalations } from './warnings/escalations.ts';
import { warnOfSubscriptions } from './warnings/subscriptions.ts';

export interface ReadConfigOptions {
  /** The path of the file as the user wrote it. It appears in messages and in the command. */
  readonly file: string;
  /** The URL under which users reach the cluster. */
  readonly externalUrl?: string | null;
  /** If true, label names may only have letters, digits and `_`, as in Alertmanager before 0.27. */
  readonly classicNames?: boolean;
  /** The time zone that `location: Local` means. The default is the zone of this machine. */
  readonly localZone?: string;
  /** The variables that replace `${NAME}` in secrets. Without this option, `${NAME}` is left as it is. */
  readonly environment?: Environment;
  /** If true, a secret URL with `${NAME}` is accepted without its variables. Only a what-if, which sends nothing, may set this. */
  readonly isSimulated?: boolean;
  /**
   * If true, an unusable `key_file` or `metric_prefix_file` is a problem. Tools that receive no pings or readings do
   * not need these files.
   */
  readonly needsKeys?: boolean;
  /**
   * The current time. If it is set, `readConfigFile` warns of upcoming gaps in schedules and of suspicious rotations.
   */
  readonly now?: number;
  /**
   * True if the text comes from the log, and so was accepted once. If YAML consumes a part of an expression, that is
   * then only a warning.
   */
  readonly isRecorded?: boolean;
  /** Transforms the parsed sections of the file before they are read. */
  readonly prepare?: (sections: Fields) => Fields;
}

/** One item of `templates`, with its position in the file. */
export interface TemplatePattern extends TextPosition {
  readonly pattern: string;
  readonly path: string;
}

export type ReadConfig =
  | {
      readonly ok: true;
      readonly command: Omit<ApplyConfig, 'kind'>;
      readonly warnings: readonly Problem[];
      /** A summary such as `3 receivers, 12 routes, 4 checks, 2 monitors, 1 inhibition rule`. */
      readonly summary: string;
      readonly global: GlobalConfig['settings'];
      readonly masked: readonly MaskedSecret[];
      readonly templates: readonly TemplatePattern[];
      readonly files: readonly NamedFile[];
      readonly keyFiles: readonly KeyFile[];
      readonly prefixFile: NamedFile | null;
      readonly rulePatterns: readonly RulePattern[];
      /** The items of `rule_files` that match no file. Absent until the rule files have been read. */
      readonly emptyPatterns?: readonly EmptyPattern[];
      /** The calls of templates that no file defines. Absent until the template files have been read. */
      readonly undefinedTemplates?: readonly Problem[];
      readonly schedulePositions: readonly SchedulePosition[];
      /**
       * The settings of receivers that are templates. They are checked again once the template files have been read.
       */
      readonly texts: readonly ReceiverText[];
    }
  | { readonly ok: false; readonly problems: readonly Problem[] };

export function readConfig(source: string, options: ReadConfigOptions): ReadConfig {
  const { file, externalUrl = null, classicNames = false } = options;
  if (source.length > LIMITS.configText) {
    return refused(file, `has ${source.length} characters; the limit is ${LIMITS.configText}`);
  }
  const reader = new Reader(source, {
    file,
    classicNames,
    ignoresLater: hasNoOwnSection,
    isRecorded: options.isRecorded,
    prepare: (sections, found) => {
      const prepared = options.prepare?.(sections) ?? sections;
      if (options.isSimulated === true) return withStandIns(prepared);
      return withSecretsOf(options.environment ?? null, prepared, found);
    },
  });
  if (reader.problems.length > 0) return { ok: false, problems: reader.problems };
  const canFill = (options.environment ?? null) === null;
  warnOfOddValues(reader, reader.sections, [], canFill);
  const global = readGlobal(reader);
  const sections = readSections(reader, global, options);
  const limits = readStateLimits(reader, sections?.config);
  const templates = readTemplates(reader);
  const texts = readReceiverTexts(reader);
  if (sections === undefined || reader.problems.length > 0) {
    return { ok: false, problems: reader.problems };
  }
  const { config } = sections;
  const said = { origin: file, source, externalUrl, ...sections };
  const command = limits === undefined ? said : { ...said, limits };
  const unfit = whyUnstorable(command);
  if (unfit !== null) return refused(file, unfit);
  const masked = warnOfMasks(reader);
  const { warnings } = reader;
  const files = readNamedFiles(reader);
  return {
    ok: true,
    command,
    warnings,
    summary: summaryOf(config),
    global: global.settings,
    masked,
    templates,
    files,
    keyFiles: readKeyFiles(reader),
    prefixFile: readPrefixFile(reader),
    rulePatterns: readRulePatterns(reader),
    schedulePositions: schedulePositionsOf(reader),
    texts,
  };
}

/**
 * Returns whether later YAML documents may be ignored, as Alertmanager ignores them. They may not if they have one of
 * Tocsin's own sections, such as `checks`, because the author surely expects that section to apply.
 */
function hasNoOwnSection(later: string): boolean {
  return [...later.matchAll(/^(\w+):/gm)].every(
    ([, key = '']) => !Object.hasOwn(SECTIONS, key) || Object.hasOwn(ALERTMANAGER_SECTIONS, key),
  );
}

function readSections(
  reader: Reader,
  global: GlobalConfig,
  { externalUrl, localZone }: ReadConfigOptions,
): Pick<ApplyConfig, 'config' | 'routeLabels'> | undefined {
  for (const section of Object.keys(reader.sections)) {
    if (!Object.hasOwn(SECTIONS, section)) reader.unknownKey([], section, Object.keys(SECTIONS));
    if (Object.hasOwn(IGNORED_SECTIONS, section))
      reader.warning([section], 'this section is ignored');
  }
  const names = new Names(reader);
  const receivers = readReceivers(reader, global, names, externalUrl);
  const timeIntervals = readIntervals(reader, localZone);
  const tree = readRoute(reader, names);
  const sources: AlertSource[] = [];
  const intakeRoutes: IntakeRoutes[] = [];
  const sharding = readShard(reader);
  const monitors = readMonitors(reader);
  const checks = readChecks(reader, sources, monitors, sharding.shard);
  const troubleAlerts = reader.read(SECTIONS.trouble_alerts, reader.sections['trouble_alerts'], [
    'trouble_alerts',
  ]);
  const config = {
    resolveTimeoutMs: global.resolveTimeoutMs,
    receivers,
    inhibitRules: readInhibitRules(reader),
    timeIntervals,
    ...checks,
    ...readHeartbeats(reader, checks, sources, localZone),
    ...readIntakes(reader, intakeRoutes),
    monitors,
    ...readOnCall(reader, names, localZone),
    ...readHostedGraphite(reader),
    ...sharding,
    ...readTeams(reader, names),
    ...readOwnerships(reader, names, sharding),
    ...(troubleAlerts !== undefined && { troubleAlerts }),
  };
  const subscriptions = readSubscriptions(reader, names);
  warnOfRepeatedSources(reader, config);
  if (tree === undefined) return undefined;
  const routed = withDeliveryFailures(
    reader,
    { ...config, route: withOwnRoutes(tree, sources, intakeRoutes) },
    names,
  );
  const whole = withSubscriptions(routed, subscriptions);
  if (reader.problems.length === 0) {
    warnOfEscalations(reader, whole, tree, sources);
    warnOfSubscriptions(reader, whole, subscriptions);
    warnOfAnnouncements(reader, whole);
  }
  if (tree.labels.size === 0) return { config: whole };
  return { config: whole, routeLabels: placedLabels(tree, whole.route) };
}

export const EXPAND_HINT = 'write the value, or start with --config-expand-env';

/**
 * Warns of values that Alertmanager accepts but that are probably mistakes: empty list items, a doubtful `location`,
 * and `${NAME}` in a URL or a secret that was not expanded. `canFill` is true if `--config-expand-env` would expand the
 * variables in secrets.
 */
export function warnOfOddValues(reader: Reader, value: Value, path: Path, canFill: boolean): void {
  if (value === null) {
    if (typeof path.at(-1) !== 'number') return;
    reader.warning(path, 'an item without a value', 'remove it, or write the value');
  } else if (value instanceof Scalar) {
    // Check the position of the key too, because a label can also be called `location`.
    const isZone =
      path.at(-1) === 'location' && (path.length === 3 || path.at(-3) === 'time_intervals');
    if (isZone) warnOfLocation(reader, value.text, path);
    if (!/\$\{\w*\}/.test(value.text)) return;
    const keys = path.filter((step) => typeof step === 'string');
    const fillable = canFill && isSecret(keys);
    if (!fillable && !/(^|_)url$/.test(keys.at(-1) ?? '')) return;
    const hint = fillable ? EXPAND_HINT : 'write the value';
    reader.warning(path, 'variables such as ${NAME} are not expanded here', hint);
  } else if (isFields(value)) {
    for (const [key, inner] of Object.entries(value)) {
      warnOfOddValues(reader, inner, [...path, key], canFill);
    }
  } else {
    for (const [i, inner] of value.entries()) {
      warnOfOddValues(reader, inner, [...path, i], canFill);
    }
  }
}

function readTemplates(reader: Reader): readonly TemplatePattern[] {
  const patterns =
    reader.read(SECTIONS.templates, reader.sections['templates'], ['templates']) ?? [];
  return patterns.map((pattern, i) => {
    const path = ['templates', i];
    return { pattern, path: pathText(path), ...reader.positionOf(path) };
  });
}

/** Returns why the command exceeds a limit of the log, or null if it can be appended. */
export function whyUnstorable(command: Omit<ApplyConfig, 'kind'>): string | null {
  try {
    encodeBatch({ at: 0, commands: [{ kind: 'config', ...command }] });
    return null;
  } catch (error) {
    if (error instanceof MalformedCommand) return error.message;
    throw error;
  }
}

export function refused(file: string, message: string): ReadConfig {
  return { ok: false, problems: [{ file, line: 1, column: 1, path: '', message, hint: '' }] };
}

export function summaryOf(config: Config): string {
  const ruleGroups = config.monitors.flatMap((monitor) => monitor.ruleGroups ?? []);
  const people = config.receivers.length - withoutPeople(config.receivers).length;
  const parts = [
    counted(config.receivers.length - people, 'receiver'),
    people === 1 ? '1 person' : `${people} people`,
    counted(config.teams?.length ?? 0, 'team'),
    counted(config.schedules?.length ?? 0, 'schedule'),
    counted(config.escalations?.length ?? 0, 'policy', 'policies'),
    counted(countRoutes(config.route), 'route'),
    counted(config.subscriptions?.length ?? 0, 'subscription'),
    counted(config.checks.length + (config.expressionChecks?.length ?? 0), 'check'),
    counted(config.heartbeats?.length ?? 0, 'heartbeat'),
    counted(config.intakes?.length ?? 0, 'intake'),
    counted(config.monitors.length, 'monitor'),
    counted(ruleGroups.flatMap(({ rules }) => rules).length, 'alerting rule'),
    counted(config.inhibitRules.length, 'inhibition rule'),
    counted(config.timeIntervals.length, 'time interval'),
  ];
  return parts.filter((part) => !part.startsWith('0 ')).join(', ');
}

/**
 * Returns the `global` settings of a file that some member has already accepted. Throws if the section names an
 * environment variable that this process does not have.
 */
export function globalIn(source: string, environment: Environment): GlobalConfig['settings'] {
  const reader = new Reader(source, {
    file: '',
    classicNames: false,
    ignoresLater: () => true,
    isRecorded: true,
    prepare: ({ global = null }, found) => withSecretsOf(environment, { global }, found),
  });
  const { settings } = readGlobal(reader);
  const [problem] = reader.problems;
  if (problem === undefined) return settings;
  throw new Error(
    `this member cannot read ${problem.path} of the configuration: ${problem.message}`,
  );
}
