/**
 * Plays the scenarios of a week on call. Ana is primary and Ben secondary. The policy pages the primary, after 15
 * minutes the secondary, and after 30 more minutes starts again. Each person has a push message, an SMS and, after 5
 * minutes, a call. The team has the Slack channel #ops. All other settings are the defaults: see `team.ts`.
 *
 * A ledger has a line for each event, which begins with `>`, and for each message. The number after `ntfy` or `Pushover`
 * is the priority, and ` | ` stands for a line break. `npx vitest run test/system/week -u` rewrites the ledgers, and
 * `TOCSIN_PRINT_TEXTS=1` also prints each push message as the other channels would show it. `TOCSIN_PRINT_TEXTS=guided`
 * prints the ledgers of a team that comes from `tocsin init` and the guided setup: see `guided.ts`.
 */

import { expect, onTestFinished } from 'vitest';
import type { IntakeEvent } from '../../../src/commands/input/intakes.ts';
import { detailOf } from '../../../src/io/base/lib/text/form-messages.ts';
import { timeZones } from '../../../src/io/base/lib/time/template-zones.ts';
import type { Delivery, Notifier } from '../../../src/io/base/ports/notifier.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { createNotifiers } from '../../../src/io/connectors/notify/notifiers.ts';
import { takePress } from '../../../src/io/daemon/answers/press.ts';
import { takeSms } from '../../../src/io/daemon/answers/sms.ts';
import { lostPolicyWarnings } from '../../../src/io/service/queries/on-call/lost-policies.ts';
import { movedShiftWarnings } from '../../../src/io/service/queries/on-call/moved-shifts.ts';
import { movedStepWarnings } from '../../../src/io/service/queries/on-call/moved-steps.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { rowsOf } from '../../../src/projections/fold/state/store/paged-table.ts';
import type { SlackMessage } from '../../io/daemon/answers/chat/slack-mock.ts';
import type { Call } from '../../io/daemon/answers/phone/twilio-mock.ts';
import { openHarness, type ApiHarness } from '../../io/daemon/http/harness.ts';
import { event, type Sketch } from '../../io/daemon/http/tocsin/intake-harness.ts';
import { sampled } from '../../support/thorough.ts';
import { addToTurns, initialFile, runGuidedSetup } from './guided.ts';
import { Leader } from './leader.ts';
import { onOtherChannels } from './other-channels.ts';
import { EXTERNAL_URL, numberOf, Team, type Received, type Setup } from './team.ts';

const DAY = '2024-03-06';
const timeOf = (clockTime: string): number => Date.parse(`${DAY}T${clockTime}Z`);

export interface Alert {
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}

export const host = (number: number): Alert => ({
  labels: { alertname: 'HostDown', instance: `node-${number}` },
  annotations: { summary: 'No answer to ping' },
});

export const hosts = (first: number, last: number): readonly Alert[] =>
  Array.from({ length: last - first + 1 }, (_, i) => host(first + i));

export const disk = (severity: 'critical' | 'warning'): Alert => ({
  labels: { alertname: 'DiskFull', instance: 'db-1', severity },
  annotations: { summary: `Disk is over ${severity === 'critical' ? 95 : 80}% full` },
});

/** The events of a scenario, by their time of day. The last entry is the end of the scenario, and may be `null`. */
type Events = Readonly<Record<string, ((week: Week) => unknown) | null>>;

interface Played {
  /** Everything that happened, and everything that each phone and the channel got. */
  readonly ledger: string;
  /** The push messages with a priority above normal, and the calls, such as `03:00 ana` and `03:05 ana call`. */
  readonly woken: readonly string[];
}

/** Plays a scenario again under other conditions, and compares the result with the lines of the usual run. */
type Comparison = (events: Events, setup: Setup, usual: readonly Line[]) => Promise<void>;

/**
 * Plays a scenario, and compares it with up to three further runs: with changing leaders, with people who have only SMS,
 * and with a team from the guided setup. `npm run test:long` makes all comparisons. The other suites make one comparison
 * for each scenario, and the length of the test's title selects it.
 */
