/**
 * Holds trees of files in memory, and writes them as archives. An archive depends only on the names, the contents and
 * one timestamp. The order of files on disk, the umask, the user and the version of tar have no effect.
 */

import {
  chmodSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';

/**
 * A file has `data`, a symbolic link has `link`, a folder has neither. Parent folders are implied.
 * @typedef {{ data?: Buffer, link?: string, mode?: number, owner?: number }} Entry
 * @typedef {Map<string, Entry>} Tree
 */

const BLOCK = 512;

/**
 * @param {string | Uint8Array} data
 * @returns {Entry}
 */
export function file(data, mode = 0o644) {
  return { data: Buffer.isBuffer(data) ? data : Buffer.from(data), mode };
}

/**
 * The files below `folder` whose relative name `keep` accepts; none is executable.
 * @param {string} folder
 * @param {(name: string) => boolean} [keep]
 * @returns {Tree}
 */
export function readTree(folder, keep = () => true) {
  const tree = new Map();
  for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(keep)) {
    const source = path.join(folder, name);
    const stats = lstatSync(source);
    if (stats.isSymbolicLink()) tree.set(name, { link: readlinkSync(source) });
    else if (stats.isFile()) tree.set(name, file(readFileSync(source)));
  }
  return tree;
}

/**
 * The same entries, inside `folder`.
 * @param {string} folder
 * @param {Iterable<[string, Entry]>} tree
 * @returns {Tree}
 */
export function below(folder, tree) {
  return new Map([...tree].map(([name, entry]) => [path.posix.join(folder, name), entry]));
}

/**
 * @param {string} folder
 * @param {Tree} tree
 */
export function writeTree(folder, tree) {
  mkdirSync(folder, { recursive: true });
  chmodSync(folder, 0o755);
  for (const [name, { data, link, mode }] of withFolders(tree)) {
    const target = path.join(folder, name);
    if (link !== undefined) {
      symlinkSync(link, target);
      continue;
    }
    if (data === undefined) mkdirSync(target, { recursive: true });
    else writeFileSync(target, data);
    chmodSync(target, mode ?? 0o755);
  }
}

/**
 * A POSIX tar archive, sorted by name, in which every entry has the time `epoch` (in seconds).
 * @param {Tree} tree
 * @param {number} epoch
 * @returns {Buffer}
 */
export function tar(tree, epoch) {
  const blocks = withFolders(tree).flatMap(([name, entry]) => {
    const data = entry.data ?? Buffer.alloc(0);
    return [header(name, entry, epoch), data, Buffer.alloc(-data.length & (BLOCK - 1))];
  });
  return Buffer.concat([...blocks, Buffer.alloc(2 * BLOCK)]);
}

/**
 * @param {string | Uint8Array} data
 * @returns {Buffer}
 */
export function gzip(data, level = 6) {
  return gzipSync(data, { level });
}

/**
 * @param {Tree} tree
 * @returns {[string, Entry][]}
 */
function withFolders(tree) {
  const all = new Map(tree);
  for (const name of tree.keys()) {
    for (let up = path.posix.dirname(name); up !== '.'; up = path.posix.dirname(up)) {
      if (!all.has(up)) all.set(up, {});
    }
  }
  return [...all].toSorted(([a], [b]) => (a < b ? -1 : 1));
}

/**
 * @param {string} name
 * @param {Entry} entry
 * @param {number} epoch
 */
function header(name, { data, link, mode, owner = 0 }, epoch) {
  const type = link !== undefined ? '2' : data === undefined ? '5' : '0';
  const full = type === '5' ? `${name}/` : name;
  // The format has 100 bytes for the end of a name and 155 for its first folders.
  const cut = full.length <= 100 ? -1 : full.indexOf('/', full.length - 101);
  const block = Buffer.alloc(BLOCK);
  const text = (value, offset, size) => {
    if (Buffer.byteLength(value) > size) throw new Error(`${name} is too long for a tar archive`);
    block.write(value, offset);
  };
  const octal = (value, offset, size) =>
    text(value.toString(8).padStart(size - 1, '0'), offset, size);
  text(full.slice(cut + 1), 0, 100);
  octal(mode ?? (type === '2' ? 0o777 : 0o755), 100, 8);
  octal(owner, 108, 8);
  octal(owner, 116, 8);
  octal(data?.length ?? 0, 124, 12);
  octal(epoch, 136, 12);
  text(`        ${type}`, 148, 9);
  text(link ?? '', 157, 100);
  text('ustar\u000000', 257, 8);
  text(full.slice(0, Math.max(cut, 0)), 345, 155);
  const sum = block.reduce((total, byte) => total + byte, 0);
  text(`${sum.toString(8).padStart(6, '0')}\0`, 148, 7);
  return block;
}
