/** The examples in the page about buttons are valid. */

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { readConfig } from '../../../../../src/io/config/read.ts';

const PAGE = readFileSync(
  new URL('../../../../../docs/guides/answers.md', import.meta.url),
  'utf8',
);

it('the reader accepts the example for each service', () => {
  const problems = [...PAGE.matchAll(/^```yaml\n([^]*?)^```/gm)].map(([, example = '']) => {
    const read = readConfig(`route: {receiver: ops-chat}\n${example}`, { file: 'tocsin.yml' });
    return read.ok ? [] : read.problems;
  });
  expect(problems).toEqual([[], []]);
});

it('the manifest is JSON, and turns on what the buttons need', () => {
  const [, manifest = ''] = /```json\n([^]*?)```/.exec(PAGE) ?? [];
  expect(JSON.parse(manifest)).toMatchObject({
    oauth_config: { scopes: { bot: ['chat:write'] } },
    settings: { socket_mode_enabled: true, interactivity: { is_enabled: true } },
  });
});
