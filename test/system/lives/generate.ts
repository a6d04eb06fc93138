/**
 * Writes the life of a seed. A life has one of each *episode*, such as a storm or an edit during an absence. The seed
 * chooses the team, the time, the people and the details of each episode, so that the episodes overlap in ever new ways.
 */

import { BEGINNINGS_MINUTES, Dice, Episode, type Writer } from './episode.ts';
import {
  CATCH_ALL,
  CHANNELS,
  eventsOf,
  MINUTE,
  SECOND,
  TICK,
  WORKING_HOURS,
  type Alert,
  type Channel,
  type Life,
  type Period,
  type Problem,
  type Team,
} from './life.ts';
import { absenceOf, dutiesOf } from './rota.ts';
import { LABELLED, MISLEADING, UNLABELLED, type Shape } from './shapes.ts';

const LIFE_MINUTES = 180;

/** An episode that contradicts the episodes before it is drawn again, at most this often. It is then left out. */
const DRAWS_MAX = 20;

const MEMBERS = {
  [CATCH_ALL]: ['ana', 'ben', 'cem', 'dia', 'eli'],
  payments: ['gita', 'hugo', 'ines', 'jon'],
  search: ['kim', 'lea', 'max', 'noa'],
  mobile: ['oda', 'pia'],
};

const SERVICES = ['checkout', 'wiki', 'blog', 'mail', 'shop', 'login'];

/** Somebody answers a problem. It then spreads to another machine, and another problem with the same name begins. */
function namesakes(episode: Episode, shape: Shape): void {
  const { at, dice } = episode;
  const source = shape === LABELLED.series ? 'check' : 'Prometheus';
  const model = { ...episode.problem(), source } as const;
  const isOfStage = shape === LABELLED.tier || shape === LABELLED.series;
  const [known, other] = (isOfStage ? ['staging', 'prod'] : ['wiki', 'checkout']).map(
    (variant): Problem => ({ ...model, variant }),
  ) as [Problem, Problem];
  // One problem in eight outlasts its hold.
  const until = at + (dice.isOneIn(8) ? dice.minutes(75, 90) : dice.minutes(20, 35));
  const host = episode.firesAs(shape, known, [{ from: at, until }]);
  const answeredAt = episode.answers(known, at);
  episode.firesAs(shape, known, [{ from: answeredAt + dice.minutes(1, 8), until }]);
  const isOnSameHost = Object.values(LABELLED).includes(shape) && dice.isOneIn(2);
  const firing = episode.firing(answeredAt + dice.minutes(1, 8));
  episode.firesAs(shape, other, [firing], isOnSameHost ? host : undefined);
}

const unlikeMachines: Writer = (episode) =>
  namesakes(episode, episode.dice.pick(Object.values(UNLABELLED)));

const misleadingLabels: Writer = (episode) =>
  namesakes(episode, episode.dice.pick(Object.values(MISLEADING)));

/** Somebody answers the first host of a bad release. The release reaches further hosts, and the first host recovers. */
function firstHostRecovers(episode: Episode): void {
  const { at, dice } = episode;
  const shape = dice.pick(Object.values(UNLABELLED));
  const problem = episode.problem();
  const recoversAt = at + dice.minutes(10, 14);
  episode.firesAs(shape, problem, [{ from: at, until: recoversAt }]);
  const answeredAt = episode.answers(problem, at);
  const until = recoversAt + dice.minutes(20, 25);
  for (let i = dice.number(1, 3); i > 0; i--)
    episode.firesAs(shape, problem, [{ from: answeredAt + dice.minutes(1, 4), until }]);
}

/** The team whose phones nobody hears gets an alert of its own, and is asked to take another. */
function unheardTeam(episode: Episode): void {
  const { at, dice, life, team } = episode;
  const to = life.teams.find(({ isUnheard }) => isUnheard)?.name ?? '';
  const firings = [{ from: at, until: at + dice.minutes(52, 58) }];
  episode.fires(firings, episode.problem(to));
  const problem = episode.fires(firings, episode.problem(team.name));
  episode.events.push({ kind: 'reassignment', at: at + dice.minutes(6, 9), problem, to });
}

/**
 * The intake gets one problem on many hosts, which uses up the single pages. One different problem follows, among
 * further hosts and a few other alerts. Somebody answers a bundle.
 */
