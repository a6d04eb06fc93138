/**
 * Answers the commands that people try first, such as `tocsin version`, and the words of amtool, etcdctl and promtool.
 *
 * A guess is run if it only reads, or if it differs from the command only in spelling. Any other guess gets a
 * suggestion, so that a guess never changes something by surprise.
 */

import { existsSync } from 'node:fs';
import type { Command } from 'commander';

/** The guesses that are run, by the command that takes their place. A guess has one or two words. */
const RUN: Readonly<Record<string, readonly string[]>> = {
  '--version': ['version'],
  status: ['cluster status', 'cluster show', 'endpoint status', 'endpoint health', 'health'],
  members: ['member', 'cluster members', 'nodes'],
  alert: ['alerts'],
  silence: ['silences'],
  snapshot: ['snapshots'],
  'snapshot show': ['snapshot status'],
  definition: ['definitions'],
  account: ['accounts'],
  token: ['tokens'],
  session: ['sessions'],
  incidents: ['incident'],
  oncall: ['on-call'],
  'oncall who': ['oncall ls', 'oncall list'],
  check: ['checks'],
  'check config': ['check-config', 'config check', 'config validate', 'validate'],
};

/** The guesses that get a suggestion, by the suggested command. */
const SUGGESTED: Readonly<Record<string, readonly string[]>> = {
  start: ['run', 'serve', 'server'],
  'start --join': ['join', 'members add'],
  status: ['cluster', 'endpoint', 'alarm', 'info', 'leader'],
  'alert ack': ['acknowledge', 'alert acknowledge'],
  'alert close': ['resolve', 'alert resolve'],
  'silence add': ['mute', 'snooze', 'silence create', 'alert silence', 'alert mute'],
  'silence expire': ['unmute', 'silence rm', 'silence delete', 'silence remove'],
  'oncall who': ['schedule', 'schedules'],
  invite: [
    'account add',
    'account create',
    'account invite',
    'account reset',
    'user add',
    'add-user',
  ],
  account: ['user', 'users', 'login'],
  'account password': ['passwd', 'account passwd', 'user passwd'],
  'account end': ['account rm', 'account delete', 'account remove', 'user delete'],
  'token add': ['token create', 'token new'],
  'token revoke': ['token delete', 'token remove'],
  'members remove': ['members rm', 'members delete'],
  'members transfer': ['move-leader'],
  'definition rm': ['definition delete', 'definition remove'],
  'check config': ['lint', 'check rules'],
  'check routes': ['config routes'],
  reload: ['config reload'],
  replay: ['history', 'timeline'],
  backup: ['save', 'snapshot save', 'snapshot create'],
  restore: ['snapshot restore'],
};

/** The subcommands of each command. They are repeated here, because loading all commands takes half a second. */
const SUBCOMMANDS: Readonly<Record<string, string>> = {
  alert: 'ls list query add ack unack escalate note reassign close',
  silence: 'ls list query add update expire',
  series: 'forget',
  oncall: 'who shifts override away absences back leave cancel link links revoke',
  me: 'set',
  check: 'routes owner shards receiver',
  definition: 'ls list apply rm rename preview',
  template: 'render',
  config: 'show diff',
  members: 'list remove forget-sender transfer finalize',
  account: 'role end password redeem',
  token: 'add revoke',
  session: 'end',
  snapshot: 'show diff tables',
  import: 'opsgenie pagerduty',
};

/** Returns the first two words or the first word of `args`, with the command that the table has for these words. */
function lookUp(
  table: typeof RUN,
  args: readonly string[],
): { readonly guess: string; readonly meant: string } | undefined {
  return [args.slice(0, 2).join(' '), args[0] ?? ''].flatMap((guess) =>
    Object.keys(table).flatMap((meant) => (table[meant]?.includes(guess) ? { guess, meant } : [])),
  )[0];
}

/** Replaces a guess that can be run with its command. Returns any other command line as it is. */
export function withGuessReplaced(args: readonly string[]): readonly string[] {
  // The parser's own `help` reads only one word, and would ignore `note` in `help alert note`.
  if (args[0] === 'help' && args.length === 3 && Object.hasOwn(SUBCOMMANDS, args[1] ?? ''))
    return [...args.slice(1), '--help'];
  const found = lookUp(RUN, args);
  if (found === undefined) return args;
  return [...found.meant.split(' '), ...args.slice(found.guess.split(' ').length)];
}

/** Returns the error for a guess that gets a suggestion, or null. Pass `isCommand` if the first word is a command. */
export function suggestionFor(args: readonly string[], isCommand: boolean): string | null {
  const [first = ''] = args;
  const found = lookUp(SUGGESTED, args);
  const parents = Object.keys(SUBCOMMANDS).filter(
    (name) => !isCommand && SUBCOMMANDS[name]?.split(' ').includes(first),
  );
  const meant = found === undefined ? parents.map((name) => `${name} ${first}`) : [found.meant];
  if (meant.length === 0) return null;
  const commands = meant.map((each) => `tocsin ${each}`).join(' or ');
  return `error: unknown command '${found?.guess.split(' ').at(-1) ?? first}'\n(Did you mean ${commands}?)`;
}

/**
 * Inserts the subcommand that was left out. A noun lists, as in `members` or `alert -o json`, and `check FILE`
 * validates the file. `command` is the command that the first argument names.
 */
export function withSubcommand(command: Command, args: readonly string[]): readonly string[] {
  const [name = '', ...rest] = args;
  const names = command.commands.flatMap((each) => [each.name(), ...each.aliases()]);
  // In `silence --url URL add Down`, the subcommand is only misplaced. To list would hide that nothing was added.
  if (rest.some((arg) => [...names, 'help', '--help', '-h'].includes(arg))) return args;
  const [first = '-'] = rest;
  const isPath = (arg: string): boolean => /[./]/.test(arg) || existsSync(arg);
  const isFlag = first.startsWith('-');
  if (name === 'check' && !isFlag && isPath(first)) return [name, 'config', ...rest];
  const list = ['ls', 'who'].find((each) => names.includes(each));
  // Any other word may be a mistyped subcommand, for which Commander has a suggestion.
  const isArgument = /[=~]/.test(first) || isPath(first);
  return list !== undefined && (isFlag || isArgument) ? [name, list, ...rest] : args;
}
