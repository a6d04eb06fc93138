/**
 * The daemon builds a node from ports and adapters, and runs it until it is stopped. It does not handle signals itself:
 * `cli` turns them into `stop` and `reload`.
 *
 * All parts are stopped in the reverse order of their start, even after a failure. The daemon listens without waiting
 * for a quorum. After a disk error the process acknowledges nothing more, and exits with a dedicated code.
 */

import { EXIT, type ExitCode } from '#base/exit.ts';
import { timeZones } from '#base/lib/time/template-zones.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import type { Verdict } from '#base/ports/peer-list.ts';
import type { MonitorReport } from '#base/ports/status.ts';
import type { Logger } from '#base/ports/system.ts';
import { VERSION } from '#base/version.ts';
import { actorOf, type Actor } from '#commands/actor.ts';
import { createNotifiers, type Notifiers } from '#connectors/notify/notifiers.ts';
import type { Reloaded } from '../http/modules.ts';
import type { TcpTransport } from '../net/transport.ts';
import type { Node } from '../node/node.ts';
import type { PeerList } from '../node/peer-list/peer-list.ts';
import { NodeAddresses } from './addresses.ts';
import { bindHttp, type StoredHistory } from './bind-http.ts';
import { bindPeerPort, type BoundPeerPort } from './cluster/bind-peer-port.ts';
import type { ClusterJoiner } from './cluster/cluster-joiner.ts';
import { createJoiner, type ClusterParts } from './cluster/create-joiner.ts';
import { openDiscovery } from './cluster/discovery.ts';
import { checkShadow } from './cluster/shadow.ts';
import { filesStamp, fileStamp, startAutoReload } from './config/auto-reload.ts';
import type { ConfigFile } from './config/config-file.ts';
import { ConfigThread } from './config/config-thread.ts';
import { startDefinitions } from './config/follow-global.ts';
import { warnOfLocalLinks } from './config/local-links.ts';
import { warnOfMemberLinks } from './config/member-links.ts';
import { logSetupAddress, openConfigFile } from './config/open-config.ts';
import { reloadFiles } from './config/reload-files.ts';
import { SignalReloads } from './config/signal-reloads.ts';
import { WebAccess } from './config/web-access.ts';
import { createNode } from './create-node.ts';
import { optionsToHeal } from './data/healing.ts';
import { hasPendingImports, runImports } from './data/imports.ts';
import { isOnlyMember } from './data/node-file.ts';
import { forceNewCluster, lastRecovery, recordRecovery, recoverByList } from './data/standalone.ts';
import { openStorage, type Storage } from './data/storage.ts';
import { startInputs } from './inputs.ts';
import { Instruments } from './instruments.ts';
import { keepHistory, type KeptHistory } from './kept-history.ts';
import { canMerge, optionsAfterRestart, orderMerge } from './merge/restart.ts';
import { NodeProxy } from './node-proxy.ts';
import type { DaemonOptions, DaemonSignals } from './options.ts';
import { Cleanups } from './process/cleanups.ts';
import { diskStartupError, exitOf, logFailure, storageError } from './process/failure.ts';
import { withFlagNames } from './process/flag-names.ts';
import { memoryShares } from './process/memory-shares.ts';
import { packingOf } from './process/packing.ts';
import { StartupError } from './process/startup-error.ts';
import { realClock, realRandom, stderrLogger, SYSTEM_PORTS } from './process/system-ports.ts';
import { reachOf } from './reach.ts';

/** How a daemon ends: with an exit code, or with the options for a restart in the same process. */
type Ending = ExitCode | { readonly next: DaemonOptions };

/** Runs a node until it is stopped or fails. Returns the exit code. */
export async function runDaemon(options: DaemonOptions, signals: DaemonSignals): Promise<ExitCode> {
  const logger = stderrLogger(options.logLevel, options.name);
  let ending = await runOnce(options, signals, logger);
  while (typeof ending === 'object') {
    ending = signals.stop.aborted ? EXIT.ok : await runOnce(ending.next, signals, logger);
  }
  return ending;
}

async function runOnce(
  options: DaemonOptions,
  signals: DaemonSignals,
  logger: Logger,
): Promise<Ending> {
  const cleanups = new Cleanups(logger);
  try {
    return await new Daemon(options, logger, cleanups).run(signals);
  } catch (error) {
    const next = optionsToHeal(error, options, logger);
    if (next !== null) return { next };
    const refusal = diskStartupError(error, options.dataDirectory);
    if (refusal === null) throw error;
    process.stderr.write(`error: ${withFlagNames(refusal.message, options.flagNames)}\n`);
    return refusal.exit;
  } finally {
    await cleanups.run();
  }
}

