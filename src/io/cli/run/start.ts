/**
 * `tocsin start`: reads the command line, runs the daemon, and handles signals.
 *
 * Promise: everything that can be checked without opening the data directory is checked here, with
 * the flag named; SIGHUP reloads, the first SIGTERM or SIGINT stops in order, the second one at
 * once.
 */

import { hostname } from 'node:os';
import { Command, Option } from 'commander';
import { SENDS_PER_INTEGRATION } from '../../../projections/next-commands.ts';
import type { DaemonOptions, HostPort } from '../../daemon/options.ts';
import { EXIT, type ExitCode } from '../../daemon/process/exit.ts';
import { problemOfPeerPort } from '../../daemon/cluster/peer-port.ts';
import { LOG_LEVELS, type LogLevel } from '../../daemon/process/system-ports.ts';
import { env, toggle } from '../shared/environment.ts';
import {
  DEFAULT_RETENTION,
  durationFlag,
  notEmpty,
  parseAddress,
  parseConcurrency,
  parseExpected,
  parseExternalUrl,
  parseHost,
  parseHostNames,
  parseJoin,
  parseOrigins,
  parsePrefix,
  parseProxies,
  parseRetention,
  type Retention,
} from '../shared/flag-values.ts';
import { runNode } from './run-node.ts';

interface Flags {
  readonly config: string;
  readonly dataDir: string;
  readonly name: string;
  readonly http: HostPort;
  readonly peer: HostPort;
  readonly carbon: HostPort;
  readonly retention: Retention;
  readonly httpPrefix: string;
  readonly webConfig?: string;
  readonly allowedHost: readonly string[];
  readonly corsOrigin: readonly string[];
  readonly trustedProxy: DaemonOptions['trustedProxies'];
  readonly startDelay: number;
  readonly sendConcurrency: number;
  readonly lateAfter: number;
  readonly classicNames: boolean;
  readonly configExpandEnv: boolean;
  readonly externalUrl?: string;
  readonly logLevel: LogLevel;
  readonly join: readonly string[];
  readonly bootstrapExpect?: number;
  readonly etcd?: string;
  readonly etcdCa?: string;
  readonly etcdCert?: string;
  readonly etcdKey?: string;
  readonly cluster: string;
  readonly standalone: boolean;
  readonly shadow: boolean;
  readonly advertise?: string;
  readonly peerCert?: string;
  readonly peerKey?: string;
  readonly peerCa?: string;
  readonly clusterSecretFile?: string;
  readonly peerInsecure: boolean;
  readonly graphite?: HostPort;
  readonly graphitePrefix: string;
}

