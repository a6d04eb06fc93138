/** Creates the HTTP routes for an earlier state. They parse requests as the node does, and change nothing. */

import type { Hono } from 'hono';
import { NO_PROVIDERS } from '#base/ports/forms.ts';
import type { HttpEnv } from '../../http/env.ts';
import type { HttpModules } from '../../http/modules.ts';
import { pastRoutes } from '../../http/past-routes.ts';
import { httpFormats } from '../http-formats.ts';
import { realClock, realRandom } from '../process/system-ports.ts';
import type { PastNode } from './past-node.ts';
import type { HistorySettings } from './protocol.ts';
import { recordedMessage } from './recorded-message.ts';

const nothing = (): void => undefined;
const refused = { ok: false, message: 'past state is read-only' } as const;

export function pastRoutesOf(
  { classicNames, dataDirectory, version }: HistorySettings,
  node: PastNode,
): Hono<HttpEnv> {
  const externalUrl = (): string => node.externalUrl();
  const modules: HttpModules = {
    ...httpFormats(classicNames),
    node,
    clock: realClock,
    random: realRandom,
    logger: { debug: nothing, info: nothing, warn: nothing, error: nothing },
    lateness: () => 'late',
    monitors: () => [],
    backup: () => {
      throw new Error('nobody takes a backup of an earlier state');
    },
    backupKey: { file: '', value: '' },
    reload: () => Promise.resolve(refused),
    definitions: {
      change: () => Promise.resolve({ ...refused, code: 'failed' }),
      validate: () => Promise.resolve({ ...refused, code: 'failed' }),
      providers: () => Promise.resolve(NO_PROVIDERS),
    },
    failedReloads: () => [],
    troubles: () => [],
    testReceiver: () => Promise.resolve(null),
    externalUrl,
    previewMessage: (state, id) =>
      recordedMessage(state, {
        id,
        clusterId: node.status().clusterId,
        externalUrl: externalUrl(),
      }),
    fetchFromProvider: () => Promise.reject(new Error('nobody signs in to an earlier state')),
    webApp: null,
    isPastState: true,
    history: {
      ask: () =>
        Promise.resolve({
          ok: false,
          status: 503,
          message: 'history queries cannot be combined with `at`',
        }),
    },
    metrics: { contentType: '', count: function* () {}, text: () => Promise.resolve('') },
    counters: {
      alertsReceived: nothing,
      alertsInvalid: nothing,
      intakeRequest: nothing,
      readingsDropped: nothing,
      overLimit: nothing,
      bytesInFlight: nothing,
      eventStreams: nothing,
      connectionsOpen: nothing,
      connectionRefused: nothing,
      connectionClosed: nothing,
    },
  };
  const options = {
    host: '',
    port: 0,
    prefix: '',
    revision: '',
    classicNames,
    dataDirectory,
    version,
  };
  return pastRoutes(options, modules);
}
