/**
 * Binds the HTTP ports: passes the other parts of the daemon to the server, and closes it with the
 * daemon.
 */

import { hostname } from 'node:os';
import path from 'node:path';
import { providerFetch } from '#base/http-client/provider-fetch.ts';
import { isLoopback, parseAddress } from '#base/lib/net/addresses.ts';
import { lateness } from '#base/lib/time/point-time.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import { localTimeIn } from '#base/lib/time/zone.ts';
import type { Definitions } from '#base/ports/definitions.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import type { SnapshotStore } from '#base/ports/snapshots.ts';
import type { MonitorReport } from '#base/ports/status.ts';
import type { Logger } from '#base/ports/system.ts';
import type { Trouble } from '#base/ports/troubles.ts';
import { REVISION, VERSION } from '#base/version.ts';
import { WEB_FOLDER } from '#base/web-folder.ts';
import type { Actor } from '#commands/actor.ts';
import { previewMessage } from '#connectors/notify/message-preview.ts';
import type { Notifiers } from '#connectors/notify/notifiers.ts';
import { sendTest } from '#connectors/notify/test-notification.ts';
import type { Reach } from '#service/api/forms.ts';
import type { HistoryReach } from '#service/api/status.ts';
import { reportTest } from '../answers/obstacle-reports.ts';
import { accessWarnings } from '../http/accounts/warnings.ts';
import { isFlagMissing, watchMissingFlag } from '../http/auth/missing-flag.ts';
import { RefusedSenders } from '../http/auth/refused-senders.ts';
import { OPEN } from '../http/auth/web-settings.ts';
import {
  clientTime,
  type FailedReload,
  type FileDifference,
  type HttpModules,
  type Reloaded,
} from '../http/modules.ts';
import { createHttpServer, type HttpServer } from '../http/server.ts';
import type { Metrics } from '../metrics/metrics.ts';
import { readWebApp } from '../ui/web-files.ts';
import { BackupProcess } from './backups/backup-process.ts';
import { ScheduledBackups } from './backups/scheduled-backups.ts';
import type { ConfigThread } from './config/config-thread.ts';
import { warnOfLinkPrefix } from './config/link-prefix.ts';
import { exposure, type WebAccess } from './config/web-access.ts';
import { writeBackupKey } from './data/backup-key.ts';
import { HelpRequests } from './history/help-requests.ts';
import { HistoryThread } from './history/history-thread.ts';
import { httpFormats } from './http-formats.ts';
import { backupFor } from './journal/backups.ts';
import { historyReachOf } from './journal/status-json.ts';
import type { KeptHistory } from './kept-history.ts';
import type { DaemonOptions, HostPort } from './options.ts';
import type { Cleanups } from './process/cleanups.ts';
import { connectionShares } from './process/connection-shares.ts';
import { listenError } from './process/failure.ts';
import { anonymousBytes } from './process/memory-limit.ts';
import { memoryShares } from './process/memory-shares.ts';
import { startCommand } from './process/start-command.ts';
import { realClock, realRandom } from './process/system-ports.ts';
import type { LostInput } from './troubles/lost-input.ts';
import { SecretFiles } from './troubles/secret-files.ts';
import { TroubleAlerts } from './troubles/trouble-alerts.ts';
import { logTroubles } from './troubles/trouble-log.ts';

export interface HttpPortModules extends KeptHistory {
  /** Called with the watch over the files of secrets, once it runs. */
  readonly onSecretFiles: (files: SecretFiles) => void;
  readonly node: NodeHandle;
  /** The users, tokens and TLS settings from `--web-config`, or null without that flag. */
  readonly web: WebAccess | null;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly lostInput: LostInput;
  readonly cleanups: Cleanups;
  readonly configThread: Pick<ConfigThread, 'ask'>;
  /** Returns the section `global` of a configuration file. */
  readonly globalOf: (source: string) => Promise<object>;
  readonly snapshots: Pick<SnapshotStore, 'heads'>;
  readonly definitions: Definitions;
  readonly monitors: () => readonly MonitorReport[];
  readonly reload: (actor: Actor) => Promise<Reloaded>;
  readonly fileDifference: () => Promise<FileDifference | undefined>;
  readonly failedReloads: () => readonly FailedReload[];
  readonly notifiers: Notifiers['byType'];
  /** Returns the base URL for links in notifications, used if the configuration sets none. */
  readonly externalUrl: () => string;
  /** Returns how other machines reach this node, if links lead to `externalUrl`. */
  readonly reach: (externalUrl: string) => Reach;
  /** Called with the address of `--http` as soon as it is bound. */
  readonly onAddress: (address: string) => void;
}

export type StoredHistory = Pick<HttpPortModules, keyof KeptHistory | 'snapshots'>;

