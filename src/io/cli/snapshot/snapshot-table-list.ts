/** Says what each table of the state holds, and finds the tables that a user may mean by a word. */

import { nearestName } from '#base/lib/text/edit-distance.ts';
import { TABLES, type TableName } from '#state/tables.ts';
import { terminalLines } from '../shared/render-table.ts';

/** What each table holds. A new table does not compile until it has a sentence here. */
export const TABLE_CONTENTS: Readonly<Record<TableName, string>> = {
  config: 'The configuration in force: checks, routes, receivers, people, schedules and policies.',
  definitions: 'The parts of the configuration that were created through the API or the browser.',
  facts: 'Counters, and the recent gaps in which no node listened.',
  reducers: 'The version of the rules by which the log is applied.',
  series: 'The name of each series (metric) that is watched.',
  generations: 'When the id of a forgotten series became free for another series.',
  breaches: 'The pending and firing alerts of plain checks, for each series.',
  values: 'The newest reading of each series that is in breach.',
  deferred: 'The series whose alert should fire, but waits for free memory.',
  seen: 'Roughly when each series had its last reading, if a missing reading would raise an alert.',
  readTimes: 'Roughly when each series had its last reading, in blocks of 32 series.',
  undecided: 'The series that are new on this shard, and may have an alert on their former shard.',
  newestPoints: 'The time that the sender gave the newest reading of each series in breach.',
  checkEdits: 'When each plain check was created or last edited.',
  tracks: 'The windows, and the pending and firing alerts, of expression checks with one pattern.',
  instances: 'The pending and firing alerts of expression checks with named inputs.',
  heartbeats: 'Whether each heartbeat (cron job) is up or down, and its recent pings.',
  intakes: 'The last event and the last refused request of each intake.',
  intakeAlerts: 'The alerts that other tools have opened through an intake.',
  senders: 'The shards that forward their alerts to this cluster, and whether each is up.',
  ruleGroups: 'When each group of Prometheus rules was last evaluated.',
  alertingRules: 'The last evaluation of each Prometheus rule, with its error.',
  labelSets: 'The pending and firing alerts of Prometheus rules.',
  polls: 'The last poll of each monitor, with its failures.',
  heardSources: 'The sources that have worked, and when each last delivered.',
  troubles: 'The troubles of Tocsin itself that fire as alerts, and who reports each.',
  alerts: 'The alerts that fire, or that have just resolved.',
  acks: 'The acknowledgements: which person has taken which alert, and until when.',
  notes: 'The notes that people have written on alerts.',
  overrides: 'The overrides of on-call schedules, and the absences of people.',
  calendarLinks: 'The links to on-call calendars, without their secret part.',
  scheduleWatches: 'The announced shifts and the next gap of each watched on-call schedule.',
  groups: 'Which alerts are notified together, and how far their escalation has come.',
  silences: 'The silences that are active, that begin later, or that have recently ended.',
  withheld: 'Which alerts each silence has muted.',
  notifications:
    'The notifications (pages) that are still owed, or that were sent in the last day.',
  followed: 'The notifications that a service has accepted, but not yet confirmed as delivered.',
  messages: 'The sent messages that a person can answer with a button or a key.',
  answers: 'The ids of recent answers to messages, so that no answer counts twice.',
  connections: 'Whether each connection for answers, such as the socket to Slack, is up.',
  digests: 'What is held back for the next digest of each integration.',
  allowances: 'How many single messages each channel of a person may still get.',
  failures: 'The integrations (channels) whose deliveries fail, with their last result.',
  obstacles: 'Known reasons why a delivery cannot work, such as a revoked token.',
  imported: 'What Alertmanager had already notified before the move to Tocsin.',
  members: 'The members (nodes) of the cluster, and the recently removed members.',
  requests: 'Which requests of each member were applied, so that no request counts twice.',
  audit: 'The recent actions of users, and who did each action.',
  channelCodes: 'The verifications of new channels that are in progress, without their codes.',
  secrets: 'The keys that the cluster has generated for itself. No tool shows their values.',
  sessions: 'The users who are signed in.',
  accounts: 'The roles, passwords and invitations of people. No tool shows their hashes.',
  tokens: 'The tokens that the API has made. No tool shows their hashes.',
  foldTimers:
    'The timers for the end of `for`, for missing readings, and for everything that expires.',
  flushTimers: 'The timers for the next decision about each group and each digest.',
  scheduleTimers: 'The timers that ask the leader when a cron job is due next.',
  reviewTimers: 'The timers for the next review of each watched schedule.',
  attemptTimers: 'The timers for the next delivery attempt of each notification.',
};

export const TABLE_NAMES = Object.keys(TABLES) as readonly TableName[];

export function tableListLines(
  names: readonly TableName[] = TABLE_NAMES,
  width?: number,
): readonly string[] {
  return terminalLines<TableName>(
    [
      { title: 'TABLE', text: (name) => name },
      { title: 'CONTENT', text: (name) => TABLE_CONTENTS[name] },
    ],
    names,
    width,
  );
}

/**
 * Returns the tables whose sentence or heading has the word `guess`, in the singular or the plural. If there are none,
 * returns the table with a similar name, or no table.
 */
export function tablesAbout(guess: string): readonly TableName[] {
  const wanted = stemsIn(guess);
  const found = TABLE_NAMES.filter((name) => {
    const own = stemsIn(`${name} ${TABLES[name].section?.title ?? ''} ${TABLE_CONTENTS[name]}`);
    return wanted.length > 0 && wanted.every((stem) => own.includes(stem));
  });
  const nearest = TABLE_NAMES.filter((name) => name === nearestName(guess, TABLE_NAMES));
  // A name that lacks only its plural ending needs no further candidates.
  const isSameWord = nearest.some((name) => stemsIn(name).join('') === wanted.join(''));
  return isSameWord || found.length === 0 ? nearest : found;
}

/** Returns the words of a text in lower case, without their plural endings. */
function stemsIn(text: string): readonly string[] {
  return (text.toLowerCase().match(/[a-z]+/g) ?? []).map((word) =>
    word.replace(/(ies|e?s|[ey])$/, ''),
  );
}
