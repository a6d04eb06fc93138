/** The subcommands of `tocsin`, for the program and for docs/cli.md. */

import type { Command } from 'commander';
import type { Terminals } from './command-io.ts';

/**
 * In the order of the help. Each is loaded when it is called, because loading all of them takes
 * half a second. `exit` ends the process when a node has stopped.
 */
export function commandList(
  io: Terminals & { readonly finish: (code: number) => void },
  exit: (code: number) => void,
): Readonly<Record<string, () => Promise<Command>>> {
  return {
    init: async () => (await import('./init.ts')).initCommand(io),
    demo: async () => (await import('./demo.ts')).demoCommand(io, io.finish),
    start: async () => (await import('./start.ts')).startCommand(exit),
    status: async () => (await import('./status.ts')).statusCommand(io),
    members: async () => (await import('./members.ts')).membersCommand(io),
    alert: async () => (await import('./alert.ts')).alertCommand(io),
    silence: async () => (await import('./silence.ts')).silenceCommand(io),
    check: async () => (await import('./check.ts')).checkCommand(io),
    test: async () => (await import('./test.ts')).testCommand(io),
    template: async () => (await import('./template.ts')).templateCommand(io),
    config: async () => (await import('./config.ts')).configCommand(io),
    explain: async () => (await import('./explain.ts')).explainCommand(io),
    message: async () => (await import('./message.ts')).messageCommand(io),
    noise: async () => (await import('./noise.ts')).noiseCommand(io),
    replay: async () => (await import('./replay.ts')).replayCommand(io),
    tune: async () => (await import('./tune.ts')).tuneCommand(io),
    bisect: async () => (await import('./bisect.ts')).bisectCommand(io),
    report: async () => (await import('./report.ts')).reportCommand(io),
    export: async () => (await import('./export.ts')).exportCommand(io),
    verify: async () => (await import('./verify.ts')).verifyCommand(io),
    snapshot: async () => (await import('./snapshot.ts')).snapshotCommand(io),
    backup: async () => (await import('./backup.ts')).backupCommand(io),
    restore: async () => (await import('./restore.ts')).restoreCommand(io),
    import: async () => (await import('./import.ts')).importCommand(io),
    chaos: async () => (await import('./chaos.ts')).chaosCommand(io),
    alertmanager: async () => (await import('./alertmanager.ts')).alertmanagerCommand(exit),
  };
}
