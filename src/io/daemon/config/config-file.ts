/**
 * The configuration file while the daemon runs: its content at the start, and each reload.
 *
 * Promise: the node announces the content that was last applied, and each refusal is logged and shown in the metrics and
 * the status. A file of the start that needs a newer reducer version is held back, and applied after the switch.
 */

import type { Actor } from '../../../commands/actor.ts';
import type { ApplyConfig, Config, MetricPrefix } from '../../../commands/config.ts';
import { encodeConfig, keepEncoded } from '../../../log/codec.ts';
import { replacementWarnings } from '../../../projections/definitions/replacement-warnings.ts';
import { REPLACED_NAMED_MAX } from '../../../projections/definitions/take-over.ts';
import type { State } from '../../../projections/state.ts';
import type { Steps } from '../../../projections/store/steps.ts';
import { get } from '../../../projections/store/table.ts';
import { jsonOf } from '../../config/files/json.ts';
import { missingRuleWarnings, ruleFilePaths } from '../../config/rule-files/rule-files.ts';
import type { FailedReload, Reloaded } from '../../http/modules.ts';
import type { Metrics } from '../../metrics/metrics.ts';
import type { NodeConfiguration } from '../../node/options.ts';
import { finishedInTurns } from '../../lib/turns.ts';
import type { AppliedEntry, NodeHandle } from '../../ports/node.ts';
import type { Clock, Logger } from '../../ports/system.ts';
import { GLOBAL_DEFAULTS, type GlobalSettings } from '../../schema/global.ts';
import { fromParts } from './config-parts.ts';
import type { ConfigThread } from './config-thread.ts';
import {
  asReadBy,
  commandFor,
  configHash,
  readConfiguration,
  type ConfigurationOptions,
  type ReadConfiguration,
  type ReadDetails,
} from './configuration.ts';
import { refusalOfGlobal, refusalOfMasks } from './file-refusals.ts';
import { strandedOverrideWarnings } from './stranded-overrides.ts';
import { heldBackBy, ignoredWarnings, versionRefusal } from './versioned-settings.ts';
import { StartupError } from '../process/startup-error.ts';

export interface ConfigFileModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Pick<Metrics, 'configReloaded'>;
  readonly thread: Pick<ConfigThread, 'ask'>;
}

/** A reload waits for its node as long as a proposal waits for a leader. */
const READY_TIMEOUT_MS = 10_000;
const READY_LOOK_MS = 50;
const NOT_READY =
  'this node is not ready: it is replaying its log or has no leader; retry the reload';

/** Failures of a proposal that say nothing about the file. */
const TEMPORARY: readonly string[] = ['busy', 'stopping', 'not-leader', 'indeterminate'];

const HELD_BACK =
  'this node runs with the configuration of the cluster, and applies its file when the upgrade is finalized';

/** Entries with a configuration whose outcome is kept, for the reloads that wait for their answer. */
const OUTCOMES_KEPT = 16;

export class ConfigFile implements NodeConfiguration {
  readonly #options: ConfigurationOptions;
  readonly #modules: ConfigFileModules;
  /** The content of the file at the start, or when a reload last applied it. */
  #command: ApplyConfig;
  /** Whether the file of the start is neither accepted nor replaced by a reload. */
  #isStartOpen = true;
  #failedReload: FailedReload | null = null;
  /** All reloads wait for the same promise, so that they keep their order. */
  #waiting: Promise<void> | null = null;
  readonly #details = new WeakMap<Config, ReadDetails>();
  /** By log index. */
  readonly #outcomes = new Map<number, Reloaded>();
  /** The newest first. */
  #globals: readonly (readonly [source: string, global: Promise<GlobalSettings>])[] = [];

  private constructor(
    command: ApplyConfig,
    options: ConfigurationOptions,
    modules: ConfigFileModules,
  ) {
    this.#command = command;
    this.#options = options;
    this.#modules = modules;
  }

  /** Rejects with a StartupError if the file has a problem. */
  static async open(
    options: ConfigurationOptions,
    modules: ConfigFileModules,
  ): Promise<ConfigFile> {
    const config = await readConfiguration(options);
    if (!config.ok) throw new StartupError(config.message);
    for (const warning of config.warnings) modules.logger.warn('configuration', { warning });
    // Not a failure while there is no leader, and not yet a success: the cluster may refuse it.
    modules.metrics.configReloaded(true, null);
    // Now, while nothing waits for the event loop.
    const encoded = keepEncoded(encodeConfig(config.command.config));
    const file = new ConfigFile({ ...config.command, config: encoded }, options, modules);
    file.#keep(file.#command, config.details);
    return file;
  }

