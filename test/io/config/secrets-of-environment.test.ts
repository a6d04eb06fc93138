/** `--config-expand-env`: secrets from the environment, and nothing else from it. */

import { expect, test } from 'vitest';
import { readConfig } from '../../../src/io/config/read.ts';
import { redactSecrets } from '../../../src/io/config/redact.ts';

const SOURCE = `global: {smtp_auth_password: '\${PASSWORD}', smtp_from: '\${FROM}@example.com', smtp_smarthost: 'a:25'}
route: {receiver: a}
receivers:
- name: a
  slack_configs: [{api_url: 'https://hooks.example.com/\${TOKEN}', title: '{{ reReplaceAll "(a)" "\${1}" "a" }}'}]
  email_configs: [{to: a@example.com, auth_username: '\${USER}'}]
`;

function settingsWith(environment: Readonly<Record<string, string>> | null): readonly object[] {
  const read = readConfig(SOURCE, { file: 'c', environment });
  if (!read.ok)
    throw new Error(read.problems.map(({ path, message }) => `${path}: ${message}`).join());
  return (read.command.config.receivers[0]?.integrations ?? []).map(
    ({ settings }) => JSON.parse(settings) as object,
  );
}

test('a variable is replaced in a secret, and not in other values', () => {
  const environment = { PASSWORD: 'p"w: #', TOKEN: 'T/1', FROM: 'x', USER: 'x' };
  expect(settingsWith(environment)).toMatchObject([
    { auth_password: 'p"w: #', from: '${FROM}@example.com', auth_username: '${USER}' },
    { api_url: 'https://hooks.example.com/T/1', title: '{{ reReplaceAll "(a)" "${1}" "a" }}' },
  ]);
});

test('a variable that is not set is a problem at its place', () => {
  expect(() => settingsWith({ PASSWORD: '' })).toThrow(
    'receivers[0].slack_configs[0].api_url: the environment has no variable TOKEN',
  );
});

test('without the flag each secret with a variable causes a warning that does not quote it', () => {
  const read = readConfig(SOURCE, { file: 'c' });
  const texts = read.ok ? read.warnings.map(({ path, message }) => `${path}: ${message}`) : [];
  expect(texts).toEqual([
    'global.smtp_auth_password: variables such as ${NAME} are not expanded here',
    'receivers[0].slack_configs[0].api_url: variables such as ${NAME} are not expanded here',
  ]);
});

test('without the flag the text is unchanged, and the file is shown without the replaced values', () => {
  expect(settingsWith(null)).toMatchObject([{ auth_password: '${PASSWORD}' }, {}]);
  const read = readConfig(SOURCE, {
    file: 'c',
    environment: { PASSWORD: 'planted', TOKEN: 'planted' },
  });
  expect(read.ok && read.command.source).toBe(SOURCE);
  expect(redactSecrets(SOURCE)).not.toContain('TOKEN');
});
