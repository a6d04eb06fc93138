/**
 * The real server on a free port, in front of the real projection, with a clock that moves only
 * when the test moves it.
 */

import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import path from 'node:path';
import { onTestFinished } from 'vitest';
import type { Actor } from '../../../../src/commands/actor.ts';
import { providerFetch } from '../../../../src/io/base/http-client/provider-fetch.ts';
import { normalSeriesName } from '../../../../src/io/base/lib/text/series-name.ts';
import { lateness } from '../../../../src/io/base/lib/time/point-time.ts';
import { timeZones } from '../../../../src/io/base/lib/time/template-zones.ts';
import { localTimeIn } from '../../../../src/io/base/lib/time/zone.ts';
import { NOTED_FIRINGS_PATH } from '../../../../src/io/base/ports/noted-firings.ts';
import type { MonitorReport } from '../../../../src/io/base/ports/status.ts';
import { alertmanagerConfig } from '../../../../src/io/config/alertmanager-text.ts';
import { readPreviewed } from '../../../../src/io/config/definitions/previewed.ts';
import {
  shownDefinition,
  writtenDefinitions,
} from '../../../../src/io/config/definitions/written.ts';
import { yamlItem } from '../../../../src/io/config/definitions/yaml-text.ts';
import { formOf } from '../../../../src/io/config/forms/form.ts';
import { parseMatcher, parseMatchers } from '../../../../src/io/config/matcher-text.ts';
import { globalIn } from '../../../../src/io/config/read.ts';
import { redactSecrets } from '../../../../src/io/config/redact.ts';
import { previewMessage } from '../../../../src/io/connectors/notify/message-preview.ts';
import { createNotifiers } from '../../../../src/io/connectors/notify/notifiers.ts';
import { sendTest } from '../../../../src/io/connectors/notify/test-notification.ts';
import { DefinitionChanges } from '../../../../src/io/daemon/app/config/definitions.ts';
import { realClock, realRandom } from '../../../../src/io/daemon/app/process/system-ports.ts';
import { RefusedSenders } from '../../../../src/io/daemon/http/auth/refused-senders.ts';
import { OPEN, type WebSettings } from '../../../../src/io/daemon/http/auth/web-settings.ts';
import type { History } from '../../../../src/io/daemon/http/history-port.ts';
import {
  CLOSING_REASONS,
  REFUSAL_REASONS,
  REFUSING_LIMITS,
} from '../../../../src/io/daemon/http/limits.ts';
import type {
  FailedReload,
  HttpModules,
  HttpOptions,
  Reloaded,
} from '../../../../src/io/daemon/http/modules.ts';
import { createHttpServer, routeList } from '../../../../src/io/daemon/http/server.ts';
import { createMetrics, type Metrics } from '../../../../src/io/daemon/metrics/metrics.ts';
import { createStatusPage } from '../../../../src/io/daemon/ui/status/page.ts';
import { readWebApp } from '../../../../src/io/daemon/ui/web-files.ts';
import { BACKUP_KEY_HEADER } from '../../../../src/io/service/api/backup-key.ts';
import { INCIDENT_ALERTS_PATH } from '../../../../src/io/service/api/history.ts';
import { backupOf } from '../../../../src/io/storage/disk/backup-format.ts';
import { REDUCERS_MAX } from '../../../../src/projections/fold/state/reducers.ts';
import { HandClock } from '../../../support/hand-clock.ts';
import { InstantNode } from '../../../support/instant-node.ts';
import { config } from '../../../support/scenario-config.ts';

/** 2024-03-05T12:00:00.000Z, a Tuesday. */
export const NOON = Date.UTC(2024, 2, 5, 12);

const NO_HISTORY = { ok: false, status: 503, message: 'this server has no history' } as const;
const BACKUP_KEY = { file: '/var/lib/tocsin/backup.key', value: 'f'.repeat(64) };
/** What a request for a backup needs. */
export const WITH_BACKUP_KEY = { [BACKUP_KEY_HEADER]: BACKUP_KEY.value };

export interface ApiResponse {
  readonly status: number;
  readonly headers: Headers;
  readonly text: string;
  /** The body as JSON; throws when it is not JSON. */
  readonly json: () => unknown;
  /** Like `json`, but returns only the sentence `detail` if the body is an error in `application/problem+json`. */
  readonly jsonOrDetail: () => unknown;
}

