/** The version of this build, as package.json has it, and its commit. */

import { existsSync, readFileSync } from 'node:fs';

const file = new URL('../../../package.json', import.meta.url);
const revisionFile = new URL('../../../dist/revision', import.meta.url);

export const VERSION = (JSON.parse(readFileSync(file, 'utf8')) as { version: string }).version;

/** The abbreviated commit, with `.dirty` if files differed from it; empty for a build without git. */
export const REVISION = existsSync(revisionFile) ? readFileSync(revisionFile, 'utf8') : '';

/** The commit is build metadata, so that scripts still read one semantic version. */
export const FULL_VERSION = REVISION === '' ? VERSION : `${VERSION}+${REVISION}`;
