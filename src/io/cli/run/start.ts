/**
 * `tocsin start` parses the flags of a node and runs the daemon.
 *
 * Everything that can be validated without opening the data directory is validated here, with an error that names the
 * flag. run-node.ts handles the signals.
 */

import { hostname } from 'node:os';
import { Command, InvalidArgumentError, Option } from 'commander';
import type { DaemonOptions, HostPort } from '../../daemon/options.ts';
import { EXIT, type ExitCode } from '../../daemon/process/exit.ts';
import { problemOfPeerPort } from '../../daemon/cluster/peer-port.ts';
import { LOG_LEVELS, type LogLevel } from '../../daemon/process/system-ports.ts';
import { LABEL_LENGTH_MAX } from '../../ports/peer-list.ts';
import { env, toggle } from '../shared/environment.ts';
import {
  durationFlag,
  notEmpty,
  parseExpected,
  parseExternalUrl,
  parseHost,
  parseJoin,
  parsePrefix,
} from '../shared/flag-values.ts';
import { addCommonFlags, address, type CommonFlags, commonOptions } from './common-flags.ts';
import { runNode } from './run-node.ts';

interface Flags extends CommonFlags {
  readonly config: string;
  readonly shardingConfig?: string;
  readonly dataDir: string;
  readonly name: string;
  readonly http: HostPort;
  readonly peer: HostPort;
  readonly httpPrefix: string;
  readonly webConfig?: string;
  readonly startDelay: number;
  readonly classicNames: boolean;
  readonly externalUrl?: string;
  readonly logLevel: LogLevel;
  readonly 'cluster.label'?: string;
  readonly peers?: readonly string[];
  readonly join: readonly string[];
  readonly bootstrapExpect?: number;
  readonly etcd?: string;
  readonly etcdCa?: string;
  readonly etcdCert?: string;
  readonly etcdKey?: string;
  readonly advertise?: string;
  readonly peerCert?: string;
  readonly peerKey?: string;
  readonly peerCa?: string;
  readonly peerInsecure: boolean;
}

/** Builds the subcommand. `finish` is called with the exit code when the node has stopped. */
export function startCommand(finish: (code: ExitCode) => void): Command {
  const command = new Command('start')
    .addOption(
      env(new Option('--config <file>', 'configuration file (an Alertmanager file is accepted)')),
    )
    .addOption(
      env(
        new Option(
          '--sharding-config <file>',
          'apply only the part of --config that belongs to this shard or notifying cluster',
        ),
      ).argParser(notEmpty),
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
      env(new Option('--start-delay <duration>', 'delay notifications after startup'))
        .default(0, '0s')
        .argParser(durationFlag),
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
      env(
        new Option('--cluster.label <text>', 'nodes with different labels never join each other'),
      ).argParser(parseLabel),
    )
    .addOption(
      env(
        new Option(
          '--peers <addresses>',
          'peer addresses of all members, this node included, HOST:PORT[,HOST:PORT]; the cluster follows this list',
        ),
      ).argParser(parseJoin),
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
      toggle(
        new Option('--peer-insecure', 'accept peers without authentication: see docs/security.md'),
      ),
    )
    .addHelpText('after', HELP);
  addCommonFlags(command, '127.0.0.1:2003');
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
With the same --peers on all nodes, they create a cluster together and keep its members as listed. A member whose
list is changed to name only itself continues alone, once the others have stopped.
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
  const conflict = problemOfPeers(flags);
  if (conflict !== null) {
    process.stderr.write(`error: ${conflict}\n`);
    return EXIT.usage;
  }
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

function parseLabel(text: string): string {
  if (text.length <= LABEL_LENGTH_MAX) return text;
  throw new InvalidArgumentError(`it must have at most ${LABEL_LENGTH_MAX} characters.`);
}

function problemOfPeers({ bootstrapExpect, etcd, join, peers }: Flags): string | null {
  if (peers === undefined) return null;
  if (peers.length === 0) return '--peers is empty: list the peer addresses of all members';
  const others = [
    ...(join.length === 0 ? [] : ['--join (TOCSIN_JOIN)']),
    ...(bootstrapExpect === undefined ? [] : ['--bootstrap-expect (TOCSIN_BOOTSTRAP_EXPECT)']),
    ...(etcd === undefined ? [] : ['--etcd (TOCSIN_ETCD)']),
  ].join(' and ');
  if (others === '') return null;
  return `--peers cannot be used with ${others}: the list already names all members. Remove one of them.`;
}

/**
 * Returns the three files for peer TLS, or null if none is given. If only some are given, returns an error message that
 * names the missing flags.
 */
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
    ...commonOptions(flags),
    flagNames: flags.peers === undefined ? {} : { '--join': '--peers' },
    configFile: flags.config,
    shardingFile: flags.shardingConfig,
    dataDirectory: flags.dataDir,
    takesOver: false,
    name: flags.name,
    http: flags.http,
    moreHttp: [],
    peer: flags.peer,
    httpPrefix: flags.httpPrefix,
    webConfig: flags.webConfig ?? null,
    classicNames: flags.classicNames,
    externalUrl: flags.externalUrl ?? null,
    startDelayMs: flags.startDelay,
    logLevel: flags.logLevel,
    join: flags.peers ?? flags.join,
    bootstrapExpect: flags.peers === undefined ? (flags.bootstrapExpect ?? null) : 'listed',
    clusterLabel: flags['cluster.label'] ?? '',
    etcd: flags.etcd ?? null,
    etcdTls: { ca: flags.etcdCa, cert: flags.etcdCert, key: flags.etcdKey },
    peerInsecure: flags.peerInsecure,
    advertise: flags.advertise ?? null,
  };
}