export interface ApiHarness {
  readonly node: InstantNode;
  readonly clock: HandClock;
  readonly metrics: Metrics;
  /** `http://127.0.0.1:port`, without the prefix. */
  readonly url: string;
  readonly logged: readonly string[];
  /** The lines of `logged` with their details, as JSON. */
  readonly logLines: readonly string[];
  /** Each `METHOD /path` that the server has, as its router writes it. */
  readonly routes: () => readonly string[];
  /** The troubles of the node, and of the senders that the server has refused. */
  readonly troubles: HttpModules['troubles'];
  readonly request: (path: string, init?: RequestInit) => Promise<ApiResponse>;
  readonly get: (path: string) => Promise<ApiResponse>;
  readonly post: (path: string, body: unknown) => Promise<ApiResponse>;
  /** Other users, tokens and certificates. */
  readonly use: (settings: WebSettings) => void;
  readonly close: () => Promise<void>;
  reloaded: Reloaded;
  failedReloads: readonly FailedReload[];
  /** The actors of all reloads. */
  readonly reloads: Actor[];
  /** As `--late-after`. */
  lateAfterMs: number;
  /** The monitors that run on this node. */
  monitors: readonly MonitorReport[];
  askHistory: History['ask'];
  /** Whether the test of a draft is really sent. By default nothing is sent, because most channels lead nowhere. */
  sendsTests: boolean;
  fetchFromProvider: HttpModules['fetchFromProvider'];
}

const WEB_APP = readWebApp(path.join(import.meta.dirname, '../../../../dist/ui'));

/** Cuts the connections first, because the server would give each that has no request yet five seconds. */
function closeAfterTest(harness: ApiHarness): void {
  const port = Number(new URL(harness.url).port);
  const sockets = new Set<Socket>();
  const note = (message: unknown): void => {
    const { socket } = message as { readonly socket: Socket };
    if (socket.localPort === port) sockets.add(socket);
  };
  subscribe('net.server.socket', note);
  onTestFinished(async () => {
    unsubscribe('net.server.socket', note);
    for (const socket of sockets) socket.destroy();
    await harness.close();
  });
}

/** A server with a configuration applied, closed at the end of the test. */
export async function openHarness(
  options: Partial<HttpOptions> = {},
  model: Parameters<typeof config>[0] = {},
  reducers = REDUCERS_MAX,
  source = 'route: {receiver: team}\nreceivers: [{name: team}]\n',
): Promise<ApiHarness> {
  const clock = new HandClock(NOON);
  const node = new InstantNode(clock, reducers);
  const origin = 'tocsin.yml';
  node.fold([{ kind: 'config', origin, source, externalUrl: null, config: config(model) }]);
  const metrics = createMetrics({
    version: '0.1.0',
    revision: 'abc',
    integrations: ['webhook'],
    dropReasons: ['queue-full', 'refused', 'not-committed'],
    limits: REFUSING_LIMITS,
    connectionReasons: { refused: REFUSAL_REASONS, closed: CLOSING_REASONS },
  });
  metrics.watch(node);
  const logged: string[] = [];
  const logLines: string[] = [];
  const modules = modulesOf(options.classicNames ?? false, {
    node,
    clock,
    metrics,
    logged,
    logLines,
    fetchFromProvider: (url, request) => harness.fetchFromProvider(url, request),
    reload: (actor) => {
      harness.reloads.push(actor);
      return harness.reloaded;
    },
    lateAfterMs: () => harness.lateAfterMs,
    monitors: () => harness.monitors,
    history: { ask: (...asked) => harness.askHistory(...asked) },
    failedReloads: () => harness.failedReloads,
    sendsTests: () => harness.sendsTests,
    webSettings: () => options.web ?? OPEN,
  });
  metrics.watchTroubles(modules.troubles);
  const all: HttpOptions = {
    host: '127.0.0.1',
    port: 0,
    prefix: '',
    classicNames: false,
    dataDirectory: '/var/lib/tocsin',
    version: '0.1.0',
    revision: 'abc',
    ...options,
  };
  const server = await createHttpServer(all, modules);
  const scheme = (options.web?.tls ?? null) === null ? 'http' : 'https';
  const url = `${scheme}://${server.address}`;
  node.httpAddress = server.address;
  const request = (path: string, init?: RequestInit) => answered(`${url}${path}`, init);
  const harness: ApiHarness = {
    node,
    clock,
    metrics,
    url,
    logged,
    logLines,
    routes: () => routeList(all, modules),
    troubles: modules.troubles,
    request,
    get: (path) => request(path),
    post: (path, body) => request(path, { method: 'POST', body: bodyOf(body) }),
    use: (settings) => server.use(settings),
    close: async () => {
      await server.close();
    },
    reloaded: { ok: true },
    failedReloads: [],
    reloads: [],
    lateAfterMs: 0,
    sendsTests: false,
    monitors: [],
    askHistory: async ({ url: asked }) =>
      [NOTED_FIRINGS_PATH, INCIDENT_ALERTS_PATH].some((each) => asked.startsWith(each))
        ? (await import('./noted-firings.ts')).askNotedFirings(node, asked)
        : NO_HISTORY,
    fetchFromProvider: providerFetch(realClock),
  };
  closeAfterTest(harness);
  return harness;
}

