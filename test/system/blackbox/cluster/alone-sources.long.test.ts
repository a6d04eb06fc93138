/**
 * A member without a majority hears the real Prometheus and carbon-c-relay, polls for itself, and reaches people.
 * Twilio, Slack and Graphite are mocks.
 */

import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, describe, onTestFinished } from 'vitest';
import { SlackMock } from '../../../io/daemon/answers/chat/slack-mock.ts';
import { TwilioMock } from '../../../io/daemon/answers/phone/twilio-mock.ts';
import { listenOnNewPort } from '../../../support/listen.ts';
import { freePort, freePorts } from '../../../support/ports.ts';
import { startPrometheus } from '../../../support/servers.ts';
import { hasTool } from '../../../support/tools.ts';
import { inProcess } from '../in-process.ts';
import { Receiver, until } from '../program.ts';
import {
  everySecond,
  lineOf,
  Outage,
  playAtOnce,
  printSecondsSince,
  routeTo,
  type Member,
} from './outage.ts';
import { send, startRelay, written } from './sharded.ts';

const ANA = '+15005550009';
const BEN = '+15005550010';
/** The start of links. Nothing listens there. */
const EXTERNAL = 'http://127.0.0.1:9';

/** Starts a server that answers with what `answer` returns for the URL, or with 500 for null. Returns its address. */
async function serve(answer: (url: string) => string | null): Promise<string> {
  const server = createServer(({ url = '' }, response) => {
    const text = answer(url);
    response.writeHead(text === null ? 500 : 200).end(text);
  });
  onTestFinished(() => server.close().closeAllConnections());
  return `127.0.0.1:${await listenOnNewPort(server)}`;
}

/** Starts a Prometheus that pushes to `members`. Returns a function that makes it fire DatabaseDown. */
async function prometheusFor(members: readonly Member[]): Promise<() => void> {
  let isUp = true;
  const exporter = await serve(() => `database_up ${Number(isUp)}\n`);
  const rules = await written(`groups: [{name: g, interval: 1s, rules: [
    {alert: DatabaseDown, expr: database_up == 0, labels: {severity: critical}, annotations: {summary: db-1 does not answer}}]}]`);
  const targets = JSON.stringify(members.map(({ addresses }) => addresses.http));
  const address = `127.0.0.1:${await freePort()}`;
  await startPrometheus(
    address,
    `rule_files: ['${rules}']
scrape_configs: [{job_name: db, static_configs: [{targets: ['${exporter}']}]}]
alerting: {alertmanagers: [{static_configs: [{targets: ${targets}}]}]}`,
    // The default of Prometheus.
    '1m',
  );
  await untilAnswered(address, 'database_up');
  return () => void (isUp = false);
}

function untilAnswered(prometheus: string, query: string): Promise<void> {
  return until(async () => {
    const answer = await fetch(`http://${prometheus}/api/v1/query?query=${query}`).catch(
      () => null,
    );
    return (await answer?.text())?.includes('"value"') === true;
  });
}

