/** Reads the web interface that `scripts/build-web.mjs` has built: a few files, kept in memory. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { WebApp, WebFile } from '../ports/ui.ts';

const TYPES: Readonly<Record<string, string>> = {
  '.css': 'text/css; charset=utf-8',
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.svg': 'image/svg+xml',
};

/**
 * Null when `folder` has no document, as in a checkout without a build. Throws the errors of
 * reading files.
 */
export function readWebApp(folder: string): WebApp | null {
  if (!existsSync(path.join(folder, 'root.html'))) return null;
  const assets = new Map<string, WebFile>();
  const below = path.join(folder, 'assets');
  for (const name of readdirSync(below)) {
    if (path.extname(name) in TYPES) assets.set(name, readFile(path.join(below, name)));
  }
  return {
    root: readFile(path.join(folder, 'root.html')),
    index: readFile(path.join(folder, 'index.html')),
    assets,
  };
}

function readFile(file: string): WebFile {
  return {
    type: TYPES[path.extname(file)] ?? 'application/octet-stream',
    body: bytesOf(file),
    gzip: existsSync(`${file}.gz`) ? bytesOf(`${file}.gz`) : null,
    brotli: existsSync(`${file}.br`) ? bytesOf(`${file}.br`) : null,
  };
}

function bytesOf(file: string): Uint8Array<ArrayBuffer> {
  return new Uint8Array(readFileSync(file));
}
