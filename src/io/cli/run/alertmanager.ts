/**
 * `tocsin alertmanager`: a node that is started with the command line of Alertmanager 0.34, so that an
 * existing unit file, container command or operator starts it.
 *
 * Promise: each flag of Alertmanager is accepted. A flag without a meaning here is named in one
 * line at the start; one that Tocsin would need and does not support prevents the start.
 */

import { hostname, networkInterfaces } from 'node:os';
import path from 'node:path';
import { unescape } from 'node:querystring';
import { Command, InvalidArgumentError, Option } from 'commander';
import { parse } from 'yaml';
import { z } from 'zod';
import { SENDS_PER_INTEGRATION } from '../../../projections/next-commands.ts';
import { parseGoDuration } from '../../lib/time/durations.ts';
import { readConfigText } from '../../config/files/file.ts';
import { problemText } from '../../config/problems.ts';
import { EXIT, type ExitCode } from '../../daemon/process/exit.ts';
import type { FlagNames } from '../../daemon/process/flag-names.ts';
import type { DaemonOptions, HostPort } from '../../daemon/options.ts';
import { LOG_LEVELS, type LogLevel } from '../../daemon/process/system-ports.ts';
import { env } from '../shared/environment.ts';
import {
  DEFAULT_RETENTION,
  notEmpty,
  parseAddress,
  parseExternalUrl,
  parseJoin,
  parsePrefix,
} from '../shared/flag-values.ts';
import { runNode } from './run-node.ts';

/** The value of `--cluster.listen-address` when the flag is not given. */
const CLUSTER_ADDRESS = '0.0.0.0:9094';
const ANY_HOST = '0.0.0.0';
const FREE_PORT: HostPort = { host: '127.0.0.1', port: 0 };

const FORMATS = ['logfmt', 'json'] as const;

/** Flags with a value that have no effect here, with the reason. */
const WITHOUT_MEANING: Readonly<Record<string, string>> = {
  'data.maintenance-interval': 'every change is on disk before it is acknowledged',
  'alerts.gc-interval': 'resolved alerts are forgotten when their groups are notified',
  'alerts.per-alertname-limit': 'the limits of the configuration count all alerts',
  'dispatch.maintenance-interval': 'empty groups are forgotten at once',
  'silences.max-silences': 'the limits of the configuration apply',
  'silences.max-silence-size-bytes': 'the limits of the configuration apply',
  // prometheus-operator writes this name.
  'silences.max-per-silence-bytes': 'the limits of the configuration apply',
  'web.get-concurrency': 'reads have a limit of their own',
  'web.timeout': 'requests have limits of their own',
  'web.ui-path': 'the user interface is part of the program',
  'auto-gomemlimit.ratio': 'Node.js has --max-old-space-size',
  'cluster.peer-timeout': 'one member notifies at a time',
  'cluster.peers-resolve-timeout': 'members are looked up until they are found',
  'cluster.gossip-interval': 'members share one log',
  'cluster.pushpull-interval': 'members share one log',
  'cluster.tcp-timeout': 'members share one log',
  'cluster.probe-timeout': 'members share one log',
  'cluster.probe-interval': 'members share one log',
  'cluster.settle-timeout': 'members share one log',
  'cluster.reconnect-interval': 'members share one log',
  'cluster.reconnect-timeout': 'members share one log',
  'cluster.label': 'each cluster has an id that its members check',
};

/** Switches without a value that have no meaning here. */
const SWITCHES_WITHOUT_MEANING: Readonly<Record<string, string>> = {
  'log.silences': 'tocsin replay and /tocsin/v1/audit show who changed a silence',
  'cluster.allow-insecure-public-advertise-address-discovery':
    '--cluster.advertise-address names the address',
};

