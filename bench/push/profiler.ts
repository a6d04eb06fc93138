/**
 * Profiles the main thread of a measured node, into which it is loaded with `node --import`. `SIGUSR2` starts a
 * profile. The next `SIGUSR2` writes it into the folder `TOCSIN_BENCH_PROFILES`, in a file named after the process.
 */

import { renameSync, writeFileSync } from 'node:fs';
import { Session } from 'node:inspector';
import path from 'node:path';
import { isMainThread } from 'node:worker_threads';

const SAMPLE_EVERY_US = 500;

const folder = process.env['TOCSIN_BENCH_PROFILES'];
if (folder !== undefined && isMainThread) waitForSignals(path.join(folder, `${process.pid}.json`));

function waitForSignals(file: string): void {
  let session: Session | null = null;
  process.on('SIGUSR2', () => {
    if (session === null) {
      session = new Session();
      session.connect();
      session.post('Profiler.enable');
      session.post('Profiler.setSamplingInterval', { interval: SAMPLE_EVERY_US });
      session.post('Profiler.start');
      return;
    }
    const ended = session;
    session = null;
    ended.post('Profiler.stop', (_, { profile }) => {
      // Whoever waits for the file finds the whole of it.
      writeFileSync(`${file}.part`, JSON.stringify(profile));
      renameSync(`${file}.part`, file);
      ended.disconnect();
    });
  });
}
