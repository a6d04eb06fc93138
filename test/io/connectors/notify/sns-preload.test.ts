/** An upgrade may replace the files of the AWS SDK under a running node, so a notification must need none of them. */

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { expect, test } from 'vitest';
import { loadAwsPackages } from '../../../../src/io/connectors/notify/sns/credentials.ts';

/** Matches a `require` inside a function. */
const LATE_REQUIRE = /^\s+.*require\(['"]([^'"]+)/gm;
/** The parts of the SDK that Tocsin never uses. */
const UNUSED =
  /^(?:node:|bowser$)|cognito|credential-provider-node|event-streams|signature-v4(?:-crt|a)/;

test('the preload leaves no part of the SDK for later', async () => {
  await loadAwsPackages();

  const { cache } = createRequire(import.meta.url);
  const files = Object.keys(cache).filter((file) => /@aws-sdk|@smithy/.test(file));
  const late = files.flatMap((file) =>
    Array.from(readFileSync(file, 'utf8').matchAll(LATE_REQUIRE), ([, name]) => name)
      .filter((name) => !UNUSED.test(name))
      .filter((name) => !(createRequire(file).resolve(name) in cache)),
  );

  expect(files).not.toEqual([]);
  expect(late).toEqual([]);
});