/** What `--enable-feature` may name, as Alertmanager 0.34 has it. */
const FEATURES = [
  'receiver-name-in-metrics',
  'classic-mode',
  'utf8-strict-mode',
  'auto-gomemlimit',
  'auto-gomaxprocs',
  'alert-names-in-metrics',
  'group-key-in-metrics',
  'event-recorder',
] as const;

/** Flags of `tocsin start` that errors name, with the corresponding ones here. */
const FLAG_NAMES: FlagNames = {
  '--config': '--config.file',
  '--data-dir': '--storage.path',
  '--http': '--web.listen-address',
  '--http-prefix': '--web.route-prefix',
  '--external-url': '--web.external-url',
  '--web-config': '--web.config.file',
  '--peer': '--cluster.listen-address',
  '--join': '--cluster.peer',
  '--advertise': '--cluster.advertise-address',
  '--name': '--cluster.peer-name',
  '--peer-cert': '--cluster.tls-config',
  '--peer-key': '--cluster.tls-config',
  '--peer-ca': '--cluster.tls-config',
  '--retention': '--data.retention',
  '--start-delay': '--dispatch.start-delay',
};

interface Flags {
  readonly 'config.file': string;
  readonly configExpandEnv?: boolean;
  readonly 'storage.path': string;
  readonly 'data.retention'?: number;
  readonly 'dispatch.startDelay': number;
  readonly 'web.listenAddress'?: readonly HostPort[];
  readonly 'web.systemdSocket'?: boolean;
  readonly 'web.config.file': string;
  readonly 'web.externalUrl': string;
  readonly 'web.routePrefix': string;
  readonly 'cluster.listenAddress': HostPort | '';
  readonly 'cluster.advertiseAddress': string;
  readonly 'cluster.peer': readonly string[];
  readonly 'cluster.peerName': string;
  readonly 'cluster.tlsConfig': string;
  readonly 'log.level': LogLevel;
  readonly 'log.format'?: (typeof FORMATS)[number];
  readonly enableFeature: readonly string[];
  readonly clusterSecretFile?: string;
}

