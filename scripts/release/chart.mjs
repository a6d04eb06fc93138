/** Packs the Helm chart in packaging/chart. It does not use helm, so that the same commit gives the same bytes. */

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { root } from '../prepare.mjs';
import { below, file, gzip, readTree, tar } from './archive.mjs';

const folder = path.join(root, 'packaging/chart');

/**
 * The content of tocsin-chart-VERSION.tgz; `epoch` is the time of its files, in seconds.
 * @param {{ version: string, epoch: number }} release
 * @returns {Buffer}
 */
export function packChart({ version, epoch }) {
  const tree = readTree(folder);
  // The rules are a link to those in examples, and helm follows no link in an archive.
  tree.set('rules.yml', file(readFileSync(path.join(folder, 'rules.yml'))));
  tree.set('LICENSE', file(readFileSync(path.join(root, 'LICENSE'))));
  const manifest = readFileSync(path.join(folder, 'Chart.yaml'), 'utf8')
    .replaceAll(/^#.*\n/gm, '')
    .replaceAll(/^(version|appVersion): .*/gm, `$1: "${version}"`);
  tree.set('Chart.yaml', file(manifest));
  return gzip(tar(below('tocsin', tree), epoch));
}
