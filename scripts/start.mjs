/** `npm start`: installs and builds what is missing, then runs `tocsin demo` with its arguments. */

import { ensureBuilt, ensureInstalled } from './prepare.mjs';

// A reload must not end the build. The demo ends by itself if its terminal has closed meanwhile.
process.on('SIGHUP', () => undefined);
const subject = process.argv.includes('--sample') ? 'a sample company' : 'examples/quickstart.yml';
process.stderr.write(`Starts one Tocsin node with ${subject}; Ctrl-C stops it.\n`);
await ensureInstalled();
await ensureBuilt();

process.argv.splice(2, 0, 'demo');
await import(new URL('../dist/io/bundle/main.js', import.meta.url).href);
