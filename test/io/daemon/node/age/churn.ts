/**
 * Plays the sample company with a small load, and with what never returns under the same name: pods, alert ids, series, sessions,
 * people and whole teams. Each such name contains the day on which it was made, so that a test can find old names.
 */

import { actorOf } from '../../../../../src/commands/actor.ts';
import { hasIntegrations, type Define } from '../../../../../src/commands/config/definitions.ts';
import { timesField } from '../../../../../src/commands/input/observe.ts';
import { fingerprint, labelsFrom } from '../../../../../src/commands/labels.ts';
import { OVERRIDE_KEEP_MS } from '../../../../../src/commands/on-call/overrides.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../../../src/io/base/lib/time/durations.ts';
import { readDefinition } from '../../../../../src/io/config/definitions/read.ts';
import { requestOfEvent } from '../../../../../src/io/tools/pipeline-test/intake-requests.ts';
import { setUp, startChanges } from '../../../../../src/io/tools/sample/story/changes.ts';
import { personDraft, type Draft } from '../../../../../src/io/tools/sample/story/company.ts';
import { missedIncident } from '../../../../../src/io/tools/sample/story/incidents.ts';
import { ping, PushedAlerts } from '../../../../../src/io/tools/sample/story/senders.ts';
import type { Script, Stage } from '../../../../../src/io/tools/sample/story/stage.ts';
import { wasDefined } from '../../../../../src/projections/fold/admin/definitions/define.ts';
import { seriesGenerationOf } from '../../../../../src/projections/fold/sources/series/series-ids.ts';
import { configOf } from '../../../../../src/projections/fold/state/match/routing.ts';
import { credentials } from '../../../../support/accounts.ts';

/** The value of `before` with which an answer covers every firing so far. */
const ANY_INDEX = 2 ** 48 - 1;
/** The groups of the churn tick this rarely, so that a day costs little. */
const SLOW = { group_interval: '4h' };
/** The person who never leaves. */
const OWNER = 'owner';
const BY_OWNER = { author: OWNER, actor: actorOf('user', OWNER) };

/** Returns the days on which the names in `text` were made. */
export function daysNamedIn(text: string): readonly number[] {
  return [...text.matchAll(/-of-day-(\d{3})/g)].map(([, day]) => Number(day));
}

/** Sets the sample company up, and starts its recurring changes and the churn. */
export function startChurn(stage: Stage): void {
  function* every(intervalMs: number, script: (stage: Stage) => Script): Script {
    for (;;) {
      stage.start(script(stage));
      yield intervalMs;
    }
  }
  setUp(stage);
  startChanges(stage, []);
  define(stage, [
    personDraft(OWNER, stage.options.receiverUrl),
    rotaDraft('shop', OWNER),
    ...pagingDrafts('shop'),
  ]);
  stage.start(every(12 * HOUR_MS, pod));
  stage.start(every(DAY_MS, workday), 9 * HOUR_MS);
  stage.start(every(2 * DAY_MS, outage), 3 * HOUR_MS);
  stage.start(every(5 * DAY_MS, temporaryWorker), HOUR_MS);
  stage.start(every(10 * DAY_MS, project), 2 * HOUR_MS);
}

function newName(stage: Stage, prefix: string): string {
  const day = Math.floor((stage.now - stage.options.beginsAt) / DAY_MS);
  return `${prefix}-of-day-${String(day).padStart(3, '0')}-${stage.between(1_000, 10_000)}`;
}

/**
 * A pod reports for a day, and crashes all that time. Pods overlap, so their groups never become empty. Nobody
 * acknowledges `PodCrashing`, so its escalation never ends.
 */
function* pod(stage: Stage): Script {
  const name = newName(stage, 'pod');
  const labels = { team: 'search', squad: 'shop', severity: 'major', instance: name };
  const alerts = new PushedAlerts(stage, [
    { ...labels, alertname: 'PodCrashing' },
    { ...labels, alertname: 'PodSlow' },
  ]);
  const slow = alerts.fingerprints.slice(1);
  for (let hour = 0; hour < 24; hour += 4) {
    // The memory is in breach when the pod vanishes, so only the expiry of the series ends that alert.
    report(stage, { [`fleet.${name}.cpu`]: 40, [`fleet.${name}.memory`]: 99 });
    yield 4 * HOUR_MS;
    const answer = { alerts: slow, before: ANY_INDEX, ...BY_OWNER };
    if (hour === 0) stage.send({ kind: 'ack', ...answer, comment: name, durationMs: null });
    if (hour === 8) stage.send({ kind: 'note', ...answer, text: name });
    if (hour === 16) stage.send({ kind: 'reassign', ...answer, to: 'search-can-wait' });
  }
  alerts.resolve();
}

/** A sign-in, a silence, a page by hand, and an alert of an intake that its sender never closes. */
function* workday(stage: Stage): Script {
  const name = newName(stage, 'work');
  const startsAt = stage.now;
  const endsAt = stage.now + 8 * HOUR_MS;
  const page = labelsFrom(Object.entries({ alertname: 'Page', id: name }));
  const intake = { name: 'search-probes', severity: 'info' };
  stage.send(
    { kind: 'signIn', id: name, issuer: 'sso', name, email: null, groups: [], endsAt },
    {
      kind: 'silence',
      id: '',
      freshId: name,
      matchers: [{ name: 'alertname', op: '=', value: 'FleetMemoryHigh' }],
      startsAt,
      endsAt,
      createdBy: name,
      comment: '',
      annotations: [],
    },
    { kind: 'page', labels: page, to: 'shop', summary: name, ...BY_OWNER },
    requestOfEvent(intake, 'trigger', name, labelsFrom([['team', 'search']])),
  );
  yield 10 * MINUTE_MS;
  stage.send({ kind: 'closePage', fingerprint: fingerprint(page) });
}

