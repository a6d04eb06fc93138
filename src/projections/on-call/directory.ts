/** The integrations, schedules and policies of a configuration by their names, indexed once for each configuration. */

import {
  integrationKey,
  type Config,
  type Integration,
  type Receiver,
} from '../../commands/config.ts';
import type { EscalationPolicy, OnCallSchedule } from '../../commands/on-call.ts';
import { routingOf } from '../match/routing.ts';

export interface Directory {
  readonly schedules: ReadonlyMap<string, OnCallSchedule>;
  readonly policies: ReadonlyMap<string, EscalationPolicy>;
  /** Whether anybody but the receiver of a route can be notified. Such messages have links. */
  readonly hasFurtherRecipients: boolean;
  /** Whether the configuration has any key of on-call or of the promises of delivery. */
  readonly isInUse: boolean;
}

export interface Recipient {
  readonly receiver: Receiver;
  readonly integration: Integration;
}

const directories = new WeakMap<Config, Directory>();

export function directoryOf(config: Config): Directory {
  const known = directories.get(config);
  if (known !== undefined) return known;
  const { escalations = [], receivers, schedules = [] } = config;
  const hasFurtherRecipients =
    escalations.length > 0 || receivers.some(({ fallback }) => fallback !== undefined);
  const hasKeys = receivers.some(
    ({ digest, isPerson, resolvesAlways }) => (digest ?? isPerson ?? resolvesAlways) !== undefined,
  );
  const directory = {
    schedules: new Map(schedules.map((each) => [each.name, each])),
    policies: new Map(escalations.map((each) => [each.name, each])),
    hasFurtherRecipients,
    isInUse:
      hasFurtherRecipients || hasKeys || schedules.length > 0 || config.ackTimeoutMs !== undefined,
  };
  directories.set(config, directory);
  return directory;
}

/** The name of the receiver or person in the key of an integration. */
export function receiverOfKey(key: string): string {
  return key.slice(0, key.lastIndexOf('/'));
}

/** Undefined if a reload has removed it. */
export function recipientOf(config: Config, key: string): Recipient | undefined {
  const receiver = routingOf(config).receivers.get(receiverOfKey(key));
  const integration = receiver?.integrations.find(
    (each) => integrationKey(receiver.name, each) === key,
  );
  return receiver === undefined || integration === undefined
    ? undefined
    : { receiver, integration };
}
