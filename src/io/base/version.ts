/** Provides the version of this build from package.json, and its commit. */

import { existsSync, readFileSync } from 'node:fs';

const file = new URL('../../../package.json', import.meta.url);
const revisionFile = new URL('../../../dist/revision', import.meta.url);

export const VERSION = (JSON.parse(readFileSync(file, 'utf8')) as { version: string }).version;

/** The abbreviated commit, with `.dirty` if there were uncommitted changes. Empty for a build without git. */
export const REVISION = existsSync(revisionFile) ? readFileSync(revisionFile, 'utf8') : '';

/** The version with the commit appended as build metadata, so that scripts can still parse it as a semantic version. */
export const FULL_VERSION = REVISION === '' ? VERSION : `${VERSION}+${REVISION}`;
