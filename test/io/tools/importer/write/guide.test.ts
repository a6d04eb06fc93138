/** The person template of the guide works as it stands. */

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { convert } from '../../../../../src/io/tools/importer/write/convert.ts';
import { definitionsText } from '../../../../../src/io/tools/importer/write/file-text.ts';
import { accountOf, FETCHED_AT, person, PHONE, rule, secretFor, templateOf } from './accounts.ts';

it('the template of the guide gives a push message, an SMS and a call, with the keys of global that the starter file has as comments', () => {
  const guide = readFileSync('docs/guides/moving-in.md', 'utf8');
  const [, example = ''] = /```yaml\n(# person\.yml\n[^]*?)```/.exec(guide) ?? [];
  const ana = person('ana', {
    rules: [rule('app'), rule('email'), rule('sms', 2), rule('call', 5)],
  });

  const conversion = convert(accountOf({ people: [ana] }), {
    template: templateOf(example),
    secretFor,
  });

  expect(conversion.definitions.people).toMatchObject([
    {
      ntfy_configs: [{ topic: `oncall-${secretFor('person', 'ana')}` }],
      twilio_configs: [
        { to: PHONE, after: '2m' },
        { to: PHONE, type: 'call', after: '5m' },
      ],
    },
  ]);
  expect(conversion.globalKeys).toEqual(['twilio_account_sid', 'twilio_auth_token', 'twilio_from']);
  const starter = readFileSync('examples/starter.yml', 'utf8');
  const file =
    starter.replace(/^# global:\n(?:# .*\n)+/m, (lines) => lines.replaceAll(/^# /gm, '')) +
    definitionsText(conversion, 'Opsgenie', FETCHED_AT);
  expect(readConfig(file, { file: 'tocsin.yml' })).toMatchObject({ ok: true, warnings: [] });
});