interface Parts {
  readonly node: InstantNode;
  readonly clock: HandClock;
  readonly metrics: Metrics;
  readonly logged: string[];
  readonly logLines: string[];
  readonly fetchFromProvider: HttpModules['fetchFromProvider'];
  readonly reload: (actor: Actor) => Reloaded;
  readonly failedReloads: () => readonly FailedReload[];
  readonly lateAfterMs: () => number;
  readonly monitors: () => readonly MonitorReport[];
  readonly history: History;
  readonly sendsTests: () => boolean;
  readonly webSettings: () => WebSettings;
}

function modulesOf(classicNames: boolean, parts: Parts): HttpModules {
  const { node, clock, metrics, logged } = parts;
  let count = 0;
  const refusedSenders = new RefusedSenders(clock, node);
  const log = (message: string, fields?: object): void => {
    logged.push(message);
    parts.logLines.push(JSON.stringify({ message, ...fields }));
  };
  const { byType: notifiers } = createNotifiers({ version: '0.1.0' }, { clock, zones: timeZones });
  return {
    node,
    clock,
    random: { next: () => 0.5, uuid: () => `fresh-${++count}` },
    logger: { debug: log, info: log, warn: log, error: log },
    localTimeIn,
    parseMatchers: (text) => parseMatchers(text, classicNames),
    parseMatcher: (text) => parseMatcher(text, classicNames),
    normalSeriesName,
    lateness: (time) => lateness(time, { nowMs: clock.now(), limitMs: parts.lateAfterMs() }),
    monitors: parts.monitors,
    backup: (view, clusterId) => backupOf(view, clusterId, []),
    backupKey: BACKUP_KEY,
    redactConfig: redactSecrets,
    alertmanagerConfig,
    writtenDefinitions,
    shownDefinition,
    readPreviewed: (written, applied) => readPreviewed(written, { applied, classicNames: false }),
    definitionYaml: yamlItem,
    formOf,
    definitions: new DefinitionChanges({
      node,
      // Work in turns goes on by a timer.
      clock: realClock,
      random: realRandom,
      classicNames,
      globalOf: (source) => Promise.resolve(globalIn(source, null)),
      webSettings: parts.webSettings,
    }),
    reload: (actor) => Promise.resolve(parts.reload(actor)),
    failedReloads: parts.failedReloads,
    troubles: () => [...node.troubles(), ...refusedSenders.troubles('n1')],
    refusedSenders,
    history: parts.history,
    callKeys: notifiers.get('twilio')?.interactive?.keys,
    testReceiver: (draft, labels, how) => {
      if (!parts.sendsTests() || typeof draft === 'string') return Promise.resolve([]);
      const sender = { clusterId: 'c', externalUrl: 'http://n1', node: 'n1' };
      const test = { ...sender, ...how, receiver: draft.name, draft, labels };
      // The pauses of a second between two polls of a message's status take no time.
      const hurried = {
        now: () => clock.now(),
        monotonicMs: () => clock.monotonicMs(),
        after: (ms: number, run: () => void) =>
          ms > 1_000 ? clock.after(ms, run) : realClock.after(0, run),
      };
      return sendTest(test, { state: node.view().state, notifiers, clock: hurried });
    },
    externalUrl: () => 'http://n1',
    fetchFromProvider: parts.fetchFromProvider,
    previewMessage: (state, id) =>
      previewMessage({ id, clusterId: 'c', externalUrl: 'http://n1' }, { state, notifiers }),
    page: createStatusPage({ version: '0.1.0', localTimeIn }),
    webApp: WEB_APP,
    metrics,
    counters: metrics,
  };
}

async function answered(url: string, init: RequestInit = {}): Promise<ApiResponse> {
  const response = await fetch(url, { redirect: 'manual', ...init });
  const text = await response.text();
  const { status, headers } = response;
  const json = (): unknown => JSON.parse(text);
  const isProblem = headers.get('Content-Type') === 'application/problem+json';
  const jsonOrDetail = () => (isProblem ? (json() as { detail: string }).detail : json());
  return { status, headers, text, json, jsonOrDetail };
}

function bodyOf(body: unknown): string | Uint8Array<ArrayBuffer> {
  if (typeof body === 'string') return body;
  return body instanceof Uint8Array ? new Uint8Array(body) : JSON.stringify(body);
}
