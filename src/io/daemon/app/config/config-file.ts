/**
 * Manages the configuration file of a running daemon: reads it at startup, and applies each reload.
 *
 * The node announces the content that it last applied to the cluster. Each refusal is logged, and shown in the metrics
 * and the status. If the file read at startup needs a newer reducer version than the cluster has, it is held back and
 * applied once the cluster switches to that version.
 *
 * If the file is invalid at startup, the node keeps the stored configuration, as after a refused reload.
 */

import { runInTurns } from '#base/lib/turns.ts';
import type { AppliedEntry, NodeHandle } from '#base/ports/node.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import { GLOBAL_DEFAULTS, type GlobalSettings } from '#base/schema/global.ts';
import type { Actor } from '#commands/actor.ts';
import type { ApplyConfig, Config, MetricPrefix } from '#commands/config/config.ts';
import { jsonOf } from '#config/files/json.ts';
import { problemText } from '#config/problems.ts';
import { ruleFilePaths } from '#config/rule-files/rule-files.ts';
import { encodeConfig, keepEncoded } from '#log/codec.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import type { FailedReload, FileDifference, Reloaded } from '../../http/modules.ts';
import type { Metrics } from '../../metrics/metrics.ts';
import type { NodeConfiguration } from '../../node/options.ts';
import type { NodeFile } from '../data/node-file.ts';
import { StartupError } from '../process/startup-error.ts';
import { BUILT_IN, storedFileOf } from './built-in.ts';
import { fromParts } from './config-parts.ts';
import type { ConfigThread } from './config-thread.ts';
import {
  configHash,
  isDue,
  isOutdated,
  readConfiguration,
  type ConfigurationOptions,
  type ReadConfiguration,
  type ReadDetails,
} from './configuration.ts';
import { FileOnDisk } from './file-on-disk.ts';
import { refusalOfDetails, refusalOfGlobal } from './file-refusals.ts';
import { onCallWarningsOf, takeOverWarnings } from './reload-warnings.ts';
import { versionRefusal } from './versioned-settings.ts';

export interface ConfigFileModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Pick<Metrics, 'configReloaded'>;
  readonly thread: Pick<ConfigThread, 'ask'>;
}

/** How long a reload waits for the node to become ready. A proposal waits equally long for a leader. */
const READY_TIMEOUT_MS = 10_000;
const READY_CHECK_MS = 50;
const NOT_READY =
  'this node is not ready: it is replaying its log or has no leader; retry the reload';

/** The error codes of a proposal that do not mean that the file is invalid. */
const TEMPORARY: readonly string[] = ['busy', 'stopping', 'not-leader', 'indeterminate'];

const OUTDATED =
  'this file is not applied, because the cluster has another configuration, which may be newer ' +
  '(hint: copy the current file to this member, or run `tocsin reload` on this member to apply its file)';

const HELD_BACK =
  'this node runs with the configuration of the cluster, and applies its file when the upgrade is finalized';

const NO_FILE =
  'this node was started without --config, so it has no file to reload (hint: restart it with --config FILE)';

/** How many outcomes of `config` entries are kept for reloads that still wait for their result. */
const OUTCOMES_KEPT = 16;

/** What the fold did with a file. The warnings about on-call are computed in turns, so they come later. */
interface Outcome {
  readonly reloaded: Reloaded;
  readonly onCallWarnings: Promise<readonly string[]>;
}

export class ConfigFile implements NodeConfiguration {
  readonly #options: ConfigurationOptions;
  readonly #modules: ConfigFileModules;
  readonly #onDisk: FileOnDisk;
  /** The content of the file as read at startup, or as last applied by a reload. Null until the file is valid. */
  #command: ApplyConfig | null = null;
  /** True until the file read at startup is accepted, or is replaced by a reload. */
  #isStartOpen = true;
  #failedReload: FailedReload | null = null;
  #nodeFile: NodeFile | null = null;
  /**
   * Settles when the node is ready or the wait times out. All reloads await this one promise, so they keep their order.
   */
  #waiting: Promise<void> | null = null;
  readonly #details = new WeakMap<Config, ReadDetails>();
  /** The outcomes of the latest `config` entries, by log index. */
  readonly #outcomes = new Map<number, Outcome>();
  /** The parsed `global` sections of recent configuration texts, newest first. */
  #globals: readonly (readonly [source: string, global: Promise<GlobalSettings>])[] = [];

