/** Writes the files of a release into `release/`. The same commit and tools give the same bytes. */

import { createHash } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { git, root } from '../prepare.mjs';
import { file, writeTree } from './archive.mjs';
import { packChart } from './chart.mjs';
import { billOfMaterials } from './components.mjs';
import { maintainerOf, packDeb } from './deb.mjs';
import { collectPayload, packTarball } from './forms.mjs';
import { packImage, packRoot } from './image.mjs';
import { collectSystem } from './runtime.mjs';
import { ReleaseError, requirePrograms } from './tools.mjs';

const USAGE = `usage: npm run package -- [--node FOLDER] [FORM...]

  --node FOLDER  ship the Node.js 26 of this folder (default: conda-forge's, installed by micromamba)
  FORM           tarball, deb, image, chart (default: these four), or rootfs, which the Dockerfile uses

DEBFULLNAME and DEBEMAIL name the maintainer of the Debian package.`;

const DEFAULT_FORMS = ['tarball', 'deb', 'image', 'chart'];
const ARCHITECTURES = { x64: 'amd64', arm64: 'arm64' };

/** @param {string[]} args */
export async function writeRelease(args) {
  const { forms, help, node } = parse(args);
  if (help) return console.log(USAGE);
  const release = describeRelease();
  const { arch, version } = release;
  const files = new Map();
  const add = async (name, pack) => {
    const data = await pack();
    console.log(`release/${name}  ${(data.length / 1e6).toFixed(1)} MB`);
    files.set(name, file(data));
  };

  if (forms.some((form) => form !== 'chart')) {
    if (process.platform !== 'linux' || arch === undefined) {
      throw new ReleaseError('a release is built on Linux, on amd64 or arm64, for that processor.');
    }
    requirePrograms({ strip: 'binutils', ldd: 'libc-bin', 'dpkg-deb': 'dpkg' });
    if (forms.includes('deb')) console.log(`Debian maintainer: ${maintainerOf(process.env)}`);
    const payload = collectPayload(node);
    const components = [...payload.components];
    if (forms.includes('tarball')) {
      await add(`tocsin-${version}-linux-${arch}.tar.gz`, () => packTarball(payload, release));
    }
    if (forms.includes('deb'))
      await add(`tocsin_${version}_${arch}.deb`, () => packDeb(payload, release));
    if (forms.includes('image') || forms.includes('rootfs')) {
      const system = collectSystem(payload);
      const layer = packRoot(payload, system, release);
      components.push(...system.components);
      if (forms.includes('image'))
        await add(`tocsin-${version}.oci.tar`, () => packImage(layer, release));
      if (forms.includes('rootfs')) await add(`tocsin-${version}.rootfs.tar`, () => layer);
    }
    await add(`tocsin-${version}.cdx.json`, () => billOfMaterials(components, release));
  }
  if (forms.includes('chart')) await add(`tocsin-chart-${version}.tgz`, () => packChart(release));

  const sumOf = (name) => createHash('sha256').update(files.get(name).data).digest('hex');
  const sums = [...files.keys()]
    .toSorted((a, b) => (a < b ? -1 : 1))
    .map((name) => `${sumOf(name)}  ${name}\n`);
  await add('SHA256SUMS', () => sums.join(''));
  // Only now, so that a build that fails leaves the last release whole.
  rmSync(path.join(root, 'release'), { recursive: true, force: true });
  writeTree(path.join(root, 'release'), files);
}

function parse(args) {
  const options = { node: { type: 'string' }, help: { type: 'boolean' } };
  try {
    const { positionals, values } = parseArgs({ args, options, allowPositionals: true });
    const unknown = positionals.find((form) => ![...DEFAULT_FORMS, 'rootfs'].includes(form));
    if (unknown !== undefined) throw new Error(`unknown form '${unknown}'`);
    // npm runs a script in the root of the project, and names the user's folder.
    const node = values.node && path.resolve(process.env.INIT_CWD ?? '.', values.node);
    return { help: values.help, node, forms: positionals.length > 0 ? positionals : DEFAULT_FORMS };
  } catch (error) {
    throw new ReleaseError(`${error.message}\n${USAGE}`);
  }
}

/** @returns {import('./forms.mjs').Release} */
function describeRelease() {
  const read = (name) => readFileSync(path.join(root, name), 'utf8');
  const time =
    process.env.SOURCE_DATE_EPOCH || git('log', '-1', '--no-show-signature', '--format=%ct');
  if (time === undefined)
    console.error('no commit and no SOURCE_DATE_EPOCH: files get the current time');
  else if (!/^\d{1,10}$/.test(time)) {
    throw new ReleaseError(`SOURCE_DATE_EPOCH is '${time}'; it must be seconds since 1970.`);
  }
  return {
    version: JSON.parse(read('package.json')).version,
    revision: read('dist/revision'),
    epoch: Number(time ?? Math.floor(Date.now() / 1000)),
    arch: ARCHITECTURES[process.arch],
  };
}
