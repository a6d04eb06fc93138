/** The history tools with `--url`. */

import { afterEach, expect, test, vi } from 'vitest';
import { askTool } from '../../../src/io/cli/history/ask-tool.ts';
import { Captured } from './recording.ts';

afterEach(() => void vi.unstubAllEnvs());

test('reads the file of credentials that TOCSIN_WEB_CLIENT_CONFIG names, unless the flag names another', async () => {
  vi.stubEnv('TOCSIN_WEB_CLIENT_CONFIG', 'absent-variable.yml');
  const errorOf = async (...flags: readonly string[]) => {
    const stdout = new Captured();
    const stderr = new Captured();
    await askTool(['noise', '--url', 'http://127.0.0.1:1', ...flags], { stdout, stderr });
    return stderr.text;
  };

  expect(await errorOf()).toContain('absent-variable.yml');
  expect(await errorOf('--web-client-config', 'absent-flag.yml')).toContain('absent-flag.yml');
});