describe.skipIf(!['prometheus', 'carbon-c-relay'].every(hasTool))('with real senders', () => {
  playAtOnce('a member that is alone pages for what they send', {
    async 'two of three are killed, and people get an SMS, a call and a chat message'() {
      const twilio = await new TwilioMock().start();
      const slack = await new SlackMock().start();
      onTestFinished(() => (twilio.stop(), slack.stop()));
      const phone = (to: string): string =>
        `[{${twilio.keys(to)}, interactive: true}, {${twilio.keys(to)}, interactive: true, type: call, after: 5s}]`;
      const outage = await Outage.open({
        flags: ['--external-url', EXTERNAL],
        config: () => `trouble_alerts: false
route: {receiver: team, group_by: [alertname], group_wait: 2s, escalation: ops}
receivers: [{name: team, slack_configs: [{${slack.keys()}}]}]
checks: [{name: High, series: 'load.*', above: 90, severity: critical}]
people: [{name: ana, twilio_configs: ${phone(ANA)}}, {name: ben, twilio_configs: ${phone(BEN)}}]
escalations: [{name: ops, steps: [{notify: [ana], wait: 30s}, {notify: [ben], wait: 1h}]}]`,
      });
      const [alpha, bravo, charlie] = outage.members;
      const breakDatabase = await prometheusFor(outage.members);
      const relayPort = await freePort();
      const relayFile = await written(`
        listen type linemode 127.0.0.1:${relayPort} proto tcp;
        cluster tocsin any_of ${outage.members.map(({ addresses }) => addresses.carbon).join(' ')};
        match ^load send to tocsin;`);
      await startRelay(relayFile, relayPort);
      let load = 5;
      everySecond(() => send(relayPort, { 'load.web': load }));

      await outage.kill(alpha, bravo);
      const killedAt = Date.now();
      breakDatabase();
      load = 99;
      const calls = (to: string) => twilio.calls.filter((call) => call.to === to);
      const channels = {
        'the chat message': () => slack.messages.map(({ body }) => JSON.stringify(body)),
        'the SMS to the first person': () => twilio.textsTo(ANA),
        'the call to the first person': () => calls(ANA).map(({ twiml }) => twiml),
        'the SMS to the second person': () => twilio.textsTo(BEN),
        'the call to the second person': () => calls(BEN).map(({ twiml }) => twiml),
      };
      const arrivals = Object.entries(channels).flatMap(([channel, texts]) =>
        [/Database ?Down/i, /High/i].map(async (problem) => {
          await until(() => texts().some((text) => problem.test(text)));
          printSecondsSince(killedAt, `from the kill to ${channel} about ${problem.source}`);
        }),
      );
      await Promise.all(arrivals);

      for (const texts of Object.values(channels)) {
        expect(texts()).toHaveLength(2);
        for (const text of texts()) {
          expect(text).toContain('[from charlie without a majority]');
          expect(text).not.toMatch(/Ack: |\/ack|\/incidents|Reply \d|<Gather|Press \d|"button"/);
        }
      }
      for (const text of twilio.textsTo(BEN)) expect(text).toMatch(/ana was paged \d+ seconds ago/);
      const silence = {
        matchers: [{ name: 'a', value: 'b', isRegex: false }],
        comment: 'c',
        createdBy: 'ana',
      };
      const period = { startsAt: new Date(), endsAt: new Date(Date.now() + 60_000) };
      expect((await charlie.post('/api/v2/silences', { ...silence, ...period })).status).toBe(503);

      // The cluster's own pages can be answered.
      await outage.bringBack(alpha, bravo);
      await until(() => twilio.codeOf(ANA) !== '' && slack.messages.length === 4);
      expect(slack.messages.map(({ labels }) => labels.length > 0)).toEqual([
        false,
        false,
        true,
        true,
      ]);
    },

    async 'a site is cut off with its own Prometheus'() {
      const outage = await Outage.open();
      const [, , charlie] = outage.members;
      const breakDatabase = await prometheusFor([charlie]);

      outage.cut(charlie);
      const cutAt = Date.now();
      breakDatabase();
      await until(() => outage.pages().length > 0);
      printSecondsSince(cutAt, 'from the cut to the page of the site');
      await outage.expectPages('firing DatabaseDown from charlie');

      await outage.heal();
      await outage.expectPages('firing DatabaseDown from charlie', 'firing DatabaseDown');
    },

    async 'a step is due after the kill, and an acknowledgement is refused'() {
      const ben = await Receiver.listen();
      const outage = await Outage.open({
        config: (url) => `trouble_alerts: false
route: {receiver: team, group_wait: 0s, escalation: ops}
receivers: [{name: team}]
people: [{name: ana, webhook_configs: [{url: '${url}'}]}, {name: ben, webhook_configs: [{url: '${ben.url}'}]}]
escalations: [{name: ops, steps: [{notify: [ana], wait: 20s}, {notify: [ben], wait: 1h}]}]`,
      });
      const [alpha, bravo, charlie] = outage.members;
      expect(await charlie.push('Down')).toBe(200);
      await outage.expectPages('firing Down');

      await outage.kill(alpha, bravo);
      await until(() => ben.notifications.length > 0);
      expect(ben.notifications.map(lineOf)).toEqual(['firing Down from charlie']);
      expect(
        await inProcess('alert', 'ack', 'alertname=Down', '--url', charlie.url('')),
      ).toMatchObject({ code: 4 });
      await outage.expectPages('firing Down');
    },

    async 'the member polls Graphite and Prometheus, and a failed or empty poll raises nothing'() {
      let isOutage = false;
      const polls = { probe: 0, failing: 0 };
      const points = (target: string, value: number): string =>
        JSON.stringify([{ target, datapoints: [[value, Math.floor(Date.now() / 1_000)]] }]);
      const server = await serve((url) => {
        if (url === '/metrics') return isOutage ? 'queue 99\n' : 'queue 1\nworker 1\n';
        if (url.startsWith('/busy/')) return points('load.web', isOutage ? 99 : 1);
        if (url.startsWith('/empty/')) return isOutage ? '[]' : points('pulse.empty', 1);
        if (isOutage) polls[url === '/probe' ? 'probe' : 'failing']++;
        return isOutage ? null : points('pulse.failing', 1);
      });
      const [prometheus, dead] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
      const scrape = `scrape_configs: [{job_name: app, static_configs: [{targets: ['${server}']}]}]`;
      await startPrometheus(prometheus, scrape);
      const killOther = await startPrometheus(dead, scrape);
      for (const each of [prometheus, dead]) await untilAnswered(each, 'worker');
      const rules = await written(`groups: [{name: g, interval: 1s, rules: [
        {alert: LongQueue, expr: queue > 90}, {alert: NoWorker, expr: absent(worker)}]}]`);
      const graphite = (name: string): string =>
        `{name: ${name}, graphite: {url: 'http://${server}/${name}', targets: [a], interval: 1s}}`;
      const outage = await Outage.open({
        config: (url) => `${routeTo(url)}monitors:
  - ${graphite('busy')}
  - ${graphite('empty')}
  - ${graphite('failing')}
  - {name: rules, prometheus: {url: 'http://${prometheus}', rule_files: ['${rules}']}}
  - {name: dead, prometheus: {url: 'http://${dead}', rule_files: ['${rules}'], external_labels: {site: b}}}
  - {name: probe, poll_from: all, http: {url: 'http://${server}/probe', interval: 1s}}`,
      });
      const [alpha, bravo, charlie] = outage.members;
      await charlie.define('definitions/checks/Gone', { series: 'pulse.*', missing: '20s' });
      await charlie.define('definitions/checks/MonitorDown', { series: '*.up', below: 1 });
      await outage.expectPages();

      await outage.kill(alpha, bravo);
      const killedAt = Date.now();
      await killOther();
      await charlie.untilAlone();
      isOutage = true;
      await until(() => outage.pages().length >= 2 && polls.failing > 0);
      printSecondsSince(killedAt, 'from the kill to the pages of both polls');
      await sleep(25_000);
      await outage.expectPages('firing High from charlie', 'firing LongQueue from charlie');
      expect(polls.probe).toBe(0);
    },
  });
});
