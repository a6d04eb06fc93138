/**
 * The `prepare` script of npm. It builds the program for `npm pack`, `npm ci` and an installation from git. Not all of
 * these install the build tools first.
 */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { ensureBuilt, ensureInstalled, root } from './prepare.mjs';

// npm passes --global on to the installation in its temporary clone, and so installs a link to a
// folder that it then deletes.
if (process.env._PACOTE_NO_PREPARE_ && process.env.npm_config_global === 'true') {
  console.error(
    'npm cannot build a git URL with --global. Run: npm pack URL && npm install -g ./tocsin-*.tgz',
  );
  process.exit(1);
}
if (!existsSync(path.join(root, 'node_modules/vite'))) await ensureInstalled();
await ensureBuilt();