  private constructor(options: ConfigurationOptions, modules: ConfigFileModules) {
    this.#options = options;
    this.#modules = modules;
    this.#onDisk = new FileOnDisk(options.file, modules.clock, modules.thread);
  }

  /** Reads the file at startup. At a first start, rejects with a StartupError if the file is invalid. */
  static async open(
    options: ConfigurationOptions,
    modules: ConfigFileModules,
    { isFirstStart = true } = {},
  ): Promise<ConfigFile> {
    const file = new ConfigFile(options, modules);
    const config = await readConfiguration(options).catch(unreadable);
    if (!config.ok) {
      if (isFirstStart) throw new StartupError(config.message);
      file.#isStartOpen = false;
      file.#refuse(config.message);
      return file;
    }
    file.#warn(config.warnings);
    // Report no failure while the node waits for a leader. Report no time of success either, because the cluster may
    // still refuse the file.
    modules.metrics.configReloaded(true, null);
    // Encode the configuration now, while nothing else needs the event loop.
    const encoded = keepEncoded(encodeConfig(config.command.config));
    file.#command = { ...config.command, config: encoded };
    file.#keep(file.#command, config.details);
    return file;
  }

  /** The content of the file as read at startup, or as last applied by a reload. Undefined until the file is valid. */
  get config(): Config | undefined {
    return this.#command?.config;
  }

  /** The text from which {@link config} was read. */
  get source(): string | undefined {
    return this.#command?.source;
  }

  /** Throws a StartupError if the file is invalid. Call it before creating a cluster, which has nothing stored to keep. */
  requireValid(): void {
    if (this.#command === null) throw new StartupError(this.#failedReload?.problems ?? '');
  }

  get metricPrefix(): MetricPrefix | undefined {
    return this.config?.hostedGraphite?.prefix;
  }

  /** The latest failed reload, or null if a later reload has succeeded. */
  get failedReload(): FailedReload | null {
    return this.#failedReload;
  }

  /**
   * Compares the file on disk with the applied configuration. Undefined if they agree, or if this node uses no file. With
   * `--sharding-config` nothing is compared, because the applied configuration is only a part of the file.
   */
  async differenceTo(state: State): Promise<FileDifference | undefined> {
    const { file, shardingFile } = this.#options;
    if (file === BUILT_IN || shardingFile !== undefined) return undefined;
    if (state.config === null || this.#keepsStored(state)) return undefined;
    return this.#onDisk.differenceTo(state.config.command.source);
  }

  /**
   * Returns the paths of the sharding file and of the files that currently match `rule_files` of the last applied
   * configuration.
   */
  async otherFiles(): Promise<readonly string[]> {
    const { file, shardingFile } = this.#options;
    const ruleFiles = this.config === undefined ? [] : await ruleFilePaths(this.config, file);
    return shardingFile === undefined ? ruleFiles : [shardingFile, ...ruleFiles];
  }

  /**
   * Returns the `global` section of the configuration text `source`. A text that another member applied is parsed once,
   * in the configuration thread.
   */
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

  readonly refusalOf = (command: ApplyConfig, state: State): Interruptible<string | null> =>
    this.#refusalOf(command, state);

  *#refusalOf(command: ApplyConfig, state: State): Interruptible<string | null> {
    const details = this.#details.get(command.config);
    if (details === undefined) return null;
    const own = this.#command;
    const isOwnApplied = own !== null && state.config?.command.source === own.source;
    const before = isOwnApplied ? this.#details.get(own.config) : undefined;
    const refusal = yield* refusalOfDetails(command, details, state);
    if (refusal !== null || (before && jsonOf(before.global) === jsonOf(details.global)))
      return refusal;
    return yield* refusalOfGlobal(command, details, state, this.#options);
  }

  #keep({ config, source }: ApplyConfig, details: ReadDetails): void {
    this.#details.set(config, details);
    this.#keepGlobal(source, Promise.resolve(details.global));
  }

  /** Caches `global` for two files: the applied file, and a file that is about to be applied. */
  #keepGlobal(source: string, global: Promise<GlobalSettings>): void {
    const others = this.#globals.filter(([text]) => text !== source);
    this.#globals = [[source, global], ...others.slice(0, 1)];
  }

