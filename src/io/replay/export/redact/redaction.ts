/**
 * Redacts a range of the log, so that it can be shared. The first pass collects all names, and the second pass replaces
 * them.
 *
 * Each redacted entry must cause the same kinds of transitions as the original entry; otherwise the export is refused.
 * Every string that is not known to be harmless is replaced or left out.
 *
 * A hold can tell two alerts of an intake apart by their summaries, which redaction removes; such an export is refused.
 * The wait for a bundle can differ from the original if two problems differ only in their summaries, or if a problem
 * ended in the hour before the range and fires again.
 *
 * If no policy has `ack_hold`, pseudonyms hide which machines are alike. A bundle can then name `web-1` and `db-1` as one
 * problem, or `servers.web-1.cpu` and `servers.web-2.cpu` as two problems. Its wait can differ from the original too.
 */

import { incidentOfRequest } from '#base/lib/text/responder-summary.ts';
import { ADMIN_ACTIONS } from '#commands/cluster/admin.ts';
import type { Batch } from '#commands/command.ts';
import { integrationKey, type Config } from '#commands/config/config.ts';
import type { Define } from '#commands/config/definitions.ts';
import { fingerprint as fingerprintOf, type Labels } from '#commands/labels.ts';
import { wasDefined } from '#fold/admin/definitions/define.ts';
import { seriesGenerationOf } from '#fold/sources/series/series-ids.ts';
import { decodeBatch, encodeBatch } from '#log/codec.ts';
import type { LogEntry } from '#log/entry.ts';
import { INITIAL_STATE } from '#state/initial.ts';
import { shardOf, shardText } from '#state/match/ownership.ts';
import type { KeptState, State } from '#state/state.ts';
import { rowsOf } from '#state/store/paged-table.ts';
import { entries, get } from '#state/store/table.ts';
import type { Transition } from '#state/transitions.ts';
import { allChecks, isPlain, levelsOf } from '#views/conditions/check-of-alert.ts';
import { COMMANDS, Fold, type Folded } from '../../recording/fold.ts';
import { NotExported } from '../not-exported.ts';
import { isLeftOut, redactCommand } from './commands.ts';
import { configFileOf, withOwnRoutesOf, withRedactedRules } from './config-file.ts';
import type { ConfigCommand, Context, ReadFile } from './context.ts';
import { isExported } from './definitions.ts';
import { redactedFormerKeys } from './former-groups.ts';
import { Imports } from './imports.ts';
import { NotificationIds } from './notification-ids.ts';
import { Patterns } from './patterns.ts';
import type { Pseudonyms } from './pseudonyms.ts';
import { withoutForeignNames } from './shards.ts';
import { groupNames, redactState } from './state.ts';

export class Redaction {
  readonly #context: Context;
  readonly #notificationIds: NotificationIds;
  readonly #configs = new Map<string, ConfigCommand>();
  /**
   * The labels of all alerts, by fingerprint. They get their pseudonyms only after the first pass, when it is known
   * which strings are kept.
   */
  readonly #alerts = new Map<string, Labels>();
  /** The patterns of named inputs. */
  readonly #inputs = new Set<string>();
  /** `#before` folds the original entries, and `#after` folds the redacted entries. */
  readonly #before = new Fold();
  readonly #after = new Fold();

