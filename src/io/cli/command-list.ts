/**
 * The subcommands of `tocsin`, for the program and for docs/cli.md.
 *
 * Loading all commands takes half a second. This list therefore has everything that `tocsin --help` prints, and the
 * code of a command is imported only when that command is called.
 */

import type { Command } from 'commander';
import { withDataFlags, withListAliases } from './shared/aliases.ts';
import type { Terminals } from './shared/command-io.ts';

type Io = Terminals & { readonly finish: (code: number) => void };
/** Ends the process when a node has stopped. */
type Exit = (code: number) => void;

interface ListedCommand {
  readonly description: string;
  /** What `tocsin --help` prints after the name. test/cli/help.test.ts checks it against the loaded command. */
  readonly usage: string;
  readonly load: (io: Io, exit: Exit) => Promise<Command>;
}

/** The commands by name, in the order of the help. */
export const COMMANDS: Readonly<Record<string, ListedCommand>> = {
  init: {
    description: 'write a starter configuration file',
    usage: '[file]',
    load: async (io) => (await import('./run/init.ts')).initCommand(io),
  },
  demo: {
    description: 'run a node that monitors this machine and prints its notifications',
    usage: '[flags...]',
    load: async (io) => (await import('./run/demo.ts')).demoCommand(io, io.finish),
  },
  start: {
    description: 'run a node',
    usage: '[options]',
    load: async (_, exit) => (await import('./run/start.ts')).startCommand(exit),
  },
  status: {
    description: 'show the status of a running node and its cluster',
    usage: '[options]',
    load: async (io) => (await import('./client/status.ts')).statusCommand(io),
  },
  members: {
    description: 'show and change the members of the cluster',
    usage: '',
    load: async (io) => (await import('./client/members.ts')).membersCommand(io),
  },
  alert: {
    description: 'show, push and acknowledge alerts',
    usage: '',
    load: async (io) => (await import('./client/alert.ts')).alertCommand(io),
  },
  silence: {
    description: 'list, add, update and expire silences',
    usage: '',
    load: async (io) => (await import('./client/silence.ts')).silenceCommand(io),
  },
  oncall: {
    description: 'show who is on call, override schedules, and create calendar links',
    usage: '',
    load: async (io) => (await import('./client/oncall.ts')).oncallCommand(io),
  },
  definition: {
    description: 'show and change checks, heartbeats, monitors, receivers and time intervals',
    usage: '',
    load: async (io) => (await import('./client/definition.ts')).definitionCommand(io),
  },
  check: {
    description: 'validate a configuration, and check its routes, shards and receivers',
    usage: '',
    load: async (io) => (await import('./check/check.ts')).checkCommand(io),
  },
  test: {
    description: 'run test files that check which notifications a configuration sends',
    usage: '[options] <files...>',
    load: async (io) => (await import('./check/test.ts')).testCommand(io),
  },
  template: {
    description: 'render notification templates, to test them',
    usage: '',
    load: async (io) => (await import('./check/template.ts')).templateCommand(io),
  },
  config: {
    description: 'show past configurations and what changed between them',
    usage: '',
    load: async (io) => (await import('./history/config.ts')).configCommand(io),
  },
  explain: {
    description: 'explain who was notified of an alert, when, and why others were not',
    usage: '[options] <data-dir> <alert>',
    load: async (io) => (await import('./history/explain.ts')).explainCommand(io),
  },
  message: {
    description: 'show the text of a past notification',
    usage: '[options] <data-dir> <notification>',
    load: async (io) => (await import('./history/message.ts')).messageCommand(io),
  },
  noise: {
    description: 'find noisy alerts: count firings, flaps and notifications',
    usage: '[options] <data-dir>',
    load: async (io) => (await import('./history/noise.ts')).noiseCommand(io),
  },
  replay: {
    description: 'show a timeline of past alerts and notifications, or simulate a change',
    usage: '[options] <data-dir>',
    load: async (io) => (await import('./history/replay.ts')).replayCommand(io),
  },
  tune: {
    description: 'show how a check would have behaved with other thresholds or durations',
    usage: '[options] <data-dir>',
    load: async (io) => (await import('./what-if/tune.ts')).tuneCommand(io),
  },
  bisect: {
    description: 'find the change between two configurations that adds or loses a notification',
    usage: '[options] <data-dir> <a-file> <b-file>',
    load: async (io) => (await import('./what-if/bisect.ts')).bisectCommand(io),
  },
  report: {
    description: 'write an incident report about a time range',
    usage: '[options] <data-dir>',
    load: async (io) => (await import('./history/report.ts')).reportCommand(io),
  },
  export: {
    description: 'copy a time range of the history into a small data directory',
    usage: '[options] <data-dir>',
    load: async (io) => (await import('./history/export.ts')).exportCommand(io),
  },
  verify: {
    description: 'verify that the data directories of several members contain the same history',
    usage: '[options] <data-dir...>',
    load: async (io) => (await import('./history/verify.ts')).verifyCommand(io),
  },
  snapshot: {
    description: 'inspect the snapshots of a data directory',
    usage: '',
    load: async (io) => (await import('./snapshot/snapshot.ts')).snapshotCommand(io),
  },
  backup: {
    description: 'save the state of a running node to a backup file',
    usage: '[options] <file>',
    load: async (io) => (await import('./client/backup.ts')).backupCommand(io),
  },
  restore: {
    description: 'create a new cluster from a backup',
    usage: '[options] <file> <data-dir>',
    load: async (io) => (await import('./client/restore.ts')).restoreCommand(io),
  },
  import: {
    description: 'import silences and sent notifications from Alertmanager',
    usage: '',
    load: async (io) => (await import('./client/import.ts')).importCommand(io),
  },
  chaos: {
    description: 'test a local cluster under load with injected faults',
    usage: '[options]',
    load: async (io) => (await import('./chaos/chaos.ts')).chaosCommand(io),
  },
  alertmanager: {
    description: "run a node with Alertmanager's command-line flags",
    usage: '[options] [@file...]',
    load: async (_, exit) => (await import('./run/alertmanager.ts')).alertmanagerCommand(exit),
  },
};

/** Returns a function for each command name that loads the complete command. */
export function commandList(io: Io, exit: Exit): Readonly<Record<string, () => Promise<Command>>> {
  return Object.fromEntries(
    Object.entries(COMMANDS).map(([name, { description, load }]) => [
      name,
      async () => withDataFlags(withListAliases((await load(io, exit)).description(description))),
    ]),
  );
}
