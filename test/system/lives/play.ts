/**
 * Plays a life in virtual time: on the real HTTP server, fold, decisions, delivery and texts. Everything that people and
 * tools do goes the way that it would take in production.
 */

import { timeZones } from '../../../src/io/base/lib/time/template-zones.ts';
import { createNotifiers, type Notifiers } from '../../../src/io/connectors/notify/notifiers.ts';
import { takeSms } from '../../../src/io/daemon/answers/sms.ts';
import { openHarness, type ApiHarness } from '../../io/daemon/http/harness.ts';
import { KEY } from '../../io/daemon/http/tocsin/intake-harness.ts';
import { Leader } from '../week/leader.ts';
import { Company, MIDNIGHT, policyOf, scheduleOf } from './company.ts';
import {
  HOUR,
  MINUTE,
  type Alert,
  type Answer,
  type Event,
  type Ledger,
  type Life,
  type Message,
  type Override,
  type Period,
  type Team,
} from './life.ts';
import { Phones, RINGING } from './phones.ts';
import { names } from './reading.ts';

/** People answer no push message or SMS that is older than this. */
const READ_WITHIN = 10 * MINUTE;

const dateOf = (at: number): Date => new Date(MIDNIGHT + at);

type Action = readonly [at: number, run: () => Promise<unknown>];

export async function play(life: Life, reducerVersion: number): Promise<Ledger> {
  const harness = await openHarness({}, {}, reducerVersion);
  harness.clock.advance(MIDNIGHT + life.from - harness.clock.now());
  const phones = await new Phones(life, () => harness.clock.now() - MIDNIGHT).start();
  const notifiers = createNotifiers({ version: '1' }, { clock: harness.clock, zones: timeZones });
  try {
    return await new Player(life, harness, phones, notifiers).play();
  } catch (error) {
    throw new Error(`the life of seed ${life.seed} cannot be played`, { cause: error });
  } finally {
    await notifiers.close();
    phones.stop();
  }
}

class Player {
  readonly #life: Life;
  readonly #harness: ApiHarness;
  readonly #phones: Phones;
  readonly #notifiers: Notifiers['byType'];
  readonly #company: Company;
  readonly #answers: Ledger['answers'][number][] = [];
  readonly #reassignments: Ledger['reassignments'][number][] = [];
  #leader: Leader;

