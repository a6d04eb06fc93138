/**
 * Loads the files of the web interface into memory. `scripts/build-web.mjs` builds them. The manual is larger than all of
 * them and rarely read, so its files stay on the disk, and are read for each request.
 */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { readFile as readBytes } from 'node:fs/promises';
import path from 'node:path';
import { promisify } from 'node:util';
import { gunzip, gunzipSync } from 'node:zlib';
import { onFirstUse } from '#base/lib/on-first-use.ts';
import type { WebApp, WebFile } from '#base/ports/ui.ts';

const TYPES: Readonly<Record<string, string>> = {
  '.css': 'text/css; charset=utf-8',
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.svg': 'image/svg+xml',
};

/** The names of the manual's files. A name comes from a request, and must not lead out of the manual's folder. */
const MANUAL_FILE = /^\w[\w.-]{0,199}\.(?:json|png)$/;

/** The manual's pictures, relative to `dist/ui`. The Markdown pages show the same files, so a package has them only once. */
const PICTURES = '../../docs/img';

/** Returns the web interface in `folder`, or null if it has not been built. Throws if a file cannot be read. */
export function readWebApp(folder: string): WebApp | null {
  if (!existsSync(path.join(folder, 'root.html'))) return null;
  const assets = new Map<string, WebFile>();
  const below = path.join(folder, 'assets');
  for (const name of new Set(readdirSync(below).map((each) => each.replace(/\.gz$/, '')))) {
    if (path.extname(name) in TYPES) assets.set(name, readFile(path.join(below, name)));
  }
  return {
    root: readFile(path.join(folder, 'root.html')),
    index: readFile(path.join(folder, 'index.html')),
    assets,
    readManual: (name) => readManualFile(folder, name),
  };
}

/** Reads a picture, or a JSON file that the build has compressed. Resolves to null if there is no such file. */
async function readManualFile(folder: string, name: string): Promise<WebFile | null> {
  if (!MANUAL_FILE.test(name)) return null;
  const isPicture = name.endsWith('.png');
  const file = isPicture
    ? path.join(folder, PICTURES, name)
    : path.join(folder, 'manual', `${name}.gz`);
  if (!existsSync(file)) return null;
  const bytes = new Uint8Array(await readBytes(file));
  if (isPicture) return { type: 'image/png', body: bytes, gzip: null, brotli: null };
  const body = new Uint8Array(await promisify(gunzip)(bytes));
  return { type: 'application/json', body, gzip: bytes, brotli: null };
}

/**
 * Reads one file in all available encodings. The build keeps most files only in compressed form. Browsers accept that
 * form, so the plain body is decompressed only when a client needs it.
 */
function readFile(file: string): WebFile {
  const gzip = existsSync(`${file}.gz`) ? bytesOf(`${file}.gz`) : null;
  const plain = gzip === null ? bytesOf(file) : null;
  const body = onFirstUse(() => plain ?? new Uint8Array(gunzipSync(gzip as Uint8Array)));
  return {
    type: TYPES[path.extname(file)] ?? 'application/octet-stream',
    get body() {
      return body();
    },
    gzip,
    brotli: existsSync(`${file}.br`) ? bytesOf(`${file}.br`) : null,
  };
}

function bytesOf(file: string): Uint8Array<ArrayBuffer> {
  return new Uint8Array(readFileSync(file));
}
