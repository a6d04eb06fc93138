/**
 * The state before a range, with pseudonyms. Rows keep their places, their numbers and their times; whatever people or
 * programs wrote becomes a pseudonym or is left out.
 */

import type { Config } from '../../../../commands/config.ts';
import type { Muted } from '../../../../commands/decisions.ts';
import type { Actor } from '../../../../commands/actor.ts';
import type { Pollers } from '../../../../commands/polls.ts';
import { expressionCheckKey } from '../../../../projections/conditions/compiled-checks.ts';
import { checkKey } from '../../../../projections/match/checks.ts';
import { digestTimer, integrationOfTimer } from '../../../../projections/on-call/digest-windows.ts';
import { groupOfTimer, offTickTimer } from '../../../../projections/on-call/off-ticks.ts';
import type { Pages } from '../../../../projections/store/pages.ts';
import { fileConfigOf } from '../../../../projections/definitions/lists.ts';
import {
  groupOf,
  routeAt,
  routingOf,
  type GroupIdentity,
} from '../../../../projections/match/routing.ts';
import { without } from '../../../../projections/readable-commands.ts';
import type { Alert, Group, Notification, State } from '../../../../projections/state.ts';
import {
  changedTable,
  emptyTable,
  entries,
  get,
  type Table,
} from '../../../../projections/store/table.ts';
import { changedTimers, dueTimers, type Timers } from '../../../../projections/store/timers.ts';
import type { Claim, Origin } from '../../../../projections/tables/alerts.ts';
import type { HeartbeatRow, OpenRun } from '../../../../projections/tables/heartbeats.ts';
import { allChecks, isPlain } from '../../../../projections/conditions/check-of-alert.ts';
import { NotExported } from '../not-exported.ts';
import { definitionsWith, type DefinitionWords } from './definitions.ts';
import { instanceNames } from './instances.ts';
import {
  ackIn,
  calendarLinkIn,
  contextIn,
  groupPartsIn,
  verdictIn,
  overrideIn,
} from './on-call.ts';
import { labelSetIn, ruleRowIn } from './rules.ts';
import type { RedactedConfig, Words } from './words.ts';

