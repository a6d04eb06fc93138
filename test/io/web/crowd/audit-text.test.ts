/** The object of each sentence under "What people did". */

import { expect, it } from 'vitest';
import { objectText } from '../../../../src/io/web/views/cluster/audit-text.ts';

it.each([
  ['acknowledge', '{alertname="Down"}', '', '{alertname="Down"}'],
  [
    'acknowledge',
    '{alertname="Down"}',
    'no power',
    '{alertname="Down"}, with the comment "no power"',
  ],
  ['acknowledge', '{alertname="TocsinPage", id="2d6a", to="ops"}', '', 'the page for ops'],
  [
    'reassign',
    '2 alerts, such as {alertname="TocsinPage", id="2d6a", incident="x", to="ops"}',
    'db',
    '2 alerts, such as the page for ops to db',
  ],
  ['invite', 'ben', 'editor', 'ben, with the role editor'],
  ['changeRole', 'ben', 'admin', 'ben to admin'],
  ['createToken', 'ci', 'push', 'ci, which may push'],
  ['page', 'ben', 'Call me', 'ben, with the text "Call me"'],
  ['closePage', 'ben', '2ce10c860f6ccedb', 'ben'],
] as const)(
  '%s names its subject %s, and not only the detail "%s"',
  (action, subject, detail, text) => {
    expect(objectText({ action, subject, detail })).toBe(text);
  },
);