function storm(episode: Episode, otherAlerts = episode.dice.pick([1, 4, 4, 4, 4, 5])): void {
  const { at, dice } = episode;
  const until = at + dice.minutes(23, 25);
  const ofIntake = (name: string): Problem => ({ source: 'intake', name, team: CATCH_ALL });
  const fires = (problem: Problem, from: number): void => {
    const machine = episode.machine();
    episode.alerts.push({ problem, machine, labels: {}, firings: [{ from, until }] });
  };
  const unreachable = ofIntake('Host is unreachable');
  for (let i = 0; i < 5; i++) fires(unreachable, at);
  const later = (): number => at + dice.pick([5, 30]) * SECOND;
  for (let i = dice.number(2, 5); i > 0; i--) fires(unreachable, later());
  fires(ofIntake('Database is corrupt'), later());
  for (let i = otherAlerts; i > 0; i--)
    episode.fires([{ from: later(), until }], episode.problem(CATCH_ALL));
  // Other services have an alert with the same name as the last of these alerts. One group's page names only three.
  const { firings, problem } = episode.alerts.at(-1) as Alert;
  for (const variant of SERVICES.slice(0, episode.life.groupsByJob ? undefined : dice.number(0, 1)))
    episode.firesAs(LABELLED.job, { ...problem, variant }, firings);
  // The reader answers a bundle that has a line for that alert.
  episode.answers(problem, at + MINUTE);
}

function coverIsAway(episode: Episode): void {
  const { at, dice, present } = episode;
  const [cover, coverOfCover] = dice.shuffled(present.slice(1));
  const later = at + dice.minutes(1, 5);
  episode.away(at, cover, coverOfCover);
  episode.away(later, present[0], cover);
  episode.firesAround(later);
}

function secondaryCovers(episode: Episode): void {
  const [primary, secondary] = episode.present;
  episode.away(episode.at, primary, secondary);
  episode.firesAround(episode.at);
}

function editDuringAbsence(episode: Episode): void {
  const { at, dice, present, team } = episode;
  const [person = '', cover] = dice.shuffled(present);
  const later = at + dice.minutes(1, 5);
  // The edit gives the absent person the first or the second turn, and may take a colleague out of the turns.
  const others = dice.shuffled(team.people.filter((each) => each !== person));
  const people = others.slice(dice.number(0, 1)).toSpliced(dice.number(0, 1), 0, person);
  episode.away(at, person, cover);
  episode.events.push({ kind: 'edit', at: later, team: team.name, people });
  episode.firesAround(later);
}

function cancelledOverride(episode: Episode): void {
  const { at, dice, present, team } = episode;
  const role = dice.pick(['primary', 'primary', 'secondary'] as const);
  const relieved = present[role === 'primary' ? 0 : 1];
  const others = present.filter((each) => each !== relieved);
  const person = dice.pick(others);
  const cancelledAt = at + dice.minutes(4, 12);
  const period = { from: at, until: at + dice.minutes(30, 50), cancelledAt };
  episode.events.push({ kind: 'override', at, team: team.name, role, person, ...period });
  episode.away(at + dice.minutes(1, 3), relieved, dice.pick(others));
  episode.firesAround(cancelledAt);
}

/** The primary's phone refuses some or all channels. */
function refusingPhone(episode: Episode): void {
  const { at, dice, life, team } = episode;
  const channels = dice.pick<readonly Channel[]>([['push'], ['SMS'], ['push', 'SMS'], CHANNELS]);
  episode.refuses(dutiesOf(life, team, at)[0]?.person ?? '', channels);
  episode.firesAround(at + 4 * MINUTE);
}

/** Nobody on call in a further team can be reached. The team gets an alert of its own, and is asked to take another. */
function unreachableTeam(episode: Episode): void {
  const { at, dice, life } = episode;
  const team = dice.pick(
    episode.heardTeams.slice(1).filter((each) => dutiesOf(life, each, at).length > 0),
  );
  for (const { person } of dutiesOf(life, team, at)) episode.refuses(person, CHANNELS);
  episode.firesAround(at + 4 * MINUTE, team.name);
  reassignment(episode, team);
}

function reassignment(episode: Episode, to = episode.dice.pick(episode.heardTeams)): void {
  const { at, dice } = episode;
  const from = dice.pick(episode.heardTeams.filter((each) => each !== to));
  const firing = { from: at, until: at + dice.minutes(28, 35) };
  const problem = episode.fires([firing], episode.problem(from.name));
  if (dice.isOneIn(2)) episode.answers(problem, at);
  episode.events.push({ kind: 'reassignment', at: at + dice.minutes(6, 9), problem, to: to.name });
}

/** An alert flaps. No firing is long enough for step 2, but together they are. */
function dips(episode: Episode): void {
  const { dice } = episode;
  const firings: Period[] = [];
  for (let from = episode.at; firings.length < 3;) {
    const until = from + dice.minutes(9, 12);
    firings.push({ from, until });
    from = until + dice.minutes(2, 5);
  }
  const problem = episode.fires(firings);
  if (dice.isOneIn(4)) episode.answers(problem, episode.at);
}

function changeOfShifts(episode: Episode): void {
  episode.firesAround(episode.team.changeOfShifts - 2 * MINUTE);
}

