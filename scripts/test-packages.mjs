/**
 * `npm run test:packages`: writes a release, then installs and runs each of its files. Arguments go to
 * vitest: `npm run test:packages -- test/system/packages/deb.test.ts`.
 */

import { ensurePackageTools, PATH } from './debian-tools.mjs';
import { run } from './prepare.mjs';
import { ensureDebianRoots } from './release/debian-roots.mjs';
import { ReleaseError, reportingErrors } from './release/tools.mjs';

async function runNode(args, env = process.env) {
  const { code } = await run([process.execPath, ...args], { stdio: 'inherit', env });
  if (code !== 0) process.exit(code);
}

await reportingErrors(async () => {
  if (process.getuid?.() !== 0) {
    throw new ReleaseError(
      'these tests need root, to create users inside their own Debian systems. They change nothing outside the checkout.',
    );
  }
  await runNode(['scripts/package.mjs']);
  const missing = await ensurePackageTools();
  if (missing.length > 0) throw new ReleaseError(missing.join('\n'));
  await ensureDebianRoots();
  const env = { ...process.env, PATH, TOCSIN_TEST_BUILT: '1', TOCSIN_TEST_PACKAGES: '1' };
  await runNode(['node_modules/vitest/vitest.mjs', 'run', ...process.argv.slice(2)], env);
});
