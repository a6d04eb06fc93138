/** Random histories of the company, with every kind of command. */

import { CLUSTER, LAST_RESORTS, LOST_SOURCE } from '../../../../src/commands/cluster/troubles.ts';
import type { CommandKind } from '../../../../src/commands/command.ts';
import { integrationKey } from '../../../../src/commands/config/config.ts';
import { INTAKE_ACTIONS } from '../../../../src/commands/input/intakes.ts';
import { withSender } from '../../../../src/commands/input/senders.ts';
import { fingerprint, labelsFrom } from '../../../../src/commands/labels.ts';
import {
  UNREADABLE_DETAIL,
  UNREADABLE_STATUS,
} from '../../../../src/commands/notifications/delivery.ts';
import { OBSTACLES } from '../../../../src/commands/notifications/obstacles.ts';
import {
  ABSENCES,
  OVERRIDE_KEEP_MS,
  overridePeopleFields,
} from '../../../../src/commands/on-call/overrides.ts';
import { PAGE_ALERT_NAME } from '../../../../src/commands/on-call/pages.ts';
import { parseMatchers } from '../../../../src/io/config/matcher-text.ts';
import { planRename } from '../../../../src/io/daemon/http/tocsin/renaming.ts';
import { planSuccession } from '../../../../src/io/service/actions/people/succession.ts';
import { labelHash } from '../../../../src/projections/fold/alerting/notifications/label-hash.ts';
import { hasRule } from '../../../../src/projections/fold/state/fold-rules.ts';
import { configOf } from '../../../../src/projections/fold/state/match/routing.ts';
import { REDUCERS_MAX } from '../../../../src/projections/fold/state/reducers.ts';
import { runToCompletion } from '../../../../src/projections/fold/state/store/interruptible.ts';
import { entries, get, type Table } from '../../../../src/projections/fold/state/store/table.ts';
import { storm } from '../../../projections/bundles/storm-scenario.ts';
import { account, invite, revoke, setRole, token } from '../../../support/accounts.ts';
import { evaluationOf } from '../../../support/rule-groups.ts';
import { matchers } from '../../../support/scenario-config.ts';
import type { Answer, Scenario } from '../../../support/scenario.ts';
import { report, trouble } from '../../../support/trouble-commands.ts';
import { ACTOR, Company, DEFINED_KINDS, HOSTS, TEXT } from './company.ts';

type Action = (company: Company) => unknown;

const MINUTE = 60_000;
const NODE = 'privat-node';

/** Returns the key of a random row. */
function keyIn(company: Company, table: Table<unknown>): string {
  return company.one(...Array.from(entries(table), ([key]) => key).sort()) ?? '0'.repeat(16);
}

function integration(company: Company): string {
  const { integrations, name } = company.one(
    ...configOf(company.scenario.state).command.config.receivers,
  );
  return integrationKey(name, company.one(...integrations));
}

function seriesName(company: Company): string {
  return `privat.${company.one(...HOSTS)}.${company.one('load', 'load', 'privat-disk')}`;
}

/** The fields of a command with which a person acts on some alerts. */
function amendment(company: Company) {
  const { alerts } = company.scenario.state;
  const labels = get(alerts, keyIn(company, alerts))?.labels ?? [];
  const times = { incidentStartedAt: 1, incidentEndedAt: 2 ** 42 };
  return { labels, ...times, text: TEXT, author: company.name('people'), actor: ACTOR };
}

function byPerson(company: Company) {
  const { log, state } = company.scenario;
  const alerts = [...new Set([keyIn(company, state.alerts), keyIn(company, state.alerts)])];
  return { alerts, before: log.length + 1, author: company.name('people'), actor: ACTOR };
}

function push(company: Company): void {
  const alerts = HOSTS.filter(() => company.one(true, false)).map((host) => ({
    labels: labelsFrom([
      ['alertname', company.one('PrivatDown', 'PrivatSlow')],
      ['host', host],
      ['severity', company.one('critical', 'critical', 'warning')],
      ['env', 'privat-env'],
    ]),
    annotations: ['summary', TEXT],
    startsAt: company.scenario.now,
    endsAt: company.one(0, 0, company.scenario.now),
    generatorUrl: company.one('http://privat/', withSender('http://privat/', 'privat-shard')),
  }));
  company.append({ kind: 'alerts', source: 'privat-client', alerts });
}

