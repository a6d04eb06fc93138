/**
 * The `prepare` script: builds the program for `npm pack`, `npm ci` and an installation from git.
 * Only some of them install the build tools first.
 */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { ensureBuilt, ensureInstalled, root } from './prepare.mjs';

if (!existsSync(path.join(root, 'node_modules/vite'))) await ensureInstalled();
await ensureBuilt();
