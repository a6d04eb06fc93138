/**
 * The options and ports of the HTTP server. Adapters may not import one another, so the daemon
 * passes the functions of other adapters here.
 */

import type { MessageAnswer } from '../api/notifications.ts';
import type { ReceiverTestAnswer } from '../api/receivers.ts';
import type { Actor } from '../../commands/actor.ts';
import type { DefinitionKind } from '../../commands/definitions.ts';
import type { Matcher } from '../../commands/matchers.ts';
import type { LocalTimeIn } from '../../projections/suppressors/muting.ts';
import type { AppliedConfig, State } from '../../projections/state.ts';
import type { Steps } from '../../projections/store/steps.ts';
import type { Network } from './server/client-address.ts';
import type { History } from './history-port.ts';
import type { HttpCounters } from './counters.ts';
import type { ConnectionLimits } from './limits.ts';
import type { Definitions, WrittenDefinitions } from '../ports/definitions.ts';
import type { NodeHandle, View } from '../ports/node.ts';
import type { ReadPreviewed, WrittenPreview } from '../ports/preview.ts';
import type { MonitorReport } from '../ports/status.ts';
import type { Clock, Logger, Random } from '../ports/system.ts';
import type { StatusPage, WebApp } from '../ports/ui.ts';
import type { WebSettings } from './auth/web-settings.ts';

export interface HttpOptions {
  readonly host: string;
  /** 0 takes a free port; {@link HttpServer.address} has it. */
  readonly port: number;
  /** Path under which everything is served, such as `/alerts`; empty for none. */
  readonly prefix: string;
  /** Alertmanager's classic mode: label names of ASCII letters, digits and `_` only. */
  readonly classicNames: boolean;
  /** The node's data directory, for answers that name the command which knows more. */
  readonly dataDirectory: string;
  /** The version of this build, for `/api/v2/status`. */
  readonly version: string;
  readonly revision: string;
  /** The external URL of this server, for example behind a proxy; null for its own address. */
  readonly externalUrl?: string | null;
  /** Names of this server beside its address, in lower case. */
  readonly allowedHosts?: readonly string[];
  /** Origins that may make changes, such as `https://karma.example`. */
  readonly corsOrigins?: readonly string[];
  /** Users, tokens and TLS; without it every client may do everything over plain HTTP. */
  readonly web?: WebSettings;
  /** Addresses and networks of proxies whose `X-Forwarded-For` counts. */
  readonly trustedProxies?: readonly Network[];
  /** Lowers the limit of a request body, and with it that of all bodies in flight. */
  readonly bodyBytesMax?: number;
  /** Limits of connections that differ from {@link HTTP_LIMITS}. */
  readonly connectionLimits?: Partial<ConnectionLimits>;
}

/** The key that a request for a backup must have, and the file with the key. */
export interface BackupKey {
  readonly file: string;
  readonly value: string;
}

export interface HttpModules {
  readonly node: NodeHandle;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly localTimeIn: LocalTimeIn;
  /** Reads `{a="b", c=~"d|e"}` in the mode that the options name. */
  readonly parseMatchers: (text: string) => Parsed<readonly Matcher[]>;
  /** Reads one matcher; a comma or a brace in its value is part of the value. */
  readonly parseMatcher: (text: string) => Parsed<Matcher>;
  /** The normal spelling of a series name, or null for an invalid name. */
  readonly normalSeriesName: (name: string) => string | null;
  /** Whether a reading with this time of its own, in carbon's words, can be judged now. */
  readonly lateness: (time: number) => Lateness;
  /** The monitors that run on this node: all of them on the leader, none elsewhere. */
  readonly monitors: () => readonly MonitorReport[];
  /** The bytes of a backup of a view, for `tocsin restore`. An empty part asks for a pause. */
  readonly backup: (view: View, clusterId: string) => Iterator<Uint8Array>;
  readonly backupKey: BackupKey;
  /** The text of a configuration file without its secrets. */
  readonly redactConfig: (source: string) => string | Promise<string>;
  /** The part of it that Alertmanager supports, as a file that amtool can load; without secrets. */
  readonly alertmanagerConfig: (source: string) => string | Promise<string>;
  /** The items of its sections, without secrets. */
  readonly writtenDefinitions: (source: string) => WrittenDefinitions | Promise<WrittenDefinitions>;
  /** The stored JSON of a definition of the API without its secrets. */
  readonly shownDefinition: (kind: DefinitionKind, text: string) => string;
  /** The JSON of a definition as an item of its section in YAML. */
  readonly definitionYaml: (json: string) => string;
  readonly definitions: Definitions;
  /** Reads the check of a preview, as a PUT would. */
  readonly readPreviewed: (
    written: WrittenPreview,
    applied: AppliedConfig['command'],
  ) => ReadPreviewed;
  /** Reads the configuration file again and applies it for `actor`; the message has every problem. */
  readonly reload: (actor: Actor) => Promise<Reloaded>;
  /** One for each file whose last reload on this node failed; the configuration first. */
  readonly failedReloads: () => readonly FailedReload[];
  /**
   * Sends a marked test alert with further labels to each integration of a receiver; null without such a
   * receiver.
   */
  readonly testReceiver: (
    receiver: string,
    labels: Readonly<Record<string, string>>,
  ) => Promise<ReceiverTestAnswer['sent'] | null>;
  /** What notifications link to where the configuration names no external URL. */
  readonly externalUrl: () => string;
  /** Answers queries about the history. */
  readonly history: History;
  /** The message of a notification of this state; null without such a notification. */
  readonly previewMessage: (state: State, id: string) => Promise<MessageAnswer | null>;
  readonly page: StatusPage;
  /** The web interface; null where it is not built. */
  readonly webApp: WebApp | null;
  readonly metrics: MetricsText;
  readonly counters: HttpCounters;
}

type Parsed<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly message: string };

export type Lateness = 'on-time' | 'late' | 'no-time';

export type Reloaded =
  | { readonly ok: true; readonly warnings?: readonly string[] }
  /** `isTemporary`: the files are valid, but the cluster cannot apply the configuration now. */
  | { readonly ok: false; readonly message: string; readonly isTemporary?: boolean };

export interface FailedReload {
  /** The flag that names the file. */
  readonly file: 'config' | 'web-config' | 'cluster-secret-file';
  /** Epoch milliseconds. */
  readonly at: number;
  /** `unconfirmed`: it may be applied yet. */
  readonly result: 'refused' | 'unconfirmed';
  /** One on each line. */
  readonly problems: string;
}

export interface MetricsText {
  readonly contentType: string;
  /** Counts the rows of the state, so that `text` finds them counted. */
  readonly count: () => Steps<void>;
  readonly text: () => Promise<string>;
}

/** The time of an answer: log time, which contains no step of a clock. */
export function readingTime(node: NodeHandle): number {
  return node.time().at;
}

/** The time of the believed clock, which clients use. */
export function clientTime(node: Pick<NodeHandle, 'time'>): number {
  const { at, offsetMs } = node.time();
  return at + offsetMs;
}

/** Converts log times to local times of the believed clock. */
export function localTimeOf({ node, localTimeIn }: HttpModules): LocalTimeIn {
  const { offsetMs } = node.time();
  return (at, zone) => localTimeIn(at + offsetMs, zone);
}
