/** Builds the Debian package, which has the program in /usr/lib/tocsin and the service from packaging/debian. */

import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { below, file, gzip, writeTree } from './archive.mjs';
import { notices } from './components.mjs';
import { manual, shellSupport, source } from './forms.mjs';
import { packagesOf } from './runtime.mjs';
import { execute, ReleaseError } from './tools.mjs';

/** The oldest glibc on which Node.js 26 runs. */
const GLIBC_MIN = '2.28';

const COPYRIGHT = `Format: https://www.debian.org/doc/packaging-manuals/copyright-format/1.0/
Upstream-Name: Tocsin
Comment: THIRD-PARTY-NOTICES.gz in this folder has the licences of Node.js
 and of the libraries that the package includes.

Files: *
Copyright: 2026 The Tocsin authors
License: Apache-2.0
 The full text is in /usr/share/common-licenses/Apache-2.0.
`;

/**
 * @param {import('./runtime.mjs').Runtime} payload
 * @param {import('./forms.mjs').Release} release
 * @returns {Promise<Uint8Array>}
 */
export async function packDeb(payload, release) {
  const tree = new Map([
    ...below('usr/lib/tocsin', payload.tree),
    ...below('usr/share', await shellSupport(release)),
    ...below('usr/share/doc/tocsin', manual()),
    ['usr/lib/tocsin/bin/tocsin', source('packaging/tocsin.sh', 0o755)],
    ['usr/bin/tocsin', { link: '../lib/tocsin/bin/tocsin' }],
    ['lib/systemd/system/tocsin.service', source('packaging/debian/tocsin.service')],
    ['etc/default/tocsin', source('packaging/debian/default')],
    ['etc/tocsin/tocsin.yml', source('examples/starter.yml')],
    ['usr/share/lintian/overrides/tocsin', source('packaging/debian/lintian-overrides')],
    ['usr/share/doc/tocsin/copyright', file(COPYRIGHT)],
    ['usr/share/doc/tocsin/changelog.gz', file(gzip(changelog(release), 9))],
    ['usr/share/doc/tocsin/NEWS.gz', file(gzip(source('CHANGELOG.md').data, 9))],
    ['usr/share/doc/tocsin/THIRD-PARTY-NOTICES.gz', file(gzip(notices(payload.components), 9))],
  ]);
  const folder = mkdtempSync(path.join(tmpdir(), 'tocsin-deb-'));
  try {
    const staged = path.join(folder, 'root');
    const deb = path.join(folder, 'tocsin.deb');
    writeTree(staged, new Map([...tree, ...below('DEBIAN', controlFiles(tree, payload, release))]));
    // dpkg-deb only lowers later times to the epoch.
    execute('find', [staged, '-exec', 'touch', '-h', '-d', `@${release.epoch}`, '{}', '+']);
    const env = { PATH: process.env.PATH, SOURCE_DATE_EPOCH: String(release.epoch) };
    execute('dpkg-deb', ['--root-owner-group', '-Zxz', '-z2', '--build', staged, deb], { env });
    return readFileSync(deb);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/**
 * Who builds the package, from the variables that Debian's own tools read. `DEBEMAIL` may also have the form `Name <address>`.
 * Debian requires an address, so without one the package gets an address that cannot exist.
 * @param {Record<string, string | undefined>} env
 * @returns {string}
 */
export function maintainerOf({ DEBEMAIL, DEBFULLNAME }) {
  const [, nameInEmail, address = DEBEMAIL || 'nobody@tocsin.invalid'] =
    /^(.*?)\s*<(.*)>$/.exec(DEBEMAIL ?? '') ?? [];
  const name = DEBFULLNAME || nameInEmail || 'The Tocsin authors';
  if (!/^[^\s<>@]+@[^\s<>@]+$/.test(address) || /[\n\r<>]/.test(name)) {
    throw new ReleaseError(
      'DEBFULLNAME must be a name on one line, and DEBEMAIL an address such as ops@example.com.',
    );
  }
  return `${name} <${address}>`;
}

function controlFiles(tree, { system }, { arch, version }) {
  const files = [...tree].filter(([, { data }]) => data).toSorted(([a], [b]) => (a < b ? -1 : 1));
  const isConfiguration = ([name]) => name.startsWith('etc/');
  const conffiles = files.filter(isConfiguration).map(([name]) => `/${name}\n`);
  const sums = files
    .filter((each) => !isConfiguration(each))
    .map(([name, { data }]) => `${createHash('md5').update(data).digest('hex')}  ${name}\n`);
  const libraries = packagesOf(system).map((name) =>
    name === 'libc6' ? `libc6 (>= ${GLIBC_MIN})` : name,
  );
  const control = `Package: tocsin
Version: ${version}
Architecture: ${arch}
Maintainer: ${maintainerOf(process.env)}
Installed-Size: ${files.reduce((kib, [, { data }]) => kib + Math.ceil(data.length / 1024), 0)}
Depends: ${[...libraries, 'passwd'].join(', ')}
Recommends: ca-certificates, tzdata
Section: net
Priority: optional
Description: event-sourced, fault-tolerant alerter
 Tocsin takes alerts from Prometheus and readings from Graphite, and notifies
 receivers. It accepts Alertmanager's configuration and API. Its state is a
 replicated log, from which every decision can be replayed and explained.
 .
 The package includes its own Node.js.
`;
  const scripts = ['postinst', 'prerm', 'postrm'];
  return [
    ['control', file(control)],
    ['conffiles', file(conffiles.join(''))],
    ['md5sums', file(sums.join(''))],
    ...scripts.map((name) => [name, source(`packaging/debian/${name}`, 0o755)]),
  ];
}

function changelog({ epoch, version }) {
  const date = new Date(epoch * 1000).toUTCString().replace('GMT', '+0000');
  return `tocsin (${version}) stable; urgency=medium

  * NEWS.gz in this folder lists the changes.

 -- ${maintainerOf(process.env)}  ${date}
`;
}
