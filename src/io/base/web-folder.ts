/**
 * The folder of the built web interface. This file is as deep in `src` as the bundle is in `dist`, so that one relative
 * path serves both.
 */

import path from 'node:path';

export const WEB_FOLDER = path.join(import.meta.dirname, '../../../dist/ui');
