/**
 * The guard process of `tocsin chaos`. It kills the members if the command exits without doing so, as after a `kill
 * -9`.
 *
 * The command writes the line `NAME PID` to its standard input when a member starts, and the line `NAME` when that
 * member has exited. The second line keeps the guard from killing an unrelated process that reuses the process id. The
 * end of the input means that the command has exited.
 */

import { createInterface } from 'node:readline';

const running = new Map<string, number>();

for await (const line of createInterface({ input: process.stdin })) {
  const [name = '', pid] = line.split(' ');
  if (pid === undefined) running.delete(name);
  else running.set(name, Number(pid));
}
for (const pid of running.values()) {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // The process has already ended.
  }
}
