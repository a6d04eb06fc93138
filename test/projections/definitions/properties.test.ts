/** Laws of definitions, for random histories. `Scenario` also checks the invariants of the state after each entry. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Command } from '../../../src/commands/command.ts';
import type { Config, Route } from '../../../src/commands/config/config.ts';
import type { Define } from '../../../src/commands/config/definitions.ts';
import { labelValue } from '../../../src/commands/labels.ts';
import { decodeBatch } from '../../../src/log/codec.ts';
import { deferredCount } from '../../../src/projections/fold/alerting/alerts/deferrals.ts';
import { firingSuccessors } from '../../../src/projections/fold/alerting/life-cycle/successors.ts';
import { recipientOf } from '../../../src/projections/fold/alerting/on-call/directory.ts';
import { Projection } from '../../../src/projections/fold/projection.ts';
import {
  alertCounts,
  seriesCounts,
} from '../../../src/projections/fold/sources/conditions/check-census.ts';
import { INITIAL_STATE } from '../../../src/projections/fold/state/initial.ts';
import { FIRST_DEFINED_ROUTE } from '../../../src/projections/fold/state/match/own-routes.ts';
import {
  configOf,
  groupOf,
  routesOf,
  routingOf,
} from '../../../src/projections/fold/state/match/routing.ts';
import type { State } from '../../../src/projections/fold/state/state.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { entries, existing, get } from '../../../src/projections/fold/state/store/table.ts';
import { dueTimers } from '../../../src/projections/fold/state/store/timers.ts';
import type { DefinedRoute } from '../../../src/projections/fold/state/tables/config.ts';
import { pageBytes, reloaded } from '../../support/scenario-fold.ts';
import { Scenario } from '../../support/scenario.ts';
import { thorough } from '../../support/thorough.ts';
import { calmed, deleteAll, FILE, histories, play, reload, type Step } from './histories.ts';

interface Entry {
  readonly before: State;
  readonly after: State;
  readonly commands: readonly Command[];
  readonly scenario: Scenario;
}

/** Calls `look` after each entry. */
function watched(look: (entry: Entry) => void): Scenario {
  const scenario = new Scenario({ config: FILE });
  const commit = scenario.commit.bind(scenario);
  scenario.commit = (...commands) => {
    const before = scenario.state;
    commit(...commands);
    look({ before, after: scenario.state, commands, scenario });
  };
  return scenario;
}

/** The file that has the export of all definitions. */
function exported(state: State): Config {
  const { defined, ...file } = configOf(state).command.config;
  const plain = ({ labels: _labels, position: _position, ...rest }: DefinedRoute): Route => ({
    ...rest,
    routes: rest.routes.map(plain),
  });
  const own = (defined?.routes ?? []).flatMap(({ routes }) => routes ?? []);
  const routes = own.map((each) => ({ ...plain(each), isOfDefinition: true }));
  return { ...file, route: { ...file.route, routes: [...routes, ...file.route.routes] } };
}

function folded(state: State, { scenario }: Entry, ...commands: readonly Command[]): State {
  const projection = new Projection(state);
  projection.apply(scenario.log.length, { at: scenario.now, commands });
  return projection.state;
}

function soleDefine({ commands }: Entry): Define | null {
  const [command] = commands;
  return commands.length === 1 && command?.kind === 'define' ? command : null;
}

/** All but the groups, of which only those of firing alerts count, as their receivers see them. */
function alerting(state: State) {
  const { breaches, deferred, instances, seen, series, tracks, values } = state;
  // A reload also moves timers that a gap has made too early.
  const heartbeats = [...entries(state.heartbeats)].map(([name, row]) => [
    name,
    { ...row, wakeAt: 0 },
  ]);
  const alerts = [...entries(state.alerts)].map(
    ([key, { awaitedBy: _awaitedBy, groups, ...alert }]) => {
      const rows = alert.resolved ? [] : groups.map((each) => existing(state.groups, each));
      return [key, { ...alert, groups: rows.map((row) => `${row.receiver} ${row.text}`).sort() }];
    },
  );
  const tables = {
    breaches,
    deferred,
    heartbeats: Object.fromEntries(heartbeats) as unknown,
    instances,
    seen,
    series,
    tracks,
    values,
  };
  return { ...tables, alerts: Object.fromEntries(alerts) as unknown, ids: state.facts.checkIds };
}

function timersOf({ foldTimers }: State, prefix: string): ReadonlyMap<string, number> {
  const all = dueTimers(foldTimers, Infinity, Infinity).filter(({ key }) => key.startsWith(prefix));
  return new Map(all.toSorted((a, b) => b.at - a.at).map(({ at, key }) => [key, at]));
}

