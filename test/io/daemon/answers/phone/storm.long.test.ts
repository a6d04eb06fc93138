/**
 * An intake opens 500 problems in a minute, Prometheus fires one alert in the middle, and the leader is killed. The three
 * members, Prometheus and ntfy are real processes, and ntfy has its default rate limit. Twilio is a mock.
 */

import { writeFile } from 'node:fs/promises';
import { expect, it, onTestFinished } from 'vitest';
import type { NotificationAnswer } from '../../../../../src/io/service/api/notifications.ts';
import { freePort } from '../../../../support/ports.ts';
import { startNtfy, startPrometheus } from '../../../../support/servers.ts';
import { hasTool } from '../../../../support/tools.ts';
import {
  configFile,
  leaderOf,
  scratch,
  start,
  together,
  tocsin,
  until,
  type Daemon,
} from '../../../../system/blackbox/program.ts';
import { ACCOUNT, AUTH_TOKEN, OUR_NUMBER, TwilioMock, type Call } from './twilio-mock.ts';

const NUMBERS = { ana: '+15005550009', ben: '+15005550010' };
const CHANNELS = { sms: 'twilio[0]', call: 'twilio[1]', ntfy: 'ntfy[0]' };
type Person = keyof typeof NUMBERS;
type Channel = keyof typeof CHANNELS;
const ALL_CHANNELS = Object.keys(CHANNELS) as readonly Channel[];

const MINUTE_MS = 60_000;
/** The time that a busy machine may add to the wait of a page. */
const SLACK_MS = 5_000;
const STORM_SIZE = 500;
/** The number of problems that follow the first bundle. They make a second bundle, which needs its own answer. */
const LATE_SIZE = 14;
/** Each environment is a set of alike alerts. A bundle names only five sets, so each answer leaves some alerts open. */
const ENVIRONMENTS = ['berlin', 'dublin', 'lisbon', 'madrid', 'oslo', 'prague', 'vienna'];
const INTAKE_KEY = '0123456789abcdef0123456789abcdef';
/** The start of links. Nothing listens there: the mock posts to a member, as a proxy would. */
const EXTERNAL = 'http://127.0.0.1:9';

async function startCluster(folder: string, ntfy: string, twilio: TwilioMock): Promise<Daemon[]> {
  const person = (name: Person): string => `
  - name: ${name}
    ntfy_configs: [{topic: ${name}}]
    twilio_configs:
      - {to: '${NUMBERS[name]}', interactive: true}
      - {to: '${NUMBERS[name]}', interactive: true, type: call}`;
  await writeFile(`${folder}/zabbix.key`, INTAKE_KEY);
  const config = await configFile(
    folder,
    `global:
  ntfy_api_url: '${ntfy}'
  twilio_api_url: '${twilio.origin}'
  twilio_account_sid: ${ACCOUNT}
  twilio_auth_token: ${AUTH_TOKEN}
  twilio_from: '${OUR_NUMBER}'
route: {receiver: team, group_by: [alertname], group_wait: 0s, escalation: ops}
receivers: [{name: team}]
people: ${person('ana')}${person('ben')}
escalations: [{name: ops, steps: [{notify: [ana], wait: 3m10s}, {notify: [ben], wait: 1h}]}]
intakes:
  - name: zabbix
    key_file: ${folder}/zabbix.key
    labels: {env: '{{ .env }}', host: '{{ .host }}'}
    routes: [{escalation: ops}]`,
  );
  const member = (name: string, ...flags: readonly string[]): Promise<Daemon> =>
    start({
      config,
      dataDir: `${folder}/${name}`,
      name,
      flags: [...flags, '--external-url', EXTERNAL],
    });
  const first = await member('n1');
  const join = ['--join', first.addresses.peer];
  const all = [first, await member('n2', ...join), await member('n3', ...join)];
  await together(all);
  return all;
}

/** Starts a Prometheus that fires the alert DatabaseDown from the time `at`, and pushes it to all `members`. */
async function fireDatabaseDown(at: number, members: readonly Daemon[]): Promise<void> {
  const rules = `${await scratch()}/rules.yml`;
  await writeFile(
    rules,
    `groups:
- name: database
  interval: 1s
  rules:
  - alert: DatabaseDown
    expr: vector(time()) > ${at / 1_000}
    labels: {severity: critical, instance: db-1}
    annotations: {summary: no answer for 2 minutes}`,
  );
  const targets = JSON.stringify(members.map(({ addresses }) => addresses.http));
  await startPrometheus(
    `127.0.0.1:${await freePort()}`,
    `rule_files: ['${rules}']
alerting: {alertmanagers: [{static_configs: [{targets: ${targets}}]}]}`,
    // A pushed alert expires after four times this delay, which must outlast a failover.
    '1m',
  );
}

