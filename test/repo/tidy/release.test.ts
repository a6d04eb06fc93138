/** What others need to test and release the project on their own machines. */

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { manualSources } from '../../../scripts/prepare.mjs';
import { maintainerOf } from '../../../scripts/release/deb.mjs';
import { SECURITY_RELEASE, vulnerabilityWarning } from '../../../scripts/release/runtime.mjs';

const read = (name: string) =>
  readFileSync(path.join(import.meta.dirname, '../../..', name), 'utf8');
const { scripts, version } = JSON.parse(read('package.json'));

it.each([
  [{ DEBFULLNAME: 'Ops', DEBEMAIL: 'ops@example.com' }, 'Ops <ops@example.com>'],
  [{ DEBEMAIL: 'The ops team <ops@example.com>' }, 'The ops team <ops@example.com>'],
  [{ DEBFULLNAME: 'Ops', DEBEMAIL: 'Other <ops@example.com>' }, 'Ops <ops@example.com>'],
  [{ DEBFULLNAME: '', DEBEMAIL: '' }, 'The Tocsin authors <nobody@tocsin.invalid>'],
])('the Debian maintainer for %o is %s', (env, maintainer) => {
  expect(maintainerOf(env)).toBe(maintainer);
});

it.each([{ DEBEMAIL: 'ops' }, { DEBFULLNAME: 'Ops\nDepends: x' }])('%o is refused', (env) => {
  expect(() => maintainerOf(env)).toThrow(/DEBFULLNAME must be .* DEBEMAIL/);
});

it('the workflow runs scripts that exist', () => {
  const workflow = read('.github/workflows/ci.yml');
  expect(workflow).toContain('run: .ci/run\n');
  const named = `${read('.ci/run')}${workflow}`.match(/(?<=(^|run: )npm (run )?)(?!run)\S+/gm);
  expect(named).toEqual(['test', 'test:all', 'test:long', 'test:senders', 'package']);
  expect(Object.keys(scripts)).toEqual(expect.arrayContaining(named!));
});

it('the Dockerfile and the workflow name the newest security release of Node.js', () => {
  const files = `${read('Dockerfile')}${read('.github/workflows/ci.yml')}`;
  const named = files.match(/(?<=node:)\d+\.[\d.]+/g);
  expect(named).toEqual(Array(4).fill(SECURITY_RELEASE));
});

it('packaging warns of a Node.js that is older than the newest security release', () => {
  const [major] = SECURITY_RELEASE.split('.');
  expect(vulnerabilityWarning(`${major}.0.0`)).toContain(`which ${SECURITY_RELEASE} fixes`);
  expect(vulnerabilityWarning(SECURITY_RELEASE)).toBeNull();
  expect(vulnerabilityWarning(`${major}.100.0`)).toBeNull();
});

// Every member of a cluster has edited this file. If a package changes it too, even in a comment, dpkg stops the upgrade
// with a question, and the answer Y deletes the member's flags. Describe a new variable in the manual instead.
it('/etc/default/tocsin is the same as in release 0.6.0', () => {
  const hash = createHash('sha256').update(read('packaging/debian/default')).digest('hex');
  expect(hash.slice(0, 16)).toBe('2fa46108b8bc2593');
});

it('the changelog begins with the version of the package', () => {
  expect(/^## (\S+)/m.exec(read('CHANGELOG.md'))?.[1]).toBe(version);
});

it('the builder of the image gets every file that the served manual is made of', () => {
  const ignore = read('.dockerignore');
  const allowed = ignore.match(/(?<=^!).*/gm) ?? [];
  const missing = manualSources().filter(
    (file) => !allowed.some((each) => `${file}/`.startsWith(`${each}/`)),
  );
  expect(missing).toEqual([]);
});