class Daemon {
  readonly #options: DaemonOptions;
  readonly #configThread: ConfigThread;
  readonly #logger: Logger;
  readonly #cleanups: Cleanups;
  readonly #addresses: NodeAddresses;
  readonly #notifiers: Notifiers;
  readonly #instruments: Instruments;
  #peerPort: BoundPeerPort | null = null;
  #fail: (error: Error) => void = () => undefined;
  #restart: () => void = () => undefined;
  #hasVerdict = false;
  #node: Node | null = null;
  #monitorReports: () => readonly MonitorReport[] = () => [];
  #namesUnusableFile: (settings: string) => boolean = () => false;
  #web: WebAccess | null = null;
  /** Aborts everything that waits for other nodes. */
  readonly #ending = new AbortController();

  constructor(options: DaemonOptions, logger: Logger, cleanups: Cleanups) {
    this.#options = options;
    this.#logger = logger;
    this.#cleanups = cleanups;
    const { memoryLimitBytes = null, programs } = options;
    const memory = memoryShares(memoryLimitBytes);
    this.#configThread = new ConfigThread(
      memory.hasConfigThread ? programs.config : null,
      realClock,
    );
    this.#addresses = new NodeAddresses(options.advertise);
    const onOmitted = (count: number): void => this.#instruments.omitted('body-bytes', count);
    this.#notifiers = createNotifiers(
      { version: VERSION, isShadow: options.shadow, bodyBytesMax: memory.notificationBytes },
      { clock: realClock, zones: timeZones, onOmitted },
    );
    this.#instruments = new Instruments(
      [...this.#notifiers.byType.keys()],
      options,
      logger,
      cleanups,
    );
    cleanups.add('configuration thread', () => this.#configThread.close());
  }

  async run({ stop, reload }: DaemonSignals): Promise<Ending> {
    // Remove the listeners when this daemon ends, because the same signals are passed to the next daemon after a
    // restart.
    const untilEnd = { signal: this.#ending.signal };
    this.#cleanups.add('signals', () => this.#ending.abort());
    const ended = new Promise<Ending>((resolve) => {
      stop.addEventListener('abort', () => resolve(EXIT.ok), untilEnd);
      this.#restart = () => resolve({ next: optionsAfterRestart(this.#options, this.#addresses) });
      if (stop.aborted) resolve(EXIT.ok);
      this.#fail = (error) => {
        const { healing, standalone } = this.#options;
        const again = {
          ...optionsAfterRestart(this.#options, this.#addresses),
          healing,
          standalone,
        };
        const next = optionsToHeal(error, again, this.#logger);
        if (next !== null) return resolve({ next });
        logFailure(error, this.#logger);
        resolve(exitOf(error));
      };
    });
    const reloads = new SignalReloads(reload, {
      clock: realClock,
      logger: this.#logger,
      ...untilEnd,
    });
    const { configFile } = this.#options;
    const stamp = configFile === null ? '' : await fileStamp(configFile);
    const config = await openConfigFile(this.#options, {
      clock: realClock,
      logger: this.#logger,
      metrics: this.#instruments.metrics,
      thread: this.#configThread,
    });
    const othersStamp = await filesStamp(await config.otherFiles());
    const { accounts, webConfig } = this.#options;
    if (webConfig !== null) {
      const modules = { clock: realClock, logger: this.#logger };
      this.#web = await WebAccess.open(webConfig, modules, accounts);
    }
    const discovery = await openDiscovery(this.#options, {
      clock: realClock,
      logger: this.#logger,
      cleanups: this.#cleanups,
    });
    const storage = await this.#openStorage();
    config.useNodeFile(storage.file);
    if (storage.clusterId !== null) checkShadow(storage.clusterId, this.#options);
    if (this.#options.shadow)
      this.#logger.warn('shadow mode: notifications are decided but not sent');
    const transport = await this.#bindPeer(storage);
    const { beforeStart, joiner, peerList } = createJoiner(this.#options, {
      storage,
      transport,
      discovery,
      logger: this.#logger,
      addresses: this.#addresses,
    });
    if (this.#options.standalone || storage.isRecovering) {
      const modules = { logger: this.#logger, clock: realClock };
      await forceNewCluster(storage, joiner, modules);
    }
    if (!this.#options.standalone) await storage.file.change({ isStandalone: false });
    const slot = new NodeProxy({
      name: this.#options.name,
      nodeId: storage.file.facts.nodeId,
      shadow: this.#options.shadow,
      startedAt: realClock.now(),
      now: () => realClock.now(),
      addresses: () => this.#addresses.advertised(),
      clusterLabel: this.#options.clusterLabel ?? '',
      refusedPeers: () => peerList.guard.refusals(),
      etcdTroubles: () => discovery?.troubles() ?? [],
      joiner: storage.clusterId === null && !joiner.isAlone ? joiner : null,
      isAlone: joiner.isAlone || isOnlyMember(storage.file.facts),
    });
    const watching = { node: slot, clock: realClock, logger: this.#logger, ...untilEnd };
    const history = keepHistory(this.#options, watching, this.#configThread);
    this.#cleanups.add('journal', () => history.journal.close());
    this.#cleanups.add('notifiers', () => this.#notifiers.close());
    this.#cleanups.add('node', async () => {
      this.#ending.abort(new Error('node is shutting down'));
      await this.#node?.stop();
    });
    await this.#startInputs(slot, config, { ...history, snapshots: storage.snapshots });
    warnOfMemberLinks(this.#options, config.config, watching);
    const { externalUrl, moreHttp, shadow } = this.#options;
    const reach = reachOf(externalUrl ?? this.#externalUrl(), this.#addresses.bound, moreHttp);
    if (!shadow) warnOfLocalLinks(reach, watching);
    reloads.start({
      reloadOwnFiles: () =>
        Promise.all([this.#web?.reload(), this.#peerPort?.secretFile?.reload()]),
      isReady: () => slot.ready(),
      reloadConfiguration: () => config.reload(slot, actorOf('signal', 'SIGHUP')),
    });
    if (this.#options.autoReloads) this.#autoReload(slot, config, stamp + othersStamp);
    reload.addEventListener(
      'clock',
      () => slot.acceptClock(actorOf('signal', 'SIGUSR2')),
      untilEnd,
    );
    const startNode = async (clusterId: string): Promise<Node> => {
      const network = { peerList, transport };
      const node = await this.#startNode(clusterId, config, storage, history, network);
      slot.fill(node);
      this.#followList(node, peerList, storage);
      this.#keepFindable(node, joiner);
      if (hasPendingImports(storage)) {
        // Hold all proposals until the import is done. An alert that arrived before the silences and sent notifications
        // were imported would be notified again.
        const held = slot.holdUntil(this.#runImports(node, storage));
        // Wait only for an import into a cluster that this node has created, because only that cluster is sure to have
        // a leader.
        if (storage.file.facts.takesOver === true) await Promise.race([held, ended]);
      }
      return node;
    };
    if (storage.clusterId !== null) {
      const clusterId = await this.#clusterToStart(storage.clusterId, beforeStart, storage, ended);
      if (clusterId === null) return ended;
      await this.#untilListening(await startNode(clusterId), storage, ended);
    } else if (joiner.isAlone) {
      const clusterId = await this.#joinOrCreateCluster(storage, joiner, config);
      await this.#untilListening(await startNode(clusterId), storage, ended);
    } else {
      // Finding the cluster may take minutes. Meanwhile the node listens and reports that it is not ready.
      this.#joinOrCreateCluster(storage, joiner, config)
        .then((clusterId) => {
          // If the daemon was stopped meanwhile, open nothing more, because nothing would close it.
          this.#ending.signal.throwIfAborted();
          return startNode(clusterId);
        })
        .catch((error: Error) => {
          if (!this.#ending.signal.aborted) this.#fail(error);
        });
    }
    if (configFile === null) logSetupAddress(reach.externalUrl, this.#logger);
    this.#logger.info('listening', { ...this.#addresses.bound, version: VERSION });
    return ended;
  }

  /**
   * Surveys the peer list before a node with data may send notifications. Returns the id of the cluster to start, or
   * null if this daemon ends instead.
   */
  async #clusterToStart(
    clusterId: string,
    beforeStart: ClusterParts['beforeStart'],
    storage: Storage,
    ended: Promise<Ending>,
  ): Promise<string | null> {
    const verdict = await Promise.race([
      beforeStart(this.#ending.signal),
      ended.then(() => 'ended' as const),
    ]);
    if (verdict === null) return clusterId;
    if (verdict === 'ended') return null;
    if (verdict.kind === 'recover') {
      return recoverByList(storage, clusterId, { logger: this.#logger, clock: realClock });
    }
    this.#onVerdict(verdict, storage);
    return this.#hasVerdict ? null : clusterId;
  }

  /** Reports the last recovery in the metrics and the audit, and surveys the peer list while the node runs. */
  #followList(node: Node, peerList: PeerList, storage: Storage): void {
    const { signal } = this.#ending;
    const fail = (error: Error): void => {
      if (!signal.aborted) this.#fail(error);
    };
    this.#instruments.metrics.recovered(lastRecovery(storage.file.facts)?.at ?? 0);
    recordRecovery(node, storage, { clock: realClock, signal }).catch(fail);
    peerList.watch(node, signal).then((verdict) => {
      if (verdict !== null) this.#onVerdict(verdict, storage);
    }, fail);
  }

  async #runImports(node: Node, storage: Storage): Promise<void> {
    const { signal } = this.#ending;
    const modules = { node, clock: realClock, logger: this.#logger, signal };
    await runImports(storage, this.#options, modules).catch((error: Error) => {
      if (!signal.aborted) this.#fail(error);
    });
  }

  /**
   * Restarts the daemon to act on `verdict`. The next daemon recovers the cluster, or sets the data aside and joins as
   * a new node.
   */
  #onVerdict(verdict: Verdict, storage: Storage): void {
    if (this.#hasVerdict || this.#ending.signal.aborted) return;
    if (verdict.kind === 'merge' && !canMerge(storage, verdict, this.#options)) return;
    this.#hasVerdict = true;
    const modules = { clock: realClock, logger: this.#logger };
    if (verdict.kind !== 'merge') this.#restart();
    else orderMerge(storage, verdict, modules).then(this.#restart, this.#fail);
  }

  async #openStorage(): Promise<Storage> {
    const { dataDirectory, healing } = this.#options;
    const modules = { ...SYSTEM_PORTS, logger: this.#logger, packing: packingOf(this.#options) };
    const opened = await openStorage(dataDirectory, modules, healing?.remedy);
    if (!opened.ok) throw storageError(opened);
    const { storage } = opened;
    this.#cleanups.add('storage', () => storage.close());
    this.#instruments.metrics.merged(storage.merges.at(-1)?.at ?? 0);
    return storage;
  }

  async #bindPeer({ file }: Storage): Promise<TcpTransport> {
    this.#peerPort = await bindPeerPort(this.#options, file, {
      thread: this.#configThread,
      ...SYSTEM_PORTS,
      logger: this.#logger,
      cleanups: this.#cleanups,
    });
    const { transport } = this.#peerPort;
    this.#addresses.bound.peer = transport.address;
    return transport;
  }

  /**
   * Waits until a node without data has found its cluster, and stores whether this node creates it. Returns the
   * cluster's id.
   */
  async #joinOrCreateCluster(
    storage: Storage,
    joiner: ClusterJoiner,
    config: ConfigFile,
  ): Promise<string> {
    const { clusterId, founds } = await joiner.find(this.#ending.signal);
    if (founds) config.requireValid();
    checkShadow(clusterId, this.#options);
    await storage.file.change({ founds, takesOver: founds && this.#options.importsAlertmanager });
    this.#logger.info(founds ? 'new cluster' : 'joined the cluster', { clusterId });
    return clusterId;
  }

  async #startNode(
    clusterId: string,
    config: ConfigFile,
    storage: Storage,
    history: KeptHistory,
    { peerList, transport }: { readonly peerList: PeerList; readonly transport: TcpTransport },
  ): Promise<Node> {
    const node = await createNode(clusterId, this.#options, {
      addresses: this.#addresses,
      config,
      externalUrl: () => this.#externalUrl(),
      instruments: this.#instruments,
      logger: this.#logger,
      namesUnusableFile: this.#namesUnusableFile,
      notifiers: this.#notifiers,
      ...history,
      onFailure: (error) => this.#fail(error),
      peerList: () => peerList.view(),
      storage,
      tls: () => this.#web?.settings.tls ?? null,
      transport,
    });
    this.#node = node;
    this.#peerPort?.peerSecret?.follow(node);
    transport.enterCluster(clusterId);
    this.#instruments.nodeStarts();
    node.start();
    return node;
  }

  /** Lets this node and the other members find each other at their current addresses. */
  #keepFindable(node: Node, joiner: ClusterJoiner): void {
    const { signal } = this.#ending;
    joiner.announce(node, this.#addresses.advertised());
    joiner.rejoin(node, signal).catch((error: unknown) => {
      if (error instanceof StartupError) this.#fail(error);
      else if (!signal.aborted)
        this.#logger.error('member discovery failed', { error: String(error) });
    });
  }

  /** Delays the "listening" log line of a single-node cluster until its log is folded. A node with other members does not wait. */
  async #untilListening(node: Node, { file }: Storage, ended: Promise<unknown>): Promise<void> {
    const { members } = node.status();
    const { config, id } = node.raftStatus();
    // Check for a vote too. A joining node that was killed before it received anything also knows no other member, but
    // it is no voter and would wait forever.
    const isVoter = config.confState.voters.includes(id);
    if (file.facts.others.length > 0 || members.length > 1 || !isVoter) return;
    await Promise.race([node.whenLeading(), ended]);
  }

  /** Binds all addresses. The inputs are stopped before the node. */
  async #startInputs(node: NodeProxy, config: ConfigFile, stored: StoredHistory): Promise<void> {
    await this.#bindHttp(node, config, stored);
    this.#monitorReports = await startInputs(this.#options, {
      addresses: this.#addresses,
      cleanups: this.#cleanups,
      instruments: this.#instruments,
      logger: this.#logger,
      node,
      firstOpening: node.firstOpening,
      config,
      notifiers: this.#notifiers.byType,
      externalUrl: () => this.#externalUrl(),
    });
  }

  /** Returns the base URL for links in notifications, used if neither a flag nor the configuration sets it. */
  #externalUrl(): string {
    const scheme = (this.#web?.settings.tls ?? null) === null ? 'http' : 'https';
    return `${scheme}://${this.#addresses.advertised().http}${this.#options.httpPrefix}`;
  }

  async #bindHttp(node: NodeHandle, config: ConfigFile, stored: StoredHistory): Promise<void> {
    const web = this.#web;
    const modules = { node, clock: realClock, random: realRandom, logger: this.#logger, web };
    const { definitions, stop } = startDefinitions(config, this.#options, modules);
    this.#cleanups.add('definitions', stop);
    await bindHttp(this.#options, {
      node,
      web,
      logger: this.#logger,
      metrics: this.#instruments.metrics,
      lostInput: this.#instruments.lostInput,
      cleanups: this.#cleanups,
      configThread: this.#configThread,
      globalOf: (source) => config.globalOf(source),
      definitions,
      ...stored,
      monitors: () => this.#monitorReports(),
      reload: (actor) => this.#reload(node, config, actor),
      fileDifference: () => config.differenceTo(node.view().state),
      failedReloads: () =>
        [config, this.#web, this.#peerPort?.secretFile].flatMap((file) => file?.failedReload ?? []),
      notifiers: this.#notifiers.byType,
      externalUrl: () => this.#externalUrl(),
      reach: (url) => reachOf(url, this.#addresses.bound, this.#options.moreHttp),
      onAddress: (address) => (this.#addresses.bound.http = address),
      onSecretFiles: (files) => (this.#namesUnusableFile = files.namesUnusableFile.bind(files)),
    });
  }

  #autoReload(node: NodeHandle, config: ConfigFile, stamp: string): void {
    const { configFile: file, name } = this.#options;
    if (file === null) return;
    const stop = startAutoReload({
      file,
      otherFiles: () => config.otherFiles(),
      stamp,
      clock: realClock,
      isReady: () => node.ready(),
      isApplied: () =>
        config.config !== undefined && config.commandFor(node.view().state, null) === null,
      reload: () => config.reload(node, actorOf('node', name)),
    });
    this.#cleanups.add('automatic reload', stop);
  }

  #reload(node: NodeHandle, config: ConfigFile, actor: Actor): Promise<Reloaded> {
    const path = this.#options.configFile;
    if (path === null) return this.#web?.reload() ?? config.reload(node, actor);
    return reloadFiles({ path, reload: () => config.reload(node, actor) }, this.#web);
  }
}
