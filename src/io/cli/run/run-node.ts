/**
 * Runs the daemon in this process and handles its signals. SIGHUP reloads the configuration, and SIGUSR2 accepts the
 * wall clock. The first SIGTERM or SIGINT stops the node gracefully; a second stops it at once.
 */

import { EXIT, type ExitCode } from '#base/exit.ts';
import type { DaemonOptions } from '#daemon/app/options.ts';
import { cgroupMemoryLimit } from '#daemon/app/process/memory-limit.ts';
import { tuneHeapFor } from '#daemon/app/process/memory-shares.ts';
import { BACKUP_PROCESS, CONFIG_THREAD, HISTORY_THREAD, PACKING_THREAD } from '../programs.ts';
import { replaceSignalHandlers } from './signals.ts';

export async function runNode(options: Omit<DaemonOptions, 'programs'>): Promise<ExitCode> {
  // Install the handlers before importing the daemon. The import takes a while, and a signal during it must not be
  // lost.
  const stop = new AbortController();
  const reload = new EventTarget();
  process.on('SIGHUP', () => reload.dispatchEvent(new Event('reload')));
  process.on('SIGUSR2', () => reload.dispatchEvent(new Event('clock')));
  replaceSignalHandlers(['SIGTERM', 'SIGINT'], () => {
    if (stop.signal.aborted) process.exit(EXIT.ok);
    stop.abort();
  });
  const memoryLimitBytes = options.memoryLimitBytes ?? cgroupMemoryLimit();
  // Once a flag of V8 has changed, V8 rejects the compiled code that Node.js has for its own modules. So load them first.
  await Promise.all([
    import('node:http'),
    import('node:http2'),
    import('node:https'),
    import('node:zlib'),
  ]);
  tuneHeapFor(memoryLimitBytes);
  const { runDaemon } = await import('#daemon/app/daemon.ts');
  const programs = {
    config: CONFIG_THREAD,
    history: HISTORY_THREAD,
    packing: PACKING_THREAD,
    backup: BACKUP_PROCESS,
  };
  const followsCgroup = (options.memoryLimitBytes ?? null) === null;
  return runDaemon(
    { ...options, followsCgroup, memoryLimitBytes, programs },
    { stop: stop.signal, reload },
  );
}

/** Prints why the flags do not let a node start, and returns the exit code. */
export function refuseStart(message: string): ExitCode {
  process.stderr.write(`error: ${message}\n`);
  return EXIT.usage;
}
