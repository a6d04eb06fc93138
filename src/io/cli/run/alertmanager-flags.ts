/** Defines and parses the flags of Alertmanager 0.35, for `tocsin alertmanager`. */

import { networkInterfaces } from 'node:os';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { parseGoDuration } from '#base/lib/time/durations.ts';
import type { HostPort } from '#daemon/app/options.ts';
import { LOG_LEVELS, type LogLevel } from '#daemon/app/process/system-ports.ts';
import {
  notEmpty,
  parseAddress,
  parseExternalUrl,
  parseOriginPattern,
  parsePrefix,
} from '../shared/flag-values.ts';
import { addIgnoredFlags } from './alertmanager-ignored.ts';

/** The value of `--cluster.listen-address` when the flag is not given. */
export const CLUSTER_ADDRESS = '0.0.0.0:9094';

const FORMATS = ['logfmt', 'json'] as const;

/** The features that `--enable-feature` accepts in Alertmanager 0.35 or in an earlier version. */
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

export interface AlertmanagerFlags {
  readonly 'config.file': string;
  readonly 'storage.path': string;
  readonly 'data.retention'?: number;
  readonly 'dispatch.startDelay': number;
  readonly 'web.listenAddress'?: readonly HostPort[];
  readonly 'web.systemdSocket'?: boolean;
  readonly 'web.config.file': string;
  readonly 'web.externalUrl': string;
  readonly 'web.routePrefix': string;
  readonly 'web.cors.origin'?: string;
  readonly 'cluster.listenAddress': HostPort | '';
  readonly 'cluster.advertiseAddress': string;
  readonly 'cluster.peer': readonly string[];
  readonly 'cluster.label': string;
  readonly 'cluster.peerName': string;
  readonly 'cluster.tlsConfig': string;
  readonly 'log.level': LogLevel;
  readonly 'log.format'?: (typeof FORMATS)[number];
  readonly enableFeature: readonly string[];
}

export function addAlertmanagerFlags(command: Command): void {
  command
    .option('--config.file <file>', 'configuration file', notEmpty, 'alertmanager.yml')
    .option('--storage.path <dir>', 'directory for the log and the snapshots', notEmpty, 'data/')
    .option(
      '--data.retention <duration>',
      'how long history is kept (default: 14d)',
      goDurationFlag,
    )
    .addOption(
      new Option(
        '--dispatch.start-delay <duration>',
        'how long to hold back notifications after the node starts',
      )
        .default(0, '0s')
        .argParser(goDurationFlag),
    )
    .option(
      '--web.listen-address <host:port>',
      'listen address of the HTTP API and web interface (default: :9093); may be repeated',
      (text, before?: readonly HostPort[]) => [...(before ?? []), parseWebAddress(text)],
    )
    .option('--web.systemd-socket', 'not supported: the node does not start with this flag')
    .addOption(new Option('--no-web.systemd-socket').hideHelp())
    .option(
      '--web.config.file <file>',
      'file with the TLS settings, users and tokens of the HTTP port',
      '',
    )
    .option(
      '--web.external-url <url>',
      'URL at which users reach Tocsin; links in notifications use it',
      orEmpty(parseExternalUrl),
      '',
    )
    .addOption(
      new Option(
        '--web.route-prefix <path>',
        'path prefix of all HTTP routes (default: the path of the external URL)',
      )
        .default('')
        // Keep an explicit `/`, because an empty prefix would mean the path of the external URL.
        .argParser(orEmpty((text) => parsePrefix(text) || '/')),
    )
    .option('--web.cors.origin <regex>', 'the same as --cors-read-origin', parseOriginPattern)
    .addOption(
      new Option(
        '--cluster.listen-address <host:port>',
        'listen address for traffic between members; an empty value disables clustering',
      )
        .default(parseAddress(CLUSTER_ADDRESS), CLUSTER_ADDRESS)
        .argParser(orEmpty(parseAddress)),
    )
    .option(
      '--cluster.advertise-address <host:port>',
      'address at which other members reach this node',
      '',
    )
    .addOption(
      new Option(
        '--cluster.peer <host:port>',
        'peer address of a member; repeat the flag for each member',
      )
        .default([], 'none')
        .argParser((text, before: readonly string[]) => [...before, text]),
    )
    .option(
      '--cluster.label <text>',
      'label of the cluster; nodes with different labels never join each other',
      '',
    )
    .option('--cluster.peer-name <name>', 'name of this node (default: the host name)', '')
    .option(
      '--cluster.tls-config <file>',
      'file with the TLS settings for traffic between members',
      '',
    )
    .addOption(
      new Option('--log.level <level>', 'minimum log level')
        .choices(LOG_LEVELS)
        .default('info')
        .argParser(parseLevel),
    )
    .addOption(
      new Option(
        '--log.format <format>',
        'accepted but ignored: log lines are always JSON',
      ).choices(FORMATS),
    )
    .addOption(
      new Option(
        '--enable-feature <names>',
        `Alertmanager features, separated by commas; only classic-mode has an effect. Accepted: ${FEATURES.join(', ')}`,
      )
        .default([], 'none')
        .argParser(parseFeatures),
    );
  addIgnoredFlags(command);
  for (const name of ['help-long', 'help-man']) {
    command
      .addOption(new Option(`--${name}`).hideHelp())
      .on(`option:${name}`, () => command.help());
  }
}

/**
 * Parses a listen address as Go does. An empty host means all IPv4 and IPv6 interfaces, and an empty port means any
 * free port.
 */
export function parseWebAddress(text: string): HostPort {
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

/**
 * Wraps a parser so that an empty value means that the flag is not set. The result is then '', which is also what
 * Commander would make of null or undefined.
 */
export function orEmpty<T>(parseText: (text: string) => T): (text: string) => T | '' {
  return (text) => (text === '' ? '' : parseText(text));
}

/** Parses a Go duration into milliseconds. A negative duration counts as zero. */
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