/** Builds the subcommand; `finish` takes the exit code. */
export function alertmanagerCommand(finish: (code: ExitCode) => void): Command {
  const command = new Command('alertmanager')
    .description("run a node with Alertmanager's flags")
    .argument('[@file...]', 'files with more flags, one per line')
    .addOption(
      new Option('--config.file <file>', 'configuration file')
        .default('alertmanager.yml')
        .argParser(notEmpty),
    )
    .addOption(new Option('--config-expand-env', 'expand ${NAME} in secrets of the configuration'))
    .addOption(
      new Option('--storage.path <dir>', 'directory for the log and the snapshots')
        .default('data/')
        .argParser(notEmpty),
    )
    .addOption(
      new Option('--data.retention <duration>', 'history kept for replay (default: 14d)').argParser(
        goDurationFlag,
      ),
    )
    .addOption(
      new Option('--dispatch.start-delay <duration>', 'delay notifications after startup')
        .default(0, '0s')
        .argParser(goDurationFlag),
    )
    .addOption(
      new Option(
        '--web.listen-address <host:port>',
        'listen address of the HTTP API and web interface (default: :9093); may be repeated',
      ).argParser((text, before?: readonly HostPort[]) => [
        ...(before ?? []),
        parseWebAddress(text),
      ]),
    )
    .addOption(new Option('--web.systemd-socket', 'not supported'))
    .addOption(new Option('--no-web.systemd-socket').hideHelp())
    .addOption(
      new Option('--web.config.file <file>', 'TLS, users and tokens of the HTTP port').default(''),
    )
    .addOption(
      new Option('--web.external-url <url>', 'external URL used in the links of notifications')
        .default('')
        .argParser(orEmpty(parseExternalUrl)),
    )
    .addOption(
      new Option(
        '--web.route-prefix <path>',
        'path prefix of all HTTP routes (default: the path of the external URL)',
      )
        .default('')
        // The root is an explicit path: it does not mean the path of the external URL.
        .argParser(orEmpty((text) => parsePrefix(text) || '/')),
    )
    .addOption(
      new Option(
        '--cluster.listen-address <host:port>',
        'listen address for peer traffic; empty disables it',
      )
        .default(parseAddress(CLUSTER_ADDRESS), CLUSTER_ADDRESS)
        .argParser(orEmpty(parseAddress)),
    )
    .addOption(
      new Option(
        '--cluster.advertise-address <host:port>',
        'address advertised to other members',
      ).default(''),
    )
    .addOption(
      new Option('--cluster.peer <host:port>', 'peer address of another member; may be repeated')
        .default([], 'none')
        .argParser((text, before: readonly string[]) => [...before, text]),
    )
    .addOption(
      new Option(
        '--cluster.peer-name <name>',
        'name of this node (default: the host name)',
      ).default(''),
    )
    .addOption(
      new Option('--cluster.tls-config <file>', 'TLS configuration for peer traffic').default(''),
    )
    .addOption(
      new Option('--log.level <level>', 'minimum log level')
        .choices(LOG_LEVELS)
        .default('info')
        .argParser(parseLevel),
    )
    .addOption(new Option('--log.format <format>', 'log lines are always JSON').choices(FORMATS))
    .addOption(
      new Option('--enable-feature <names>', `any of ${FEATURES.join(', ')}`)
        .default([], 'none')
        .argParser(parseFeatures),
    )
    .addOption(
      env(
        new Option('--cluster-secret-file <file>', 'file with the shared cluster secret'),
      ).argParser(notEmpty),
    )
    .addHelpText('after', HELP);
  for (const name of Object.keys(WITHOUT_MEANING)) {
    command.addOption(new Option(`--${name} <value>`).hideHelp());
  }
  for (const name of Object.keys(SWITCHES_WITHOUT_MEANING)) {
    command.addOption(new Option(`--${name}`).hideHelp());
    command.addOption(new Option(`--no-${name}`).hideHelp());
  }
  for (const name of ['help-long', 'help-man']) {
    command
      .addOption(new Option(`--${name}`).hideHelp())
      .on(`option:${name}`, () => command.help());
  }
  return command.action(async (files: readonly string[]) => {
    for (const file of files) await readFlagFile(command, file);
    const ignored = command.options
      .filter((option) => command.getOptionValueSource(option.attributeName()) === 'cli')
      .flatMap(({ long }) => withoutMeaning(long?.slice(2) ?? ''));
    finish(await start(command.opts<Flags>(), [...new Set(ignored)]));
  });
}