/** The state with pseudonyms; `redacted` gives the configuration in its new form. */
export function redactedState(
  state: State,
  words: DefinitionWords,
  redacted: RedactedConfig,
): State {
  const { names } = words;
  const { config, definitions } = configuredIn(state, words, redacted);
  const groupOfKey = groupNames(state, config?.command.config ?? null, words);
  const groupKey = (key: string): string => groupOfKey(key).key;
  const integrations = <Row>(record: Readonly<Record<string, Row>>, row: (row: Row) => Row) =>
    Object.fromEntries(
      Object.entries(record).map(([key, each]) => [names.integration(key), row(each)]),
    );
  const prints = (all: readonly string[]): readonly string[] =>
    all.map((each) => names.fingerprint(each));
  const heartbeat = (name: string): string => names.value('alertname', name);
  const sender = (name: string): string => names.value('shard', name);
  const instances = instanceNames(state, words);
  const group = (row: Group, key: string): Group => ({
    ...row,
    text: groupOfKey(key).text,
    ...(row.formerText !== undefined && { formerText: names.of('group', row.formerText) }),
    receiver: names.of('receiver', row.receiver),
    labels: names.labels(row.labels),
    alerts: prints(row.alerts),
    told: integrations(row.told, ({ receipt: _receipt, ...told }) => ({
      ...told,
      firing: prints(told.firing),
      resolved: prints(told.resolved),
      ...(told.leftUntold && { leftUntold: prints(told.leftUntold) }),
      ...(told.unresolved && { unresolved: prints(told.unresolved) }),
      ...(told.unconfirmed && {
        unconfirmed: { ...told.unconfirmed, alerts: prints(told.unconfirmed.alerts) },
      }),
    })),
    ...(row.doubts === undefined
      ? {}
      : {
          doubts: integrations(row.doubts, (doubt) => ({
            ...doubt,
            surely: prints(doubt.surely),
            maybe: prints(doubt.maybe),
          })),
        }),
    owed: integrations(row.owed, (id) => id),
    leaving: prints(row.leaving),
    ...groupPartsIn(row, names),
    last:
      row.last === null
        ? null
        : {
            ...row.last,
            muted: row.last.muted.map((muted) => mutedIn(muted, words)),
            verdicts: row.last.verdicts.map((verdict) => verdictIn(verdict, names)),
          },
  });
  const print = (key: string): string => names.fingerprint(key);
  /** By the kind of a timer; null leaves it out. */
  const timerIds: Readonly<Record<string, ((id: string) => string) | null>> = {
    pending: same,
    missing: same,
    track: same,
    silence: same,
    notification: same,
    instance: instances.key,
    sender,
    heartbeat,
    alert: (key) => names.fingerprint(key),
    rule: print,
    ack: print,
    overrides: (name) => names.of('schedule', name),
    imported: null,
  };
  // Each table is named, so that a new one does not compile until it is redacted. These have numbers and random ids only.
  const {
    attemptTimers,
    breaches,
    checkEdits,
    deferred,
    generations,
    readTimes,
    undecided,
    newestPoints,
    reducers,
    requests,
    seen,
    values,
    withheld,
  } = state;
  return {
    attemptTimers,
    breaches,
    checkEdits,
    deferred,
    generations,
    undecided,
    newestPoints,
    readTimes,
    reducers,
    requests,
    seen,
    values,
    withheld,
    config,
    definitions,
    facts: {
      ...without(state.facts, ['replaced']),
      ...(state.facts.pollers === undefined
        ? {}
        : { pollers: pollersIn(state.facts.pollers, words) }),
      checkIds: checkIds(state, config?.command.config ?? null, words),
    },
    series: mappedPages(state.series, (name) => names.series(name)),
    tracks: mappedPages(state.tracks, instances.tracks),
    instances: mapped(state.instances, instances.key, instances.row),
    ruleGroups: mapped(state.ruleGroups, print, (row) => row),
    alertingRules: mapped(state.alertingRules, print, (row) => ruleRowIn(row, names)),
    labelSets: mapped(state.labelSets, print, (row) => labelSetIn(row, names)),
    alerts: mapped(
      state.alerts,
      (key) => names.fingerprint(key),
      (row) => alertIn(row, groupKey, words),
    ),
    acks: mapped(state.acks, print, (row) => ackIn(row, names)),
    overrides: mapped(
      state.overrides,
      (name) => names.of('schedule', name),
      ({ list }) => ({ list: list.map((each) => overrideIn(each, names)) }),
    ),
    calendarLinks: mapped(state.calendarLinks, same, (row) => calendarLinkIn(row, names)),
    followed: mapped(state.followed, same, ({ acceptedAt }) => ({ acceptedAt })),
    digests: mapped(
      state.digests,
      (key) => names.integration(key),
      (row) => ({ ...row, groups: row.groups.map(groupKey) }),
    ),
    groups: mapped(state.groups, groupKey, group),
    silences: mapped(state.silences, same, (row) => ({
      ...row,
      matchers: row.matchers.map((matcher) => words.patterns.matcher(matcher)),
      createdBy: names.of('person', row.createdBy),
      comment: '',
      annotations: [],
    })),
    notifications: mapped(state.notifications, same, (row) =>
      notificationIn(row, groupOfKey, words),
    ),
    failures: mapped(
      state.failures,
      (key) => names.integration(key),
      (row) => ({ ...row, lastResult: '' }),
    ),
    heartbeats: mapped(state.heartbeats, heartbeat, (row) => redactedHeartbeat(row, names)),
    senders: mapped(state.senders, sender, (row) => ({
      ...row,
      terms: names.senderTerms(row.terms),
    })),
    scheduleTimers: mappedTimers(state.scheduleTimers, heartbeat),
    imported: emptyTable(),
    polls: emptyTable(),
    secrets: emptyTable(),
    members: mapped(state.members, same, (row) => ({
      ...row,
      name: names.of('node', row.name),
      peer: '',
      http: '',
      configHash: '',
    })),
    audit: mappedPages(state.audit, (row) => ({
      ...row,
      subject: names.of('subject', row.subject),
      detail: '',
      actor: actorIn(row.actor, words),
      createdBy: row.createdBy === null ? null : names.of('person', row.createdBy),
    })),
    foldTimers: mappedTimers(state.foldTimers, (key) => {
      const kind = key.slice(0, key.indexOf(':'));
      const idIn = timerIds[kind];
      if (idIn === undefined)
        throw new NotExported(`timers of the kind ${kind} cannot be redacted: report this`);
      return idIn === null ? null : `${kind}:${idIn(key.slice(kind.length + 1))}`;
    }),
    flushTimers: mappedTimers(state.flushTimers, (key) => {
      const integration = integrationOfTimer(key);
      if (integration !== null) return digestTimer(names.integration(integration));
      return groupOfTimer(key) === key ? groupKey(key) : offTickTimer(groupKey(groupOfTimer(key)));
    }),
  };
}

