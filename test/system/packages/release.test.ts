/** The files of `release` as a whole: checksums, the bill of materials, and reproducibility. */

import { readdir, readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { command, scratch } from '../blackbox/program.ts';
import { ARCH, output, RELEASE, ROOT, VERSION } from './sandbox.ts';

const TARBALL = `tocsin-${VERSION}-linux-${ARCH}.tar.gz`;
const SBOM = `tocsin-${VERSION}.cdx.json`;

it('SHA256SUMS holds for every file', async () => {
  const names = [
    `tocsin-${VERSION}.oci.tar`,
    `tocsin-chart-${VERSION}.tgz`,
    `tocsin_${VERSION}_${ARCH}.deb`,
    SBOM,
    TARBALL,
  ].toSorted();
  expect((await readdir(RELEASE)).toSorted()).toEqual(['SHA256SUMS', ...names]);
  const checked = await output(
    'env',
    '-C',
    RELEASE,
    'LC_ALL=C',
    'sha256sum',
    '--check',
    'SHA256SUMS',
  );
  expect(checked).toBe(names.map((name) => `${name}: OK\n`).join(''));
});

it('the bill of materials and the licence texts name what is shipped', async () => {
  const folder = await scratch();
  await output('tar', '-xzf', `${RELEASE}/${TARBALL}`, '--strip-components=1', '-C', folder);
  const { components } = JSON.parse(await readFile(`${RELEASE}/${SBOM}`, 'utf8'));
  const listed = components.map(
    ({ name, version }: Record<string, string>) => `${name} ${version}`,
  );
  const notices = await readFile(`${folder}/THIRD-PARTY-NOTICES`, 'utf8');

  const installed = (await readdir(folder, { recursive: true })).flatMap(
    (name) => /^(.*node_modules\/(?:@[^/]+\/)?[^/]+)\/package\.json$/.exec(name)?.[1] ?? [],
  );
  const { dependencies } = JSON.parse(await readFile(`${ROOT}/package.json`, 'utf8'));
  // The last ones are only in a bundle, and not among the dependencies.
  const bundled = [...Object.keys(dependencies), 'tdigest', 'preact'];
  const packages = new Set([...installed, ...bundled.map((name) => `node_modules/${name}`)]);
  expect(packages.size).toBeGreaterThan(80);
  for (const each of packages) {
    const { name, version } = JSON.parse(await readFile(`${ROOT}/${each}/package.json`, 'utf8'));
    expect(listed).toContain(`${name} ${version}`);
    expect(notices.includes(`\n${name} ${version} (`) ? name : 'no licence text').toBe(name);
  }
  const versions = JSON.parse(
    await output(`${folder}/node/bin/node`, '-p', 'JSON.stringify(process.versions)'),
  );
  const ofNode = [`nodejs ${versions.node}`, `openssl ${versions.openssl}`, `v8 ${versions.v8}`];
  expect(listed).toEqual(expect.arrayContaining([...ofNode, expect.stringMatching(/^libc6 /)]));
  expect(listed.join('\n')).not.toMatch(/^(vitest|typescript|msgpackr-extract) /m);
  expect((await command('grep', '-rlF', ROOT, folder)).stdout).toBe('');
});

it('a build in another folder, with another umask, time zone, locale and NODE_ENV, has the same bytes', async () => {
  const copy = await scratch();
  const script = `umask 077
    tar -C "$0" -c --exclude=./dist --exclude=./release --exclude=./node_modules/.cache . | tar -x --no-same-permissions
    TZ=Asia/Tokyo LC_ALL=C NODE_ENV=development npm run package`;
  await output('env', '-C', copy, 'sh', '-ec', script, ROOT);
  const sums = (folder: string) => readFile(`${folder}/release/SHA256SUMS`, 'utf8');
  expect(await sums(copy)).toBe(await sums(ROOT));
}, 900_000);

it.each([
  [['rpm'], /^error: unknown form 'rpm'\nusage: /],
  [['--node', '/nowhere', 'tarball'], /^error: --node: \/nowhere has no bin\/node/],
])(
  'npm run package -- %s is refused with a sentence, and the last release stays',
  async (args, sentence) => {
    const { code, stderr } = await command(
      process.execPath,
      `${ROOT}/scripts/package.mjs`,
      ...args,
    );
    expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringMatching(sentence) });
    expect(await readdir(RELEASE)).toContain(TARBALL);
  },
);