export async function play(events: Events, setup: Setup = {}): Promise<Played> {
  const lines = await Week.play(events, setup, false);
  const comparisons: Comparison[] = [compareChangingLeaders];
  if (setup.isGuided !== true) {
    comparisons.push(compareOnlySms);
    if (suitsGuidedTeam(setup, lines)) comparisons.push(compareGuidedTeam);
  }
  const nth = process.env['TOCSIN_PRINT_TEXTS'] === 'guided' ? 1 : comparisons.length;
  for (const compare of sampled(comparisons, nth, expect.getState().currentTestName?.length))
    await compare(events, setup, lines);
  const woken = lines
    .filter(isLoud)
    .map(({ at, channel, to }) => `${at.slice(0, 5)} ${to}${channel === 'call' ? ' call' : ''}`);
  return { ledger: ledgerOf(lines), woken };
}

/** Checks that the ledger is the same if a new leader starts from a snapshot before and after each event and message. */
async function compareChangingLeaders(
  events: Events,
  setup: Setup,
  usual: readonly Line[],
): Promise<void> {
  expect(ledgerOf(await Week.play(events, setup, true))).toBe(ledgerOf(usual));
}

/** Checks that people get the same SMS if they have no other channel. Only the notice of who has an alert moves to SMS. */
async function compareOnlySms(events: Events, setup: Setup, usual: readonly Line[]): Promise<void> {
  const onlySms = await Week.play(events, { hasOnlySms: true, ...setup }, false);
  const isNotice = (line: Line): boolean =>
    /ACKNOWLEDGED[\]:] .* has it: |REASSIGNED/.test(ledgerOf([line]));
  const isSms = (line: Line): boolean => line.channel === 'SMS' && !isNotice(line);
  const notices = (lines: readonly Line[]) =>
    lines.filter(isNotice).map(({ at, to }) => `${at} ${to}`);
  expect(ledgerOf(onlySms.filter(isSms))).toBe(ledgerOf(usual.filter(isSms)));
  expect(notices(onlySms)).toEqual(notices(usual));
}

function isLoud({ channel }: Line): boolean {
  return /^(?:ntfy [45]|Pushover [12]|call)$/.test(channel);
}

/** Whether a scenario needs nothing that the guided team lacks: Slack, other steps, or its definitions in the file. */
function suitsGuidedTeam({ sections = '', steps }: Setup, lines: readonly Line[]): boolean {
  const needsMore = ({ text, to }: Line): boolean =>
    to === '' && /Slack|^the file is reloaded/.test(text);
  return steps === undefined && !/receiver|subscriptions/.test(sections) && !lines.some(needsMore);
}

/**
 * Checks that the guided team is woken no later than the usual team, and that the escalation reaches as many people. The
 * usual team is also woken by warnings, and the guided team is not.
 */
async function compareGuidedTeam(
  events: Events,
  setup: Setup,
  usual: readonly Line[],
): Promise<void> {
  // The guided setup adds the intake itself.
  const sections = setup.sections?.replace(/^intakes: .*/, '') ?? '';
  const guided = await Week.play(events, { ...setup, sections, isGuided: true }, false);
  if (process.env['TOCSIN_PRINT_TEXTS'] === 'guided') process.stdout.write(ledgerOf(guided));
  const pages = usual.filter((line) => isLoud(line) && !/warning/.test(line.text));
  const missed = pages.filter(
    ({ at, to }) => !guided.some((line) => isLoud(line) && line.to === to && line.at <= at),
  );
  expect(ledgerOf(missed)).toBe(ledgerOf([]));
}

type Line = Received & { readonly at: string };

