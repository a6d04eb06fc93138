/** Sets up the teams of a life with `tocsin init`, and with the functions by which the guided setup saves. */

import { readConfig } from '../../../src/io/config/read.ts';
import { reachOf } from '../../../src/io/daemon/app/reach.ts';
import type { DefinitionItem } from '../../../src/io/service/api/definitions.ts';
import type { SetupProgress } from '../../../src/io/service/api/forms.ts';
import {
  proposedQuietRoute,
  withQuietRoute,
} from '../../../src/io/web/views/definitions/intakes/severities.ts';
import { CHOICES, matcherLists, saveChoice } from '../../../src/io/web/views/setup/choices.ts';
import type { Cluster } from '../../../src/io/web/views/setup/cluster.ts';
import { named } from '../../../src/io/web/views/setup/names.ts';
import { makeCatchAllsYield } from '../../../src/io/web/views/setup/new-team/first-team.ts';
import { ownDefinitions, stepsOf } from '../../../src/io/web/views/setup/own.ts';
import { newPerson } from '../../../src/io/web/views/setup/person-definition.ts';
import { selectorFor } from '../../../src/io/web/views/setup/selector.ts';
import { newTeam, saveTeam, scheduleNames } from '../../../src/io/web/views/setup/team.ts';
import type { ApiHarness } from '../../io/daemon/http/harness.ts';
import { KEY } from '../../io/daemon/http/tocsin/intake-harness.ts';
import { initialFile } from '../week/guided.ts';
import { EXTERNAL_URL } from '../week/team.ts';
import { CATCH_ALL, HOUR, type Life, type Role, type Team } from './life.ts';
import type { Phones } from './phones.ts';

/** The day of every life, in epoch milliseconds. */
export const MIDNIGHT = Date.parse('2024-03-06T00:00Z');

const WEEK = 7 * 24 * HOUR;

type Definition = Readonly<Record<string, unknown>>;

export const policyOf = (team: string): string => (team === CATCH_ALL ? 'on-call' : team);

export const scheduleOf = (team: string, role: Role): string =>
  team === CATCH_ALL ? role : `${team}-${role}`;

export class Company {
  readonly #harness: ApiHarness;
  readonly #life: Life;
  /** The definitions that the server has returned, by their kind. They are in the order of their last change. */
  readonly #stored = new Map<string, readonly DefinitionItem[]>();
  #progress: SetupProgress | undefined;