/** Binds every address of `--http`. Rejects with a StartupError if an address is already in use. */
export async function bindHttp(options: DaemonOptions, modules: HttpPortModules): Promise<void> {
  const { cleanups, journal, onAddress, web } = modules;
  const backupKey = await writeBackupKey(options.dataDirectory, options.accounts);
  const history = historyOf(options, modules);
  cleanups.add('history', () => history.close());
  cleanups.add('journal repair', () => journal.stopRepair());
  cleanups.add('older log', () => modules.olderLog.close());
  modules.metrics.watchJournal(() => journal.status());
  const backups = startBackups(options, modules);
  const shared = {
    ...modules,
    ...backups,
    ...watchTroubles(options, modules, backups),
    backupKey,
    history: journal.attach(history),
    historyReach: (): HistoryReach => ({
      ...historyReachOf(journal.status(), modules.olderLog),
      ...(backups.backups && { backup: backupStatusOf(backups.backups) }),
    }),
  };
  const { logger, node } = modules;
  const troubleAlerts = new TroubleAlerts({
    ...shared,
    localTimeIn,
    accessWarnings: () =>
      options.accounts
        ? accessWarnings(
            node.view().state,
            web?.settings ?? { ...OPEN, hasAccounts: true },
            clientTime(node),
          )
        : [],
  });
  cleanups.add('alerts of troubles', troubleAlerts.start(realClock, logger));
  const helpRequests = new HelpRequests({
    node,
    history: shared.history,
    clock: realClock,
    logger,
  });
  cleanups.add('requests for help', helpRequests.start());
  const first = await listen(options, options.http, shared);
  onAddress(first.address);
  const servers = [first];
  for (const address of options.moreHttp) {
    servers.push(await listen(options, address, shared));
  }
  if (options.accounts && !servers.some(listensOnLoopback)) {
    modules.logger.warn(
      'tocsin invite cannot make the first admin or reset a lost login on this node',
      {
        address: first.address,
        hint: `without a login, that command needs a loopback address: listen on all addresses, with :${options.http.port}`,
      },
    );
  }
  if (web === null) return;
  cleanups.add('web configuration', () => web.close());
  await web.follow((settings) => {
    for (const server of servers) server.use(settings);
  });
}

function listensOnLoopback({ address }: HttpServer): boolean {
  const host = parseAddress(address)?.host ?? '';
  return isLoopback(host) || host === '0.0.0.0' || host === '::';
}

interface BackupModules extends Pick<HttpModules, 'backup'> {
  /** Null without `--backup-dir`. */
  readonly backups: ScheduledBackups | null;
}

/** Starts the scheduled backups. They have the same source as the backups that `tocsin backup` requests. */
function startBackups(
  { backupDirectory, dataDirectory, programs }: DaemonOptions,
  { cleanups, disk, journal, logger, metrics, node }: HttpPortModules,
): BackupModules {
  const backup: HttpModules['backup'] = (view, clusterId) =>
    backupFor(view, clusterId, { dataDirectory, flush: (waitMs) => journal.flush(waitMs) });
  if (backupDirectory === undefined) return { backup, backups: null };
  const process = new BackupProcess(programs.backup, realClock);
  const backups = new ScheduledBackups(
    { directory: path.resolve(backupDirectory), dataDirectory },
    { node, backup, process, journal, clock: realClock, logger },
  );
  cleanups.add('scheduled backups', () => backups.stop());
  metrics.watchBackups(backups);
  disk.backups = backups;
  return { backup, backups };
}

function backupStatusOf(backups: ScheduledBackups): NonNullable<HistoryReach['backup']> {
  const last = backups.lastSuccess();
  return { lastSuccessAt: last && timeText(last.at), ageMs: last && last.ageMs };
}

type TroubleModules = Required<Pick<HttpModules, 'refusedSenders' | 'troubles'>>;

/** Collects the troubles of all sources, and reports them in the log and the metrics. */
function watchTroubles(
  { accounts, name, shadow: isShadow }: DaemonOptions,
  { cleanups, globalOf, logger, lostInput, metrics, node, onSecretFiles, web }: HttpPortModules,
  { backups }: BackupModules,
): TroubleModules {
  const refusedSenders = new RefusedSenders(realClock, node);
  lostInput.watch(node);
  const secretFiles = new SecretFiles({ node, clock: realClock, globalOf, isShadow });
  cleanups.add('files of secrets', secretFiles.start());
  onSecretFiles(secretFiles);
  const isMissing = (): boolean =>
    !accounts && isFlagMissing(web?.settings ?? OPEN, node.view().state);
  const missingFlag = watchMissingFlag(name, isMissing, realClock);
  const troubles = (): readonly Trouble[] => [
    ...node.troubles(),
    ...refusedSenders.troubles(name),
    ...lostInput.troubles(name),
    ...secretFiles.troubles(name),
    ...(backups?.troubles() ?? []),
    ...missingFlag(),
  ];
  metrics.watchTroubles(troubles);
  cleanups.add('log of troubles', logTroubles({ troubles, clock: realClock, logger }));
  return { refusedSenders, troubles };
}