function expectAsReload(entry: Entry): void {
  const { after, before, scenario } = entry;
  const applied = configOf(before);
  const { defined: _, ...config } = applied.command.config;
  const { definitions } = INITIAL_STATE;
  const ofFile = {
    ...before,
    definitions,
    config: { ...applied, command: { ...applied.command, config } },
  };
  const twin = folded(ofFile, entry, reload(exported(after)));
  // A reload also removes some groups in which no alert fires, and so frees capacity for deferred alerts.
  const hasResolvedGroup = [...entries(after.groups)].some(([, { alerts }]) =>
    alerts.every((each) => existing(after.alerts, each).resolved),
  );
  if (hasResolvedGroup && deferredCount(twin) < deferredCount(after)) return;
  expect(alerting(after)).toEqual(alerting(twin));
  const timers = timersOf(after, 'missing:');
  for (const [key, at] of timersOf(twin, 'missing:')) {
    // A reload also sets timers of series that are in breach. A tenth of the period is the resolution.
    if (at > scenario.now && !timersOf(before, key).has(key))
      expect(timers.get(key) ?? Infinity).toBeLessThanOrEqual(at + 18_000);
  }
}

function expectOthersUntouched(entry: Entry, { changes }: Define): void {
  const idle = folded(entry.before, entry, { kind: 'clock' });
  const isChanged = (alert: string, state: State): boolean =>
    changes.some(
      ({ name }) => name === labelValue(get(state.alerts, alert)?.labels ?? [], 'alertname'),
    );
  const exists = (integration: string, state: State): boolean =>
    recipientOf(configOf(state).command.config, integration) !== undefined;
  for (const [key, group] of entries(idle.groups)) {
    const now = get(entry.after.groups, key);
    // An escalation that waits for a resolved alert to return moves with the routes of that alert.
    const escalated = [group, now].flatMap((each) => each?.escalation?.alerts ?? []);
    const concerns = [...group.alerts, ...(group.departed ?? []), ...escalated].some((each) =>
      isChanged(each, idle),
    );
    // A group that outlasts its route forgets its receiver when that receiver is deleted.
    const isReceiverDeleted = changes.some(
      ({ definition, kind, name }) =>
        kind === 'receivers' && name === group.receiver && definition === null,
    );
    if (isReceiverDeleted) continue;
    // A group also forgets an integration that an edit has removed from its receiver.
    const named = [
      ...Object.keys({ ...group.told, ...group.owed }),
      ...(group.last?.verdicts ?? []).map(({ integration }) => integration),
    ];
    if (named.some((each) => exists(each, idle) && !exists(each, entry.after))) continue;
    // A deferred alert may take the capacity that the change has freed.
    if (concerns || (now?.alerts.length ?? 0) > group.alerts.length) continue;
    expect(now).toEqual(group);
  }
  const timers = dueTimers(entry.after.foldTimers, Infinity, Infinity);
  const kept = dueTimers(idle.foldTimers, Infinity, Infinity).filter(({ key }) =>
    ['Quiet', 'File'].some(
      (name) => key.split(':')[1] === String(idle.facts.checkIds[`{alertname="${name}"}`]),
    ),
  );
  expect(timers).toEqual(
    expect.arrayContaining(kept.filter(({ key }) => /^(missing|pending):/.test(key))),
  );
}

/** A change gives the alerts of a reload and touches nothing else; an ignored one does nothing. */
function expectDefined(entry: Entry): void {
  const command = soleDefine(entry);
  if (command === null) return;
  if (entry.after.config === entry.before.config) {
    return expect(entry.after).toEqual(folded(entry.before, entry, { kind: 'clock' }));
  }
  // A reload also tries the deferred alerts of other heartbeats again.
  const isAnyDeferred = [...entries(entry.after.heartbeats)].some(
    ([, row]) => row.down?.isDeferred,
  );
  if (!isAnyDeferred) expectAsReload(entry);
  expectOthersUntouched(entry, command);
}

/** A firing alert is in the groups of its routes, and in no other. */
function expectRouted({ after }: Entry): void {
  const routing = routingOf(configOf(after).command.config);
  for (const [, { groups, labels, origin, resolved }] of entries(after.alerts)) {
    if (resolved) continue;
    const wanted = routesOf(routing, labels, origin).map((node) => groupOf(node, labels).key);
    expect(groups.toSorted()).toEqual(wanted.toSorted());
  }
}