function ledgerOf(lines: readonly Line[]): string {
  const shown = lines.map(({ at, channel, text, to }) => {
    const words = text
      .trim()
      .replace(/https:\S+\/ack\/[\w-]+/g, 'LINK')
      .replace(/Reply \d+/, 'Reply CODE')
      .replace(/ *\n+/g, ' | ');
    return `${at} ${to === '' ? '>' : `${to} ${channel}`.padEnd(12)} ${words}`;
  });
  return `\n${shown.join('\n')}\n`;
}

function wordsOfPage(page: string): string {
  return page.replace(/^[^]*<main>/, '').replace(/(?:<[^>]*>|\s)+/g, ' ');
}

export class Week {
  readonly #harness: ApiHarness;
  readonly #team: Team;
  readonly #setup: Setup;
  readonly #changesLeader: boolean;
  readonly #notifiers: ReadonlyMap<string, Notifier>;
  readonly #lines: Line[] = [];
  /** When each alert that Prometheus sends began, by its labels. */
  readonly #starts = new Map<string, Date>();
  /** The link that was opened last, and the hidden fields of its page. */
  #openPage = { link: '', fields: [] as [string, string][] };
  #leader: Leader;
  #term = 0;

  static async play(
    events: Events,
    setup: Setup,
    changesLeader: boolean,
  ): Promise<readonly Line[]> {
    const harness = await openHarness();
    harness.clock.advance(timeOf('02:00') - harness.clock.now());
    const team = await new Team(() => harness.clock.now()).start();
    const week = new Week(harness, team, setup, changesLeader);
    await week.#setUp();
    for (const [time, happening] of Object.entries(events)) {
      await week.#passUntil(timeOf(time));
      week.#changeLeader();
      await happening?.(week);
      week.#changeLeader();
      await week.#work();
    }
    return week.#lines;
  }

  private constructor(harness: ApiHarness, team: Team, setup: Setup, changesLeader: boolean) {
    [this.#harness, this.#team, this.#setup, this.#changesLeader] = [
      harness,
      team,
      setup,
      changesLeader,
    ];
    const notifiers = createNotifiers({ version: '1' }, { clock: harness.clock, zones: timeZones });
    onTestFinished(() => notifiers.close());
    const ntfy = notifiers.byType.get('ntfy') as Notifier;
    const send: Notifier['send'] = async (delivery, signal) => {
      if (!changesLeader) await this.#compareChannels(ntfy, delivery);
      return ntfy.send(delivery, signal);
    };
    this.#notifiers = new Map(notifiers.byType).set('ntfy', { ...ntfy, send });
    this.#leader = new Leader(harness, 'n1', this.#notifiers);
  }