async function listen(
  options: DaemonOptions,
  http: HostPort,
  modules: HttpPortModules &
    BackupModules &
    TroubleModules &
    Pick<HttpModules, 'backupKey' | 'history'> &
    Required<Pick<HttpModules, 'historyReach'>>,
): Promise<HttpServer> {
  const {
    backupKey,
    cleanups,
    configThread,
    logger,
    metrics,
    monitors,
    node,
    notifiers,
    reload,
    web,
  } = modules;
  const { httpPrefix, classicNames, lateAfterMs } = options;
  const settings = web?.settings ?? (options.accounts ? { ...OPEN, hasAccounts: true } : null);
  const server = await createHttpServer(
    {
      ...http,
      prefix: httpPrefix,
      externalUrl: options.externalUrl,
      allowedHosts: hostNames(options),
      corsOrigins: options.corsOrigins,
      readOrigins: options.readOrigins,
      trustedProxies: options.trustedProxies,
      isAdminLocal: options.isAdminLocal,
      bodyBytesMax: memoryShares(options.memoryLimitBytes).queueBytes,
      connectionLimits: connectionShares(options).http,
      web: settings ?? OPEN,
      classicNames,
      dataDirectory: path.resolve(options.dataDirectory),
      version: VERSION,
      revision: REVISION,
    },
    {
      ...httpFormats(classicNames),
      redactConfig: (source) => configThread.ask('redact', source),
      writtenDefinitions: (source) => configThread.ask('definitions', source),
      alertmanagerConfig: (source) => configThread.ask('alertmanager', source),
      node,
      definitions: modules.definitions,
      history: modules.history,
      clock: realClock,
      random: realRandom,
      logger: logger,
      lateness: (time) => lateness(time, { nowMs: clientTime(node), limitMs: lateAfterMs }),
      monitors,
      backup: modules.backup,
      historyReach: modules.historyReach,
      backupKey,
      reload,
      fileDifference: modules.fileDifference,
      failedReloads: modules.failedReloads,
      troubles: modules.troubles,
      refusedSenders: modules.refusedSenders,
      onLateReading: (series) => modules.lostInput.noteDropped('late', () => series),
      externalUrl: modules.externalUrl,
      reach: modules.reach,
      started: startCommand(process),
      fetchFromProvider: providerFetch(realClock),
      callKeys: notifiers.get('twilio')?.interactive?.keys,
      testReceiver: (tested, labels, how) => {
        const receiver =
          typeof tested === 'string'
            ? { receiver: tested }
            : { receiver: tested.name, draft: tested };
        const { clusterId, name, shadow: isShadow } = node.status();
        const externalUrl = modules.externalUrl();
        return sendTest(
          { ...receiver, ...how, labels, clusterId, externalUrl, node: name, isShadow },
          {
            state: node.view().state,
            notifiers,
            clock: realClock,
            report: (...found) => reportTest(node, ...found),
          },
        );
      },
      previewMessage: (state, id) => {
        const { clusterId } = node.status();
        const externalUrl = modules.externalUrl();
        return previewMessage({ id, clusterId, externalUrl }, { state, notifiers });
      },
      webApp: readWebApp(WEB_FOLDER),
      metrics,
      counters: metrics,
    },
  ).catch(listenError('--http', http));
  cleanups.add('http', () => server.close());
  warnOfLinkPrefix(options, logger);
  for (const warning of exposure(http.host, settings, options.isAdminLocal)) {
    logger.warn('HTTP is open to the network', { address: server.address, warning });
  }
  return server;
}

function historyOf(
  { classicNames, dataDirectory, memoryLimitBytes, programs }: DaemonOptions,
  { externalUrl, logger, metrics, node, snapshots }: HttpPortModules,
): HistoryThread {
  const settings = {
    dataDirectory: path.resolve(dataDirectory),
    classicNames,
    version: VERSION,
  };
  const { historyHeapBytes, historyUntilBytes } = memoryShares(memoryLimitBytes);
  const memory = {
    heapBytes: historyHeapBytes,
    freeBytes: () => historyUntilBytes - anonymousBytes(),
  };
  return new HistoryThread(programs.history, settings, {
    clock: realClock,
    logger,
    counters: metrics,
    ...(Number.isFinite(historyUntilBytes) ? { memory } : {}),
    present: () => {
      const { at, index } = node.view();
      const { at: now, offsetMs } = node.time();
      return {
        appliedIndex: index,
        appliedAt: at,
        now,
        offsetMs,
        isBehind: !node.ready(),
        status: node.status(),
        manifests: snapshots.heads() ?? undefined,
        externalUrl: externalUrl(),
      };
    },
  });
}

/** Returns the host names by which clients may address this node, in lower case and without a port. */
function hostNames({ advertise, allowedHosts }: DaemonOptions): readonly string[] {
  const names = [hostname(), ...(advertise === null ? [] : [advertise]), ...allowedHosts];
  return names.map((name) => name.toLowerCase());
}
