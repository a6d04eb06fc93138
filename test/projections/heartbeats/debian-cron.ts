/**
 * Runs Debian's cron, as it is unpacked among the tools, on a crontab of the test and under a clock that the test sets.
 *
 * Promise: cron has its own mount and network namespaces, with its own `/etc`, `/run` and `/var`, so it sees no crontab of the
 * machine and changes nothing outside one temporary folder. The clock stands still until cron has started all jobs of a minute,
 * so the result does not depend on the speed of the machine.
 */

import { spawn, spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { libfaketime, usrOf } from '../../support/libfaketime.ts';

/** Cron sets the groups of each job, which only the real root may do. */
export function canRunCron(): boolean {
  return spawnSync('unshare', ['--mount', '--net', 'true']).status === 0;
}

const ETC: Readonly<Record<string, string>> = {
  passwd: 'root:x:0:0:root:/:/bin/sh\n',
  group: 'root:x:0:\ncrontab:x:1:\n',
  'nsswitch.conf': 'passwd: files\ngroup: files\n',
  'pam.d/cron': ['auth', 'account', 'session']
    .map((type) => `${type} required pam_permit.so\n`)
    .join(''),
};

const START = `
mount --bind "$1/etc" /etc && mount -t tmpfs none /run && mount -t tmpfs none /var &&
mkdir -p /var/spool/cron/crontabs && ln -s /run /var/run && LD_PRELOAD="$2" exec "$3" -f`;

/**
 * Starts cron at the first of `instants`, and shows it each further instant. Returns, for each schedule, the instants at which
 * cron has started its job.
 */
export function runsOfCron(
  schedules: readonly string[],
  zone: string,
  instants: readonly number[],
): readonly (readonly number[])[] {
  const folder = fs.mkdtempSync(path.join(tmpdir(), 'tocsin-cron-'));
  const clock = path.join(folder, 'clock');
  const runs = path.join(folder, 'runs');
  const jobs = schedules.map(
    (schedule, i) => `${schedule} root read now < ${clock}; echo ${i} $now >> ${runs}\n`,
  );
  fs.mkdirSync(path.join(folder, 'etc/pam.d'), { recursive: true });
  for (const [name, text] of Object.entries({ ...ETC, crontab: jobs.join('') })) {
    fs.writeFileSync(path.join(folder, 'etc', name), text, { mode: 0o644 });
  }
  fs.writeFileSync(runs, '');
  const setClock = (at: number): void => fs.writeFileSync(clock, `${at / 1_000}\n`);
  setClock(instants[0] ?? 0);
  const cron = spawn('unshare', ['--mount', '--net', 'sh', '-c', START, 'sh', folder, ...tools()], {
    stdio: ['ignore', 'ignore', 'inherit'],
    env: {
      PATH: '/usr/bin:/bin',
      TZ: zone,
      FAKETIME_TIMESTAMP_FILE: clock,
      FAKETIME_FMT: '%s',
      FAKETIME_NO_CACHE: '1',
    },
  });
  try {
    waitUntilIdle(cron.pid ?? 0);
    for (const at of instants.slice(1)) {
      setClock(at);
      // The signal ends the sleep of cron. Cron also sleeps between the jobs that it makes up for, so wake it until it starts none.
      for (let size = -1; size !== fs.statSync(runs).size;) {
        size = fs.statSync(runs).size;
        cron.kill('SIGHUP');
        waitUntilIdle(cron.pid ?? 0);
      }
    }
    const lines = fs.readFileSync(runs, 'utf8').split('\n');
    return schedules.map((_, i) => {
      const own = lines.filter((line) => line.startsWith(`${i} `));
      return [...new Set(own.map((line) => 1_000 * Number(line.split(' ')[1])))];
    });
  } finally {
    cron.kill('SIGKILL');
    fs.rmSync(folder, { recursive: true });
  }
}

/** The paths of libfaketime and of cron, which are unpacked beside the programs `faketime` and `crontab`. */
function tools(): readonly [string, string] {
  return [libfaketime(), path.join(usrOf('crontab'), 'sbin/cron')];
}

/** Waits until cron sleeps and all its jobs have ended. */
function waitUntilIdle(pid: number): void {
  const read = (name: string): string => fs.readFileSync(`/proc/${pid}/${name}`, 'utf8');
  const isAsleep = (): boolean => read('stat').includes('(cron) S ');
  while (!(isAsleep() && read(`task/${pid}/children`) === '' && isAsleep())) {
    if (read('stat').includes(') Z ')) throw new Error('cron has ended');
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
  }
}
