/** Third-party programs of the tests, each in the version whose behaviour the tests describe. */

import { spawnSync } from 'node:child_process';

const VERSIONS: Readonly<Record<string, string>> = {
  amtool: '0.25.',
  'prometheus-alertmanager': '0.25.',
  'amtool-later': '0.33.',
  'alertmanager-later': '0.33.',
  prometheus: '2.',
  promtool: '2.',
  etcd: '3.',
};

/** Whether the program is on the PATH, in that version; `npm test` fetches what it can. */
export function hasTool(program: string): boolean {
  const wanted = VERSIONS[program];
  if (wanted === undefined) return spawnSync('sh', ['-c', `command -v ${program}`]).status === 0;
  const { stdout, stderr } = spawnSync(program, ['--version'], { encoding: 'utf8' });
  return /version:? (\S+)/i.exec(`${stdout}${stderr}`)?.[1]?.startsWith(wanted) === true;
}
