/** The subcommands of `tocsin`, for the program and for docs/cli.md. */

import type { Command } from 'commander';
import { withDataFlags, withListAliases } from './shared/aliases.ts';
import type { Terminals } from './shared/command-io.ts';

/**
 * In the order of the help. Each is loaded when it is called, because loading all of them takes
 * half a second. `exit` ends the process when a node has stopped.
 */
export function commandList(
  io: Terminals & { readonly finish: (code: number) => void },
  exit: (code: number) => void,
): Readonly<Record<string, () => Promise<Command>>> {
  const loaders: Readonly<Record<string, () => Promise<Command>>> = {
    init: async () => (await import('./run/init.ts')).initCommand(io),
    demo: async () => (await import('./run/demo.ts')).demoCommand(io, io.finish),
    start: async () => (await import('./run/start.ts')).startCommand(exit),
    status: async () => (await import('./client/status.ts')).statusCommand(io),
    members: async () => (await import('./client/members.ts')).membersCommand(io),
    alert: async () => (await import('./client/alert.ts')).alertCommand(io),
    silence: async () => (await import('./client/silence.ts')).silenceCommand(io),
    oncall: async () => (await import('./client/oncall.ts')).oncallCommand(io),
    definition: async () => (await import('./client/definition.ts')).definitionCommand(io),
    check: async () => (await import('./check/check.ts')).checkCommand(io),
    test: async () => (await import('./check/test.ts')).testCommand(io),
    template: async () => (await import('./check/template.ts')).templateCommand(io),
    config: async () => (await import('./history/config.ts')).configCommand(io),
    explain: async () => (await import('./history/explain.ts')).explainCommand(io),
    message: async () => (await import('./history/message.ts')).messageCommand(io),
    noise: async () => (await import('./history/noise.ts')).noiseCommand(io),
    replay: async () => (await import('./history/replay.ts')).replayCommand(io),
    tune: async () => (await import('./what-if/tune.ts')).tuneCommand(io),
    bisect: async () => (await import('./what-if/bisect.ts')).bisectCommand(io),
    report: async () => (await import('./history/report.ts')).reportCommand(io),
    export: async () => (await import('./history/export.ts')).exportCommand(io),
    verify: async () => (await import('./history/verify.ts')).verifyCommand(io),
    snapshot: async () => (await import('./snapshot/snapshot.ts')).snapshotCommand(io),
    backup: async () => (await import('./client/backup.ts')).backupCommand(io),
    restore: async () => (await import('./client/restore.ts')).restoreCommand(io),
    import: async () => (await import('./client/import.ts')).importCommand(io),
    chaos: async () => (await import('./chaos/chaos.ts')).chaosCommand(io),
    alertmanager: async () => (await import('./run/alertmanager.ts')).alertmanagerCommand(exit),
  };
  return Object.fromEntries(
    Object.entries(loaders).map(([name, load]) => [
      name,
      async () => withDataFlags(withListAliases(await load())),
    ]),
  );
}