function acknowledge(company: Company): void {
  const terms = { comment: company.one('', TEXT), durationMs: company.one(null, 5 * MINUTE) };
  company.append({ kind: 'ack', ...byPerson(company), ...terms, ...company.maybe({ take: true }) });
}

function override(company: Company): void {
  if (company.one(true, false)) absence(company);
  const startsAt = company.scenario.now + company.one(0, 2 * MINUTE);
  const times = { startsAt, endsAt: startsAt + company.one(4, 90) * MINUTE };
  const people = [...new Set([company.name('people'), company.name('people')])];
  company.append({
    kind: 'override',
    schedule: company.name('schedules'),
    id: company.random.uuid(),
    ...overridePeopleFields(people.slice(company.one(0, 1, 1, 2))),
    ...times,
    forgetAt: times.endsAt + OVERRIDE_KEEP_MS,
    author: company.name('people'),
    comment: TEXT,
    actor: ACTOR,
    ...company.maybe({ absence: { person: company.name('people'), ...times } }),
  });
}

function absence(company: Company): void {
  if (company.scenario.state.reducers.version < 12) return;
  const times = { startsAt: company.scenario.now, endsAt: company.scenario.now + 90 * MINUTE };
  const cover = { person: company.name('people'), ...times };
  company.append({
    kind: 'override',
    schedule: ABSENCES,
    id: company.random.uuid(),
    ...cover,
    forgetAt: times.endsAt + OVERRIDE_KEEP_MS,
    author: company.name('people'),
    comment: TEXT,
    absence: { person: company.name('people'), ...times },
    coveredShifts: [{ id: company.random.uuid(), schedule: company.name('schedules'), ...cover }],
  });
}

function intakeEvent(company: Company): void {
  const intake = company.name('intakes');
  const id = company.one('privat-1', 'privat/2');
  const labels = {
    alertname: company.one(intake, intake, 'PrivatDown'),
    intake,
    intake_id: id,
    severity: company.one('warning', 'critical', 'privat-severity'),
  };
  const event = {
    action: company.one('trigger', 'trigger', 'trigger', ...INTAKE_ACTIONS),
    id,
    labels: labelsFrom(Object.entries(labels)),
    annotations: ['summary', company.one(TEXT, 'other privat words')],
    url: 'http://privat/',
    senderAt: 0,
    user: company.one('', 'privat-sender', company.name('people')),
    ...company.maybe({ note: TEXT }),
  };
  const content = company.one(
    { events: [event] },
    { events: [event] },
    { events: [], refusal: TEXT },
  );
  company.append({ kind: 'intake', intake, format: 'opsgenie', ...content });
}

/** Reports some troubles, and gives one of their alerts a last resort. A person may then close the trouble of a lost source. */
function reportTroubles(company: Company): void {
  if (!hasRule(company.scenario.state, 'troubleAlerts')) return;
  const lost = trouble(LOST_SOURCE, `monitor ${company.name('monitors')}`, true);
  const troubles = [lost, trouble('blind-check', company.name('checks'))]
    .slice(company.one(0, 0, 1, 2))
    .map((each) => ({
      ...each,
      annotations: ['summary', company.one(TEXT, 'other privat words')],
    }));
  const lastResorts = troubles.slice(0, 1).map(({ labels }) => ({
    fingerprint: fingerprint(labels),
    to: company.one(...LAST_RESORTS),
  }));
  company.append(report(company.one(NODE, CLUSTER), troubles, { lastResorts }));
  wait(company);
  if (company.one(true, false, false)) {
    const key = fingerprint(lost.labels);
    company.append({ kind: 'closePage', fingerprint: key, closedBy: company.name('people') });
  }
}

function recordLonePage(company: Company): void {
  const { state } = company.scenario;
  if (!hasRule(state, 'lonePages')) return;
  const page = {
    id: `${NODE}/1`,
    at: company.scenario.now - MINUTE,
    integration: `${company.name('receivers')}/webhook[0]`,
    result: 'retry',
    detail: TEXT,
    alerts: [['alertname', company.name('checks')]],
    moreAlerts: 0,
  } as const;
  company.append({ kind: 'lonePages', node: NODE, pages: [page] });
}

function save(company: Company): void {
  const kind = company.one(...DEFINED_KINDS);
  company.save(kind, company.one(company.name(kind), company.name(kind), company.newName()));
}

function remove(company: Company): void {
  const kind = company.one(...DEFINED_KINDS);
  company.change([{ kind, name: company.name(kind), value: null }]);
}