  constructor(harness: ApiHarness, life: Life) {
    [this.#harness, this.#life] = [harness, life];
  }

  async setUp(phones: Phones): Promise<void> {
    const groupBy = `group_by: [alertname${this.#life.groupsByJob ? ', job' : ''}]`;
    const initial = (await initialFile()).replace('group_by: [alertname]', groupBy);
    if (!initial.includes(groupBy)) throw new Error('the file of tocsin init has another group_by');
    // A life raises no troubles, and older reducer versions refuse this key.
    const file = `${initial.replace('trouble_alerts: true', '')}\n${phones.providers()}`;
    const read = readConfig(file, { file: 'tocsin.yml', externalUrl: EXTERNAL_URL });
    if (!read.ok) throw new Error(JSON.stringify(read.problems));
    this.#harness.node.fold([
      { kind: 'config', ...read.command },
      { kind: 'linkKey', key: 'the key' },
    ]);
    const reach = reachOf(EXTERNAL_URL, { http: '127.0.0.1:9093', carbon: '' }, []);
    const progress = (await this.#harness.get('/tocsin/v1/setup')).json() as SetupProgress;
    this.#progress = { ...progress, reach };

    const times = [{ start_time: '09:00', end_time: '17:00' }];
    await this.#write('time_intervals', 'working-hours', { time_intervals: [{ times }] });
    for (const team of this.#life.teams) await this.#addTeam(team, phones);
    await this.#addSources();
  }

  /** Saves the setup's step Team. The first of `people` takes the running shift. */
  async saveTurns(team: Team, people: readonly string[]): Promise<void> {
    const cluster = this.#clusterOf(team);
    const now = this.#harness.clock.now();
    const change = MIDNIGHT + team.changeOfShifts;
    const { turns, wait } = newTeam(cluster, now);
    const shift = { start: now < change ? change - WEEK : change, location: 'UTC' };
    await saveTeam(
      { turns: { ...turns, ...shift, people }, wait },
      scheduleNames(cluster),
      cluster,
    );

    // The setup has no fields for working hours or for a chat, so the user adds them in the forms.
    for (const role of team.hasNightShift ? [] : (['primary', 'secondary'] as const)) {
      await this.#edit('schedules', scheduleOf(team.name, role), ({ definition }) => ({
        rotations: (definition['rotations'] as readonly Definition[]).map((rotation) => ({
          ...rotation,
          active_time_intervals: ['working-hours'],
        })),
      }));
    }
    if (!team.hasChat) return;
    await this.#edit('escalations', policyOf(team.name), (policy) => ({
      steps: stepsOf(policy).map((step, i) =>
        i === 0 ? { ...step, notify: [...(step.notify ?? []), `${team.name}-chat`] } : step,
      ),
    }));
  }

  async #addTeam(team: Team, phones: Phones): Promise<void> {
    const isFirst = team.name === CATCH_ALL;
    for (const name of team.people) {
      const number = this.#life.withoutNumber.includes(name) ? '' : phones.numberOf(name);
      const fields = { email: '', number, phone: { topic: name } };
      await this.#write(
        'people',
        name,
        newPerson(fields, this.#clusterOf(team).progress.providers),
      );
    }
    if (!isFirst) await this.#write('teams', team.name, {});
    const chat = `${team.name}-chat`;
    if (team.hasChat)
      await this.#write('receivers', chat, { webhook_configs: [{ url: phones.urlOfChat(chat) }] });
    await this.saveTurns({ ...team, hasChat: false }, team.people);

    const selector = isFirst ? [] : [selectorFor('team', [team.name])];
    const lists = matcherLists(CHOICES[0]).map((list) => [...selector, ...list]);
    const cluster = this.#clusterOf(team);
    await saveChoice(lists, cluster.policy as DefinitionItem, cluster);
    if (!isFirst) await makeCatchAllsYield(this.#clusterOf(team));
    if (team.hasChat) await this.saveTurns(team, team.people);
  }

  /** Adds the first team's intake, and a check for the problems that readings show. */
  async #addSources(): Promise<void> {
    const own = this.#clusterOf(this.#life.teams[0] as Team);
    const escalation = policyOf(CATCH_ALL);
    const quiet = proposedQuietRoute(escalation, { ...own, own, isDefaultHeard: false });
    const intake = withQuietRoute({ key: KEY, routes: [{ escalation }] }, quiet);
    await this.#write('intakes', 'zabbix', intake);

    const problem = this.#life.alerts.find((each) => each.problem.source === 'check')?.problem;
    if (problem === undefined) return;
    const check = { series: '*.servers.*.errors', above: 10, severity: 'critical' };
    await this.#write('checks', problem.name, { ...check, labels: { team: problem.team } });
  }

  /** Returns what the setup would have read in a browser. */
  #clusterOf(team: Team): Cluster {
    const target = team.name === CATCH_ALL ? {} : { team: team.name };
    const people = this.#items('people');
    const teams = this.#items('teams');
    const lists = {
      policies: this.#items('escalations'),
      schedules: this.#items('schedules'),
      subscriptions: this.#items('subscriptions'),
    };
    const write = (kind: string, name: string, definition: Definition) =>
      this.#write(kind, name, definition);
    return {
      ...lists,
      ...ownDefinitions(lists, target),
      target,
      team: named(teams, target.team),
      teams,
      isAdmin: true,
      progress: this.#progress as SetupProgress,
      people,
      me: people[0],
      receivers: this.#items('receivers'),
      intakes: [],
      onCall: [],
      refresh: () => undefined,
      write: write as Cluster['write'],
      writeChecked: write as Cluster['write'],
    };
  }

  #items(kind: string): readonly DefinitionItem[] {
    return this.#stored.get(kind) ?? [];
  }

  async #edit(kind: string, name: string, keysOf: (item: DefinitionItem) => Definition) {
    const item = named(this.#items(kind), name) as DefinitionItem;
    await this.#write(kind, name, { ...item.definition, ...keysOf(item) });
  }

  async #write(kind: string, name: string, definition: Definition): Promise<DefinitionItem> {
    const put = { method: 'PUT', body: JSON.stringify(definition) };
    const answer = await this.#harness.request(`/tocsin/v1/definitions/${kind}/${name}`, put);
    if (answer.status >= 300) throw new Error(`PUT ${kind}/${name}: ${answer.text}`);
    const item = answer.json() as DefinitionItem;
    this.#stored.set(kind, [...this.#items(kind).filter((each) => each.name !== name), item]);
    return item;
  }
}
