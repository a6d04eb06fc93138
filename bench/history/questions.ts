/** Lists the questions about the past, as the web interface and the command line ask them. */

import { DAY_MS, SECOND_MS } from '../../src/io/base/lib/time/durations.ts';
import { timeText } from '../../src/io/base/lib/time/time-text.ts';
import type { Installation } from '../../src/io/tools/sample/installation.ts';
import type { Firing, Ledger } from '../../src/io/tools/sample/story/ledger.ts';

export interface Question {
  readonly what: string;
  /** The most processor seconds on the reference machine. */
  readonly target: number;
  /** Texts that a right answer contains, according to the ledger. Without this check, an empty answer would be quick. */
  readonly shows: readonly string[];
}

export interface RouteQuestion extends Question {
  /** The path below `/tocsin/v1/`, with its query. */
  readonly path: string;
  /** If there is a body, the request is a POST. */
  readonly body?: object;
}

export interface ToolQuestion extends Question {
  readonly args: readonly string[];
  /** A command that costs only what the target excludes: the program's start, and the state at the range's end. */
  readonly baseline: readonly string[];
}

/** The kinds of events that the choice All of the tab Events leaves out. */
export const HIDDEN =
  'breach,recovered,deferred,ping,overdue,rule,poll,pollers,interval,notify,withhold,attempt,leader,ignored,snapshot';
const MONTH_MS = 31 * DAY_MS;
/** No alert has had these labels, but many alerts are alike. */
const NEW_LABELS = '{alertname="HostDown",severity="critical",env="prod",instance="new"}';
const QUARTER_MS = 91 * DAY_MS;

export function routeQuestions(ledger: Ledger): readonly RouteQuestion[] {
  const { alwaysFiring, beginsAt, fiveFirings, oldIncident } = ledger;
  const story = ({ fingerprint }: Firing, from: number): string =>
    `history/explain?alert=${fingerprint}&from=${timeText(from)}&quick=true`;
  const person = oldIncident.pages[0]?.person ?? '';
  return [
    {
      what: 'History, newest 5,000',
      target: 1,
      path: `history/timeline?from=${timeText(beginsAt)}&without=${HIDDEN}&limit=5000&newest=true&texts=true`,
      shows: ['"what":"firing"', '"what":"ack"'],
    },
    {
      what: 'page of an alert with five firings',
      target: 1,
      path: story(fiveFirings[0] as Firing, beginsAt),
      shows: fiveFirings.flatMap(factsOf),
    },
    ...incidentQuestions(ledger),
    {
      what: 'page of the old incident',
      target: 1,
      path: story(oldIncident, beginsAt),
      shows: factsOf(oldIncident),
    },
    {
      what: 'page of an alert that always fires, 31 days',
      target: 2,
      path: story(alwaysFiring, monthBeginOf(ledger)),
      shows: [alwaysFiring.fingerprint, '"notified"'],
    },
    {
      what: 'all pages of a person',
      target: 1,
      path: `history/pages?person=${person}&limit=10000`,
      shows: [`"${person}"`, 'CheckoutDown'],
    },
    {
      what: 'preview of a subscription',
      target: 1,
      path: 'subscription-preview',
      body: { subscription: { matchers: ['severity="critical"'], escalation: 'search-on-call' } },
      shows: ['"isFiring":false', '"unknown":[]'],
    },
  ];
}

/** Returns the searches and the review. Their paths do not say yet whether to count incidents or firings. */
export function incidentQuestions({
  beginsAt,
  endsAt,
  oldIncident,
}: Ledger): readonly RouteQuestion[] {
  const earlier = `from=${timeText(endsAt - 90 * DAY_MS)}&ended=true&limit=25`;
  const person = oldIncident.pages[0]?.person ?? '';
  return [
    {
      what: 'list of 30 days',
      target: 1,
      path: `history/incidents?from=${timeText(endsAt - 30 * DAY_MS)}&limit=50`,
      shows: ['"answer":"acknowledged"'],
    },
    {
      what: 'an alert before, 90 days',
      target: 1,
      path: `history/incidents?fingerprint=${oldIncident.fingerprint}&${earlier}`,
      shows: factsOf(oldIncident),
    },
    {
      what: 'alike alerts before, 90 days',
      target: 1,
      path: `history/incidents?like=${encodeURIComponent(NEW_LABELS)}&${earlier}`,
      shows: ['"alertname":"HostDown"', '"answer":"acknowledged"'],
    },
    {
      what: 'search for words, 90 days',
      target: 1,
      path: `history/incidents?text=ticket+4711&${earlier}`,
      shows: ['The vendor knows'],
    },
    {
      what: 'review of two quarters',
      target: 1,
      path: `history/review?from=${timeText(Math.max(beginsAt, endsAt - QUARTER_MS))}`,
      shows: [`"person":"${person}"`, '"alertname":"', '"toAcknowledge":{'],
    },
  ];
}

export function toolQuestions({ dataDir, ledger }: Installation): readonly ToolQuestion[] {
  const { alwaysFiring, beginsAt, endsAt, fiveFirings } = ledger;
  const month = monthBeginOf(ledger);
  const since = (
    from: number,
    ...command: readonly string[]
  ): Pick<ToolQuestion, 'args' | 'baseline'> => ({
    args: [...command, '--data-dir', dataDir, '--from', timeText(from)],
    baseline: [...command, '--data-dir', dataDir, '--from', timeText(endsAt - SECOND_MS)],
  });
  return [
    {
      what: 'explain, five firings',
      target: 1,
      ...since(beginsAt, 'explain', fiveFirings[0]?.fingerprint ?? '', '-o', 'json'),
      shows: fiveFirings.flatMap(factsOf),
    },
    {
      what: 'explain, always firing, 31 days',
      target: 2,
      ...since(month, 'explain', alwaysFiring.fingerprint, '-o', 'json'),
      shows: [alwaysFiring.fingerprint, '"notified"'],
    },
    {
      what: 'noise, 31 days',
      target: 1.5,
      ...since(month, 'noise', '-o', 'json'),
      shows: ['DiskFillingUp'],
    },
    {
      what: 'noise, all days',
      target: 15,
      ...since(beginsAt, 'noise', '-o', 'json'),
      shows: ['CheckoutDown', 'TargetUnreachable'],
    },
    {
      what: 'report, 31 days',
      target: 5,
      ...since(month, 'report', '-o', 'md'),
      shows: ['platform-chat'],
    },
    {
      what: 'config log',
      target: 1,
      args: ['config', 'log', dataDir, '-o', 'json'],
      baseline: ['config', 'log', '--help'],
      shows: [timeText(beginsAt)],
    },
  ];
}

function monthBeginOf({ beginsAt, endsAt }: Ledger): number {
  return Math.max(beginsAt, endsAt - MONTH_MS);
}

/** Returns when the alert fired and who was paged, as its story has them in JSON. */
function factsOf({ firedAt, pages }: Firing): readonly string[] {
  return [timeText(firedAt), ...pages.map(({ person }) => `"${person}"`)];
}
