/** The options of the command line, and the signals for the daemon. */

import type { EtcdTlsFiles } from '../discovery/etcd-connection.ts';
import type { HttpOptions } from '../http/modules.ts';
import type { FlagNames } from './process/flag-names.ts';
import type { LogLevel } from './process/system-ports.ts';
import type { TlsFiles } from './cluster/tls-files.ts';

export interface HostPort {
  readonly host: string;
  /** 0 chooses a free port. */
  readonly port: number;
}

/** What a start does about damage that the daemon before it has met. Every start checks the log. */
export type Remedy = 'check-log' | 'rebuild-snapshots' | 'rejoin';

export interface DaemonOptions {
  /** Names of the flags in error texts; empty for those of `tocsin start`. */
  readonly flagNames: FlagNames;
  readonly configFile: string;
  /** Says which part of the configuration file this cluster applies; absent for the whole file. */
  readonly shardingFile?: string | undefined;
  /** Whether `${NAME}` in secrets of the configuration is a variable of the environment. */
  readonly expandsEnv: boolean;
  /** Whether a change of the configuration file causes a reload. */
  readonly autoReloads: boolean;
  readonly dataDirectory: string;
  /** Set for a start that heals damage; `starts` counts such starts of this process. */
  readonly healing?: { readonly remedy: Remedy; readonly starts: number } | undefined;
  /** Whether a new cluster imports the storage of Alertmanager in the data directory. */
  readonly takesOver: boolean;
  readonly name: string;
  readonly http: HostPort;
  /** Further addresses at which HTTP is served. */
  readonly moreHttp: readonly HostPort[];
  readonly peer: HostPort;
  readonly carbon: HostPort;
  /** Where to listen for carbon's pickle protocol, if at all. */
  readonly pickle?: HostPort | undefined;
  /** Path under which HTTP is served, without a slash at its end; empty for none. */
  readonly httpPrefix: string;
  /**
   * Alertmanager's web configuration file with users and TLS; null for access without
   * authentication.
   */
  readonly webConfig: string | null;
  /** Further host names of the HTTP port; `*` for all. */
  readonly allowedHosts: readonly string[];
  /** Origins of web pages that may make changes. */
  readonly corsOrigins: readonly string[];
  /** Addresses and networks of proxies whose `X-Forwarded-For` counts. */
  readonly trustedProxies: NonNullable<HttpOptions['trustedProxies']>;
  readonly classicNames: boolean;
  /** How notifications link here; null uses the HTTP address. */
  readonly externalUrl: string | null;
  readonly startDelayMs: number;
  /** How many notifications are sent to one integration at once. */
  readonly sendConcurrency: number;
  /** Readings whose own time is further back are counted and not judged; 0 for no limit. */
  readonly lateAfterMs: number;
  /** How long the node runs a new release before it agrees to finalize; null for never. */
  readonly finalizeAfterMs: number | null;
  readonly retentionMs: number;
  readonly retentionBytes: number;
  /** The memory that the process may take; null or absent without a limit. */
  readonly memoryLimitBytes?: number | null;
  /** Whether that limit is the limit of the cgroup, which may change while the process runs. */
  readonly followsCgroup?: boolean;
  readonly logLevel: LogLevel;
  /** The programs of the threads that read configurations and the history. */
  readonly programs: { readonly config: URL; readonly history: URL };
  /** Addresses of members, for a node that is to join. */
  readonly join: readonly string[];
  /**
   * How many nodes without data create one cluster together, this one included; `join` names the
   * others. `listed`: `join` is a list of peers. Null: one node is started without `join`.
   */
  readonly bootstrapExpect: number | 'listed' | null;
  /** The peer port is disabled and one peer is listed: a member must continue alone. */
  readonly listsOnlySelf?: boolean;
  /** Nodes with different labels never join each other. */
  readonly clusterLabel?: string;
  /** `URL[,URL]` of etcd, or null. */
  readonly etcd: string | null;
  readonly etcdTls?: EtcdTlsFiles;
  /** The name of the cluster in etcd and in Graphite. */
  readonly cluster: string;
  readonly standalone: boolean;
  /** Whether the node decides everything but sends no notifications. */
  readonly shadow: boolean;
  /** The host of this node for others; null for the one on which it listens. */
  readonly advertise: string | null;
  /** Null for a peer port without TLS. */
  readonly peerTls: TlsFiles | null;
  /** The file with the secret of the cluster, or null. */
  readonly clusterSecretFile: string | null;
  /** Accepts members without authentication. */
  readonly peerInsecure: boolean;
  /** Where to push the metrics as carbon lines; null for nowhere. */
  readonly graphite: HostPort | null;
  readonly graphitePrefix: string;
}

export interface DaemonSignals {
  /** Aborted when the daemon must stop. */
  readonly stop: AbortSignal;
  /** Emits `reload` to read the configuration file again, and `clock` to accept the wall clock. */
  readonly reload: EventTarget;
}