function outage(stage: Stage): Script {
  const team = stage.pick(stage.teams).name;
  return missedIncident(stage, { alertname: newName(stage, 'outage'), team }, []);
}

/** A person is on call for the shop for five days, and then leaves. Their channel fails during their last hours. */
function* temporaryWorker(stage: Stage): Script {
  const person = newName(stage, 'person');
  define(stage, [personDraft(person, stage.options.receiverUrl), rotaDraft('shop', person)]);
  useSchedule(stage, 'shop', person);
  yield 5 * DAY_MS - 4 * HOUR_MS;
  stage.broken.add(person);
  yield 5 * HOUR_MS;
  define(stage, [{ kind: 'people', name: person, value: null }], OWNER);
  stage.broken.delete(person);
}

/** A team with its own definitions exists for two weeks. It is deleted while its alerts fire. */
function* project(stage: Stage): Script {
  const name = newName(stage, 'project');
  const person = newName(stage, 'member');
  const owned = { team: name, labels: { squad: name }, severity: 'major' };
  const routed = { ...owned, routes: [{ receiver: name, ...SLOW }] };
  const webhook = { url: `${stage.options.receiverUrl}/chat/${name}` };
  const drafts: readonly Draft[] = [
    personDraft(person, stage.options.receiverUrl),
    { kind: 'teams', name, value: { people: [person] } },
    { kind: 'receivers', name, value: { webhook_configs: [webhook] } },
    rotaDraft(name, person),
    ...pagingDrafts(name),
    { kind: 'checks', name, value: { ...routed, series: `${name}.errors`, above: 5 } },
    {
      kind: 'heartbeats',
      name,
      value: { ...routed, key: `job-${name}`, interval: '30d', grace: '1h' },
    },
    { kind: 'intakes', name, value: { ...routed, key: `intake-${name}` } },
  ];
  define(stage, drafts);
  useSchedule(stage, name, person);
  stage.send(...credentials(person, person));
  yield 14 * DAY_MS;
  report(stage, { [`${name}.errors`]: 9 });
  ping(stage, name, 'fail');
  stage.send(
    requestOfEvent({ name, severity: 'major' }, 'trigger', name, labelsFrom([['squad', name]])),
  );
  yield HOUR_MS;
  const deletions = drafts.map((draft) => ({ ...draft, value: null }));
  define(stage, deletions.toReversed(), OWNER);
}

function rotaDraft(team: string, person: string): Draft {
  const rotations = [{ people: [person], start: '2026-01-05T09:00', shift: '1w' }];
  return { kind: 'schedules', name: `${team}-rota`, value: { location: 'UTC', rotations } };
}

function pagingDrafts(team: string): readonly Draft[] {
  const steps = [{ notify: [`${team}-rota`], wait: '12h' }];
  const subscription = { matchers: [`squad="${team}"`], escalation: team, ...SLOW };
  return [
    { kind: 'escalations', name: team, value: { ack_hold: '1h', steps } },
    { kind: 'subscriptions', name: team, value: subscription },
  ];
}

/** Lets a person create a calendar link and an override. */
function useSchedule(stage: Stage, team: string, person: string): void {
  const common = { schedule: `${team}-rota`, id: person, person, author: person, comment: '' };
  const startsAt = stage.now;
  const endsAt = stage.now + HOUR_MS;
  stage.send(
    { kind: 'calendarLink', ...common },
    { kind: 'override', ...common, startsAt, endsAt, forgetAt: endsAt + OVERRIDE_KEEP_MS },
  );
}

/** Saves the drafts, one after the other. `successor` takes over from a deleted person. Throws if a draft is refused. */
function define(stage: Stage, drafts: readonly Draft[], successor?: string): void {
  for (const { kind, name, value } of drafts) {
    const { command: applied, index } = configOf(stage.state);
    const context = { applied, classicNames: false, localZone: 'UTC' };
    const read = value && readDefinition(kind, name, JSON.stringify(value), context);
    if (read?.ok === false) throw new Error(`${kind}/${name} is invalid: ${read.message}`);
    const leaving = kind === 'people' && successor !== undefined && { successor };
    const command: Define = {
      kind: 'define',
      request: stage.random.uuid(),
      readWith: hasIntegrations(kind) ? index : null,
      changes: [{ kind, name, expected: null, definition: read?.definition ?? null, ...leaving }],
    };
    stage.send(command);
    if (!wasDefined(stage.state, command)) throw new Error(`the fold refused ${kind}/${name}`);
  }
}

function report(stage: Stage, readings: Readonly<Record<string, number>>): void {
  const names: string[] = [];
  const ids = Int32Array.from(Object.keys(readings), (name) => {
    const id = stage.log.seriesId(name);
    return id < 0 ? -names.push(name) : id;
  });
  const values = Float64Array.from(Object.values(readings));
  const generation = seriesGenerationOf(stage.state.facts);
  const times = timesField(Array.from(ids, () => stage.now));
  stage.send({ kind: 'observe', source: 'carbon', generation, names, ids, values, ...times });
}