/** Whoever was told of an alert of a deleted check, or is promised all ends, is told of its end. */
class Ends {
  readonly #owed = new Set<{
    integration: string;
    alert: string;
    isOfFile: boolean;
    from: number;
  }>();

  look(entry: Entry): void {
    const { after, before, scenario } = entry;
    const isTold = (integration: string): boolean =>
      recipientOf(configOf(after).command.config, integration)?.integration.sendResolved === true;
    const isReload = configOf(after).index !== configOf(before).index;
    for (const each of this.#owed) {
      // As in Alertmanager, a reload decides anew where the routes of the file send an end.
      const isVoid =
        (each.isOfFile && isReload) || get(after.alerts, each.alert)?.resolved === false;
      if (isVoid || !isTold(each.integration)) this.#owed.delete(each);
    }
    const deleted = soleDefine(entry)?.changes.filter(({ definition }) => definition === null);
    if (deleted === undefined || after.config === before.config) return;
    for (const [, { alerts, receiver, route, told }] of entries(before.groups)) {
      const integration = `${receiver}/webhook[0]`;
      for (const alert of told[integration]?.firing ?? []) {
        const row = get(before.alerts, alert);
        const isOwn =
          row?.resolved === false && deleted.some(({ name }) => name === row.origin?.check);
        if (!isOwn || !alerts.includes(alert) || !isTold(integration)) continue;
        const from = scenario.notifications.length;
        this.#owed.add({ integration, alert, isOfFile: route < FIRST_DEFINED_ROUTE, from });
      }
    }
  }

  /** The integrations and alerts whose last word is not an end. */
  untold(scenario: Scenario): readonly string[] {
    const lastWords = (from: number) =>
      new Map<string, boolean>(
        scenario.notifications
          .slice(from)
          .flatMap(({ alerts, integration }) =>
            alerts.map((each) => [`${integration} ${each.fingerprint}`, each.resolved] as const),
          ),
      );
    const firing = scenario.firing().map(({ fingerprint }) => `sure/webhook[0] ${fingerprint}`);
    const promised = [...lastWords(0)].flatMap(([key, isEnd]) =>
      isEnd || !key.startsWith('sure/') || firing.includes(key) ? [] : key,
    );
    const ofDeleted = [...this.#owed].flatMap(({ alert, from, integration }) =>
      lastWords(from).get(`${integration} ${alert}`) === true ? [] : `${integration} ${alert}`,
    );
    // The resolution of a replaced alert is not due while a successor fires, as for a check that the file has taken over.
    const alertAt = (key: string) => get(scenario.state.alerts, key);
    return [...promised, ...ofDeleted].filter(
      (each) => firingSuccessors(alertAt, alertAt(each.split(' ')[1] ?? '') ?? {}).size === 0,
    );
  }
}

function census(state: State) {
  const series = runToCompletion(seriesCounts(state));
  const matches = Object.entries(state.facts.checkIds).map(([key, id]) => [key, series(id).all]);
  return [Object.fromEntries(matches) as unknown, runToCompletion(alertCounts(state))];
}

/** The pages are the same if each change is first interrupted, and folded on a state that was just loaded. */
function expectSamePages({ log, state }: Scenario): void {
  let projection = new Projection(INITIAL_STATE);
  for (const [i, bytes] of log.entries()) {
    const batch = decodeBatch(bytes);
    if (batch.commands.some(({ kind }) => kind === 'define' || kind === 'config')) {
      const stored = reloaded(projection.state);
      const task = new Projection(stored).foldInterruptibly(i + 1, batch);
      for (let left = i % 30; left > 0; left--) task.next();
      projection = new Projection(stored);
    }
    projection.apply(i + 1, batch);
  }
  expect(pageBytes(projection.state)).toEqual(pageBytes(state));
}

it('a change acts as a reload of its part, ends are told, and members agree', async () => {
  const law = (steps: readonly Step[]): void => {
    const ends = new Ends();
    const scenario = watched((entry) => {
      expectDefined(entry);
      expectRouted(entry);
      ends.look(entry);
      census(entry.after);
    });
    play(scenario, steps);
    expect(census(scenario.state)).toEqual(census(reloaded(scenario.state)));
    expectSamePages(scenario);
    // A paused escalation keeps its group, and so its route, for half an hour.
    deleteAll(calmed(scenario), 'checks', 'heartbeats').wait('45m');
    expect(ends.untold(scenario)).toEqual([]);
    const isTakenOver = scenario.firing().some(({ labels }) => labels['alertname'] === 'C');
    deleteAll(scenario, 'receivers', 'time_intervals').append(reload(FILE));
    // The reload ends the alerts of a check that the file had taken over. The route of the deleted definition stays
    // until it has sent their resolutions, and the next reload removes it.
    if (isTakenOver) scenario.wait('45m').append(reload(FILE));
    expect(configOf(scenario.state).command.config).toEqual(FILE);
  };
  await fc.assert(fc.property(histories, law), { numRuns: thorough(200, 6) });
});

it('a file that takes over the export sends nothing', async () => {
  const law = (steps: readonly Step[]): void => {
    const scenario = calmed(play(new Scenario({ config: FILE }), steps)).wait('20m');
    const count = scenario.notifications.length;
    const firing = scenario.firing().length;
    scenario.append(reload(exported(scenario.state))).wait('5m');
    expect(scenario.state.definitions.size).toBe(0);
    expect(scenario.firing()).toHaveLength(firing);
    // Escalations go on.
    const sent = scenario.notifications.slice(count).map(({ reason }) => reason);
    expect(sent.filter((reason) => reason !== 'escalation step')).toEqual([]);
  };
  await fc.assert(fc.property(histories, law), { numRuns: thorough(100, 3) });
});
