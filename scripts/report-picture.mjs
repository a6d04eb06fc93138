/**
 * `node scripts/report-picture.mjs` writes docs/img/report.png for the manual. The picture shows the output of `tocsin
 * report` for a fixed incident. Chromium must be on the PATH.
 */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { withProgram } from './compile.mjs';
import { root } from './prepare.mjs';

const folder = mkdtempSync(path.join(tmpdir(), 'tocsin-picture-'));
try {
  const page = path.join(folder, 'report.html');
  await withProgram('test/support/staged-report.ts', async ({ stagedReport }) => {
    writeFileSync(page, await stagedReport('Shop slow, databases paged the wrong team'));
  });
  const flags = [
    '--headless',
    '--no-sandbox',
    '--hide-scrollbars',
    '--blink-settings=preferredColorScheme=1',
    `--user-data-dir=${path.join(folder, 'profile')}`,
    '--window-size=1240,850',
    `--screenshot=${path.join(root, 'docs/img/report.png')}`,
  ];
  execFileSync('chromium', [...flags, `file://${page}`], { stdio: 'ignore' });
} finally {
  rmSync(folder, { recursive: true, force: true });
}