/** The team without a night shift gets an alert outside its hours, and another as its hours begin or end. */
function gap(episode: Episode): void {
  const { dice, life } = episode;
  const name = life.teams.find(({ hasNightShift }) => !hasNightShift)?.name;
  const isMorning = life.from < WORKING_HOURS.from;
  const edge = isMorning ? WORKING_HOURS.from : WORKING_HOURS.until;
  episode.firesAround(edge - 2 * MINUTE, name);
  episode.firesAround(edge + (isMorning ? -1 : 1) * dice.minutes(25, 35), name);
}

function restart(episode: Episode): void {
  const { alerts } = episode.life;
  const from = episode.dice.pick(alerts).firings[0]?.from ?? episode.at;
  episode.events.push({ kind: 'restart', at: from + episode.dice.number(1, 100) * TICK });
}

/**
 * Whether people would enter these absences and overrides. Nobody is away twice at once, covers form no circle, and no
 * override names a person who is known to be away.
 */
function isPlausible(life: Life): boolean {
  const absences = eventsOf(life, 'absence');
  const overlap = (a: Period, b: Period): boolean => a.from < b.until && b.from < a.until;
  const isInCircle = ({ cover, from, person }: (typeof absences)[number]): boolean => {
    let next: string | undefined = cover;
    for (let i = 0; i < absences.length && next !== undefined && next !== person; i++)
      next = absenceOf(life, next, from)?.cover;
    return next === person;
  };
  const overrides = eventsOf(life, 'override');
  return absences.every(
    (absence) =>
      absence.person !== '' &&
      absence.cover !== '' &&
      !isInCircle(absence) &&
      [...absences, ...overrides.filter(({ at }) => at >= absence.at)].every(
        (other) => other === absence || other.person !== absence.person || !overlap(absence, other),
      ) &&
      overrides.every(({ person }) => person !== undefined),
  );
}

/** Returns one episode for each of the four ways in which release 0.5.0 kept a page back. */
export function episodesOfRelease05(dice: Dice): readonly Writer[] {
  const shape = dice.pick(Object.values(LABELLED));
  return [
    dice.pick([coverIsAway, editDuringAbsence, cancelledOverride]),
    (episode) => namesakes(episode, shape),
    // With four other alerts, a bundle has only one line left for the two problems of the intake.
    (episode) => storm(episode, 4),
    gap,
  ];
}

/** Returns one episode for each of the four ways in which release 0.6.0 kept a page back. */
export function episodesOfRelease06(): readonly Writer[] {
  return [unlikeMachines, firstHostRecovers, unheardTeam, (episode) => storm(episode, 1)];
}

/** Returns the episode in which release 0.7.0 kept a page back. */
export function episodesOfRelease07(): readonly Writer[] {
  return [misleadingLabels];
}

function allEpisodes(dice: Dice): readonly Writer[] {
  return [
    ...dice.shuffled([coverIsAway, secondaryCovers, editDuringAbsence, cancelledOverride]),
    ...Object.values(LABELLED).map((shape) => (episode: Episode) => namesakes(episode, shape)),
    unlikeMachines,
    misleadingLabels,
    firstHostRecovers,
    unheardTeam,
    storm,
    refusingPhone,
    unreachableTeam,
    reassignment,
    dips,
    changeOfShifts,
    gap,
    restart,
  ];
}

export function lifeOf(seed: number, episodesOf = allEpisodes): Life {
  const dice = new Dice(seed);
  // The working hours begin or end during the life.
  const from = dice.pick([WORKING_HOURS.from, WORKING_HOURS.until]) - dice.minutes(45, 75);
  const teams = Object.entries(MEMBERS).map(([name, people]): Team => ({
    name,
    people: dice.shuffled(people),
    changeOfShifts: from + dice.minutes(10, BEGINNINGS_MINUTES),
    hasNightShift: name !== 'payments',
    hasChat: name === 'payments' || dice.isOneIn(3),
    isUnheard: name === 'mobile',
  }));
  const withoutNumber = teams.flatMap(({ isUnheard, people }) =>
    people.filter(() => isUnheard || dice.isOneIn(5)),
  );
  const groupsByJob = dice.isOneIn(2);
  const until = from + LIFE_MINUTES * MINUTE;
  let life: Life = { seed, from, until, teams, groupsByJob, withoutNumber, alerts: [], events: [] };

  for (const write of episodesOf(dice)) {
    for (let draws = 0; draws < DRAWS_MAX; draws++) {
      const episode = new Episode(dice, life);
      write(episode);
      const events = [...life.events, ...episode.events].toSorted((a, b) => a.at - b.at);
      const longer = { ...life, alerts: [...life.alerts, ...episode.alerts], events };
      if (!isPlausible(longer)) continue;
      life = longer;
      break;
    }
  }
  return life;
}
