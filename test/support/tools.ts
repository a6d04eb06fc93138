/** Third-party programs of the tests, each in the version whose behaviour the tests describe. */

import { spawnSync } from 'node:child_process';
import { thorough } from './thorough.ts';

const VERSIONS: Readonly<Record<string, string>> = {
  amtool: '0.25.',
  'prometheus-alertmanager': '0.25.',
  'amtool-later': '0.33.',
  'alertmanager-later': '0.33.',
  prometheus: '2.',
  promtool: '2.',
  etcd: '3.',
};

export const isRecording = process.env['TOCSIN_RECORD'] === '1';

/** The `-later` programs come from Debian's unstable suite. Only the long run and a new recording ask them. */
const usesLater = thorough(true, isRecording);

/** For a test that any version of Alertmanager can pass: the newest version in the long run, otherwise the stable one. */
export const ALERTMANAGER = usesLater ? 'alertmanager-later' : 'prometheus-alertmanager';
export const AMTOOL = usesLater ? 'amtool-later' : 'amtool';

/** For `skipIf` and the title of a test that needs Linux, such as its `/dev/full` or its loopback addresses after 127.0.0.1. */
export const NEEDS_LINUX = process.platform === 'linux' ? '' : ' (skipped: it needs Linux)';

/** Whether the program is on the PATH, in that version; `npm run test:all` fetches what it can. */
export function hasTool(program: string): boolean {
  if (program.endsWith('-later') && !usesLater) return false;
  const wanted = VERSIONS[program];
  if (wanted === undefined) return spawnSync('sh', ['-c', `command -v ${program}`]).status === 0;
  const { stdout, stderr } = spawnSync(program, ['--version'], { encoding: 'utf8' });
  return /version:? (\S+)/i.exec(`${stdout}${stderr}`)?.[1]?.startsWith(wanted) === true;
}
