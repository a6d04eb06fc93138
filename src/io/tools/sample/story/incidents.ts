/** Plays what goes wrong, and how the people on call answer: ordinary incidents from four sources, and a storm. */

import { DAY_MS, MINUTE_MS, SECOND_MS, YEAR_MS } from '#base/lib/time/durations.ts';
import { actorOf } from '#commands/actor.ts';
import { annotationsFrom, labelsFrom } from '#commands/labels.ts';
import { requestOfEvent } from '../../pipeline-test/intake-requests.ts';
import type { Team } from './company.ts';
import type { Firing, LabelMap } from './ledger.ts';
import { ping, PushedAlerts, queuesOf, reportQueues } from './senders.ts';
import type { Script, Stage } from './stage.ts';

/** Something that can break. */
interface Fault {
  readonly source: Firing['source'];
  /** The name under which the stage lists the thing as broken. */
  readonly subject: string;
  /** Enough labels to select the alert. */
  readonly labels: LabelMap;
  /** Sends the input that begins the fault. Returns a function that sends the input that ends it. */
  readonly begin: () => () => void;
}

/** How an incident goes. The person who was paged last gives the answer. */
interface Course {
  readonly answer: 'acknowledge' | 'escalate' | 'none';
  readonly answerAfterMs: number;
  /** The time from the answer until the fault ends. */
  readonly repairMs: number;
}

export const HOSTS_PER_TEAM = 40;
/** Prometheus sends at most this many alerts in one request. */
const ALERTS_PER_PUSH = 64;
/** The value of `before` with which an answer covers every firing so far. */
export const ANY_INDEX = 2 ** 48 - 1;
const RULES = [
  ['HostDown', 'critical'],
  ['HighErrorRate', 'critical'],
  ['ReplicationLag', 'critical'],
  ['HighLatency', 'warning'],
  ['PodCrashLooping', 'warning'],
] as const;
const COMMENTS = [
  '',
  '',
  'Looking',
  'Rolling back the deploy',
  'The vendor knows, see ticket 4711',
];
const PROBE_PROBLEMS = [
  'Health check fails from 3 of 5 locations',
  'TLS handshake times out',
  'API answers with status 502',
];
/** A fault that is listed more often happens more often. */
const FAULTS = [
  ruleFault,
  ruleFault,
  ruleFault,
  ruleFault,
  queueFault,
  queueFault,
  probeFault,
  jobFault,
];

/** Starts incidents at random times, and adds each to `ended` when it is over. */
export function* ordinaryIncidents(stage: Stage, ended: Firing[]): Script {
  for (;;) {
    yield (-Math.log(1 - stage.random.next()) * DAY_MS) / stage.options.incidentsPerDay;
    const fault = stage.pick(FAULTS)(stage, stage.pick(stage.teams));
    if (stage.broken.has(fault.subject)) continue;
    stage.start(incident(stage, fault, randomCourse(stage), ended));
  }
}

/** Plays a critical alert that the primary misses. The secondary acknowledges it. */
export function missedIncident(stage: Stage, labels: LabelMap, ended: Firing[]): Script {
  const fault = pushedFault(stage, { ...labels, severity: 'critical' });
  const times = { answerAfterMs: 22 * MINUTE_MS, repairMs: 5 * MINUTE_MS };
  return incident(stage, fault, { answer: 'acknowledge', ...times }, ended);
}

/** Plays a critical alert that outlasts the story. With a `comment`, the person who is paged acknowledges the alert. */
export function* openIncident(stage: Stage, labels: LabelMap, comment?: string): Script {
  const firing = stage.watch('push', labels);
  const alerts = new PushedAlerts(stage, [{ ...labels, severity: 'critical' }]);
  stage.start(outlastStory(stage, alerts));
  yield 4 * MINUTE_MS;
  if (comment !== undefined) acknowledge(stage, firing, comment);
}

/** Keeps alerts firing on a node that starts after the story, when no Prometheus refreshes them any more. */
export function* outlastStory(stage: Stage, alerts: PushedAlerts): Script {
  yield stage.options.endsAt - 1 - stage.now;
  alerts.push(YEAR_MS);
}

/** Plays one team's part of the storm, and adds the firing of its first alert to `ended`. */
export function* storm(stage: Stage, { name: team }: Team, count: number, ended: Firing[]): Script {
  const common = { alertname: 'TargetUnreachable', severity: 'critical', team };
  const firing = stage.watch('push', { ...common, instance: `${team}-pod-0` });
  const pushes: PushedAlerts[] = [];
  for (let first = 0; first < count; first += ALERTS_PER_PUSH) {
    const labels = Array.from({ length: Math.min(ALERTS_PER_PUSH, count - first) }, (_, i) => {
      return { ...common, instance: `${team}-pod-${first + i}` };
    });
    pushes.push(new PushedAlerts(stage, labels));
    yield (8 * MINUTE_MS * labels.length) / count;
  }
  yield stage.between(4 * MINUTE_MS, 20 * MINUTE_MS);
  for (const { fingerprints } of pushes)
    acknowledge(stage, firing, 'The core switch is down', fingerprints);
  yield 15 * MINUTE_MS;
  for (const push of pushes) {
    push.resolve();
    yield (5 * MINUTE_MS) / pushes.length;
  }
  stage.watched.delete(firing);
  ended.push(firing);
}

