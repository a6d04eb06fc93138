/** The stand-ins that a plan uses for new secrets. */

import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { readConfig } from '../../../src/io/config/read.ts';
import { withSecretsOf } from '../../../src/io/tools/plan/secrets-in-force.ts';

function commandOf(text: string) {
  const read = readConfig(text, { file: 'tocsin.yml', isRecorded: true, isSimulated: true });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return { kind: 'config', ...read.command };
}

test('a file with every key stays valid with stand-ins for its new secrets', async () => {
  const file = commandOf(
    await readFile(new URL('../config/every-key.yml', import.meta.url), 'utf8'),
  );

  const replaced = withSecretsOf(file, commandOf('route: {receiver: a}\nreceivers: [{name: a}]'));

  expect(replaced.source).toContain('https://new.invalid/new-secret-');
  expect(replaced.config.receivers).toHaveLength(file.config.receivers.length);
});
