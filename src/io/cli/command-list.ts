/**
 * The subcommands of `tocsin`, for the program and for docs/reference/cli.md.
 *
 * Loading all commands takes half a second. This list therefore has everything that `tocsin --help` prints, and the
 * code of a command is imported only when that command is called.
 */

import type { Command } from 'commander';
import { NODE_FLAGS } from './history/node-flags.ts';
import { withDataFlags, withListAliases } from './shared/aliases.ts';
import type { Terminals } from './shared/command-io.ts';
import { withHelpLayout } from './shared/help-layout.ts';

type Io = Terminals & { readonly finish: (code: number) => void };
/** Ends the process when a node has stopped. */
type Exit = (code: number) => void;

/** The headings under which `tocsin --help` lists the commands. Each heading names a task of the user. */
export const GROUPS = {
  first: 'Get started:',
  alerts: 'Handle alerts:',
  configure: 'Change and test the configuration:',
  history: 'Find out what happened:',
  operate: 'Operate a cluster:',
  migrate: 'Move from another alerter:',
} as const;

export interface ListedCommand {
  readonly group: keyof typeof GROUPS;
  readonly description: string;
  readonly load: (io: Io, exit: Exit) => Promise<Command>;
}

/** The commands by name, in the order of the help. */
export const COMMANDS: Readonly<Record<string, ListedCommand>> = {
  init: {
    group: 'first',
    description: 'write a starter configuration file',
    load: async (io) => (await import('./run/init.ts')).initCommand(io),
  },
  demo: {
    group: 'first',
    description: 'run a node that monitors this machine and prints its notifications',
    load: async (io) => (await import('./run/demo.ts')).demoCommand(io, io.finish),
  },
  start: {
    group: 'first',
    description: 'run a node',
    load: async (_, exit) => (await import('./run/start.ts')).startCommand(exit),
  },
  completion: {
    group: 'first',
    description: 'print the script that completes commands and flags in bash, zsh or fish',
    load: async (io, exit) =>
      (await import('./completion.ts')).completionCommand(io, commandList(io, exit)),
  },
  status: {
    group: 'alerts',
    description: 'show what needs attention, and the members of the cluster',
    load: async (io) => (await import('./client/status.ts')).statusCommand(io),
  },
  alert: {
    group: 'alerts',
    description: 'show, push, acknowledge and escalate alerts',
    load: async (io) => (await import('./client/alert.ts')).alertCommand(io),
  },
  silence: {
    group: 'alerts',
    description: 'list, add, update and expire silences',
    load: async (io) => (await import('./client/silence.ts')).silenceCommand(io),
  },
  series: {
    group: 'alerts',
    description: 'forget the series of a host that has left, and end their alerts',
    load: async (io) => (await import('./client/series.ts')).seriesCommand(io),
  },
  page: {
    group: 'alerts',
    description: 'page a person, a schedule or a policy by hand',
    load: async (io) => (await import('./client/page.ts')).pageCommand(io),
  },
  oncall: {
    group: 'alerts',
    description: 'show who is on call, override schedules, and cover or replace a person',
    load: async (io) => (await import('./client/oncall.ts')).oncallCommand(io),
  },
  me: {
    group: 'alerts',
    description: 'show, test and change your own channels, such as your phone number',
    load: async (io) => (await import('./client/me.ts')).meCommand(io),
  },
  check: {
    group: 'configure',
    description: 'show the checks; validate a configuration, its routes, shards and receivers',
    load: async (io) => (await import('./check/check.ts')).checkCommand(io),
  },
  plan: {
    group: 'configure',
    description: 'show what a changed file would do, and who would be paged, before you apply it',
    load: async (io) => (await import('./what-if/plan.ts')).planCommand(io),
  },
  reload: {
    group: 'configure',
    description: 'make a running node read its configuration again, and show any problems',
    load: async (io) => (await import('./client/reload.ts')).reloadCommand(io),
  },
  definition: {
    group: 'configure',
    description: 'show and change checks, receivers, people, schedules and other definitions',
    load: async (io) => (await import('./client/definition.ts')).definitionCommand(io),
  },
  test: {
    group: 'configure',
    description: 'run test files that check which notifications a configuration sends',
    load: async (io) => (await import('./check/test.ts')).testCommand(io),
  },
  template: {
    group: 'configure',
    description: 'render notification templates, to test them',
    load: async (io) => (await import('./check/template.ts')).templateCommand(io),
  },
  incidents: {
    group: 'history',
    description: 'search past incidents by words, labels, person and time',
    load: async (io) => (await import('./history/incidents.ts')).incidentsCommand(io),
  },
  explain: {
    group: 'history',
    description: 'explain who was notified of an alert, when, and why others were not',
    load: async (io) => (await import('./history/explain.ts')).explainCommand(io),
  },
  replay: {
    group: 'history',
    description: 'show a timeline of past alerts and notifications',
    load: async (io) => (await import('./history/replay.ts')).replayCommand(io),
  },
  'what-if': {
    group: 'history',
    description: 'try a change on past data, and show who would have been notified differently',
    load: async (io) => (await import('./what-if/what-if-command.ts')).whatIfCommand(io),
  },
  report: {
    group: 'history',
    description: 'start the postmortem of an incident, or write the full report of a range',
    load: async (io) => (await import('./history/report.ts')).reportCommand(io),
  },
  review: {
    group: 'history',
    description: 'sum up a month on call: incidents, interruptions and hours of each person',
    load: async (io) => (await import('./history/review.ts')).reviewCommand(io),
  },
  log: {
    group: 'history',
    description: 'print the commands of the log, or the readings of a series',
    load: async (io) => (await import('./history/log.ts')).logCommand(io),
  },
  message: {
    group: 'history',
    description: 'show the text of a past notification',
    load: async (io) => (await import('./history/message.ts')).messageCommand(io),
  },
  noise: {
    group: 'history',
    description: 'find noisy alerts: count firings, flaps and notifications',
    load: async (io) => (await import('./history/noise.ts')).noiseCommand(io),
  },
  config: {
    group: 'history',
    description: 'show past configurations and what changed between them',
    load: async (io) => (await import('./history/config.ts')).configCommand(io),
  },
  export: {
    group: 'history',
    description: 'copy a time range of the history into a small data directory',
    load: async (io) => (await import('./history/export.ts')).exportCommand(io),
  },
  tune: {
    group: 'history',
    description: 'show how a check would have behaved with other thresholds or durations',
    load: async (io) => (await import('./what-if/tune.ts')).tuneCommand(io),
  },
  bisect: {
    group: 'history',
    description: 'find the change between two configurations that adds or loses a notification',
    load: async (io) => (await import('./what-if/bisect.ts')).bisectCommand(io),
  },
  members: {
    group: 'operate',
    description: 'show and change the members of the cluster',
    load: async (io) => (await import('./client/members.ts')).membersCommand(io),
  },
  invite: {
    group: 'operate',
    description: 'print a link with which a person chooses a password',
    load: async (io) => (await import('./client/people/invite.ts')).inviteCommand(io),
  },
  account: {
    group: 'operate',
    description: 'show and end accounts, and change roles and passwords',
    load: async (io) => (await import('./client/people/account.ts')).accountCommand(io),
  },
  token: {
    group: 'operate',
    description: 'make, list and revoke tokens for Prometheus and scripts',
    load: async (io) => (await import('./client/people/token.ts')).tokenCommand(io),
  },
  session: {
    group: 'operate',
    description: 'show who is signed in, and end the sessions of a user',
    load: async (io) => (await import('./client/people/session.ts')).sessionCommand(io),
  },
  backup: {
    group: 'operate',
    description: 'save the state of a running node to a backup file',
    load: async (io) => (await import('./client/backup.ts')).backupCommand(io),
  },
  restore: {
    group: 'operate',
    description: 'create a new cluster from a backup',
    load: async (io) => (await import('./client/restore.ts')).restoreCommand(io),
  },
  verify: {
    group: 'operate',
    description: 'verify that running members, or their data directories, have the same history',
    load: async (io) => (await import('./history/verify.ts')).verifyCommand(io),
  },
  snapshot: {
    group: 'operate',
    description: 'show the alerts, silences and series at a past moment, and what changed since',
    load: async (io) => (await import('./snapshot/snapshot.ts')).snapshotCommand(io),
  },
  chaos: {
    group: 'operate',
    description: 'test a local cluster under load with injected faults',
    load: async (io) => (await import('./chaos/chaos.ts')).chaosCommand(io),
  },
  alertmanager: {
    group: 'migrate',
    description: "run a node with Alertmanager's command-line flags",
    load: async (_, exit) => (await import('./run/alertmanager.ts')).alertmanagerCommand(exit),
  },
  import: {
    group: 'migrate',
    description: 'import from Alertmanager, Opsgenie, PagerDuty or Grafana OnCall',
    load: async (io) => (await import('./client/import.ts')).importCommand(io),
  },
};

