/** A real node with 19 people of the API, whose Twilio token is revoked. Mocks on loopback play Twilio and ntfy. */

import { createServer } from 'node:http';
import { onTestFinished } from 'vitest';
import { listenOnNewPort } from '../../../../support/listen.ts';
import { configFile, scratch, start, until } from '../../../../system/blackbox/program.ts';
import { ACCOUNT, OUR_NUMBER, TwilioMock } from './twilio-mock.ts';

export const REVOKED = 'a-planted-revoked-token';
export const NTFY_TOKEN = 'a-planted-ntfy-token';

const NAMES =
  'ana ben cem dora eve finn gita hugo ines jon kim lena mona nils olga pia quin rosa sam';

export const PEOPLE = NAMES.split(' ');

export function numberOf(name: string): string {
  return `+150055501${String(PEOPLE.indexOf(name)).padStart(2, '0')}`;
}

/** Returns the URL of a mock of ntfy, and the authorization of each message that it has got. */
async function startNtfyMock(): Promise<{ url: string; logins: readonly unknown[] }> {
  const logins: unknown[] = [];
  const server = createServer((request, response) => {
    logins.push(request.headers.authorization);
    request.resume().on('end', () => response.end('{"id": "1", "event": "message"}'));
  });
  onTestFinished(() => server.close().closeAllConnections());
  return { url: `http://127.0.0.1:${await listenOnNewPort(server)}`, logins };
}

/** Ana is on call, and has been paged: her push is delivered, and her SMS is refused. Sam has no push. */
export async function startCompany(tokenIsIn: 'global' | 'each channel') {
  const twilio = await new TwilioMock().start();
  const ntfy = await startNtfyMock();
  onTestFinished(() => twilio.stop());
  const folder = await scratch();
  const login = { api_url: twilio.origin, account_sid: ACCOUNT, from: OUR_NUMBER };
  const write = (token: string, ntfyUrl = ntfy.url) => {
    const keys = Object.entries(tokenIsIn === 'global' ? { ...login, auth_token: token } : {});
    const global = {
      ...Object.fromEntries(keys.map(([key, value]) => [`twilio_${key}`, value])),
      ntfy_api_url: ntfyUrl,
      ntfy_token: NTFY_TOKEN,
    };
    const route = { receiver: 'team', group_wait: '0s' };
    return configFile(folder, JSON.stringify({ global, route, receivers: [{ name: 'team' }] }));
  };
  const dataDir = `${folder}/data`;
  const node = await start({ config: await write(REVOKED), dataDir });
  const own = tokenIsIn === 'global' ? {} : { ...login, auth_token: REVOKED };
  for (const name of PEOPLE) {
    const phone = { ...own, to: numberOf(name) };
    await node.define(`definitions/people/${name}`, {
      ...(name !== 'sam' && { ntfy_configs: [{ topic: `topic-of-${name}` }] }),
      twilio_configs: [
        { ...phone, interactive: true },
        { ...phone, type: 'call', after: '1h' },
      ],
    });
  }
  const rotations = [{ people: ['ana'], start: '2020-01-01T00:00', shift: '1w' }];
  await node.define('definitions/schedules/primary', { rotations });
  await node.define('definitions/escalations/ops', {
    steps: [{ notify: ['primary'], wait: '2h' }],
  });
  await node.define('definitions/subscriptions/all', {
    matchers: ['severity="critical"'],
    escalation: 'ops',
  });
  const alerts = [{ labels: { alertname: 'DiskFull', severity: 'critical' } }];
  await node.post('/api/v2/alerts', alerts);
  await until(async () => {
    const attention = await node.getWhenReady('/tocsin/v1/attention');
    const known = ['failingIntegrations', 'unreachable', 'downConnections'];
    return ntfy.logins.length > 0 && known.every((key) => key in (attention as object));
  });
  /** Resolves to the text of the answer. */
  const reload = async (...keys: Parameters<typeof write>): Promise<string> => {
    await write(...keys);
    return (await node.post('/-/reload', '')).text();
  };
  return { node, twilio, ntfy, dataDir, reload };
}
