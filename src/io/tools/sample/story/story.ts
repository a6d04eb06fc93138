/**
 * Tells the story of a company that has used Tocsin for a long time. The same options give the same entries. No file in
 * this folder uses a clock or writes a file: the caller supplies the log.
 */

import { DAY_MS, MINUTE_MS, SECOND_MS } from '#base/lib/time/durations.ts';
import { setUp, startChanges } from './changes.ts';
import type { Team } from './company.ts';
import {
  missedIncident,
  openIncident,
  ordinaryIncidents,
  outlastStory,
  storm,
} from './incidents.ts';
import type { Departure, Firing, LabelMap, Ledger } from './ledger.ts';
import { cronJob, fleetReadings, PushedAlerts, queueReadings } from './senders.ts';
import { startShowcase } from './showcase.ts';
import { Stage, type Script, type StoryLog, type StoryOptions } from './stage.ts';

/** A shorter story has no room for the incidents that the ledger names. */
export const DAYS_MIN = 0.25;
const LEDGER_INCIDENTS_MAX = 40;
/** The standing alerts of a team come from these rules, in this order, and each rule fires for at most ten hosts. */
const STANDING_RULES = [
  ['DiskFillingUp', 'warning'],
  ['CertificateExpiring', 'warning'],
  ['RebootRequired', 'info'],
  ['PackagesOutdated', 'info'],
  ['CpuThrottled', 'info'],
] as const;
const STANDING_HOSTS = 10;

/** Appends the story to a log that already has a leader and a reducer version. Yields the time after each step. */
export function* tellStory(options: StoryOptions, log: StoryLog): Generator<number, Ledger> {
  const { beginsAt, busyFrom, endsAt } = options;
  const stage = new Stage(options, log);
  const incidents: Firing[] = [];
  const departures: Departure[] = [];
  setUp(stage);
  const alwaysFiring = stage.watch('push', { alertname: 'DiskFillingUp', instance: 'platform-0' });
  for (const team of stage.teams) {
    stage.start(standingAlerts(stage, team), stage.between(SECOND_MS, 5 * MINUTE_MS));
    for (const { intervalMs, job } of options.jobs)
      stage.start(cronJob(stage, `${team.name}-${job}`, intervalMs), stage.between(0, intervalMs));
  }
  stage.start(queueReadings(stage));
  stage.start(fleetReadings(stage), busyFrom - beginsAt);
  stage.start(ordinaryIncidents(stage, incidents));
  startChanges(stage, departures);
  const { five, old, stormy } = startKnownIncidents(stage);
  if (options.isSample) startShowcase(stage);
  yield* stage.play();
  const stride = Math.ceil(incidents.length / LEDGER_INCIDENTS_MAX);
  return {
    beginsAt,
    endsAt,
    busyFrom,
    teams: Object.fromEntries(stage.teams.map(({ name, people }) => [name, people])),
    departures,
    incidentCount: incidents.length,
    incidents: incidents.filter((_, i) => i % stride === 0),
    oldIncident: old[0] as Firing,
    fiveFirings: five,
    alwaysFiring,
    storm: { alerts: options.stormAlerts, firings: stormy },
  };
}

/** Starts the incidents that every story has. The returned lists are filled as these incidents end. */
function startKnownIncidents(stage: Stage): Record<'five' | 'old' | 'stormy', readonly Firing[]> {
  const { options, spanMs, teams } = stage;
  const five: Firing[] = [];
  const old: Firing[] = [];
  const stormy: Firing[] = [];
  const checkout = { alertname: 'CheckoutDown', team: 'payments', instance: 'checkout-1' };
  stage.start(missedIncident(stage, checkout, old), Math.max(spanMs / 20, spanMs - 80 * DAY_MS));
  const raid = { alertname: 'RaidDegraded', team: 'storage', instance: 'archive-1' };
  for (const share of [0.1, 0.3, 0.5, 0.7, 0.9])
    stage.start(missedIncident(stage, raid, five), share * spanMs);
  const stormAfterMs = Math.max(0.55 * spanMs, spanMs - 45 * DAY_MS);
  for (const [i, team] of teams.entries()) {
    const count = Math.floor((options.stormAlerts + i) / teams.length);
    if (count > 0) stage.start(storm(stage, team, count, stormy), stormAfterMs + i * SECOND_MS);
  }
  if (options.endsInIncidents) {
    const comment = 'Disk 3 has failed. The data centre replaces it today, see ticket 4712';
    stage.start(openIncident(stage, raid, comment), spanMs - 25 * MINUTE_MS);
    stage.start(openIncident(stage, checkout), spanMs - 10 * SECOND_MS);
  }
  return { five, old, stormy };
}

function* standingAlerts(stage: Stage, { name: team }: Team): Script {
  const labels = STANDING_RULES.flatMap(([alertname, severity], rule) =>
    Array.from({ length: STANDING_HOSTS }, (_, host): LabelMap => {
      return { alertname, severity, team, instance: `${team}-${rule * STANDING_HOSTS + host}` };
    }),
  );
  yield* outlastStory(
    stage,
    new PushedAlerts(stage, labels.slice(0, stage.options.standingAlerts)),
  );
}