function* incident(stage: Stage, fault: Fault, course: Course, ended: Firing[]): Script {
  const firing = stage.watch(fault.source, fault.labels);
  stage.broken.add(fault.subject);
  const end = fault.begin();
  while (firing.firedAt === 0) yield MINUTE_MS;
  yield course.answerAfterMs;
  const author = firing.pages.at(-1)?.person;
  if (course.answer === 'escalate' && author !== undefined) {
    const alerts = [firing.fingerprint];
    const actor = actorOf('user', author);
    stage.send({ kind: 'escalate', alerts, before: ANY_INDEX, author, actor });
    yield course.answerAfterMs;
  }
  if (course.answer !== 'none') acknowledge(stage, firing, stage.pick(COMMENTS));
  yield course.repairMs;
  stage.broken.delete(fault.subject);
  end();
  // A page that was decided just before the end is still on its way.
  do yield 10 * SECOND_MS;
  while (firing.resolvedAt === null);
  stage.watched.delete(firing);
  ended.push(firing);
}

/** Most people answer within minutes. Some hand the incident on, some miss the page, and some faults heal alone. */
function randomCourse(stage: Stage): Course {
  const minutes = (min: number, max: number): number =>
    stage.between(min * MINUTE_MS, max * MINUTE_MS);
  const chance = stage.random.next();
  if (chance < 0.2) return { answer: 'none', answerAfterMs: 0, repairMs: minutes(0.2, 8) };
  return {
    answer: chance < 0.27 ? 'escalate' : 'acknowledge',
    answerAfterMs: chance > 0.85 ? minutes(17, 40) : minutes(1, 9),
    repairMs: minutes(5, 60),
  };
}

/** Lets the person who was paged last acknowledge. Does nothing if nobody was paged, as for a warning. */
export function acknowledge(
  stage: Stage,
  firing: Firing,
  comment: string,
  alerts: readonly string[] = [firing.fingerprint],
): void {
  const author = firing.pages.at(-1)?.person;
  if (author === undefined) return;
  const actor = actorOf('user', author);
  stage.send({ kind: 'ack', alerts, author, comment, durationMs: null, before: ANY_INDEX, actor });
  firing.acknowledged = { by: author, at: stage.now, comment };
}

function pushedFault(stage: Stage, labels: LabelMap): Fault {
  const begin: Fault['begin'] = () => {
    const alerts = new PushedAlerts(stage, [labels]);
    return () => alerts.resolve();
  };
  return { source: 'push', subject: Object.values(labels).join(), labels, begin };
}

function ruleFault(stage: Stage, { name: team }: Team): Fault {
  const [alertname, severity] = stage.pick(RULES);
  const instance = `${team}-${stage.between(0, HOSTS_PER_TEAM)}`;
  return pushedFault(stage, { alertname, severity, team, instance });
}

function queueFault(stage: Stage, team: Team): Fault {
  const series = stage.pick(queuesOf(team));
  function* readings(): Script {
    while (stage.broken.has(series)) {
      reportQueues(stage, [series]);
      yield 2 * MINUTE_MS;
    }
  }
  const begin: Fault['begin'] = () => {
    stage.start(readings());
    return () => reportQueues(stage, [series]);
  };
  return { source: 'check', subject: series, labels: { series }, begin };
}

function probeFault(stage: Stage, { name: team }: Team): Fault {
  const intake = { name: `${team}-probes`, severity: 'critical' };
  const id = stage.random.uuid();
  const begin: Fault['begin'] = () => {
    const request = requestOfEvent(intake, 'trigger', id, labelsFrom([['team', team]]));
    const summary = PROBE_PROBLEMS[id.charCodeAt(0) % PROBE_PROBLEMS.length] ?? '';
    const annotations = annotationsFrom(stage.options.isSample ? [['summary', summary]] : []);
    stage.send({ ...request, events: request.events.map((each) => ({ ...each, annotations })) });
    return () => stage.send(requestOfEvent(intake, 'close', id));
  };
  return { source: 'intake', subject: id, labels: { intake_id: id }, begin };
}

/** A broken job either reports its failure, or just stops pinging. */
function jobFault(stage: Stage, { name: team }: Team): Fault {
  const heartbeat = `${team}-${stage.pick(stage.options.jobs).job}`;
  const begin: Fault['begin'] = () => {
    if (stage.random.next() < 0.5) ping(stage, heartbeat, 'fail');
    return () => ping(stage, heartbeat, 'success');
  };
  return { source: 'heartbeat', subject: heartbeat, labels: { alertname: heartbeat }, begin };
}