/** Builds the subcommand; `finish` takes the exit code. */
export function startCommand(finish: (code: ExitCode) => void): Command {
  const command = new Command('start')
    .description('run a node')
    .addOption(
      env(new Option('--config <file>', 'configuration file (an Alertmanager file is accepted)')),
    )
    .addOption(
      env(
        new Option('--data-dir <dir>', 'directory for the log and the snapshots')
          .default('data')
          .argParser(notEmpty),
      ),
    )
    .addOption(
      env(new Option('--name <node>', 'name of this node').default(hostname()).argParser(notEmpty)),
    )
    .addOption(
      address('--http', 'listen address of the HTTP API and web interface', '127.0.0.1:9093'),
    )
    .addOption(address('--peer', 'listen address for peer traffic', '127.0.0.1:9094'))
    .addOption(
      address(
        '--carbon',
        'listen address for the Graphite line protocol, TCP and UDP',
        '127.0.0.1:2003',
      ),
    )
    .addOption(
      env(new Option('--retention <limits>', 'history kept for replay: 14d, 20GB or both'))
        .default(DEFAULT_RETENTION, '14d,20GB')
        .argParser(parseRetention),
    )
    .addOption(
      env(new Option('--http-prefix <path>', 'path prefix of all HTTP routes'))
        .default('')
        .argParser(parsePrefix),
    )
    .addOption(
      env(
        new Option('--web-config <file>', "TLS, users and tokens: Alertmanager's web.config.file"),
      ),
    )
    .addOption(
      env(new Option('--allowed-host <names>', 'additional host names of this server, NAME[,NAME]'))
        .default([], 'none')
        .argParser(parseHostNames),
    )
    .addOption(
      env(
        new Option(
          '--cors-origin <origins>',
          'origins allowed to make cross-origin writes, ORIGIN[,ORIGIN]',
        ),
      )
        .default([], 'none')
        .argParser(parseOrigins),
    )
    .addOption(
      env(
        new Option(
          '--trusted-proxy <address>',
          'IP address or network of a proxy whose X-Forwarded-For is trusted; may be repeated',
        ),
      )
        .default([], 'none')
        .argParser(parseProxies),
    )
    .addOption(
      env(new Option('--start-delay <duration>', 'delay notifications after startup'))
        .default(0, '0s')
        .argParser(durationFlag),
    )
    .addOption(
      env(
        new Option(
          '--send-concurrency <count>',
          'maximum concurrent notifications per integration',
        ),
      )
        .default(SENDS_PER_INTEGRATION)
        .argParser(parseConcurrency),
    )
    .addOption(
      env(
        new Option(
          '--late-after <duration>',
          'readings older than this are counted but not evaluated; 0s evaluates all',
        ),
      )
        .default(0, '0s')
        .argParser(durationFlag),
    )
    .addOption(
      toggle(new Option('--config-expand-env', 'expand ${NAME} in secrets of the configuration')),
    )
    .addOption(toggle(new Option('--classic-names', 'accept only classic label names')))
    .addOption(
      env(
        new Option(
          '--external-url <url>',
          'external URL used in the links of notifications',
        ).argParser(parseExternalUrl),
      ),
    )
    .addOption(
      env(
        new Option('--log-level <level>', 'minimum log level').choices(LOG_LEVELS).default('info'),
      ),
    )
    .addOption(
      env(new Option('--join <addresses>', 'peer addresses of members, HOST:PORT[,HOST:PORT]'))
        .default([], 'none: a node without data creates a cluster')
        .argParser(parseJoin),
    )
    .addOption(
      env(
        new Option(
          '--bootstrap-expect <nodes>',
          'create a cluster from this many empty nodes: this one and those of --join',
        ),
      ).argParser(parseExpected),
    )
    .addOption(env(new Option('--etcd <urls>', 'discover members through etcd, URL[,URL]')))
    .addOption(
      env(new Option('--etcd-ca <file>', 'CA certificate for etcd, instead of the system roots')),
    )
    .addOption(env(new Option('--etcd-cert <file>', 'client certificate for etcd')))
    .addOption(env(new Option('--etcd-key <file>', 'key of --etcd-cert')))
    .addOption(
      env(new Option('--cluster <name>', 'name of the cluster in etcd and Graphite'))
        .default('tocsin')
        .argParser(notEmpty),
    )
    .addOption(
      toggle(
        new Option(
          '--standalone',
          'the majority is permanently lost: continue as a cluster of one',
        ),
      ),
    )
    .addOption(toggle(new Option('--shadow', 'decide notifications but do not send them')))
    .addOption(
      env(
        new Option('--advertise <host>', 'host advertised to other members').argParser(parseHost),
      ),
    )
    .addOption(env(new Option('--peer-cert <file>', 'certificate of this node for peer traffic')))
    .addOption(env(new Option('--peer-key <file>', 'key of --peer-cert')))
    .addOption(
      env(new Option('--peer-ca <file>', 'CA that signed the certificates of all members')),
    )
    .addOption(
      env(
        new Option('--cluster-secret-file <file>', 'file with the shared cluster secret'),
      ).argParser(notEmpty),
    )
    .addOption(
      toggle(
        new Option('--peer-insecure', 'accept peers without authentication: see docs/security.md'),
      ),
    )
    .addOption(
      env(new Option('--graphite <host:port>', 'push metrics to this carbon address')).argParser(
        parseAddress,
      ),
    )
    .addOption(env(new Option('--graphite-prefix <path>', 'metric path prefix')).default('tocsin'))
    .addHelpText('after', HELP);
  return command.action(async (flags: Flags) => {
    if (command.getOptionValue('config') === undefined) command.error(NO_CONFIG);
    finish(await start(flags));
  });
}

const NO_CONFIG = `error: required option '--config <file>' not specified
  tocsin init    writes a first tocsin.yml; then run: tocsin start --config tocsin.yml
  tocsin demo    runs a node with an example configuration and prints its notifications`;

