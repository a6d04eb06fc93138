/** A start on files that another user has written, for example by a restore as root. */

import { expect, test } from 'vitest';
import { diskStartupError } from '../../../../src/io/daemon/app/process/failure.ts';

test('the error says to change the owner, and not to replace the files', () => {
  const denied = Object.assign(new Error('EACCES: permission denied'), {
    code: 'EACCES',
    syscall: 'scandir',
    path: '/var/lib/tocsin/snapshots',
  });

  expect(diskStartupError(denied, '/var/lib/tocsin')?.message).toMatch(
    /must own all files there\..*chown -R USER \/var\/lib\/tocsin$/,
  );
});
