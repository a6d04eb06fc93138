/** Plays what people change: the file, definitions, silences, overrides and the members of teams. */

import { DAY_MS, HOUR_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import { actorOf } from '#commands/actor.ts';
import { hasIntegrations, type Define, type Definition } from '#commands/config/definitions.ts';
import { OVERRIDE_KEEP_MS } from '#commands/on-call/overrides.ts';
import { readDefinition } from '#config/definitions/read.ts';
import { readConfig } from '#config/read.ts';
import { wasDefined } from '#fold/admin/definitions/define.ts';
import {
  checkDraft,
  CONFIG_FILE,
  configText,
  newcomerName,
  pagingDrafts,
  personDraft,
  scheduleDrafts,
  sourceDrafts,
  teamDraft,
  type Draft,
  type Team,
} from './company.ts';
import { HOSTS_PER_TEAM } from './incidents.ts';
import type { Departure } from './ledger.ts';
import type { Script, Stage } from './stage.ts';

/** Applies the file, and creates the definitions of all teams. */
export function setUp(stage: Stage): void {
  applyFile(stage, 90);
  stage.send({ kind: 'linkKey', key: stage.random.uuid() + stage.random.uuid() });
  for (const team of stage.teams) {
    define(stage, team, [
      ...team.people.map((name) => personDraft(name, stage.options.receiverUrl)),
      teamDraft(team),
      ...scheduleDrafts(team, stage.now),
      ...pagingDrafts(team, stage.hasSlowGroups),
      ...sourceDrafts(team, stage.options.jobs),
    ]);
  }
}

/** Starts all recurring changes. Each person who has left is added to `departures`. */
export function startChanges(stage: Stage, departures: Departure[]): void {
  function* recur(meanMs: number, change: (team: Team, count: number) => void): Script {
    for (let count = 0; ; count++) {
      yield shortened(stage, meanMs) * (0.5 + stage.random.next());
      change(stage.pick(stage.teams), count);
    }
  }
  const scripts = [
    recur(4 * DAY_MS, (_, count) => applyFile(stage, 91 + (count % 7))),
    recur(DAY_MS, (team) => define(stage, team, [checkDraft(team, stage.between(400, 900))])),
    recur(8 * HOUR_MS, (team) => stage.start(maintenance(stage, team))),
    recur(2 * DAY_MS, (team) => override(stage, team)),
    recur(7 * DAY_MS, (team) => stage.start(chatOutage(stage, team))),
    recur(30 * DAY_MS, (team, count) =>
      stage.start(replacePerson(stage, team, newcomerName(count), departures)),
    ),
  ];
  for (const script of scripts) stage.start(script);
  if (stage.hasSlowGroups) stage.start(endSlowGroups(stage));
}

function* endSlowGroups(stage: Stage): Script {
  yield stage.options.slowUntil - stage.now;
  applyFile(stage, 90);
  for (const team of stage.teams) define(stage, team, pagingDrafts(team, false));
}

/** Shortens a period so that even a short story has every kind of change. */
function shortened(stage: Stage, ms: number): number {
  return Math.min(ms, Math.floor(stage.spanMs / 3));
}

function applyFile(stage: Stage, diskFullAbove: number): void {
  const { hasSlowGroups, options, teams } = stage;
  const text = configText(teams, {
    receiverUrl: options.receiverUrl,
    diskFullAbove,
    hasSlowGroups,
  });
  const read = readConfig(text, { file: CONFIG_FILE, localZone: 'UTC' });
  if (!read.ok) throw new Error(`the company's file is invalid: ${JSON.stringify(read.problems)}`);
  stage.send({ kind: 'config', ...read.command, actor: actorOf('token', 'deploy') });
}

/** Lets a member of the team save the drafts, one after the other. Throws if the API's reader or the fold refuses one. */
function define(stage: Stage, team: Team, drafts: readonly Draft[]): void {
  const actor = actorOf('user', stage.pick(team.people));
  for (const draft of drafts) {
    const { kind, name } = draft;
    const changes = [{ kind, name, expected: null, definition: definitionOf(stage, team, draft) }];
    const readWith = hasIntegrations(kind) ? (stage.state.config?.index ?? null) : null;
    const request = stage.random.uuid();
    const command: Define = { kind: 'define', request, readWith, changes, actor };
    stage.send(command);
    if (!wasDefined(stage.state, command)) throw new Error(`the fold refused ${kind}/${name}`);
  }
}

function definitionOf(stage: Stage, team: Team, { kind, name, value }: Draft): Definition | null {
  const { state } = stage;
  if (value === null) return null;
  if (state.config === null) throw new Error('apply the file before the first definition');
  const context = { applied: state.config.command, classicNames: false, localZone: 'UTC' };
  const isOwned = kind !== 'people' && kind !== 'teams';
  const text = JSON.stringify(isOwned ? { ...value, team: team.name } : value);
  const read = readDefinition(kind, name, text, context);
  if (!read.ok) throw new Error(`${kind}/${name} is invalid: ${read.message}`);
  return read.definition;
}

/** Silences a host for two hours. Some people end their silence early. */
function* maintenance(stage: Stage, team: Team): Script {
  const id = stage.random.uuid();
  const createdBy = stage.pick(team.people);
  const actor = actorOf('user', createdBy);
  const host = stage.between(0, HOSTS_PER_TEAM);
  stage.send({
    kind: 'silence',
    id: '',
    freshId: id,
    matchers: [{ name: 'instance', op: '=', value: `${team.name}-${host}` }],
    startsAt: stage.now,
    endsAt: stage.now + 2 * HOUR_MS,
    createdBy,
    comment: 'Kernel update',
    annotations: [],
    actor,
  });
  yield stage.between(20 * MINUTE_MS, HOUR_MS);
  if (stage.random.next() < 0.3) stage.send({ kind: 'expireSilence', id, actor });
}

function override(stage: Stage, team: Team): void {
  const person = stage.pick(team.people);
  const endsAt = stage.now + shortened(stage, 10 * HOUR_MS);
  stage.send({
    kind: 'override',
    schedule: `${team.name}-primary`,
    id: stage.random.uuid(),
    person,
    startsAt: stage.now,
    endsAt,
    forgetAt: endsAt + OVERRIDE_KEEP_MS,
    author: person,
    comment: 'Covering for a colleague',
    actor: actorOf('user', person),
  });
}

function* chatOutage(stage: Stage, { name }: Team): Script {
  stage.broken.add(`${name}-chat`);
  yield 45 * MINUTE_MS;
  stage.broken.delete(`${name}-chat`);
}

function* replacePerson(
  stage: Stage,
  team: Team,
  successor: string,
  departures: Departure[],
): Script {
  const person = stage.pick(team.people);
  team.people = team.people.map((name) => (name === person ? successor : name));
  const { beginsAt, receiverUrl } = stage.options;
  define(stage, team, [
    personDraft(successor, receiverUrl),
    teamDraft(team),
    ...scheduleDrafts(team, beginsAt),
  ]);
  // The API refuses to delete a person who has an override, so wait longer than any override lasts.
  yield shortened(stage, DAY_MS);
  define(stage, team, [{ kind: 'people', name: person, value: null }]);
  departures.push({ person, successor, team: team.name, at: stage.now });
}