  /** Call this once the data directory is open, and before the node starts. */
  useNodeFile(nodeFile: NodeFile): void {
    this.#nodeFile = nodeFile;
  }

  /** Whether this node has no `--config`, and has only found a file that it has not used before. */
  #keepsStored(state: State): boolean {
    const { file, isImplied = false } = this.#options;
    const stored = storedFileOf(state);
    return isImplied && stored !== null && stored !== file && !this.#nodeFile?.hasUsedConfig(file);
  }

  /** Returns what this node offers to the cluster, or null if it keeps the stored configuration. */
  #offered(state: State): ApplyConfig | null {
    return this.#keepsStored(state) ? null : this.#command;
  }

  hash(state: State): string | null {
    const command = this.#offered(state);
    return command === null ? null : configHash(command, state);
  }

  commandFor(state: State, announced: string | null, isUpgraded = false): ApplyConfig | null {
    const command = this.#offered(state);
    if (command === null || !isDue(command, state)) return null;
    return isUpgraded && isOutdated(command, state, announced) ? null : command;
  }

  /** The node may stop between applying this file and accepting it. A start without `--config` must not undo the file then. */
  onProposing(): void {
    if (this.#isStartOpen) this.#rememberFile();
  }

  /**
   * Whether the file read at startup can no longer change the cluster's configuration, because the cluster has recorded
   * the file for this node, or the file was refused or replaced.
   */
  isSettledIn(state: State, nodeId: string): boolean {
    const isRecorded = get(state.members, nodeId)?.configHash === this.hash(state);
    return isRecorded || !this.#isStartOpen || this.#failedReload !== null;
  }

  onRefused(message: string): void {
    this.#refuse(message);
  }

  onAnnounced(state: State): void {
    // A mistake in a file that the node does not use is no failed reload.
    if (this.#failedReload !== null && this.#keepsStored(state)) return this.#keepStored(state);
    if (!this.#isStartOpen) return;
    const command = this.#offered(state);
    if (command === null) return this.#keepStored(state);
    const tooNew = versionRefusal(command, state);
    if (tooNew === null) {
      // The node has joined the cluster with another file, or it has missed a reload on another member.
      if (state.config?.command.source !== command.source) this.#warn([OUTDATED]);
      this.#acceptFile();
    } else if (this.#failedReload === null) {
      this.#refuse(`${tooNew}\n${HELD_BACK}`);
    }
  }

  /** Completes the start of a node that has no `--config`, in a cluster whose configuration came from a file. */
  #keepStored(state: State): void {
    this.#accept();
    this.#warn([
      `this node was started without --config, and keeps the stored configuration of ${storedFileOf(state)} ` +
        '(hint: start with --config to apply a change of that file or of --external-url)',
    ]);
  }

  /**
   * Called with each applied entry, and the state before that entry. Every member logs the warnings, whichever
   * member made the change: about running shifts that a file or a definition moved, about firing alerts that lost their
   * escalation policy, about API definitions that a file replaced, and about on-call overrides whose schedule or person
   * a file removed.
   */
  applied(
    { batch, index, transitions }: AppliedEntry,
    before: State | undefined,
    node: Pick<NodeHandle, 'time' | 'view'>,
  ): void {
    if (!batch.commands.some(({ kind }) => kind === 'config' || kind === 'define')) return;
    const { state } = node.view();
    const onCallWarnings = this.#warnOfOnCallChanges(
      before,
      state,
      batch.at + node.time().offsetMs,
    );
    if (!batch.commands.some(({ kind }) => kind === 'config')) return;
    const warnings = takeOverWarnings(transitions, state, batch.at);
    this.#warn(warnings);
    // The fold may have ignored the file: a change of a definition that was committed first can make the file invalid.
    const [message] = transitions.flatMap((each) =>
      each.kind === 'ignored' && each.command === 'config' ? each.why : [],
    );
    const isApplied = message === undefined || transitions.some(({ kind }) => kind === 'config');
    const reloaded: Reloaded = isApplied ? { ok: true, warnings } : { ok: false, message };
    this.#outcomes.set(index, { reloaded, onCallWarnings });
    const [oldest = 0] = this.#outcomes.keys();
    if (this.#outcomes.size > OUTCOMES_KEPT) this.#outcomes.delete(oldest);
  }

  /** Logs and returns the warnings about alerts that no longer wake anybody, moved shifts and topics, and ended accounts. */
  async #warnOfOnCallChanges(
    before: State | undefined,
    after: State,
    now: number,
  ): Promise<readonly string[]> {
    const warnings = await onCallWarningsOf(before, after, now, {
      clock: this.#modules.clock,
      globalOf: (source) => this.globalOf(source),
    });
    this.#warn(warnings);
    return warnings;
  }

  /**
   * Reads the file again and proposes it to the cluster. The timers of alert groups restart even if nothing changed.
   */
  async reload(
    node: Pick<NodeHandle, 'linearizableRead' | 'propose' | 'ready' | 'view'>,
    actor: Actor,
  ): Promise<Reloaded> {
    const { logger } = this.#modules;
    if (this.#options.file === BUILT_IN || this.#keepsStored(node.view().state))
      return this.#refuseWithoutFile();
    const config = await this.#read().catch(unreadable);
    this.#isStartOpen = false;
    if (!config.ok) return this.#refuse(config.message);
    // Catch up with the leader first. The state determines which settings the cluster can apply and whether the new
    // groups fit, and a stale state could be wrong about both.
    if (!node.ready()) this.#waiting ??= this.#waitFor(node);
    if (this.#waiting !== null) await this.#waiting;
    if (!node.ready() || (await node.linearizableRead()) !== null) {
      return { ...this.#refuse(NOT_READY), isTemporary: true };
    }
    const { state } = node.view();
    if (this.#keepsStored(state)) return this.#refuseWithoutFile();
    const tooNew = versionRefusal(config.command, state);
    if (tooNew !== null) {
      // If the file read at startup is held back, it is still applied when the reducer version switches. That clears
      // this failure.
      this.#isStartOpen = this.#command !== null && versionRefusal(this.#command, state) !== null;
      return this.#refuse(tooNew);
    }
    this.#keep(config.command, config.details);
    const result = await node.propose([{ ...config.command, actor }]);
    if (!result.ok) {
      const refusal = this.#refuse(result.message, result.code === 'indeterminate');
      return TEMPORARY.includes(result.code) ? { ...refusal, isTemporary: true } : refusal;
    }
    const outcome = this.#outcomes.get(result.index);
    const reloaded = outcome?.reloaded ?? { ok: true };
    if (!reloaded.ok) return this.#refuse(reloaded.message);
    this.#acceptFile();
    this.#command = config.command;
    this.#warn(config.warnings);
    logger.info('configuration applied', { file: this.#options.file });
    const warnings = [
      ...((await outcome?.onCallWarnings) ?? []),
      ...(reloaded.warnings ?? []),
      ...config.details.emptyPatterns.map(({ problem }) => problemText(problem)),
    ];
    return warnings.length === 0 ? reloaded : { ok: true, warnings };
  }

  async #waitFor(node: Pick<NodeHandle, 'ready'>): Promise<void> {
    const { clock } = this.#modules;
    const untilMs = clock.monotonicMs() + READY_TIMEOUT_MS;
    do await new Promise<void>((resolve) => clock.after(READY_CHECK_MS, resolve));
    while (!node.ready() && clock.monotonicMs() < untilMs);
    this.#waiting = null;
  }

  async #read(): Promise<ReadConfiguration> {
    const { clock, thread } = this.#modules;
    const read = await thread.ask('read', this.#options);
    if (!read.ok) return read;
    return { ...read, command: await runInTurns(clock, fromParts(read.command)) };
  }

  #warn(warnings: readonly string[]): void {
    for (const warning of warnings) this.#modules.logger.warn('configuration', { warning });
  }

  #acceptFile(): void {
    this.#accept();
    this.#rememberFile();
  }

  #rememberFile(): void {
    if (this.#options.file === BUILT_IN) return;
    this.#nodeFile?.rememberConfig(this.#options.file).catch((error: Error) => {
      this.#modules.logger.warn('node.json not written', { error: error.message });
    });
  }

  #accept(): void {
    this.#isStartOpen = false;
    this.#failedReload = null;
    this.#modules.metrics.configReloaded(true, this.#modules.clock.now());
  }

  #refuseWithoutFile(): Reloaded {
    this.#warn([NO_FILE]);
    return { ok: false, message: NO_FILE };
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

function unreadable({ message }: Error): ReadConfiguration {
  return { ok: false, message };
}