const HELP = `
Every flag has an environment variable: --data-dir is TOCSIN_DATA_DIR. An empty variable is not set.
Port 0 selects a free port.
When ready, one JSON line with "msg":"listening" on stderr names the addresses.
A node with an empty data directory creates a cluster; others --join it. The same command line
starts a node again: existing data is never replaced.
A --shadow takes the same input as another cluster, and every notification ends as withheld;
tocsin replay --against compares what both decided. A cluster has only shadows or none.
SIGHUP reloads the configuration, the web configuration and the secret. SIGUSR2 accepts the wall clock at once, after
it was corrected: the node does not wait for half a minute. SIGTERM stops gracefully, a second one at once.

Examples:
  tocsin start --config tocsin.yml --data-dir /var/lib/tocsin
  tocsin start --config alertmanager.yml --http 0.0.0.0:9093 --carbon 0.0.0.0:2003
  tocsin start --config tocsin.yml --data-dir b --name b --peer :9094 --cluster-secret-file secret \\
    --join a.example.com:9094`;

async function start(flags: Flags): Promise<ExitCode> {
  const peerTls = peerTlsOf(flags);
  if (typeof peerTls === 'string') {
    process.stderr.write(`error: ${peerTls}\n`);
    return EXIT.usage;
  }
  const { clusterSecretFile = null, peer, peerInsecure } = flags;
  const open = problemOfPeerPort({ clusterSecretFile, peer, peerInsecure, peerTls });
  if (open !== null) {
    process.stderr.write(`error: ${open}\n`);
    return EXIT.usage;
  }
  return runNode({ ...optionsOf(flags), peerTls });
}

/** The three files belong together; a text says which one is missing. */
function peerTlsOf({ peerCa, peerCert, peerKey }: Flags): DaemonOptions['peerTls'] | string {
  if (peerCert !== undefined && peerKey !== undefined && peerCa !== undefined) {
    return { certificate: peerCert, key: peerKey, ca: peerCa };
  }
  if (peerCert === undefined && peerKey === undefined && peerCa === undefined) return null;
  const missing = [
    ...(peerCert === undefined ? ['--peer-cert'] : []),
    ...(peerKey === undefined ? ['--peer-key'] : []),
    ...(peerCa === undefined ? ['--peer-ca'] : []),
  ];
  return `TLS between members also requires ${missing.join(' and ')}`;
}

function optionsOf(flags: Flags): Omit<DaemonOptions, 'peerTls' | 'programs'> {
  return {
    flagNames: {},
    configFile: flags.config,
    expandsEnv: flags.configExpandEnv,
    dataDirectory: flags.dataDir,
    takesOver: false,
    name: flags.name,
    http: flags.http,
    moreHttp: [],
    peer: flags.peer,
    carbon: flags.carbon,
    httpPrefix: flags.httpPrefix,
    webConfig: flags.webConfig ?? null,
    allowedHosts: flags.allowedHost,
    corsOrigins: flags.corsOrigin,
    trustedProxies: flags.trustedProxy,
    classicNames: flags.classicNames,
    externalUrl: flags.externalUrl ?? null,
    startDelayMs: flags.startDelay,
    sendConcurrency: flags.sendConcurrency,
    lateAfterMs: flags.lateAfter,
    retentionMs: flags.retention.ms,
    retentionBytes: flags.retention.bytes,
    logLevel: flags.logLevel,
    join: flags.join,
    bootstrapExpect: flags.bootstrapExpect ?? null,
    etcd: flags.etcd ?? null,
    etcdTls: { ca: flags.etcdCa, cert: flags.etcdCert, key: flags.etcdKey },
    cluster: flags.cluster,
    standalone: flags.standalone,
    shadow: flags.shadow,
    clusterSecretFile: flags.clusterSecretFile ?? null,
    peerInsecure: flags.peerInsecure,
    advertise: flags.advertise ?? null,
    graphite: flags.graphite ?? null,
    graphitePrefix: flags.graphitePrefix,
  };
}

function address(flag: string, what: string, fallback: string): Option {
  return env(new Option(`${flag} <host:port>`, what))
    .default(parseAddress(fallback), fallback)
    .argParser(parseAddress);
}