/** Opens one problem through the intake. Like a real sender, it retries while the cluster has no leader. */
function openProblem(member: Daemon, id: number): Promise<void> {
  const host = `web-${id}`;
  const env = ENVIRONMENTS[id % ENVIRONMENTS.length];
  const problem = { alert_uid: host, title: 'Host is unreachable', host, env };
  return until(async () => {
    const response = await member.post(`/in/webhook/${INTAKE_KEY}`, problem);
    const text = await response.text();
    if (!response.ok && response.status !== 503) throw new Error(`${response.status}: ${text}`);
    return response.ok;
  });
}

/** Opens the problems of the storm evenly over a minute. A problem does not wait for the answer to the problem before. */
async function openStorm(member: Daemon, startedAt: number): Promise<void> {
  const requests: Promise<void>[] = [];
  for (let id = 0; id < STORM_SIZE; id++) {
    await until(() => Date.now() >= startedAt + (id * MINUTE_MS) / STORM_SIZE);
    requests.push(openProblem(member, id));
  }
  await Promise.all(requests);
}

/** An SMS, a call or a push, as its service has received it. */
interface Received {
  readonly at: number;
  readonly text: string;
}

/** The ledgers of Twilio and ntfy. They leave out the copies that are marked as possible duplicates. */
class Ledgers {
  readonly #requests: { readonly at: number; readonly form: URLSearchParams }[] = [];
  readonly #ntfy: string;

  constructor(twilio: TwilioMock, ntfy: string) {
    this.#ntfy = ntfy;
    twilio.intercept = (method, form) => {
      if (method === 'POST') this.#requests.push({ at: Date.now(), form });
      return undefined;
    };
  }

  /** Do not call this in a tight loop for ntfy: each read counts towards the same rate limit as the pages. */
  async of(person: Person, channel: Channel): Promise<readonly Received[]> {
    const all = channel === 'ntfy' ? await this.#pushes(person) : this.#twilio(person, channel);
    return all.filter(({ text }) => !/possible duplicate/i.test(text));
  }

  #twilio(person: Person, channel: Channel): readonly Received[] {
    return this.#requests.flatMap(({ at, form }) => {
      const text = form.get(channel === 'sms' ? 'Body' : 'Twiml');
      return text !== null && form.get('To') === NUMBERS[person] ? { at, text } : [];
    });
  }

  async #pushes(topic: string): Promise<readonly Received[]> {
    const response = await fetch(`${this.#ntfy}/${topic}/json?poll=1`);
    expect(response.status).toBe(200);
    const lines = (await response.text()).split('\n').filter((line) => line !== '');
    return lines.map((line) => {
      const push = JSON.parse(line) as { time: number; title: string; message: string };
      return { at: push.time * 1_000, text: `${push.title}\n${push.message}` };
    });
  }
}

/** Returns the notifications to one channel of a person, oldest first. */
async function notificationsOf(member: Daemon, person: Person, channel: Channel) {
  const query = `limit=1000&integration=${encodeURIComponent(`${person}/${CHANNELS[channel]}`)}`;
  const rows = await member.getWhenReady(`/tocsin/v1/notifications?${query}`);
  return (rows as readonly NotificationAnswer[]).toReversed();
}

/** Returns the single pages and the bundles that a service has accepted, without the pages that a bundle has carried. */
async function messagesOf(member: Daemon, person: Person, channel: Channel) {
  return (await notificationsOf(member, person, channel)).filter(
    ({ bundle, status }) => bundle === undefined && ['delivered', 'unconfirmed'].includes(status),
  );
}

function alertsIn(messages: readonly NotificationAnswer[]): readonly string[] {
  return messages.flatMap(({ firing, unnamed = [] }) => [...firing, ...unnamed]).toSorted();
}