  /** The content of the file at the start, or when a reload last applied it. */
  get config(): Config {
    return this.#command.config;
  }

  get metricPrefix(): MetricPrefix | undefined {
    return this.#command.config.hostedGraphite?.prefix;
  }

  /** Null once a later reload has succeeded. */
  get failedReload(): FailedReload | null {
    return this.#failedReload;
  }

  /** The sharding file, and the files that the `rule_files` of the content that was last applied match now. */
  async otherFiles(): Promise<readonly string[]> {
    const { file, shardingFile } = this.#options;
    const ruleFiles = await ruleFilePaths(this.#command.config, file);
    return shardingFile === undefined ? ruleFiles : [shardingFile, ...ruleFiles];
  }

  /** `global` of a file. One that another member has applied is parsed once, in the thread. */
  globalOf(source: string): Promise<GlobalSettings> {
    const known = this.#globals.find(([text]) => text === source);
    if (known !== undefined) return known[1];
    if (!source.includes('global')) return Promise.resolve(GLOBAL_DEFAULTS);
    const { environment } = this.#options;
    const global = this.#modules.thread.ask('global', { source, environment });
    this.#keepGlobal(source, global);
    global.catch(() => (this.#globals = this.#globals.filter((each) => each[1] !== global)));
    return global;
  }

  readonly refusalOf = (command: ApplyConfig, state: State): Steps<string | null> =>
    this.#refusalOf(command, state);

  *#refusalOf(command: ApplyConfig, state: State): Steps<string | null> {
    const details = this.#details.get(command.config);
    if (details === undefined) return null;
    const isOwnApplied = state.config?.command.source === this.#command.source;
    const before = isOwnApplied ? this.#details.get(this.#command.config) : undefined;
    const masks = refusalOfMasks(details, state);
    if (masks !== null || (before && jsonOf(before.global) === jsonOf(details.global)))
      return masks;
    return yield* refusalOfGlobal(command, details, state, this.#options.classicNames);
  }

  #keep({ config, source }: ApplyConfig, details: ReadDetails): void {
    this.#details.set(config, details);
    this.#keepGlobal(source, Promise.resolve(details.global));
  }

  /** Of the file that is applied, and of one that is about to be. */
  #keepGlobal(source: string, global: Promise<GlobalSettings>): void {
    const others = this.#globals.filter(([text]) => text !== source);
    this.#globals = [[source, global], ...others.slice(0, 1)];
  }

  hash(state: State): string {
    return configHash(this.#command, state);
  }

  commandFor(state: State, announced: string | null): ApplyConfig | null {
    return commandFor(this.#command, state, announced);
  }

  /** Whether the file of the start changes nothing more: the cluster has recorded it for this node, or it was refused. */
  isSettledIn(state: State, nodeId: string): boolean {
    const isRecorded = get(state.members, nodeId)?.configHash === this.hash(state);
    return isRecorded || !this.#isStartOpen || this.#failedReload !== null;
  }

  onRefused(message: string): void {
    this.#refuse(message);
  }

  onAnnounced(state: State): void {
    if (!this.#isStartOpen) return;
    const needs = heldBackBy(this.#command, state);
    if (needs.length === 0) {
      this.#warn(ignoredWarnings(this.#command, state));
      this.#accept();
    } else if (this.#failedReload === null) {
      this.#refuse([...needs, HELD_BACK].join('\n'));
    }
  }

  /**
   * Called with each new entry and the state after it. Every member warns of the definitions that a file has replaced and
   * of the overrides that it has stranded, however that file was applied.
   */
  applied({ batch, index, transitions }: AppliedEntry, state: State): void {
    if (!batch.commands.some(({ kind }) => kind === 'config')) return;
    const replaced = transitions.flatMap((each) =>
      each.kind === 'definition' && each.isReplaced ? { kind: each.of, name: each.name } : [],
    );
    const warnings = [
      ...replacementWarnings(replaced.slice(0, REPLACED_NAMED_MAX), replaced.length),
      ...strandedOverrideWarnings(state, batch.at),
    ];
    this.#warn(warnings);
    // A change of a definition may have overtaken the file, and made it invalid.
    const [message] = transitions.flatMap((each) =>
      each.kind === 'ignored' && each.command === 'config' ? each.why : [],
    );
    const isApplied = message === undefined || transitions.some(({ kind }) => kind === 'config');
    this.#outcomes.set(index, isApplied ? { ok: true, warnings } : { ok: false, message });
    const [oldest = 0] = this.#outcomes.keys();
    if (this.#outcomes.size > OUTCOMES_KEPT) this.#outcomes.delete(oldest);
  }

  /** Reads the file again and appends it; the timers of groups restart even if nothing changed. */
  async reload(
    node: Pick<NodeHandle, 'linearizableRead' | 'propose' | 'ready' | 'view'>,
    actor: Actor,
  ): Promise<Reloaded> {
    const { logger } = this.#modules;
    const config = await this.#read().catch(({ message }: Error): ReadConfiguration => ({
      ok: false,
      message,
    }));
    this.#isStartOpen = false;
    if (!config.ok) return this.#refuse(config.message);
    // The state decides which fields every member can read, and whether the new groups fit: an old one is wrong about both.
    if (!node.ready()) this.#waiting ??= this.#waitFor(node);
    if (this.#waiting !== null) await this.#waiting;
    if (!node.ready() || (await node.linearizableRead()) !== null) {
      return { ...this.#refuse(NOT_READY), isTemporary: true };
    }
    const { state } = node.view();
    const tooNew = versionRefusal(config.command, this.#command, state);
    if (tooNew !== null) {
      // The file of the start is still applied after the switch, which ends the failure.
      this.#isStartOpen = heldBackBy(this.#command, state).length > 0;
      return this.#refuse(tooNew);
    }
    this.#keep(config.command, config.details);
    const result = await node.propose([{ ...asReadBy(config.command, state), actor }]);
    if (!result.ok) {
      const refusal = this.#refuse(result.message, result.code === 'indeterminate');
      return TEMPORARY.includes(result.code) ? { ...refusal, isTemporary: true } : refusal;
    }
    const outcome = this.#outcomes.get(result.index) ?? { ok: true };
    if (!outcome.ok) return this.#refuse(outcome.message);
    this.#accept();
    this.#command = config.command;
    this.#warn([...config.warnings, ...ignoredWarnings(config.command, state)]);
    logger.info('configuration applied', { file: this.#options.file });
    const missing = missingRuleWarnings(config.command.config, config.warnings);
    if (missing.length === 0) return outcome;
    return { ok: true, warnings: [...(outcome.warnings ?? []), ...missing] };
  }

  async #waitFor(node: Pick<NodeHandle, 'ready'>): Promise<void> {
    const { clock } = this.#modules;
    const untilMs = clock.monotonicMs() + READY_TIMEOUT_MS;
    do await new Promise<void>((resolve) => clock.after(READY_LOOK_MS, resolve));
    while (!node.ready() && clock.monotonicMs() < untilMs);
    this.#waiting = null;
  }

  async #read(): Promise<ReadConfiguration> {
    const { clock, thread } = this.#modules;
    const read = await thread.ask('read', this.#options);
    if (!read.ok) return read;
    return { ...read, command: await finishedInTurns(clock, fromParts(read.command)) };
  }

  #warn(warnings: readonly string[]): void {
    for (const warning of warnings) this.#modules.logger.warn('configuration', { warning });
  }

  #accept(): void {
    this.#isStartOpen = false;
    this.#failedReload = null;
    this.#modules.metrics.configReloaded(true, this.#modules.clock.now());
  }

  #refuse(message: string, isOpen = false): Extract<Reloaded, { readonly ok: false }> {
    const { clock, logger, metrics } = this.#modules;
    const at = clock.now();
    const result = isOpen ? 'unconfirmed' : 'refused';
    this.#failedReload = { file: 'config', at, result, problems: message };
    metrics.configReloaded(false, at);
    const what = isOpen ? 'not confirmed: it may be applied yet' : 'refused: the running one stays';
    logger.error(`configuration ${what}`, { problems: message });
    return { ok: false, message };
  }
}
