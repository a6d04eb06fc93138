/** Runs Debian's Nagios or Icinga with the manual's commands. Both watch the service `disk` of `db-1`, by passive checks. */

import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { appendFile, readFile, writeFile } from 'node:fs/promises';
import { userInfo } from 'node:os';
import { until } from '../../../../../system/blackbox/program.ts';
import { blocksOf, sectionOf } from '../manual-blocks.ts';
import { installScript, SCRIPT, SCRIPTS, settingsOf, type Recipe } from '../recipe.ts';
import { digestOf, fromSender } from '../recorded-senders.ts';
import { startServer, type Server } from './server.ts';

/** Writes an external command, such as `PROCESS_HOST_CHECK_RESULT;db-1;0;up`, as if it were `ageSeconds` old. */
type Tell = (command: string, ageSeconds?: number) => Promise<void>;

/** A recording names a command by this many characters, because one command has 170 KB. */
const ACTION_LENGTH_MAX = 100;

const user = (): string => userInfo().username;
const group = (): string => execFileSync('id', ['-gn'], { encoding: 'utf8' }).trim();

/** The notification options of the recipe for Nagios: for a service, and for a host. */
const NAGIOS_OPTIONS = sectionOf(SCRIPTS, 'Nagios').match(/(?<=`)\w(?:,\w)+(?=`)/g) ?? [];

export type MonitorName = 'Nagios' | 'Icinga';

export interface Monitor {
  /** Writes an external command. `{now}` in it stands for the time, and `{later}` for an hour later. */
  readonly tell: Tell;
  /** Writes a command again and again, as a check would, until `holds` is true. */
  readonly repeat: (command: string, holds: () => Promise<boolean>) => Promise<void>;
  /** Waits for an effect that the tool's requests have on the node. */
  readonly causes: (effect: string, wait: () => Promise<void>) => Promise<void>;
  /** Waits until the log of Nagios has this text. */
  readonly logged: (text: string) => Promise<void>;
}

/** Starts the tool in `test:senders`. In the other suites, its methods replay the tool's recorded requests. */
export async function startMonitor(name: MonitorName, recipe: Recipe): Promise<Monitor> {
  const { folder, node } = recipe;
  const options = name === 'Nagios' ? NAGIOS_OPTIONS : [];
  const settings = digestOf(SCRIPT, ...blocksOf(SCRIPTS, 'text', name), ...options);
  let tell: Tell;
  await fromSender(node, `start with the settings ${settings}`, async (url) => {
    await installScript(recipe, url);
    tell = await (name === 'Nagios' ? startNagios(recipe) : startIcinga(recipe));
  });
  return {
    tell: (command, ageSeconds) =>
      fromSender(node, command.slice(0, ACTION_LENGTH_MAX), () => tell(command, ageSeconds)),
    async repeat(command, holds) {
      const tellOnce = () => tell(command).then(holds);
      await fromSender(node, `repeat ${command}`, () => until(tellOnce));
      await until(holds);
    },
    async causes(effect, wait) {
      await fromSender(node, `wait for ${effect}`, wait);
      await wait();
    },
    logged: (text) =>
      fromSender(node, `log ${text}`, () =>
        until(async () => (await readFile(`${folder}/log_file`, 'utf8')).includes(text)),
      ),
  };
}

async function startNagios(recipe: Recipe): Promise<Tell> {
  const { folder } = recipe;
  const [service, host] = NAGIOS_OPTIONS;
  const define = (kind: string, ...lines: readonly string[]): string =>
    `define ${kind} {\n${lines.join('\n')}\n}\n`;
  // Nagios repeats a notification with each result that comes over a second later.
  const passive = [
    'host_name db-1',
    'check_command nothing',
    'active_checks_enabled 0',
    'max_check_attempts 1',
    'contacts tocsin',
    'notification_interval 1',
  ];
  const objects = [
    settingsOf(recipe, 'Nagios', 'text'),
    define('command', 'command_name nothing', 'command_line /bin/true'),
    define('host', ...passive, `notification_options ${host}`),
    define('service', ...passive, 'service_description disk', `notification_options ${service}`),
    define(
      'contact',
      'contact_name tocsin',
      'service_notification_commands tocsin-service',
      `service_notification_options ${service}`,
      'host_notification_commands tocsin-host',
      `host_notification_options ${host}`,
    ),
  ];
  const files = [
    'log_file',
    'command_file',
    'lock_file',
    'temp_file',
    'status_file',
    'object_cache_file',
    'query_socket',
  ];
  const settings = [
    ...files.map((name) => `${name}=${folder}/${name}`),
    `cfg_file=${folder}/objects.cfg`,
    `temp_path=${folder}`,
    `check_result_path=${folder}`,
    `nagios_user=${user()}`,
    `nagios_group=${group()}`,
    'use_syslog=0',
    'check_for_updates=0',
    'check_external_commands=1',
    'interval_length=1',
    'retain_state_information=0',
    'illegal_macro_output_chars=`~$&|\'"<>',
  ];
  await writeFile(`${folder}/objects.cfg`, objects.join('\n'));
  await writeFile(`${folder}/nagios.cfg`, `${settings.join('\n')}\n`);
  return commandsTo(startServer('nagios4', [`${folder}/nagios.cfg`]), folder);
}

async function startIcinga(recipe: Recipe): Promise<Tell> {
  const { folder } = recipe;
  const passive = 'check_command = "dummy"; enable_active_checks = false; max_check_attempts = 1';
  const notification = (name: string, to: string): string =>
    `apply Notification "tocsin" to ${to} { command = "tocsin-${name}"; users = [ "tocsin" ]; types = [ Problem, Recovery ]; assign where true }`;
  const objects = [
    settingsOf(recipe, 'Icinga', 'text'),
    'object NotificationComponent "notification" {}',
    `object ExternalCommandListener "command" { command_path = "${folder}/command_file" }`,
    'object CheckCommand "dummy" { command = [ "/bin/true" ] }',
    'object User "tocsin" {}',
    `object Host "db-1" { ${passive} }`,
    `object Service "disk" { host_name = "db-1"; ${passive} }`,
    notification('service', 'Service'),
    notification('host', 'Host'),
  ];
  await writeFile(`${folder}/icinga2.conf`, objects.join('\n'));
  const folders = ['Config', 'Data', 'Log', 'Cache', 'Spool', 'InitRun', 'Zones'];
  const constants = [
    ...folders.map((name) => `${name}Dir=${folder}`),
    `RunAsUser=${user()}`,
    `RunAsGroup=${group()}`,
  ].map((constant) => `-DConfiguration.${constant}`);
  const args = ['daemon', '--no-stack-rlimit', ...constants, '-c', `${folder}/icinga2.conf`];
  return commandsTo(startServer('icinga2', args), folder);
}

async function commandsTo(server: Server, folder: string): Promise<Tell> {
  const pipe = `${folder}/command_file`;
  await until(() => server.output() !== '' && existsSync(pipe));
  return (command, ageSeconds = 0) => {
    const now = Math.floor(Date.now() / 1_000);
    const timed = command.replace('{now}', `${now - 1}`).replace('{later}', `${now + 3_600}`);
    return appendFile(pipe, `[${now - ageSeconds}] ${timed}\n`);
  };
}
