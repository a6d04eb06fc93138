/** The C heap of a process that has freed most of its buffers. */

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';

const MODULE = new URL('../../../../src/io/daemon/app/process/malloc.ts', import.meta.url);
const PROGRAM = `
  const { tuneMalloc } = await import(${JSON.stringify(MODULE.href)});
  const { trim } = tuneMalloc();
  let buffers = Array.from({ length: 2_000 }, () => Buffer.allocUnsafeSlow(65_536).fill(1));
  buffers = buffers.filter((_, i) => i % 50 === 49);
  gc();
  gc();
  const before = process.memoryUsage.rss();
  trim();
  console.log(before - process.memoryUsage.rss(), buffers.length);
`;

it.runIf(process.report.getReport().header.glibcVersionRuntime)(
  'gives the memory between living buffers back, without a setting and without a warning',
  async () => {
    const args = ['--expose-gc', '--input-type=module', '--eval', PROGRAM];
    const { stdout, stderr } = await promisify(execFile)(process.execPath, args, { env: {} });
    expect(stderr).toBe('');
    expect(Number.parseInt(stdout, 10)).toBeGreaterThan(100e6);
  },
);