  constructor(names: Pseudonyms, readFile: ReadFile) {
    const imports = new Imports(names, this.#alerts);
    this.#context = { names, patterns: new Patterns(names), imports, readFile };
    this.#notificationIds = new NotificationIds(names);
  }

  /** Starts the first pass with the state before the range. Then pass each entry of the range to `learn`. */
  learnState(state: State): void {
    const { patterns } = this.#context;
    if (state.senders.size > 0) this.#context.names.learnSenders();
    if (state.config !== null) this.#learnConfig(state.config.command.config);
    for (const [key, { labels }] of [...entries(state.alerts), ...entries(state.labelSets)]) {
      patterns.learnLabels(labels);
      this.#alerts.set(key, labels);
    }
    for (const [, { alerts }] of entries(state.notifications)) {
      for (const { fingerprint, labels } of alerts) this.#alerts.set(fingerprint, labels);
    }
    for (const [, name] of rowsOf(state.series)) patterns.learnSeries(name);
  }

  learn({ batch, transitions }: Folded): void {
    const { patterns } = this.#context;
    for (const command of batch.commands) {
      if (command.kind === 'sender') this.#context.names.learnSenders();
      if (command.kind === 'config') {
        this.#learnConfig(command.config);
        this.#context.imports.learnFile(command.config, () => this.#config(command).config);
      }
      if (command.kind === 'define') {
        const models = command.changes.flatMap(({ definition }) => definition?.model ?? []);
        this.#learnConfig({
          receivers: models.flatMap((each) => each.receivers ?? []),
          escalations: models.flatMap((each) => each.escalations ?? []),
          intakes: models.flatMap((each) => each.intakes ?? []),
          expressionChecks: models.flatMap((each) => each.expressionChecks ?? []),
        });
      }
      if (command.kind === 'observe') for (const name of command.names) patterns.learnSeries(name);
      if (command.kind === 'takeOver') {
        for (const { name } of command.series) patterns.learnSeries(name);
      }
      if (command.kind === 'evaluation') {
        // Later evaluations name a label set only by its fingerprint, even if it never fires.
        for (const { labels } of command.results.flatMap(({ appeared }) => appeared)) {
          patterns.learnLabels(labels);
          this.#alerts.set(fingerprintOf(labels), labels);
        }
      }
      if (command.kind === 'alerts') {
        // A later refresh or an import names a pushed alert by a hash, even if the alert never fires.
        for (const { labels } of command.alerts) {
          patterns.learnLabels(labels);
          this.#alerts.set(fingerprintOf(labels), labels);
        }
      }
      // The routes decide whether a repeated trigger is worse, so they also see labels with which no alert fires.
      if (command.kind === 'intake')
        for (const { labels } of command.events) patterns.learnLabels(labels);
    }
    for (const transition of transitions) {
      if (transition.kind !== 'firing') continue;
      patterns.learnLabels(transition.labels);
      this.#alerts.set(transition.fingerprint, transition.labels);
    }
  }

  #learnConfig({
    escalations = [],
    expressionChecks = [],
    intakes = [],
    receivers,
  }: Pick<Config, 'escalations' | 'expressionChecks' | 'intakes' | 'receivers'>): void {
    if (escalations.some(({ ackHoldMs }) => ackHoldMs !== undefined))
      this.#context.names.learnHolds();
    for (const { integrations, name } of receivers) {
      for (const each of integrations)
        this.#context.patterns.learnIntegration(integrationKey(name, each));
    }
    for (const { name } of intakes) this.#context.names.learnIntake(name);
    for (const { inputs, isNamed } of expressionChecks) {
      if (isNamed) for (const { pattern } of inputs) this.#inputs.add(pattern);
    }
  }

  /** Starts the second pass. Returns the redacted form of `state`, which is the state after entry `index`. */
  begin(state: KeptState, index: number): KeptState {
    const { names, patterns } = this.#context;
    for (const input of this.#inputs) patterns.learnCaptures(input);
    // The pages that add responders come last, because their label `incident` has the fingerprint of another alert.
    for (const [key, labels] of this.#alerts)
      if (!incidentOfRequest(labels)) names.learn(key, labels);
    for (const [key, labels] of this.#alerts) names.learn(key, labels);
    const redacted = redactState(state, this.#context, (command) => this.#config(command));
    this.#before.resumeFrom(index, state);
    this.#after.resumeFrom(index, redacted);
    return redacted;
  }

  /**
   * Returns the redacted form of the next entry. Throws {@link NotExported} if it has a different effect than the
   * original.
   */
  entry(entry: LogEntry): LogEntry {
    if (entry.type !== COMMANDS) {
      this.#before.entry(entry);
      this.#after.entry(entry);
      // An entry of Raft needs no redaction, because it names nodes only by their random ids.
      return entry;
    }
    const { at, commands } = decodeBatch(entry.data);
    const state = this.#before.state ?? INITIAL_STATE;
    const redacted = this.#after.state ?? INITIAL_STATE;
    const config = redacted.config?.command.config ?? null;
    const groups = groupNames(state, config, this.#context);
    let formerKeys: ReadonlyMap<string, string | undefined> | undefined;
    const groupKey = (key: string): string => {
      if (get(state.groups, key)?.formerIntervalMs !== undefined)
        formerKeys ??= redactedFormerKeys(state, redacted, this.#context.names);
      return formerKeys?.get(key) ?? groups(key).key;
    };
    const redactConfig = (command: ConfigCommand): ConfigCommand => this.#config(command);
    const was = this.#before.entry(entry);
    const tookEffect = (command: Define): boolean => wasDefined(was?.after ?? state, command);
    const importedGroup = (text: string): string =>
      this.#context.imports.groupText(text, state.config?.command.config, config);
    const lookups = { groupKey, importedGroup, notificationIds: this.#notificationIds };
    const context = { ...this.#context, ...lookups, redactConfig, tookEffect };
    const batch: Batch = { at, commands: commands.flatMap((each) => redactCommand(each, context)) };
    const made = { ...entry, data: encodeBatch(batch) };
    if (hasFreedByReload(commands, state, was?.after ?? state)) {
      throw new NotExported(
        `entry ${entry.index} moves series between shards, and pseudonyms have other owners: export a range before or after it, or without --redact`,
      );
    }
    const is = this.#after.entry(made);
    if (was !== null && is !== null) this.#notificationIds.learn(was, is);
    if (transitionKinds(was) === transitionKinds(is)) return made;
    throw new NotExported(
      `with other names entry ${entry.index} does something else (${transitionKinds(was)}; now ${transitionKinds(is)}): ` +
        'export without --redact, or report this',
    );
  }

  get keepsNames(): boolean {
    return this.#context.names.keepsNames;
  }

  /** The redacted state after the last entry. */
  keep(): KeptState | null {
    return this.#after.keep();
  }

  #config(command: ConfigCommand): ConfigCommand {
    const file = configFileOf(command.config, this.#context);
    let read = this.#configs.get(file);
    if (read === undefined) {
      read = this.#context.readFile(file);
      checkShape(command.config, read.config);
      this.#configs.set(file, read);
    }
    // The redacted file has neither limits nor rule groups. So they are added for each command, and are not cached with
    // the file.
    const config = withRedactedRules(
      withOwnRoutesOf(
        withoutForeignNames(read.config, command.config),
        command.config,
        this.#context,
      ),
      command.config,
      this.#context,
    );
    return { ...read, config, ...(command.limits === undefined ? {} : { limits: command.limits }) };
  }
}

function hasFreedByReload(commands: Batch['commands'], before: State, after: State): boolean {
  return (
    commands.some(({ kind }) => kind === 'config') &&
    shardText(shardOf(before)) !== shardText(shardOf(after)) &&
    seriesGenerationOf(before.facts) !== seriesGenerationOf(after.facts)
  );
}

/** Returns the sorted kinds of an entry's transitions as one string. */
function transitionKinds(folded: Folded | null): string {
  const kinds = (folded?.transitions ?? []).filter(isInExport).map(({ kind }) => kind);
  return kinds.sort().join(' ') || 'nothing';
}

/** Whether the export has the cause of a transition. It leaves out monitors, teams, and some kinds of command. */
function isInExport(transition: Transition): boolean {
  if (transition.kind === 'definition') return isExported({ kind: transition.of });
  // The other actions change accounts and tokens. The removal of a person causes such an action too.
  if (transition.kind === 'admin') return ADMIN_ACTIONS.some((each) => each === transition.action);
  if (transition.kind === 'ignored') return !isLeftOut(transition.command);
  return transition.kind !== 'poll' && transition.kind !== 'connection';
}

/**
 * Sorts fields by name, because a configuration from a snapshot has its keys in a different order than one from the
 * log.
 */
function byName([a]: readonly [string, unknown], [b]: readonly [string, unknown]): number {
  return a < b ? -1 : 1;
}

function checkShape(before: Config, after: Config): void {
  const shape = (config: Config): string =>
    JSON.stringify([
      allChecks(config).map((check) => [
        isPlain(check),
        check.forMs,
        levelsOf(check).map(({ threshold }) => Object.entries(threshold ?? {}).sort(byName)),
      ]),
      config.receivers.map(({ integrations }) =>
        integrations.map(({ position, type }) => [type, position]),
      ),
      config.inhibitRules.length,
      config.timeIntervals.length,
    ]);
  if (shape(before) === shape(after)) return;
  throw new NotExported(
    'the configuration cannot be written without its names: export without --redact',
  );
}
