/** The memory limit of the process, from the files that Linux shows in containers and under systemd. */

import { expect, it } from 'vitest';
import { parseMemoryLimit } from '../../../../src/io/cli/shared/flag-values.ts';
import { cgroupMemoryLimit } from '../../../../src/io/daemon/app/process/memory-limit.ts';

const MIB = 1024 * 1024;
const NO_LIMIT_V1 = '9223372036854771712\n';

function v2(group: string, files: Record<string, string>): Record<string, string> {
  const mount = '30 24 0:26 / /sys/fs/cgroup rw shared:4 - cgroup2 cgroup2 rw,nsdelegate\n';
  return filesOf(`0::${group}\n`, mount, '/sys/fs/cgroup', files);
}

function v1(group: string, root: string, files: Record<string, string>): Record<string, string> {
  const mounts = `37 36 0:33 / /cg/cpu rw - cgroup cgroup rw,cpu\n40 36 0:36 ${root} /cg/m\\040m rw - cgroup cgroup rw,memory\n`;
  return filesOf(`4:memory:${group}\n1:cpu:/other\n0::/\n`, mounts, '/cg/m m', files);
}

function filesOf(
  groups: string,
  mounts: string,
  folder: string,
  files: Record<string, string>,
): Record<string, string> {
  const below = Object.entries(files).map(([name, text]) => [`${folder}/${name}`, text] as const);
  return {
    '/proc/self/cgroup': groups,
    '/proc/self/mountinfo': mounts,
    ...Object.fromEntries(below),
  };
}

const bytes = (mib: number): string => `${mib * MIB}\n`;

it.each([
  ['a container', v2('/', { 'memory.max': bytes(100), 'memory.high': 'max\n' }), 100],
  ['no limit', v2('/a', { 'a/memory.max': 'max\n', 'b/memory.max': bytes(100) }), null],
  ['memory.high', v2('/a', { 'a/memory.max': bytes(300), 'a/memory.high': bytes(200) }), 200],
  [
    'a lower limit above',
    v2('/a/b/c', { 'a/memory.max': bytes(128), 'a/b/c/memory.max': bytes(512) }),
    128,
  ],
  ['more than the machine has', v2('/', { 'memory.max': bytes(9_000) }), null],
  ['version 1 without a limit', v1('/a', '/', { 'a/memory.limit_in_bytes': NO_LIMIT_V1 }), null],
  [
    'version 1 below its mount',
    v1('/pod/a/b', '/pod/a', { 'b/memory.limit_in_bytes': bytes(256) }),
    256,
  ],
  [
    'version 1 above its mount',
    v1('/pod/a', '/pod/a', { 'memory.stat': `rss 1\nhierarchical_memory_limit ${bytes(100)}` }),
    100,
  ],
  ['no /proc', { '/sys/fs/cgroup/memory.max': bytes(100) }, 100],
  ['another system', {}, null],
])('the limit of the cgroup: %s', (_, files: Record<string, string>, mib) => {
  const limit = cgroupMemoryLimit((file) => files[file] ?? '', 8_192 * MIB);
  expect(limit).toBe(mib === null ? null : mib * MIB);
});

it('--memory-limit takes the sizes of Kubernetes, and none that a node cannot run in', () => {
  const sizes = ['104857600', '100Mi', '1.5GiB', '200M', '2GB'].map(parseMemoryLimit);
  expect(sizes).toEqual([100 * MIB, 100 * MIB, 1_536 * MIB, 2e8, 2e9]);
  for (const text of ['100', '64Mi', '100m', 'max', '']) {
    expect(() => parseMemoryLimit(text)).toThrow('at least 80Mi');
  }
});