function rename(company: Company): void {
  const { now, state } = company.scenario;
  const kind = company.one('people', ...DEFINED_KINDS);
  const situation = { state, now, parseMatchers: (text: string) => parseMatchers(text, false) };
  const plan = runToCompletion(planRename(situation, kind, company.name(kind), company.newName()));
  if ('changes' in plan) company.change(plan.changes);
}

function leave(company: Company): void {
  const { state } = company.scenario;
  const leaver = company.name('people');
  const successor = company.name('people');
  if (leaver === successor || state.reducers.version < 11) return;
  const plan = runToCompletion(planSuccession(state, leaver, successor, 0));
  if (!('declined' in plan)) company.change(plan.changes);
}

function wait(company: Company): void {
  company.scenario.wait(company.one('1s', '15s', '15s', '40s', '2m'));
}

function fail(company: Company): void {
  const answer = company.one<Answer>(503, 401, 'hangs', 'hangs', 'accepted', {
    receipt: { ts: TEXT },
  });
  company.scenario.answers(integration(company), answer, answer, answer);
}

/** Ends the attempts that hang, or that a service has accepted. The fold reads some of these details. */
function endAttempts(company: Company): void {
  for (const [notification, { bundle, status, tries }] of entries(
    company.scenario.state.notifications,
  )) {
    if ((status !== 'trying' && status !== 'accepted') || bundle !== undefined) continue;
    const ending = company.one(
      { result: 'rejected', status: 0, detail: 'not delivered: Twilio reports busy for privat' },
      { result: 'rejected', status: 0, detail: 'not delivered: privat' },
      { result: 'unknown', status: UNREADABLE_STATUS, detail: `privat ${UNREADABLE_DETAIL}` },
      { result: 'retry', status: 0, detail: 'EPRIVAT: ECONNREFUSED privat:1' },
    );
    company.append({ kind: 'outcome', notification, try: tries, tookMs: 1, ...ending });
  }
}

