/** Which errors end the daemon with the exit code of a failed disk. */

import { expect, it } from 'vitest';
import { EXIT } from '../../../../src/io/base/exit.ts';
import {
  diskStartupError,
  exitOf,
  storageError,
} from '../../../../src/io/daemon/app/process/failure.ts';
import { StartupError } from '../../../../src/io/daemon/app/process/startup-error.ts';

it.each([
  '/srv/x-aEIOb/web.yml:2:14: tls_server_config.cert_file: cannot be read',
  'tocsin.yml:9:3: checks[0].name: "No space left on device" is too long',
])('the text of a user does not make a disk fault: %s', (message) => {
  expect(exitOf(new StartupError(message))).toBe(EXIT.refused);
  expect(diskStartupError(new StartupError(message), 'data')?.exit).toBe(EXIT.refused);
});

it('the name of the data directory does not make one', () => {
  expect(storageError({ message: '/srv/EIO: it is in use', exit: EXIT.inUse }).exit).toBe(
    EXIT.inUse,
  );
  expect(exitOf(new Error("ENOENT: no such file or directory, open '/srv/ENOSPC/a'"))).toBe(
    EXIT.fault,
  );
});

it.each([
  'ENOSPC: no space left on device, write',
  'EIO: i/o error, fsync',
  "EROFS: read-only file system, open 'data/node.json'",
  'IO error: data/snapshots/000003.log: No space left on device',
  'data/log/1.seg: the disk cannot read it (EIO)',
])('what the system says of a disk does: %s', (message) => {
  expect(storageError({ message, exit: EXIT.corrupt }).exit).toBe(EXIT.disk);
  expect(exitOf(new Error('cannot open', { cause: new Error(message) }))).toBe(EXIT.disk);
});

it('so does its code', () => {
  const error = Object.assign(new Error('unknown system error'), { code: 'EDQUOT' });
  expect(diskStartupError(error, 'data')?.exit).toBe(EXIT.disk);
});
