/** Tells a life that has failed: its teams, and then every event and message up to the failure. */

import { MINUTE, type Event, type Ledger, type Life, type Message, type Team } from './life.ts';
import { alertText, type Failure } from './oracle.ts';
import { dutiesOf } from './rota.ts';

/** The story has the messages of this long before the failure, and all earlier events. */
const MESSAGES_BEFORE = 25 * MINUTE;

type Line = readonly [at: number, text: string];

const clockText = (at: number): string => new Date(at).toISOString().slice(11, 19);

/** Lists the failures of a life, and then tells the story of the first failure. */
export function failuresText(life: Life, ledger: Ledger, failures: readonly Failure[]): string {
  return [
    `The life of seed ${life.seed} fails:`,
    ...failures.map(({ at, cause, text }) => `${clockText(at)} ${text}. Likely cause: ${cause}.`),
    '',
    storyUntil(life, ledger, failures[0]?.at ?? life.until),
  ].join('\n');
}

function storyUntil(life: Life, ledger: Ledger, end: number): string {
  const lines: readonly Line[] = [
    ...life.events.flatMap((event) => linesOf(event)),
    ...life.teams.flatMap((team) => dutyLines(life, team)),
    ...life.alerts.flatMap((alert) =>
      alert.firings.flatMap(({ from, until }): Line[] => [
        [from, `${alertText(alert)} fires`],
        [until, `${alertText(alert)} resolves`],
      ]),
    ),
    ...ledger.answers.map(({ at, page, reply }): Line => [
      at,
      `${page.to} answers the ${page.channel} of ${clockText(page.at)}, and gets: ${reply}`,
    ]),
    ...ledger.reassignments.map(({ at, isAccepted, problem, to }): Line => [
      at,
      `reassigning "${problem.name}" to ${to} is ${isAccepted ? 'accepted' : 'refused'}`,
    ]),
    ...ledger.messages
      .filter(({ at }) => at >= end - MESSAGES_BEFORE)
      .map((message): Line => [message.at, messageText(message)]),
  ];
  return [
    ...life.teams.map((team) => teamText(team)),
    `Only push messages reach: ${life.withoutNumber.join(', ')}.`,
    ...lines
      .filter(([at]) => at <= end)
      .toSorted(([a], [b]) => a - b)
      .map(([at, text]) => `${clockText(at)} ${text}`),
  ].join('\n');
}

function teamText({
  changeOfShifts,
  hasChat,
  hasNightShift,
  isUnheard,
  name,
  people,
}: Team): string {
  const hours = hasNightShift ? '' : ' It has no night shift.';
  const chat = hasChat ? ' Step 1 also names its chat.' : '';
  return `The team ${name} has the turns ${people.join(', ')}, which change at ${clockText(changeOfShifts)}.${hours}${chat}${isUnheard ? ' Nobody hears its phones.' : ''}`;
}

/** Returns a line for each change of the people who should be on call in a team. */
function dutyLines(life: Life, team: Team): readonly Line[] {
  const lines: Line[] = [];
  for (let at = life.from; at < life.until; at += MINUTE) {
    const people = dutiesOf(life, team, at).map(({ person }) => person);
    const text = `on call in ${team.name}: ${people.join(', then ') || 'nobody'}`;
    if (text !== lines.at(-1)?.[1]) lines.push([at, text]);
  }
  return lines;
}

function linesOf(event: Event): readonly Line[] {
  const { at } = event;
  switch (event.kind) {
    case 'absence':
      return [
        [at, `${event.person} is away until ${clockText(event.until)}, and ${event.cover} covers`],
      ];
    case 'override': {
      const text = `the override that makes ${event.person} the ${event.role} of ${event.team}`;
      return [
        [at, `${text} begins, and lasts until ${clockText(event.until)}`],
        [event.cancelledAt ?? Infinity, `${text} is cancelled`],
      ];
    }
    case 'edit':
      return [[at, `the turns of ${event.team} become ${event.people.join(', ')}`]];
    case 'refusal':
      return [
        [
          at,
          `${event.person} gets no ${event.channels.join(', ')} until ${clockText(event.until)}`,
        ],
      ];
    case 'restart':
      return [[at, 'Tocsin restarts']];
    case 'answer':
    case 'reassignment':
      // The ledger says what came of these events.
      return [];
  }
}

function messageText({ channel, isPage, isRefused, text, to }: Message): string {
  const note = isRefused ? ', refused' : isPage ? '' : ', quiet';
  const words = text.replace(/https:\S+/g, 'LINK').replace(/\s*\n\s*/g, ' | ');
  return `    to ${to} (${channel}${note}): ${words}`;
}