/** Returns the number of alerts that the text of a page announces. A single page may have no number. */
function alertCountIn({ text }: Received): number {
  const [, written, spoken] = /FIRING(?::| \()(\d+)|(\d+) alerts are firing/.exec(text) ?? [];
  return Number(written ?? spoken ?? 1);
}

interface Alert {
  readonly fingerprint: string;
  readonly labels: Readonly<Record<string, string>>;
}

it.runIf(hasTool('prometheus') && hasTool('ntfy'))(
  'a storm reaches a phone as a few bundles across a failover, and only the unanswered alerts reach the secondary',
  { timeout: 900_000 },
  async () => {
    const folder = await scratch();
    const ntfy = await startNtfy();
    const twilio = await new TwilioMock().start();
    onTestFinished(() => twilio.stop());
    const ledgers = new Ledgers(twilio, ntfy);
    const all = await startCluster(folder, ntfy, twilio);
    const leader = await leaderOf(all);
    const survivors = all.filter((each) => each !== leader);
    const [member = leader] = survivors;
    const alerts = async (query = '') =>
      (await member.getWhenReady(`/api/v2/alerts${query}`)) as readonly Alert[];
    const acknowledged = async (): Promise<readonly string[]> =>
      ((await member.getWhenReady('/tocsin/v1/acks')) as readonly Alert[])
        .map(({ fingerprint }) => fingerprint)
        .toSorted();
    const waitForTime = (at: number): Promise<void> => until(() => Date.now() >= at);
    /** Waits for the first message to ana on this channel that has the alert. */
    const messageWith = async (channel: Channel, { fingerprint }: Alert) => {
      const find = async () =>
        (await messagesOf(member, 'ana', channel)).find((each) =>
          alertsIn([each]).includes(fingerprint),
        );
      await expect.poll(find, { interval: 1_000, timeout: 2 * MINUTE_MS }).toBeDefined();
      return (await find()) as NotificationAnswer;
    };

    // The storm begins. The leader is killed while the page for Prometheus's alert waits for a bundle.
    const startedAt = Date.now();
    await fireDatabaseDown(startedAt + MINUTE_MS / 2, all);
    const storm = openStorm(member, startedAt);
    const databasePage = async (channel: Channel) =>
      (await notificationsOf(member, 'ana', channel)).find(
        ({ groupLabels }) => groupLabels['alertname'] === 'DatabaseDown',
      );
    await waitForTime(startedAt + MINUTE_MS / 2);
    await expect
      .poll(() => databasePage('sms'), { interval: 500, timeout: MINUTE_MS })
      .toMatchObject({ status: 'owed' });
    const killedAt = Date.now();
    await leader.kill('SIGKILL');
    await leaderOf(survivors);
    const electionMs = Date.now() - killedAt;
    await storm;

    // Ana answers the first bundle with a key, after all three channels have told her of it.
    const [database] = (await alerts('?filter=alertname=DatabaseDown')) as [Alert];
    const firstBundles = {
      sms: await messageWith('sms', database),
      call: await messageWith('call', database),
      ntfy: await messageWith('ntfy', database),
    };
    const call = twilio.calls.find(({ twiml }) => twiml.includes('DatabaseDown')) as Call;
    const speech = call.twiml;
    expect(await twilio.press(call, '1', member.url(''))).toMatch(
      /^Acknowledged by ana\. \d+ other alerts keep escalating\./,
    );
    expect(await acknowledged()).toEqual(firstBundles.call.firing.toSorted());

    // More problems follow, and ana answers their bundle with its code.
    const lastId = STORM_SIZE + LATE_SIZE - 1;
    for (let id = STORM_SIZE; id <= lastId; id++) await openProblem(member, id);
    const [lastProblem] = (await alerts(`?filter=host=web-${lastId}`)) as [Alert];
    const secondBundle = await messageWith('sms', lastProblem);
    const secondText = twilio.textsTo(NUMBERS.ana).at(-1) ?? '';
    twilio.reply(NUMBERS.ana, twilio.codeOf(NUMBERS.ana));
    await until(() => twilio.textsTo(NUMBERS.ana).at(-1)?.startsWith('Acknowledged') === true);

    // The answers have covered the sets that their bundles named, and no other alerts.
    const covered = new Set([...firstBundles.call.firing, ...secondBundle.firing]);
    expect.soft(await acknowledged()).toEqual([...covered].toSorted());
    const firing = await alerts();
    expect.soft(firing).toHaveLength(STORM_SIZE + LATE_SIZE + 1);
    for (const [bundle, text] of [
      [firstBundles.call, speech],
      [secondBundle, secondText],
    ] as const) {
      const named = firing.filter(({ fingerprint }) => bundle.firing.includes(fingerprint));
      expect
        .soft(new Set(named.flatMap(({ labels }) => labels['env'] ?? [])))
        .toEqual(new Set(ENVIRONMENTS.filter((env) => text.includes(env))));
      expect.soft(bundle.unnamed).not.toEqual([]);
    }
    const uncovered = firing
      .map(({ fingerprint }) => fingerprint)
      .filter((each) => !covered.has(each));

    // Each channel of ben gets every alert that the answers did not cover, once, and no other alert.
    await waitForTime(startedAt + 3 * MINUTE_MS);
    for (const channel of ALL_CHANNELS) {
      await expect
        .poll(async () => alertsIn(await messagesOf(member, 'ben', channel)), {
          interval: 2_000,
          // The late problems reach step 2 in the fifth minute. Ben knows of them, so they may wait five more minutes.
          timeout: 7 * MINUTE_MS,
        })
        .toEqual(uncovered.toSorted());
      const received = await ledgers.of('ben', channel);
      expect
        .soft(received.reduce((sum, each) => sum + alertCountIn(each), 0))
        .toBe(uncovered.length);
      expect.soft(received.filter(({ text }) => text.includes('DatabaseDown'))).toEqual([]);
    }

    // Ana's phone has stayed usable in the first three minutes. The SMS that confirms her code counts too.
    const earlyCount = async (channel: Channel): Promise<number> =>
      (await ledgers.of('ana', channel)).filter(({ at }) => at <= startedAt + 3 * MINUTE_MS).length;
    const smsCount = await earlyCount('sms');
    const callCount = await earlyCount('call');
    expect.soft(smsCount).toBeLessThanOrEqual(10);
    expect.soft(callCount).toBeLessThanOrEqual(6);
    console.info(
      `${smsCount} SMS and ${callCount} calls in three minutes; the election took ${electionMs} ms; ${covered.size} alerts were covered, and ${uncovered.length} reached the secondary`,
    );

    // Each channel has named Prometheus's alert in time. `explain` and `message` show the bundle that named it.
    const store = `${folder}/n${all.indexOf(member) + 1}`;
    const story = (await tocsin('explain', store, 'DatabaseDown')).stdout;
    for (const channel of ALL_CHANNELS) {
      const page = (await databasePage(channel)) as NotificationAnswer;
      const received = await ledgers.of('ana', channel);
      const { at, text } = received.find((each) => each.text.includes('DatabaseDown')) as Received;
      const waitedMs = at - Date.parse(page.decidedAt ?? '');
      expect.soft(waitedMs).toBeLessThanOrEqual(MINUTE_MS + electionMs + SLACK_MS);
      console.info(`${channel} named DatabaseDown ${waitedMs} ms after the decision to page`);

      const carrier = `left in bundle ${firstBundles[channel].id} of ${alertCountIn({ at, text })} alerts`;
      expect.soft(story).toContain(carrier);
      const shown = await tocsin('message', store, page.id, '-o', 'json');
      const { messages } = JSON.parse(shown.stdout) as {
        messages: [{ readable: { text: string } }];
      };
      // `message` hides the token of the link and the code.
      const masked = text.replace(/\/ack\/\w+/, '/ack/TOKEN').replace(/Reply \d+/, 'Reply ******');
      expect.soft(messages[0].readable.text).toContain('DatabaseDown');
      expect.soft(masked).toContain(messages[0].readable.text);
    }

    // `noise` counts the delivered messages. A call is delivered only if somebody presses a key.
    const deliveredTo = async (person: Person): Promise<number> => {
      const texts = [...(await ledgers.of(person, 'sms')), ...(await ledgers.of(person, 'ntfy'))];
      const pages = texts.filter(({ text }) => !text.startsWith('Acknowledged'));
      return pages.length + (person === 'ana' ? 1 : 0);
    };
    const noise = async (): Promise<unknown> => {
      const { stdout } = await tocsin('noise', store, '--group-by', 'person', '-o', 'json');
      const rows = (JSON.parse(stdout) as { noise: { by: { person: string }; notified: number }[] })
        .noise;
      return Object.fromEntries(rows.map(({ by, notified }) => [by.person, notified]));
    };
    // The leader learns from a later poll that Twilio has delivered the last SMS.
    await until(async () =>
      (await messagesOf(member, 'ben', 'sms')).every(({ status }) => status === 'delivered'),
    );
    expect
      .soft(await noise())
      .toMatchObject({ ana: await deliveredTo('ana'), ben: await deliveredTo('ben') });
  },
);