function configuredIn(
  state: State,
  words: DefinitionWords,
  redacted: RedactedConfig,
): Pick<State, 'config' | 'definitions'> {
  const { config: applied } = state;
  if (applied === null) return { config: null, definitions: emptyTable() };
  const file = redacted({ ...applied.command, config: fileConfigOf(applied.command.config) });
  const { config, definitions } = definitionsWith(state, file.config, words);
  return { config: { ...applied, command: { ...file, config } }, definitions };
}

const same = (key: string): string => key;

/** What a group is called with the new names, by its old key. */
export type GroupNames = (key: string) => Pick<GroupIdentity, 'key' | 'text'>;

/** `config` is the new form of the configuration by which the groups were made. */
export function groupNames(state: State, config: Config | null, { names }: Words): GroupNames {
  return (key) => {
    const row = get(state.groups, key);
    if (row?.formerIntervalMs !== undefined) {
      // Its route is gone, and its key begins with a position beyond the tree.
      const text = names.of('group', row.text);
      return { key: `${Number.parseInt(key, 10)} ${text}`, text };
    }
    const node =
      config === null || row === undefined ? undefined : routeAt(routingOf(config), row.route);
    if (row !== undefined && node !== undefined) return groupOf(node, names.labels(row.labels));
    // A group that is gone: only what was sent about it names it.
    const name = names.of('group', key);
    return { key: name, text: name };
  };
}

function checkIds(
  state: State,
  config: Config | null,
  { names }: Words,
): State['facts']['checkIds'] {
  const renamed = checkKeysOf(config);
  const old = checkKeysOf(state.config?.command.config ?? null);
  const keys = new Map(old.map((key, i) => [key, renamed[i] ?? '']));
  return Object.fromEntries(
    Object.entries(state.facts.checkIds).map(([key, id]) => [
      keys.get(key) ?? names.of('check', key),
      id,
    ]),
  );
}

function checkKeysOf(config: Config | null): readonly string[] {
  const checks = config === null ? [] : allChecks(config);
  return checks.map((check) => (isPlain(check) ? checkKey(check) : expressionCheckKey(check)));
}

function originIn(origin: Origin, { names }: Words): Origin {
  const higher = origin.higher?.map((severity) => names.value('severity', severity));
  return { ...origin, check: names.value('alertname', origin.check), ...(higher && { higher }) };
}

function alertIn(row: Alert, groupKey: (key: string) => string, words: Words): Alert {
  const { names } = words;
  const { continuedIn, dip, formerOrigins, origin, others, replacedBy, replaces } = row;
  const claimIn = (claim: Claim): Claim => ({
    origin: originIn(claim.origin, words),
    annotations: [],
    generatorUrl: names.generatorUrl(claim.generatorUrl),
  });
  return {
    ...row,
    labels: names.labels(row.labels),
    annotations: [],
    generatorUrl: names.generatorUrl(row.generatorUrl),
    origin: origin === null ? null : originIn(origin, words),
    groups: row.groups.map(groupKey),
    ...(dip?.suspended && {
      dip: { ...dip, suspended: { ...dip.suspended, ack: ackIn(dip.suspended.ack, names) } },
    }),
    ...(others && { others: others.map(claimIn) }),
    ...(formerOrigins && {
      formerOrigins: formerOrigins.map((each) => each && originIn(each, words)),
    }),
    ...(replacedBy && { replacedBy: replacedBy.map((each) => names.fingerprint(each)) }),
    ...(row.awaitedCheck !== undefined && {
      awaitedCheck: names.value('alertname', row.awaitedCheck),
    }),
    ...(replaces && { replaces: replaces.map((each) => names.fingerprint(each)) }),
    ...(continuedIn && { continuedIn: continuedIn.map((each) => names.fingerprint(each)) }),
  };
}