/** For each kind of command, what leads to it. The leader appends some kinds by itself while time passes. */
const ACTIONS: Readonly<Record<CommandKind, readonly Action[]>> = {
  clock: [wait, wait, wait, wait, wait, wait, wait, wait],
  flush: [(c) => c.scenario.decidesWhile(() => c.one(push, acknowledge, rename)(c))],
  digest: [wait],
  attempt: [wait],
  schedule: [wait],
  scheduleReview: [(c) => c.scenario.wait('7m')],
  outcome: [fail, fail, fail, fail, endAttempts, endAttempts, endAttempts],
  config: [(c) => c.reload(), (c) => c.reload()],
  define: [save, save, save, remove, rename, rename, rename, leave],
  alerts: [
    push,
    push,
    push,
    (c) => storm(c.scenario, 0, 9, { alertname: 'PrivatStorm', host: c.one(...HOSTS) }),
  ],
  refresh: [
    (c) => {
      const fingerprints = [keyIn(c, c.scenario.state.alerts)];
      c.append({ kind: 'refresh', source: 'privat-client', fingerprints, ends: [0] });
    },
  ],
  observe: [1, 2, 3].map(
    () => (c) => c.scenario.readings({ [seriesName(c)]: c.one(1, 70, 99), [seriesName(c)]: 99 }),
  ),
  forgetSeries: [(c) => c.scenario.forgets(seriesName(c))],
  takeOver: [
    (c) => {
      const name = seriesName(c);
      const labels = { alertname: c.name('checks'), owner: 'privat-owner', series: name };
      const alerts = [{ fingerprint: fingerprint(labelsFrom(Object.entries(labels))), value: 99 }];
      c.append({ kind: 'takeOver', series: [{ name, alerts }] });
    },
  ],
  evaluation: [
    (c) => {
      const result = c.one({ [c.one(...HOSTS)]: 1, [c.one(...HOSTS)]: 2 }, {}, TEXT);
      c.append(...evaluationOf(c.scenario.state, c.scenario.now, result));
    },
  ],
  ping: [(c) => c.scenario.ping(c.name('heartbeats'), c.one('success', 'fail', 'start'), TEXT)],
  intake: [intakeEvent, intakeEvent, intakeEvent],
  sender: [
    (c) => {
      const times = { periodMs: MINUTE, refreshMs: MINUTE, settleMs: MINUTE };
      const terms = { cluster: '0a1b2c3d', ...times, shards: ['privat-shard', 'a-privat-shard'] };
      const signal = c.one('alive', 'alive', 'goodbye', 'forget');
      c.append({ kind: 'sender', sender: c.one(...terms.shards), signal, terms, actor: ACTOR });
    },
  ],
  silence: [
    (c) =>
      c.append({
        kind: 'silence',
        id: c.one('', keyIn(c, c.scenario.state.silences)),
        freshId: c.random.uuid(),
        matchers: matchers(c.one('host=privat-a', 'host=~"privat-[am]"', 'host=~"privat-[mam]"')),
        startsAt: c.scenario.now,
        endsAt: c.scenario.now + 10 * MINUTE,
        createdBy: c.name('people'),
        comment: TEXT,
        annotations: ['ticket', TEXT],
        actor: ACTOR,
      }),
  ],
  expireSilence: [(c) => c.scenario.unsilence(keyIn(c, c.scenario.state.silences))],
  ack: [acknowledge, acknowledge, acknowledge],
  unack: [
    (c) => c.append({ kind: 'unack', alerts: [keyIn(c, c.scenario.state.acks)], actor: ACTOR }),
  ],
  escalate: [(c) => c.append({ kind: 'escalate', ...byPerson(c) })],
  note: [(c) => c.append({ kind: 'note', ...byPerson(c), text: TEXT })],
  lateNote: [(c) => c.append({ kind: 'lateNote', ...amendment(c) })],
  withdrawNote: [
    (c) => {
      const about = amendment(c);
      const written = {
        writtenAt: 1,
        writtenBy: about.author,
        writtenOn: fingerprint(about.labels),
      };
      c.append({ kind: 'withdrawNote', ...about, ...written });
    },
  ],
  reassign: [1, 2].map(
    () => (c) => c.append({ kind: 'reassign', ...byPerson(c), to: c.name('escalations') }),
  ),
  page: [
    (c) => {
      const to = c.name(c.one('people', 'schedules', 'escalations'));
      const labels = ['alertname', PAGE_ALERT_NAME, 'id', c.newName(), 'to', to];
      c.append({ kind: 'page', labels, to, summary: TEXT, author: c.name('people'), actor: ACTOR });
    },
  ],
  closePage: [
    (c) => {
      const key = keyIn(c, c.scenario.state.alerts);
      c.append({ kind: 'closePage', fingerprint: key, closedBy: c.name('people'), actor: ACTOR });
    },
  ],
  override: [override, override],
  cancelOverride: [
    (c) => {
      const [schedule, row] = c.one(...entries(c.scenario.state.overrides)) ?? [
        c.name('schedules'),
      ];
      c.append({ kind: 'cancelOverride', schedule, id: row?.list[0]?.id ?? '0', actor: ACTOR });
    },
  ],
  calendarLink: [
    (c) =>
      c.append({
        kind: 'calendarLink',
        id: c.random.uuid(),
        schedule: c.name('schedules'),
        person: c.one(null, c.name('people')),
        author: c.name('people'),
        comment: TEXT,
        actor: ACTOR,
      }),
  ],
  revokeCalendarLink: [
    (c) => c.append({ kind: 'revokeCalendarLink', id: keyIn(c, c.scenario.state.calendarLinks) }),
  ],
  answer: [
    (c) => {
      const notification = keyIn(c, c.scenario.state.notifications);
      const about = c.one(
        { copy: { notification, receipt: { ts: TEXT } } },
        { call: notification },
        { refusal: { sender: 'privat', sentAt: c.scenario.now, isWrongCode: true } },
      );
      c.append(
        { kind: 'answer', id: c.one('a', 'b', 'c'), follows: 1, ...about },
        { kind: 'ack', ...byPerson(c), comment: '', durationMs: null },
      );
    },
  ],
  edited: [
    (c) => {
      const notification = keyIn(c, c.scenario.state.notifications);
      const edits = [{ notification, copy: 0, shown: 'privat' }];
      c.append({ kind: 'edited', edits, finished: [] });
    },
  ],
  connections: [
    (c) => {
      const connection = { integration: integration(c), integrations: 1 };
      const connections = [{ ...connection, problem: c.one(TEXT, null) }];
      c.append({ kind: 'connections', connections });
    },
  ],
  obstacle: [
    (c) => {
      const change = { obstacle: c.one(...OBSTACLES), isGone: c.one(false, false, true) };
      c.append({ kind: 'obstacle', integration: integration(c), ...change });
    },
  ],
  imported: [
    (c) => {
      const [, group] = c.one(...entries(c.scenario.state.groups)) ?? [];
      if (group === undefined) return;
      const { receiver, text } = group;
      const firing = Array.from(entries(c.scenario.state.alerts), ([, row]) =>
        labelHash(row.labels),
      );
      const at = c.scenario.now;
      const notified = [{ integration: `${receiver}/webhook[0]`, at, firing, resolved: [] }];
      c.append({ kind: 'imported', group: text, receiver, expiresAt: at + 30 * MINUTE, notified });
    },
  ],
  issueCode: [
    (c) => {
      const code = { id: 'code', user: 'privat', version: 0, type: 'sms', sealed: TEXT } as const;
      const endsAt = c.scenario.now + 10 * MINUTE;
      c.append({ kind: 'issueCode', person: c.name('people'), ...code, to: '+497654321', endsAt });
    },
  ],
  tryCode: [
    (c) => c.append({ kind: 'tryCode', person: c.name('people'), id: 'code', attempt: 'a' }),
  ],
  signIn: [
    (c) => {
      const user = { name: c.name('people'), email: 'privat@example.com', groups: ['privat'] };
      const session = { id: c.one('privat-1', 'privat-2'), endsAt: c.scenario.now + 30 * MINUTE };
      c.append({ kind: 'signIn', issuer: 'http://privat/', ...user, ...session });
    },
  ],
  signOut: [(c) => c.append({ kind: 'signOut', id: keyIn(c, c.scenario.state.sessions) })],
  invite: [(c) => c.append({ ...invite(c.name('people'), 'privat-link'), actor: ACTOR })],
  password: [(c) => c.append(...account(c.name('people'), 'privat'))],
  role: [(c) => c.append(setRole(c.name('people'), c.one('admin', null)))],
  token: [
    (c) =>
      c.append({ ...token('privat'), maker: c.name('people'), teams: ['privat'], actor: ACTOR }),
  ],
  revokeToken: [(c) => c.append(revoke('privat'))],
  linkKey: [(c) => c.append({ kind: 'linkKey', key: 'privat-key' })],
  lead: [(c) => c.scenario.dies().wait(c.one('3s', '4m')).leads(NODE)],
  member: [
    (c) => {
      const addresses = { peer: 'privat:1', http: 'http://privat/' };
      const build = { version: '0.5.0', reducersMax: REDUCERS_MAX, configHash: '7654321' };
      c.append({ kind: 'member', node: 'n1', name: NODE, ...addresses, ...build });
    },
  ],
  forgetMember: [(c) => c.append({ kind: 'forgetMember', node: 'n1' })],
  request: [
    (c) => {
      const request = { node: 'n1', incarnation: 1, sequence: c.one(1, 2, 3), settledBelow: 0 };
      c.append({ kind: 'request', ...request }, { kind: 'escalate', ...byPerson(c) });
    },
  ],
  // Some histories of the older version finalize the upgrade.
  reducers: [
    (c) => {
      const { version } = c.scenario.state.reducers;
      c.append({ kind: 'reducers', version: c.one(version, version, REDUCERS_MAX) });
    },
  ],
  admin: [
    (c) => c.append({ kind: 'admin', action: 'backup', subject: TEXT, detail: TEXT, actor: ACTOR }),
  ],
  lost: [
    (c) => {
      const losses = [{ reason: 'overload', count: 1 }];
      c.append({ kind: 'lost', node: NODE, withinMs: MINUTE, losses });
    },
  ],
  lonePages: [recordLonePage],
  // With too little room, names determine which alerts are deferred. The manual lists that limit.
  room: [(c) => c.append({ kind: 'room', rows: 100_000 })],
  troubles: [reportTroubles, reportTroubles, reportTroubles],
  pollers: [(c) => c.append({ kind: 'pollers', voters: [NODE], learners: [] })],
  polls: [
    (c) => {
      const results = [{ monitor: c.name('monitors'), part: '', problem: c.one(TEXT, null) }];
      c.append({ kind: 'polls', node: NODE, results });
    },
  ],
};

/** Plays every action once, in a random order. The same arguments give the same log. */
export function companyHistory(seed: number, reducers: number): Scenario {
  const company = new Company(seed, reducers);
  // Most actions need alerts that somebody has been paged for.
  for (const action of [push, push, intakeEvent, wait]) action(company);
  const shuffled = Object.values(ACTIONS)
    .flat()
    .map((action) => ({ action, position: company.random.next() }))
    .sort((a, b) => a.position - b.position);
  for (const { action } of shuffled) action(company);
  return company.scenario;
}
