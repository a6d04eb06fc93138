/** Moves an account in as a user does, with the built program, and finds out whom an alert then pages. */

import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import {
  command,
  configFile,
  isReady,
  PROGRAM,
  Receiver,
  scratch,
  start,
  tocsin,
  until,
  type Daemon,
} from '../../../../system/blackbox/program.ts';
import { serveVendor, type Mock } from './vendor-server.ts';

/** Opens the incident `id` on a node, as a tool does that has been sending to the vendor. */
export type Sender = (daemon: Daemon, id: string) => Promise<Response>;

export const SENDERS = {
  opsgenie:
    (key: string): Sender =>
    (daemon, id) =>
      fetch(daemon.url('/in/opsgenie/v2/alerts'), {
        method: 'POST',
        headers: { authorization: `GenieKey ${key}` },
        body: JSON.stringify({ alias: id, message: id, priority: 'P1' }),
      }),
  pagerduty:
    (key: string): Sender =>
    (daemon, id) =>
      daemon.post('/in/pagerduty/v2/enqueue', {
        routing_key: key,
        event_action: 'trigger',
        dedup_key: id,
        payload: { summary: id, source: 'db1', severity: 'critical' },
      }),
  oncall:
    (key: string): Sender =>
    (daemon, id) =>
      daemon.post(`/integrations/v1/formatted_webhook/${key}/`, { alert_uid: id, title: id }),
};

export interface Move {
  readonly vendor: keyof typeof SENDERS;
  readonly mock: Mock;
  readonly token: string;
  /** The environment of the import and of the node, which can give them another time. */
  readonly env?: Readonly<Record<string, string>>;
}

export interface MovedIn {
  /** Sends an alert, and returns the e-mail addresses of the people who are paged, sorted. */
  paged(sender: Sender, countMin: number): Promise<readonly string[]>;
  /** Stops the node, calls `meanwhile`, and starts the node again. */
  restart(meanwhile: () => void): Promise<void>;
}

/** Imports from the mock, starts a node, applies the definitions, and posts the overrides. */
export async function moveIn({ env = {}, mock, token, vendor }: Move): Promise<MovedIn> {
  const home = await scratch();
  const folder = path.join(home, 'moved');
  const template = path.join(home, 'person.yml');
  const server = await serveVendor(mock);
  const receiver = await Receiver.listen();
  onTestFinished(() => server.close());
  const channel = `{webhook_configs: [{url: '${receiver.url}\${name}'}]}`;
  const methods = ['email', 'sms', 'call', 'app', 'chat'];
  await writeFile(template, methods.map((method) => `${method}: ${channel}\n`).join(''));

  const variables = Object.entries(env).map((pair) => pair.join('='));
  const fetching = ['import', vendor, '--api-url', server.url, '--token-file', '-'];
  const saving = ['--save', folder, '--person-template', template];
  const program = [...variables, ...PROGRAM, ...fetching, ...saving];
  const imported = await command('sh', '-c', 'echo "$0" | env "$@"', token, ...program);
  expect(imported).toMatchObject({ code: 0 });
  expect(new Set(server.requests.map(({ method }) => method))).toEqual(new Set(['GET']));

  const config = await configFile(home, 'route: {receiver: nobody}\nreceivers: [{name: nobody}]\n');
  const startNode = async (): Promise<Daemon> => {
    const started = await start({ config, dataDir: path.join(home, 'data'), env });
    await until(() => isReady(started));
    return started;
  };
  let daemon = await startNode();
  const node = ['--url', daemon.url(''), '--timeout', '1m'];
  const file = path.join(folder, 'definitions.yml');
  expect(await tocsin('definition', 'apply', file, ...node)).toMatchObject({ code: 0 });
  const posted = await tocsin('import', vendor, '--saved', folder, '--overrides', ...node);
  expect([posted.code, posted.stdout]).toEqual([
    0,
    expect.stringMatching(/^[1-9]\d* overrides? posted/m),
  ]);

  const { people } = parse(await readFile(file, 'utf8')) as {
    readonly people: readonly { readonly name: string; readonly email: string }[];
  };
  const pagedFor = (id: string): readonly string[] => {
    const names = receiver.notifications
      .filter(({ alerts }) => alerts.some(({ labels }) => labels['intake_id'] === id))
      .map((each) => each.receiver);
    return [...new Set(names)]
      .map((name) => people.find((each) => each.name === name)?.email ?? name)
      .sort();
  };
  let incidents = 0;
  return {
    paged: async (sender, countMin) => {
      // The second incident begins after the first has paged. Once it has paged too, no page of the first is under way.
      const ids = [`incident-${++incidents}`, `incident-${++incidents}`] as const;
      for (const id of ids) {
        expect((await sender(daemon, id)).ok).toBe(true);
        await expect.poll(() => pagedFor(id).length).toBeGreaterThanOrEqual(countMin);
      }
      return pagedFor(ids[0]);
    },
    restart: async (meanwhile) => {
      expect(await daemon.kill('SIGTERM')).toBe(0);
      meanwhile();
      daemon = await startNode();
    },
  };
}
