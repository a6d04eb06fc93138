/**
 * The options and dependencies of the HTTP server. Adapters may not import one another, so the daemon passes in the
 * functions that the server needs from other adapters.
 */

import type { CallKeys } from '#base/ports/answers.ts';
import type { Definitions, WrittenDefinitions } from '#base/ports/definitions.ts';
import type { FormField, FormKind, Providers } from '#base/ports/forms.ts';
import type { NodeHandle, KeptView } from '#base/ports/node.ts';
import type { ReadPreviewed, WrittenPreview } from '#base/ports/preview.ts';
import type { FetchFromProvider } from '#base/ports/sign-in.ts';
import type { MonitorReport } from '#base/ports/status.ts';
import type { Clock, Logger, Random } from '#base/ports/system.ts';
import type { Trouble } from '#base/ports/troubles.ts';
import type { StatusPage, WebApp } from '#base/ports/ui.ts';
import type { Actor } from '#commands/actor.ts';
import type { Receiver } from '#commands/config/config.ts';
import type { DefinitionKind } from '#commands/config/definitions.ts';
import type { Matcher } from '#commands/matchers.ts';
import type { LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import type { Reach, StartCommand } from '#service/api/forms.ts';
import type { MessageAnswer } from '#service/api/notifications.ts';
import type { ReceiverTestAnswer } from '#service/api/receivers.ts';
import type { HistoryReach } from '#service/api/status.ts';
import type { AppliedConfig, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { RefusedSenders } from './auth/refused-senders.ts';
import type { WebSettings } from './auth/web-settings.ts';
import type { HttpCounters } from './counters.ts';
import type { History } from './history-port.ts';
import type { ConnectionLimits } from './limits.ts';
import type { Network } from './server/client-address.ts';

export interface HttpOptions {
  readonly host: string;
  /** With 0, a free port is chosen. {@link HttpServer.address} has the actual port. */
  readonly port: number;
  /** The path under which everything is served, such as `/alerts`. Empty for none. */
  readonly prefix: string;
  /** Alertmanager's classic mode, in which label names may have only ASCII letters, digits and `_`. */
  readonly classicNames: boolean;
  /** The node's data directory. Some responses suggest a command to run on it for more details. */
  readonly dataDirectory: string;
  /** The version of this build, for `/api/v2/status`. */
  readonly version: string;
  readonly revision: string;
  /** The external URL of this server, for example behind a proxy. If null, its own address is used. */
  readonly externalUrl?: string | null;
  /** Further host names that this server answers to, in lower case. */
  readonly allowedHosts?: readonly string[];
  /** Origins that may make changes, such as `https://karma.example`. */
  readonly corsOrigins?: readonly string[];
  /** A regular expression for the further origins that may read API v2, or `*` for all. Undefined allows none. */
  readonly readOrigins?: string | undefined;
  /** The users, tokens and TLS settings. If absent, every client may do everything over plain HTTP. */
  readonly web?: WebSettings;
  /** Whether a port without a login gives the clients on other machines only the scopes of a guest. */
  readonly isAdminLocal?: boolean | undefined;
  /** The addresses and networks of the proxies whose `X-Forwarded-For` is trusted. */
  readonly trustedProxies?: readonly Network[];
  /** Lowers the size limit of one request body, and in proportion the limit of all bodies in flight. */
  readonly bodyBytesMax?: number;
  /** Overrides for the connection limits in {@link HTTP_LIMITS}. */
  readonly connectionLimits?: Partial<ConnectionLimits>;
}

/** The key that a request for a backup must present, and the path of the file that holds it. */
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
  /** Parses a list of matchers such as `{a="b", c=~"d|e"}`, respecting `classicNames`. */
  readonly parseMatchers: (text: string) => Parsed<readonly Matcher[]>;
  /** Parses a single matcher. A comma or a brace in its value is a part of the value. */
  readonly parseMatcher: (text: string) => Parsed<Matcher>;
  /** Returns the normalized form of a series name, or null if the name is invalid. */
  readonly normalSeriesName: (name: string) => string | null;
  /** Returns whether a reading with this carbon timestamp is recent enough to be evaluated now. */
  readonly lateness: (time: number) => Lateness;
  /** Returns a report for each monitor that runs on this node. */
  readonly monitors: () => readonly MonitorReport[];
  /** Generates the bytes of a backup of `view`, for `tocsin restore`. An empty chunk only lets the caller yield. */
  readonly backup: (view: KeptView, clusterId: string) => AsyncIterator<Uint8Array>;
  /** Absent for a past state. */
  readonly historyReach?: () => HistoryReach;
  readonly backupKey: BackupKey;
  /** Returns the text of a configuration file with its secrets redacted. */
  readonly redactConfig: (source: string) => string | Promise<string>;
  /**
   * Returns the part of a configuration file that Alertmanager supports, without secrets, in a form that amtool can
   * load.
   */
  readonly alertmanagerConfig: (source: string) => string | Promise<string>;
  /** Returns the definitions in a configuration file as they were written, without secrets. */
  readonly writtenDefinitions: (source: string) => WrittenDefinitions | Promise<WrittenDefinitions>;
  /** Returns the stored JSON of a definition that the API owns, with its secrets masked. With `tagKey`, the masks have tags. */
  readonly shownDefinition: (kind: DefinitionKind, text: string, tagKey?: string) => string;
  /** Converts the JSON of a definition to a YAML list item for its section of the file. */
  readonly definitionYaml: (json: string) => string;
  /** Returns the fields of the form for a kind of definition. */
  readonly formOf: (kind: FormKind, providers: Providers) => FormField;
  readonly definitions: Definitions;
  /** Parses and validates the check of a preview, as a PUT of that check would. */
  readonly readPreviewed: (
    written: WrittenPreview,
    applied: AppliedConfig['command'],
  ) => ReadPreviewed;
  /**
   * Reads the configuration file again, and applies it in the name of `actor`. On failure, the message lists every
   * problem.
   */
  readonly reload: (actor: Actor) => Promise<Reloaded>;
  /** Returns one item for each file whose last reload on this node failed, with the configuration file first. */
  readonly failedReloads: () => readonly FailedReload[];
  /** Compares this node's configuration file with the applied configuration. Absent for a past state. */
  readonly fileDifference?: () => Promise<FileDifference | undefined>;
  /** Returns the troubles of this node from all sources. */
  readonly troubles: () => readonly Trouble[];
  /** The table that all addresses of `--http` share. Absent for a past state. */
  readonly refusedSenders?: RefusedSenders;
  /** Called for each posted reading that is dropped because its timestamp is too old. */
  readonly onLateReading?: (series: string) => void;
  /**
   * Sends a test alert with the extra `labels` to each integration of a receiver. Resolves to null if there is no such
   * receiver. `receiver` is a name, or the model of a draft. With `onlySends`, the message is no test, and the node never
   * records what it has found.
   */
  readonly testReceiver: (
    receiver: string | Receiver,
    labels: Readonly<Record<string, string>>,
    how?: { readonly onlySends: true },
  ) => Promise<ReceiverTestAnswer['sent'] | null>;
  /** Returns the URL that notifications link to if the configuration sets no external URL. */
  readonly externalUrl: () => string;
  /** Returns how other machines reach this node, if links lead to `externalUrl`. Absent if the node has no listeners. */
  readonly reach?: (externalUrl: string) => Reach;
  /** How this process was started. */
  readonly started?: StartCommand;
  /** Reads the keys that people press in calls. Absent on a node that takes no answers, such as a shadow. */
  readonly callKeys?: CallKeys | undefined;
  readonly fetchFromProvider: FetchFromProvider;
  /** Answers queries about the history. */
  readonly history: History;
  /** Set if `node` holds an earlier state, for a request with `at`. `history` then refuses every query. */
  readonly isPastState?: true;
  /** Renders the message of a notification in `state`. Resolves to null if there is no such notification. */
  readonly previewMessage: (state: State, id: string) => Promise<MessageAnswer | null>;
  readonly page: StatusPage;
  /** The web interface, or null if it has not been built. */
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
  /** `isTemporary` means that the files are valid, but the cluster cannot apply the configuration at the moment. */
  | {
      readonly ok: false;
      readonly message: string;
      readonly isTemporary?: boolean;
      /** True if one of two files was not refused. */
      readonly isPartial?: boolean;
    };

export interface FailedReload {
  /** The flag that names the file. */
  readonly file: 'config' | 'web-config' | 'cluster-secret-file';
  /** When the reload failed, in epoch milliseconds. */
  readonly at: number;
  /** `unconfirmed` means that the reload may still be applied. */
  readonly result: 'refused' | 'unconfirmed';
  /** The problems, one per line. */
  readonly problems: string;
}

export interface MetricsText {
  readonly contentType: string;
  /** Counts the rows of the state. Run it before `text`, which reports these counts. */
  readonly count: () => Interruptible<void>;
  readonly text: () => Promise<string>;
}

/**
 * Returns the time at which a request reads the state. It is log time, which does not follow jumps of the wall clock.
 */
export function logTimeNow(node: NodeHandle): number {
  return node.time().at;
}

/** Returns the time on the believed clock, the cluster's wall clock. Times that clients send are on this clock. */
export function clientTime(node: Pick<NodeHandle, 'time'>): number {
  const { at, offsetMs } = node.time();
  return at + offsetMs;
}

/** Returns a function that converts a log time to a local time on the believed clock. */
export function localTimeOf({
  node,
  localTimeIn,
}: Pick<HttpModules, 'localTimeIn' | 'node'>): LocalTimeIn {
  const { offsetMs } = node.time();
  return (at, zone) => localTimeIn(at + offsetMs, zone);
}

/** How the configuration file on disk differs from the applied configuration. */
export type FileDifference = 'differs' | 'unreadable';
