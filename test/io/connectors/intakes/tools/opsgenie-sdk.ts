/** Calls a node through Opsgenie's own client for Node.js. */

import { createRequire } from 'node:module';
import { promisify } from 'node:util';
import type { Daemon } from '../../../../system/blackbox/program.ts';

export interface SdkAnswer {
  readonly requestId: string;
  readonly result?: string;
  readonly data?: Readonly<Record<string, unknown>>;
}

type Call = (...args: readonly unknown[]) => void;
type AlertCall = 'create' | 'acknowledge' | 'unacknowledge' | 'addNote' | 'close';

interface Sdk {
  configure(options: { readonly host: string; readonly api_key: string }): void;
  readonly alertV2: Readonly<Record<AlertCall | 'getRequestStatus', Call>>;
  readonly heartbeat: { readonly ping: Call };
}

const require = createRequire(import.meta.url);
const sdk = require('opsgenie-sdk') as Sdk;

/** Returns a client of one intake. A call rejects with the body of a refusal, and its `httpStatusCode`. */
export function opsgenieClient(node: Daemon, key: string) {
  const call = (method: Call, ...args: readonly unknown[]): Promise<SdkAnswer> => {
    // The SDK has one configuration for the whole process, and its default host is Opsgenie's.
    sdk.configure({ host: node.url('/in/opsgenie'), api_key: key });
    return promisify(method)(...args) as Promise<never>;
  };
  return {
    create: (alert: object) => call(sdk.alertV2.create, alert),
    act: (action: Exclude<AlertCall, 'create'>, alias: string, body: object = {}) =>
      call(sdk.alertV2[action], { identifier: alias, identifierType: 'alias' }, body),
    requestStatus: (requestId: string) => call(sdk.alertV2.getRequestStatus, requestId),
    ping: (name: string) => call(sdk.heartbeat.ping.bind(sdk.heartbeat), { identifier: name }),
  };
}
