/** `npm run pictures` retakes the screenshots of the manual, always from the same alerts. */

import { withProgram } from './compile.mjs';
import { PATH } from './debian-tools.mjs';
import { ensureBuilt, root } from './prepare.mjs';

// `npm run test:all` has unpacked Chromium into a folder of this PATH.
process.env.PATH = PATH;
await ensureBuilt();
await withProgram('test/io/web/pictures.ts', ({ takePictures }) => takePictures(root));