/** The help describes this many commands of the group `history`. It names the remaining commands in one line. */
const DESCRIBED_HISTORY_COMMANDS = 6;

/** Formats one section of `tocsin --help`. `items` has the formatted line of each command in the section. */
export function helpSection(heading: string, items: readonly string[]): string[] {
  if (heading !== GROUPS.history) return items.length === 0 ? [] : [heading, ...items, ''];
  // Scripts that list the commands read the first word of each line, and split it at these bars.
  const names = items.slice(DESCRIBED_HISTORY_COMMANDS).map((item) => item.trim().split(' ')[0]);
  const rest = `  ${names.join('|')}  more tools; see tocsin help COMMAND`;
  return [heading, ...items.slice(0, DESCRIBED_HISTORY_COMMANDS), rest, ''];
}

/** Returns a function for each command name that loads the complete command. */
export function commandList(io: Io, exit: Exit): Readonly<Record<string, () => Promise<Command>>> {
  return Object.fromEntries(
    Object.entries(COMMANDS).map(([name, { description, group, load }]) => [
      name,
      async () => {
        const command = (await load(io, exit)).description(description);
        if (Object.hasOwn(NODE_FLAGS, name)) {
          (await import('./history/optional-directory.ts')).withOptionalDirectory(command, io);
        }
        if (group === 'history')
          (await import('./history/optional-directory.ts')).withAlertHint(command, io);
        return withHelpLayout(withDataFlags(withListAliases(command)));
      },
    ]),
  );
}