  constructor(life: Life, harness: ApiHarness, phones: Phones, { byType }: Notifiers) {
    [this.#life, this.#harness, this.#phones, this.#notifiers] = [life, harness, phones, byType];
    this.#company = new Company(harness, life);
    this.#leader = new Leader(harness, 'n1', byType);
  }

  async play(): Promise<Ledger> {
    const life = this.#life;
    await this.#company.setUp(this.#phones);
    const actions = [
      ...life.events.flatMap((event) => this.#actionsOf(event)),
      ...life.alerts.flatMap((alert) => this.#actionsOfWarning(alert)),
      ...life.alerts.flatMap((alert) =>
        alert.firings.flatMap((firing): Action[] => [
          [firing.from, () => this.#report(alert, firing, true)],
          [firing.until, () => this.#report(alert, firing, false)],
        ]),
      ),
    ];
    // The leader works only after all actions of an instant, because the oracle sees the state after all of them.
    for (const [at, run] of actions.toSorted(([a], [b]) => a - b)) {
      if (at >= life.until) break;
      await this.#passUntil(at);
      await run();
    }
    await this.#passUntil(life.until);
    const { messages } = this.#phones;
    return { messages, answers: this.#answers, reassignments: this.#reassignments };
  }

  async #passUntil(at: number): Promise<void> {
    const { clock } = this.#harness;
    while (clock.now() < MIDNIGHT + at) {
      await this.#leader.work();
      clock.advance(Math.max(1, Math.min(MIDNIGHT + at, this.#leader.wakeAt) - clock.now()));
    }
  }

  #actionsOf(event: Event): readonly Action[] {
    const { at } = event;
    switch (event.kind) {
      case 'absence': {
        const body = { ...periodOf(event), cover: event.cover, author: event.person };
        return [[at, () => this.#post(`/tocsin/v1/people/${event.person}/away`, body)]];
      }
      case 'override':
        return this.#actionsOfOverride(at, event);
      case 'edit': {
        const team = this.#life.teams.find(({ name }) => name === event.team) as Team;
        return [[at, () => this.#company.saveTurns(team, event.people)]];
      }
      case 'answer':
        return [[at, () => this.#answer(at, event)]];
      case 'reassignment':
        return [[at, () => this.#reassign(event)]];
      case 'restart':
        return [[at, async () => this.#restart()]];
      case 'refusal':
        // The phones read the refusals from the life.
        return [];
    }
  }

  #actionsOfOverride(at: number, override: Override): readonly Action[] {
    const { cancelledAt = Infinity, person, role, team } = override;
    const path = `/tocsin/v1/schedules/${scheduleOf(team, role)}/overrides`;
    let id = '';
    const create = async (): Promise<void> => {
      const body = { ...periodOf(override), person, author: person };
      ({ id } = JSON.parse(await this.#post(path, body)) as { id: string });
    };
    const cancel = async (): Promise<void> => {
      const { status, text } = await this.#harness.request(`${path}/${id}`, { method: 'DELETE' });
      if (status >= 300) throw new Error(`DELETE ${path}/${id}: ${text}`);
    };
    return [
      [at, create],
      [cancelledAt, cancel],
    ];
  }

  #actionsOfWarning(alert: Alert): readonly Action[] {
    const { warning } = alert;
    if (warning === undefined) return [];
    return [[warning.at, () => this.#sendToIntake(alert, 'trigger', warning.summary, 'warning')]];
  }

  #sendToIntake(
    { dedupKey, machine }: Alert,
    action: 'trigger' | 'resolve',
    summary: string,
    severity: 'warning' | 'critical',
  ): Promise<string> {
    return this.#post('/in/pagerduty/v2/enqueue', {
      routing_key: KEY,
      event_action: action,
      dedup_key: dedupKey ?? machine,
      payload: { summary, source: machine, severity },
    });
  }

  /** Sends what the alert's source sends when a firing begins or ends. */
  #report(alert: Alert, firing: Period, isFiring: boolean): Promise<string> {
    const { labels, problem } = alert;
    if (problem.source === 'check')
      return this.#post('/tocsin/v1/observations', `${labels['series']} ${isFiring ? 99 : 0}\n`);
    if (problem.source === 'intake')
      return this.#sendToIntake(alert, isFiring ? 'trigger' : 'resolve', problem.name, 'critical');
    const body = {
      labels: { alertname: problem.name, severity: 'critical', team: problem.team, ...labels },
      annotations: { summary: 'Users are affected' },
      startsAt: dateOf(firing.from),
      // A distant end stands for the pushes with which Prometheus would keep the alert firing.
      endsAt: dateOf(isFiring ? this.#life.until + HOUR : firing.until),
    };
    return this.#post('/api/v2/alerts', [body]);
  }

  async #answer(at: number, { channel, problem }: Answer): Promise<void> {
    // A call ends with its answer, so nobody can press a key in it again.
    const hasEnded = (each: Message): boolean =>
      each.channel === 'call' && this.#answers.some(({ page }) => page === each);
    const pages = this.#phones.messages.filter(
      (each) =>
        each.isPage &&
        !hasEnded(each) &&
        at - each.at < (each.channel === 'call' ? RINGING : READ_WITHIN) &&
        names(this.#life, each, problem),
    );
    const page = pages.findLast((each) => each.channel === channel) ?? pages.at(-1);
    if (page !== undefined) this.#answers.push({ at, page, reply: await this.#acknowledge(page) });
  }

  /** Uses the key, the code or the button of a page. Resolves to Tocsin's reply. */
  async #acknowledge(page: Message): Promise<string> {
    const harness = this.#harness;
    const phones = this.#phones;
    if (page.channel === 'call')
      return String(await phones.twilio.press(phones.callOf(page), '1', harness.url));
    if (page.channel === 'SMS') {
      const sms = {
        id: `SM${this.#answers.length}`,
        from: phones.numberOf(page.to),
        sentAt: harness.clock.now(),
        text: /Reply (\d+)/.exec(page.text)?.[1] ?? '',
      };
      return (await takeSms(this.#leader.answerModules, sms))?.text ?? 'no reply';
    }
    const { pathname } = new URL(phones.buttons.get(page) ?? '');
    return `status ${(await harness.request(pathname, { method: 'POST' })).status}`;
  }

  async #reassign(event: Extract<Event, { kind: 'reassignment' }>): Promise<void> {
    const filter = `alertname="${event.problem.name}"`;
    const body = { filter, to: policyOf(event.to), author: 'somebody' };
    const { status, text } = await this.#harness.post('/tocsin/v1/alerts/reassign', body);
    if (status !== 200 && status !== 409) throw new Error(`POST /alerts/reassign: ${text}`);
    this.#reassignments.push({ ...event, isAccepted: status === 200 });
  }

  /** Goes on with a new leader, which has only the state of a snapshot. */
  #restart(): void {
    this.#harness.node.restart('n2');
    this.#leader = new Leader(this.#harness, 'n2', this.#notifiers);
  }

  async #post(path: string, body: unknown): Promise<string> {
    const { status, text } = await this.#harness.post(path, body);
    if (status >= 300) throw new Error(`POST ${path}: ${text}`);
    return text;
  }
}

function periodOf({ from, until }: Period): { startsAt: Date; endsAt: Date } {
  return { startsAt: dateOf(from), endsAt: dateOf(until) };
}