/** `@FILE` stands for the arguments in the lines of that file; `#` begins a comment. */
async function readFlagFile(command: Command, argument: string): Promise<void> {
  if (!argument.startsWith('@')) command.error(`error: unexpected argument '${argument}'`);
  const text = await readConfigText(argument.slice(1), '@');
  if (!text.ok) command.error(`error: ${problemText(text.problem)}`);
  const lines = text.value.split(/\r?\n/).filter((line) => /^(?!#).*\S/.test(line));
  const { operands, unknown } = command.parseOptions(lines);
  const [extra] = [...operands, ...unknown];
  if (extra !== undefined) command.error(`error: ${argument}: unexpected argument '${extra}'`);
}

const HELP = `
The other flags of Alertmanager 0.34 are accepted, and named in the log if they have no effect here.
A node without --cluster.peer creates a cluster. Nodes that name one another with --cluster.peer create one
together once more than half of them run.
As Alertmanager does, it accepts every member that reaches --cluster.listen-address, unless there are
certificates or TOCSIN_CLUSTER_SECRET_FILE, and accepts every host name.
A new cluster imports the silences and sent notifications that Alertmanager has stored in --storage.path.

Example:
  tocsin alertmanager --config.file=/etc/alertmanager/alertmanager.yml --storage.path=/alertmanager`;

function withoutMeaning(name: string): readonly string[] {
  const reason = WITHOUT_MEANING[name] ?? SWITCHES_WITHOUT_MEANING[name];
  return reason === undefined ? [] : [`--${name} has no effect: ${reason}`];
}

async function start(flags: Flags, ignored: readonly string[]): Promise<ExitCode> {
  if (flags['web.systemdSocket'] === true) {
    return refuse('--web.systemd-socket is not supported: use --web.listen-address');
  }
  const tlsFile = flags['cluster.tlsConfig'];
  const peerTls = tlsFile === '' ? null : await readClusterTls(tlsFile);
  if (typeof peerTls === 'string') return refuse(peerTls);
  for (const line of ignored) process.stderr.write(`note: ${line}\n`);
  if (flags['log.format'] === 'logfmt') process.stderr.write('note: log lines are JSON\n');
  const cluster = clusterOf(flags);
  if (typeof cluster === 'string') return refuse(cluster);
  return runNode({ ...optionsOf(flags, cluster), peerTls });
}

type Cluster = Pick<DaemonOptions, 'advertise' | 'join'>;

/** Without `--cluster.listen-address` Alertmanager does not read the other addresses. A text is an error. */
function clusterOf(flags: Flags): Cluster | string {
  const listens = flags['cluster.listenAddress'];
  if (listens === '') return { advertise: null, join: [] };
  let flag = '--cluster.peer';
  try {
    const join = flags['cluster.peer'].flatMap((text) => parseJoin(text));
    flag = '--cluster.advertise-address';
    const { host, port } = orEmpty(parseAddress)(flags['cluster.advertiseAddress']) || {
      ...listens,
      host: ANY_HOST,
    };
    if (port !== listens.port) {
      process.stderr.write(
        'note: members reach this node at the port of --cluster.listen-address, not at that of --cluster.advertise-address\n',
      );
    }
    return { advertise: host === ANY_HOST ? null : host, join };
  } catch (error) {
    if (error instanceof InvalidArgumentError) return `${flag}: ${error.message}`;
    throw error;
  }
}

function refuse(message: string): ExitCode {
  process.stderr.write(`error: ${message}\n`);
  return EXIT.usage;
}

function optionsOf(
  flags: Flags,
  { advertise, join }: Cluster,
): Omit<DaemonOptions, 'peerTls' | 'programs'> {
  const peer = flags['cluster.listenAddress'] || FREE_PORT;
  const externalUrl = flags['web.externalUrl'] || null;
  const [http = parseWebAddress(':9093'), ...moreHttp] = flags['web.listenAddress'] ?? [];
  return {
    flagNames: FLAG_NAMES,
    configFile: flags['config.file'],
    expandsEnv: flags.configExpandEnv ?? false,
    dataDirectory: flags['storage.path'],
    takesOver: true,
    name: flags['cluster.peerName'] || defaultName(peer),
    http,
    moreHttp,
    peer,
    carbon: FREE_PORT,
    httpPrefix: (flags['web.routePrefix'] || prefixOf(externalUrl)).replace(/\/$/, ''),
    webConfig: flags['web.config.file'] || null,
    allowedHosts: ['*'],
    corsOrigins: [],
    trustedProxies: [],
    classicNames: flags.enableFeature.includes('classic-mode'),
    externalUrl,
    startDelayMs: flags['dispatch.startDelay'],
    sendConcurrency: SENDS_PER_INTEGRATION,
    lateAfterMs: 0,
    retentionMs: flags['data.retention'] ?? DEFAULT_RETENTION.ms,
    retentionBytes: DEFAULT_RETENTION.bytes,
    logLevel: flags['log.level'],
    join,
    bootstrapExpect: join.length === 0 ? null : 'listed',
    etcd: null,
    cluster: 'tocsin',
    standalone: false,
    shadow: false,
    clusterSecretFile: flags.clusterSecretFile ?? null,
    peerInsecure: flags.clusterSecretFile === undefined,
    advertise,
    graphite: null,
    graphitePrefix: 'tocsin',
  };
}

/** Two nodes on one machine need two names: a node replaces a dead one of its name. */
function defaultName({ port }: HostPort): string {
  return port === parseAddress(CLUSTER_ADDRESS).port || port === 0
    ? hostname()
    : `${hostname()}-${port}`;
}

/** As Alertmanager: the path of the external URL is also the prefix of the routes. */
function prefixOf(externalUrl: string | null): string {
  if (externalUrl === null) return '';
  // The router compares decoded paths.
  return unescape(path.posix.normalize(new URL(externalUrl).pathname));
}

/** In Go an address without a host is that of all interfaces in both families, and no port is a free one. */
function parseWebAddress(text: string): HostPort {
  const address = parseAddress(text.replace(/:$/, ':0'));
  const hasIPv6 = (): boolean =>
    Object.values(networkInterfaces()).some((all) => all?.some(({ family }) => family === 'IPv6'));
  return text.startsWith(':') && hasIPv6() ? { ...address, host: '::' } : address;
}

function parseLevel(text: string): LogLevel {
  const level = LOG_LEVELS.find((each) => each === text.toLowerCase());
  if (level !== undefined) return level;
  throw new InvalidArgumentError(`write one of ${LOG_LEVELS.join(', ')}.`);
}

const clusterTls = z.object({
  tls_server_config: z.object({
    cert_file: z.string().min(1),
    key_file: z.string().min(1),
    client_ca_file: z.string().min(1).optional(),
  }),
  tls_client_config: z.object({ ca_file: z.string().min(1).optional() }).optional(),
});

/** The files that Alertmanager's TLS file of the cluster names, or a sentence. */
async function readClusterTls(file: string): Promise<DaemonOptions['peerTls'] | string> {
  const flag = `--cluster.tls-config ${file}`;
  const text = await readConfigText(file, '--cluster.tls-config');
  if (!text.ok) return problemText(text.problem);
  let content: unknown;
  try {
    content = parse(text.value);
  } catch (error) {
    return `${flag} cannot be read: ${(error as Error).message}`;
  }
  const parsed = clusterTls.safeParse(content);
  if (!parsed.success) {
    const [issue] = parsed.error.issues;
    return `${flag}: ${issue?.path.join('.') ?? ''}: ${issue?.message ?? 'is not readable'}`;
  }
  const { tls_server_config: server, tls_client_config: client } = parsed.data;
  const ca = server.client_ca_file ?? client?.ca_file;
  if (ca === undefined) {
    return `${flag}: tls_server_config has no client_ca_file: members authenticate with certificates from one CA`;
  }
  const besides = (name: string): string => path.resolve(path.dirname(file), name);
  return {
    certificate: besides(server.cert_file),
    key: besides(server.key_file),
    ca: besides(ca),
  };
}

/**
 * An empty value counts as absent. Commander turns null and undefined into an empty text, so the
 * value stays empty.
 */
function orEmpty<T>(parseText: (text: string) => T): (text: string) => T | '' {
  return (text) => (text === '' ? '' : parseText(text));
}

/** A negative duration has the effect of zero. */
function goDurationFlag(text: string): number {
  const parsed = parseGoDuration(text.replace(/^-/, ''));
  if (!parsed.ok) throw new InvalidArgumentError(`${parsed.message}. Write 120h or 1m30s.`);
  return text.startsWith('-') ? 0 : parsed.value;
}

function parseFeatures(text: string, before: readonly string[]): readonly string[] {
  const names = text.split(',').filter((name) => name !== '');
  const unknown = names.find((name) => !FEATURES.some((feature) => feature === name));
  if (unknown === undefined) return [...before, ...names];
  throw new InvalidArgumentError(
    `${unknown} is not a feature. Write any of ${FEATURES.join(', ')}.`,
  );
}