function notificationIn(row: Notification, groupOfKey: GroupNames, { names }: Words): Notification {
  return {
    ...row,
    group: groupOfKey(row.group).key,
    groupText: row.reason === 'digest' ? row.groupText : groupOfKey(row.group).text,
    groupLabels: names.labels(row.groupLabels),
    receiver: names.of('receiver', row.receiver),
    integration: names.integration(row.integration),
    alerts: row.alerts.map((alert) => ({
      ...alert,
      fingerprint: names.fingerprint(alert.fingerprint),
      labels: names.labels(alert.labels),
      annotations: [],
      generatorUrl: '',
    })),
    firing: row.firing.map((each) => names.fingerprint(each)),
    resolved: row.resolved.map((each) => names.fingerprint(each)),
    node: names.of('node', row.node),
    ...(row.onCall && { onCall: contextIn(row.onCall, names) }),
    lastResult: '',
  };
}

export function mutedIn({ by, fingerprint }: Muted, { names }: Words): Muted {
  return { fingerprint: names.fingerprint(fingerprint), by: by.map((cause) => names.cause(cause)) };
}

export function pollersIn({ learners, voters }: Pollers, { names }: Words): Pollers {
  const pseudonym = (name: string): string => names.of('node', name);
  return { voters: voters.map(pseudonym), learners: learners.map(pseudonym) };
}

export function actorIn(actor: Actor | null, { names }: Words): Actor | null {
  return actor === null ? null : { kind: actor.kind, name: names.of('person', actor.name) };
}

function mapped<Row>(
  table: Table<Row>,
  keyIn: (key: string) => string,
  rowIn: (row: Row, key: string) => Row,
): Table<Row> {
  const rows: (readonly [string, Row])[] = [];
  // oxlint-disable-next-line walks/in-steps -- a tool has nothing else to do
  for (const [key, row] of entries(table)) rows.push([keyIn(key), rowIn(row, key)]);
  return changedTable(emptyTable<Row>(), rows);
}

/** Rows by number stay where they are. */
function mappedPages<Row>(pages: Pages<Row>, rowIn: (row: Row) => Row): Pages<Row> {
  const inside = <From, To>(record: Readonly<Record<number, From>>, map: (each: From) => To) =>
    Object.fromEntries(Object.entries(record).map(([key, each]) => [key, map(each)])) as Record<
      number,
      To
    >;
  return inside(pages, (directory) =>
    inside(directory, ({ keys, rows }) => ({ keys, rows: rows.map((row) => rowIn(row)) })),
  );
}

function mappedTimers(timers: Timers, keyIn: (key: string) => string | null): Timers {
  const changes = dueTimers(timers, Infinity, Infinity).flatMap(({ at, key }) => {
    const name = keyIn(key);
    return name === null ? [] : [{ key: name, at, set: true }];
  });
  return changedTimers({}, changes);
}

/** Drops the output of the job, and replaces its run ids. */
function redactedHeartbeat(row: HeartbeatRow, names: Words['names']): HeartbeatRow {
  const { down, openRuns, recentPings } = row;
  const renamed = <Run extends OpenRun>(run: Run): Run =>
    run.runId === null ? run : { ...run, runId: names.runId(run.runId) };
  return {
    ...row,
    down: down && {
      since: down.since,
      isDeferred: down.isDeferred,
      reason: down.reason,
      output: '',
    },
    ...(openRuns && { openRuns: openRuns.map(renamed) }),
    ...(recentPings && {
      recentPings: recentPings.map((each) => ({ ...renamed(each), output: '' })),
    }),
  };
}
