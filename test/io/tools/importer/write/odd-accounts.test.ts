/** Whatever the account, the writer's file is accepted by the code that reads definitions and configuration files. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import * as fc from 'fast-check';
import { afterAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { readDefinitionFile } from '../../../../../src/io/cli/client/definition-file.ts';
import { readDefinition } from '../../../../../src/io/config/definitions/read.ts';
import { problemText } from '../../../../../src/io/config/problems.ts';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { convert } from '../../../../../src/io/tools/importer/write/convert.ts';
import { definitionsText } from '../../../../../src/io/tools/importer/write/file-text.ts';
import { thorough } from '../../../../support/thorough.ts';
import { FETCHED_AT, secretFor, templateOf, TWILIO } from './accounts.ts';
import { oddAccount, reversed } from './odd-accounts.ts';

const templates = [
  { twilio_configs: [TWILIO, { ...TWILIO, type: 'call', after: '5m' }] },
  { call: { twilio_configs: [TWILIO] }, chat: { slack_configs: [{ channel: '${slack_id}' }] } },
  { email_configs: [{ urgency: 'low' }], ntfy_configs: [{ topic: '${name}-${secret}' }] },
  { webhook_configs: [{ url: 'http://127.0.0.1/${email}?to=${phone}', max_alerts: 3 }] },
].map((each) => templateOf(JSON.stringify(each)));

const template = fc.constantFrom(null, ...templates);

const GLOBAL: Readonly<Record<string, string>> = {
  smtp_from: 'tocsin@example.com',
  smtp_smarthost: '127.0.0.1:25',
  slack_app_token: 'token',
};

const folder = mkdtempSync(path.join(tmpdir(), 'tocsin-writer-'));
afterAll(() => rmSync(folder, { recursive: true }));

it(
  'the file means the same to the configuration file, to definition apply and to YAML 1.1',
  async () => {
    await fc.assert(
      fc.property(oddAccount, template, async (account, template) => {
        const conversion = convert(account, { template, secretFor });
        const text = definitionsText(conversion, 'Opsgenie', FETCHED_AT);
        const sections = Object.entries(conversion.definitions).filter(([, all]) => all.length > 0);
        expect(parse(text, { version: '1.1' }) ?? {}).toEqual(Object.fromEntries(sections));

        // The file has only the keys of `global` that the conversion names, and every variable in a secret is a problem.
        const global = Object.fromEntries(conversion.globalKeys.map((key) => [key, GLOBAL[key]]));
        const head = `global: ${JSON.stringify(global)}\nroute: {receiver: default}\nreceivers: [{name: default}]\n`;
        const pasted = readConfig(head + text, { file: 'tocsin.yml', environment: {} });
        if (!pasted.ok) throw new Error(pasted.problems.map(problemText).join('\n'));

        const file = path.join(folder, 'definitions.yml');
        writeFileSync(file, text);
        const read = await readDefinitionFile(file);
        if (!read.ok) throw new Error(read.problems.join('\n'));
        expect(read.items.map(({ definition }) => definition)).toEqual(
          sections.flatMap(([, all]) => all),
        );
        const context = { applied: pasted.command, classicNames: false, global: pasted.global };
        const refusals = read.items.flatMap(({ definition, kind, name }) => {
          const put = readDefinition(kind, name, JSON.stringify(definition), context);
          return put.ok ? [] : [`${kind}/${name}: ${put.message}`];
        });
        expect(refusals).toEqual([]);
      }),
      { numRuns: thorough(1_000, 15) },
    );
  },
  thorough(900_000, 120_000),
);

it(
  "the order of the vendor's lists changes neither the file nor the notes",
  async () => {
    await fc.assert(
      fc.property(oddAccount, template, (account, template) => {
        const [one, other] = [account, reversed(account)].map((each) => {
          const conversion = convert(each, { template, secretFor });
          return { ...conversion, text: definitionsText(conversion, 'Opsgenie', FETCHED_AT) };
        });
        expect(other).toEqual(one);
      }),
      { numRuns: thorough(300, 8) },
    );
  },
  thorough(900_000, 120_000),
);

it(
  'an item that is not written has a note that asks for action',
  async () => {
    await fc.assert(
      fc.property(oddAccount, template, (account, template) => {
        const { names, notes } = convert(account, { template, secretFor });
        const asked = notes.flatMap(({ level, subject }) =>
          level === 'action' ? [`${subject?.kind} ${subject?.id}`] : [],
        );
        const { heartbeats, intakes, people, policies, schedules } = account;
        const items = [
          ['person', people],
          ['schedule', schedules],
          ['policy', policies],
          ['intake', intakes],
          ['heartbeat', heartbeats],
        ] as const;
        const missing = items.flatMap(([kind, all]) =>
          all.flatMap(({ id }) => (names[kind].has(id) ? [] : [`${kind} ${id}`])),
        );
        expect(asked).toEqual(expect.arrayContaining(missing));
      }),
      { numRuns: thorough(300, 8) },
    );
  },
  thorough(900_000, 120_000),
);
