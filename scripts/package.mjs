/** `npm run package`: installs and builds what is missing, then writes the files of a release. */

import { ensureBuilt, ensureInstalled } from './prepare.mjs';
import { reportingErrors } from './release/tools.mjs';

await ensureInstalled();
await ensureBuilt();
// It imports installed packages.
const { writeRelease } = await import('./release/main.mjs');
await reportingErrors(() => writeRelease(process.argv.slice(2)));