  async #setUp(): Promise<void> {
    const harness = this.#harness;
    const team = this.#team;
    const setup = this.#setup;
    if (setup.isGuided === true) {
      const provider = setup.hasNoTwilio === true ? '' : team.twilioProvider();
      const file = [await initialFile(), provider, setup.sections ?? ''].join('\n');
      this.#load(setup, () => file);
      await runGuidedSetup(harness, team, setup);
    } else this.#load(setup);
    harness.node.fold([{ kind: 'linkKey', key: 'the key' }]);
    harness.node.takesRequestedSteps([...this.#notifiers.keys()]);
  }

  fires(...alerts: readonly Alert[]): Promise<void> {
    for (const { labels } of alerts) this.#starts.set(JSON.stringify(labels), this.#now());
    return this.#push('fires', alerts, new Date(timeOf('23:59')));
  }

  /** Pushes alerts for the last time. Prometheus lets each push last four minutes. */
  firesOnce(...alerts: readonly Alert[]): Promise<void> {
    for (const { labels } of alerts) this.#starts.set(JSON.stringify(labels), this.#now());
    return this.#push('is pushed once', alerts, new Date(this.#harness.clock.now() + 240_000));
  }

  /** Pushes alerts as a script may do: with an end in an hour, and without a start. */
  firesWithoutStart(...alerts: readonly Alert[]): Promise<void> {
    for (const { labels } of alerts) this.#starts.delete(JSON.stringify(labels));
    const endsAt = new Date(this.#harness.clock.now() + 3_600_000);
    return this.#push('is pushed without a start', alerts, endsAt);
  }

  heals(...alerts: readonly Alert[]): Promise<void> {
    return this.#push('heals', alerts, this.#now());
  }

  /** Commits what the route of an intake makes of a tool's request. */
  toolSends(action: IntakeEvent['action'], id: string, sketch: Sketch = {}): void {
    expect(this.#harness.node.fold([event(action, id, sketch)]).ok).toBe(true);
    this.#note(`${sketch.intake ?? 'zabbix'} sends ${action} ${id.slice(0, 8)}`);
  }

  /** Presses Close on the page behind the link of the person's newest SMS. */
  async closesByLink(person: string, comment = ''): Promise<void> {
    const headers = { 'content-type': 'application/x-www-form-urlencoded' };
    const body = new URLSearchParams({ action: 'close', shown: '1', comment }).toString();
    const form = { method: 'POST', headers, body };
    const { status, text } = await this.#harness.request(this.#linkOf(person), form);
    this.#note(
      `${person} presses Close, gets the status ${status}, and reads:${wordsOfPage(text)}`,
    );
  }

  /** Presses a button of a message in #ops. Messages count from 1, and the default is the newest message. */
  async presses(person: string, label: string, post = 0): Promise<void> {
    const { slack } = this.#team;
    const user = { id: `U${person.toUpperCase()}`, username: person };
    const { payload } = slack.press(slack.messages.at(post - 1) as SlackMessage, label, user);
    const [{ value }] = payload['actions'] as [{ value: string }];
    const id = String(payload['trigger_id']);
    const press = { channel: 'slack', id, value, userId: user.id, userName: person } as const;
    const { text } = await takePress(this.#leader.answerModules, press, () => undefined);
    this.#note(`${person} presses ${label} in Slack, and reads: ${text}`);
  }

  /** Replies with the code of the person's newest SMS. */
  async repliesBySms(person: string): Promise<void> {
    const from = numberOf(person);
    const sentAt = this.#harness.clock.now();
    const sms = { id: `SM${sentAt}`, from, sentAt, text: this.#team.twilio.codeOf(from) };
    const reply = await takeSms(this.#leader.answerModules, sms);
    this.#note(`${person} replies with the code, and reads: ${reply?.text ?? '(no answer)'}`);
  }

  async pressesKey(person: string, key: string): Promise<void> {
    const { twilio } = this.#team;
    const call = twilio.calls.findLast(({ to }) => to === numberOf(person)) as Call;
    const speech = await twilio.press(call, key, this.#harness.url);
    this.#note(`${person} presses ${key} in the call, and hears: ${speech}`);
  }

  /** Submits the form behind the link of the person's newest SMS. */
  async usesLink(person: string): Promise<void> {
    const { status } = await this.#harness.request(this.#linkOf(person), { method: 'POST' });
    this.#note(`${person} uses the link, and gets the status ${status}`);
  }

  /** Posts the link that was opened last without its form, as the button of that older push message does. */
  async pressesOldButton(): Promise<void> {
    const { status, text } = await this.#harness.request(this.#openPage.link, { method: 'POST' });
    this.#note(`the old button gets the status ${status}:${wordsOfPage(text)}`);
  }

  /** Submits the same form with a duration. */
  async usesLinkFor(person: string, duration: string): Promise<void> {
    const body = new URLSearchParams({ duration }).toString();
    const headers = { 'content-type': 'application/x-www-form-urlencoded' };
    await this.#harness.request(this.#linkOf(person), { method: 'POST', headers, body });
    this.#note(`${person} uses the link with the duration ${duration}`);
  }

  /** Opens the link of the person's newest SMS, and notes the text of the page. */
  async opensLink(person: string): Promise<void> {
    const link = this.#linkOf(person);
    const { text } = await this.#harness.get(link);
    const hidden = [...text.matchAll(/type="hidden" name="(\w+)" value="([^"]*)"/g)];
    this.#openPage = { link, fields: hidden.map(([, name = '', value = '']) => [name, value]) };
    this.#note(`${person} opens the link, and reads:${wordsOfPage(text)}`);
  }

  /** Presses a button on the page that was opened last. */
  async pressesOnOpenPage(action: string): Promise<void> {
    const { fields, link } = this.#openPage;
    const body = new URLSearchParams([...fields, ['action', action]]).toString();
    const headers = { 'content-type': 'application/x-www-form-urlencoded' };
    const { status, text } = await this.#harness.request(link, { method: 'POST', headers, body });
    this.#note(`${action} gets the status ${status}, and the page reads:${wordsOfPage(text)}`);
  }

  /** Returns the link of the person's newest SMS, or of their newest push message if they have got no SMS. */
  #linkOf(person: string): string {
    const sms = this.#team.twilio.textsTo(numberOf(person)).at(-1);
    const text = sms ?? JSON.stringify(this.#lines.findLast(({ to }) => to === person));
    return /\/ack\/[\w-]+/.exec(text)?.[0] ?? '';
  }

  /** Sends a request to the API, as the web interface, the command line and jobs do. */
  async posts(path: string, body: unknown): Promise<void> {
    const { status, text } = await this.#harness.post(path, body);
    if (status >= 300) throw new Error(`POST ${path}: ${text}`);
    this.#note(`POST ${path} ${JSON.stringify(body)}`);
  }

  /** Records that no node has listened since `time`, as a node does when it starts again. */
  endsOutageSince(time: string): void {
    const lead = { kind: 'lead', node: 'n1', previousAt: timeOf(time) } as const;
    expect(this.#harness.node.fold([lead]).ok).toBe(true);
    this.#note(`Tocsin was down since ${time}`);
  }

  /** Does what the leader does after `series_expiry` without a reading. */
  forgetsSeries(): void {
    const { clock, node } = this.#harness;
    const ids = Int32Array.from(rowsOf(node.view().state.series), ([id]) => id);
    expect(node.fold([{ kind: 'forgetSeries', ids, knownUntil: clock.now() }]).ok).toBe(true);
    this.#note('the series are forgotten');
  }

  slackGoesDown(): void {
    this.#team.slack.intercept = () => ({
      status: 503,
      headers: { 'retry-after': '120' },
      body: {},
    });
    this.#note('Slack goes down');
  }

  twilioAnswers(status: number, body: object): void {
    this.#team.twilio.intercept = () => [status, body];
    this.#note(`Twilio answers every request with ${status}`);
  }

  changesTeam(people: readonly string[]): void {
    this.#note(`the file is reloaded with the team ${people.join(', ')}`);
    for (const warning of this.#load({ ...this.#setup, people })) this.#note(`warning: ${warning}`);
  }

  async addsToTurns(person: string): Promise<void> {
    await addToTurns(this.#harness, this.#team, person);
    this.#note(`${person} is added under Change the turns`);
  }

  changesSteps(steps: string): void {
    this.#note(`the file is reloaded with the steps ${steps}`);
    for (const warning of this.#load({ ...this.#setup, steps })) this.#note(`warning: ${warning}`);
  }

  /** Reloads the team's file with one piece of its text replaced. */
  editsFile(from: string, to: string): void {
    this.#note(`the file is reloaded with "${to}" in place of "${from}"`);
    const warnings = this.#load(this.#setup, (text) => text.replaceAll(from, to));
    for (const warning of warnings) this.#note(`warning: ${warning}`);
  }

  changesSections(sections: string): void {
    this.#note('the file is reloaded with other checks');
    this.#load({ ...this.#setup, sections });
  }

  /** Applies the team's file, and returns the warnings about the shifts, steps and policies that it changes. */
  #load(setup: Setup, edit = (text: string): string => text): readonly string[] {
    const { clock, node } = this.#harness;
    const read = readConfig(edit(this.#team.file(setup)), {
      file: 'c.yml',
      externalUrl: EXTERNAL_URL,
    });
    if (!read.ok) throw new Error(JSON.stringify(read.problems));
    const before = node.view().state;
    node.fold([{ kind: 'config', ...read.command }]);
    if (before.config === null) return [];
    return [
      movedShiftWarnings(before.config.command.config, read.command.config, clock.now()),
      lostPolicyWarnings(before, node.view().state),
      movedStepWarnings(before, node.view().state, clock.now()),
    ].flatMap((task) => runToCompletion(task).map(detailOf));
  }

  async #push(verb: string, alerts: readonly Alert[], endsAt: Date): Promise<void> {
    const startOf = ({ labels }: Alert) => this.#starts.get(JSON.stringify(labels));
    const body = alerts.map((alert) => ({ ...alert, startsAt: startOf(alert), endsAt }));
    expect((await this.#harness.post('/api/v2/alerts', body)).status).toBe(200);
    const more = alerts.length > 1 ? `, and ${alerts.length - 1} more` : '';
    this.#note(`${Object.values(alerts[0]?.labels ?? {}).join(' ')} ${verb}${more}`);
  }

  /**
   * Checks that each line before the link of a push message would also be shown on every other channel. A channel without
   * titles is compared with a push message whose title is the user's own.
   */
  async #compareChannels(ntfy: Notifier, delivery: Delivery): Promise<void> {
    const linesWith = async (own: object): Promise<readonly string[]> => {
      // With a `click` of the user's own, the text has the link.
      const settings = JSON.stringify({ ...JSON.parse(delivery.settings), click: 'x:', ...own });
      const [push] = (await ntfy.render?.({ ...delivery, settings })) ?? [];
      return String(push?.readable.text)
        .replace(/\n.*Acknowledge: [^]*/, '')
        .split('\n');
    };
    const belowTitle = await linesWith({});
    const whole = await linesWith({ title: 'Own' });
    for (const [type, text] of await onOtherChannels(this.#notifiers, delivery)) {
      if (type === 'email' && this.#setup.recordsMail === true)
        this.#record({ to: delivery.notification.receiver, channel: 'mail', text });
      if (process.env['TOCSIN_PRINT_TEXTS'] === '1') process.stdout.write(`--- ${type}\n${text}\n`);
      const lines = ['telegram', 'webex'].includes(type) ? whole : belowTitle;
      // Markdown has a backslash before each backtick.
      const shown = `${type}: ${text.replaceAll('\\`', '`')}`;
      for (const line of lines) expect(shown).toContain(line);
    }
  }

  async #passUntil(end: number): Promise<void> {
    const { clock } = this.#harness;
    while (clock.now() < end) {
      const stepMs = Math.max(1, Math.min(end, this.#leader.wakeAt) - clock.now());
      // A call in which nobody presses a key within a minute was not answered.
      for (const call of stepMs > 60_000 ? this.#team.twilio.calls : [])
        if (call.status === 'in-progress') call.status = 'no-answer';
      clock.advance(stepMs);
      await this.#work();
    }
  }

  async #work(): Promise<void> {
    await this.#leader.work();
    const received = this.#team.takeReceived();
    const isAfterSetup =
      this.#harness.clock.now() === timeOf('02:02') && this.#setup.showsSetup !== true;
    for (const each of received)
      if (!isAfterSetup || !each.text.includes('Your shifts have changed')) this.#record(each);
    if (received.length > 0) this.#changeLeader();
  }

  #changeLeader(): void {
    if (!this.#changesLeader) return;
    const name = `n${(++this.#term % 3) + 1}`;
    this.#harness.node.restart(name);
    this.#leader = new Leader(this.#harness, name, this.#notifiers);
  }

  #note(text: string): void {
    this.#record({ to: '', channel: '', text });
  }

  #record(received: Received): void {
    this.#lines.push({ ...received, at: this.#now().toISOString().slice(11, 19) });
  }

  #now(): Date {
    return new Date(this.#harness.clock.now());
  }
}
