/** Notes on past firings, and their withdrawal: through the API and the command line, and as the history shows them. */

import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { incidentAddress } from '../../../../src/io/base/lib/text/incident-id.ts';
import { AMENDED_FIRINGS_MAX } from '../../../../src/io/base/ports/noted-firings.ts';
import { alertCommand } from '../../../../src/io/cli/client/alert.ts';
import { OPEN } from '../../../../src/io/daemon/http/auth/web-settings.ts';
import type { Firing } from '../../../../src/io/replay/incidents/firing.ts';
import { readFirings } from '../../../../src/io/replay/incidents/read-firings.ts';
import { parseSearchTerms } from '../../../../src/io/replay/incidents/search-terms.ts';
import { searchIncidents } from '../../../../src/io/replay/incidents/search.ts';
import { closedCopy, decodeHead, listJournal } from '../../../../src/io/replay/journal/files.ts';
import type { Range } from '../../../../src/io/replay/recording/point.ts';
import type { Recording } from '../../../../src/io/replay/recording/recording.ts';
import { isAuthorOf } from '../../../../src/io/service/actions/may-act.ts';
import { NOTED_PER_REQUEST } from '../../../../src/io/service/api/acks.ts';
import { fingerprintOf, MINUTE, onCall } from '../../../projections/on-call/scenario.ts';
import { thorough } from '../../../support/thorough.ts';
import { temporaryFolder } from '../../cli/recording.ts';
import { NOON, openHarness, type ApiHarness } from '../../daemon/http/harness.ts';
import { logOf } from '../../daemon/http/noted-firings.ts';
import { ask } from '../incident.ts';
import {
  ALL,
  recordingOf,
  reportIn,
  storiesIn,
  timelineIn,
  writeJournal,
} from '../journal/journals.ts';

const NOTES = '/tocsin/v1/alerts/notes';
const WITHDRAW = '/tocsin/v1/alerts/notes/withdraw';
const DAY = 1_440 * MINUTE;
const A = { alertname: 'A' };
const CAUSE = { alerts: [fingerprintOf(A)], author: 'ana', text: 'the backup' };
const iso = (at: number): string => new Date(at).toISOString();
/** The first minutes of the first firing. */
const EARLY: Range = {
  from: { kind: 'time', at: NOON },
  to: { kind: 'time', at: NOON + 2 * MINUTE },
};

function wait(harness: ApiHarness, ms: number): void {
  harness.clock.advance(ms);
  harness.node.decide();
}

async function push(harness: ApiHarness, labels: object, lastsMs = 100 * DAY): Promise<void> {
  await harness.post('/api/v2/alerts', [{ labels, endsAt: iso(harness.clock.now() + lastsMs) }]);
  harness.node.decide();
}

/** Lets the alerts fire for five minutes, and then waits until the state has forgotten them. */
async function firing(
  harness: ApiHarness,
  all: readonly object[] = [A],
  meanwhile?: () => Promise<unknown>,
): Promise<void> {
  for (const labels of all) await push(harness, labels);
  wait(harness, MINUTE);
  await meanwhile?.();
  wait(harness, 4 * MINUTE);
  for (const labels of all) await push(harness, labels, 0);
  for (const ms of [10 * MINUTE, 60 * MINUTE, 3 * DAY - 75 * MINUTE]) wait(harness, ms);
}

const quietHarness = () => openHarness({}, { receivers: [{ name: 'team', integrations: [] }] });

async function notesIn(recording: Recording, range: Range): Promise<readonly string[]> {
  const firings: Firing[] = [];
  await readFirings(recording, {
    range,
    alertFilter: null,
    wantsCarried: true,
    onProgress: () => undefined,
    onFiring: (each) => firings.push(each),
  });
  return firings
    .sort((a, b) => b.startedAt - a.startedAt || a.fingerprint.localeCompare(b.fingerprint))
    .map(({ notes }) => notes.map(({ text }) => text).join());
}

/** Returns the notes of each firing, newest first. The journal and the log must agree on them. */
async function notesOf(harness: ApiHarness, range = ALL): Promise<readonly string[]> {
  const notes = await notesIn(await journalOf(harness), range);
  expect(await notesIn(recordingOf(logOf(harness.node)), range)).toEqual(notes);
  return notes;
}

/** Returns the notes of the incidents that a search finds. The journal and the log must agree on the incidents. */
async function notesFound(
  harness: ApiHarness,
  range: Range,
  query: string,
): Promise<readonly string[]> {
  const terms = parseSearchTerms(new URLSearchParams(query));
  if (!terms.ok) throw new Error(terms.message);
  const search = async (recording: Recording) =>
    (await searchIncidents(recording, terms.value, { range, onProgress: () => undefined })).found
      .incidents;
  const incidents = await search(await journalOf(harness));
  expect(await search(recordingOf(logOf(harness.node)))).toEqual(incidents);
  return incidents.flatMap(({ notes }) => notes.map(({ text }) => text));
}

async function journalOf(harness: ApiHarness, isLeftOpen = false): Promise<Recording> {
  const folder = await temporaryFolder();
  const log = logOf(harness.node);
  await writeJournal(folder, log, { isLeftOpen });
  return recordingOf(log, [folder]);
}

/** Returns whether `explain` and `report` show the text. */
async function isTold(
  harness: ApiHarness,
  range: Range,
  text = CAUSE.text,
): Promise<readonly boolean[]> {
  const recording = await journalOf(harness);
  const answers = [await storiesIn(recording, range), await reportIn(recording, range)];
  return answers.map((each) => JSON.stringify(each).includes(text));
}

it('adds a note to the newest firing once, and shows it for a range that ends before the note', async () => {
  const harness = await quietHarness();
  await firing(harness);
  await firing(harness);
  wait(harness, 20 * DAY);

  const answer = await harness.post(NOTES, CAUSE);
  await harness.post(NOTES, CAUSE);

  const startedAt = NOON + 3 * DAY;
  expect(answer.json()).toEqual({
    noted: CAUSE.alerts,
    incidents: [{ fingerprint: CAUSE.alerts[0], startedAt: iso(startedAt) }],
  });
  expect(await notesOf(harness)).toEqual(['the backup', '']);
  const during: Range = {
    from: { kind: 'time', at: startedAt + MINUTE },
    to: { kind: 'time', at: startedAt + 2 * MINUTE },
  };
  expect(await notesFound(harness, during, 'text=backup&person=ana')).toEqual(['the backup']);
  expect(await isTold(harness, during)).toEqual([true, true]);
  expect(await isTold(harness, EARLY)).toEqual([false, false]);
});

it('moves a note from the firing alert to its earlier firing', async () => {
  const harness = await quietHarness();
  await firing(harness);
  await push(harness, A);
  await harness.post(NOTES, CAUSE);
  wait(harness, MINUTE);

  await harness.post(NOTES, { ...CAUSE, incident: iso(NOON + 30_000) });
  wait(harness, MINUTE);
  await harness.post(WITHDRAW, CAUSE);

  expect(await notesOf(harness)).toEqual(['', 'the backup']);
  expect((await harness.get('/tocsin/v1/alerts/details')).text).not.toContain(CAUSE.text);
  await harness.post(WITHDRAW, CAUSE);
  expect(await notesOf(harness, EARLY)).toEqual(['']);
  expect(await isTold(harness, EARLY)).toEqual([false, false]);
});

it('leaves a withdrawn comment out of every view of its firing, and keeps the same words on another', async () => {
  const harness = await quietHarness();
  const acknowledge = () => harness.post('/tocsin/v1/acks', { ...CAUSE, comment: CAUSE.text });
  await firing(harness, [A], acknowledge);
  await firing(harness, [A], acknowledge);
  expect(await isTold(harness, EARLY)).toEqual([true, true]);

  await harness.post(WITHDRAW, { ...CAUSE, at: iso(NOON + MINUTE) });

  expect(await notesOf(harness)).toEqual(['the backup', '']);
  expect(await notesOf(harness, { ...EARLY, from: EARLY.to })).toEqual(['']);
  expect(await isTold(harness, EARLY)).toEqual([false, false]);
  const events = await timelineIn(await journalOf(harness));
  expect(events.filter((event) => JSON.stringify(event).includes(CAUSE.text))).toHaveLength(1);
});

it('shows a note from just after the recovery for a range that ends before it', async () => {
  const harness = await quietHarness();
  await harness.post('/api/v2/alerts', [{ labels: A }]);
  wait(harness, 3 * MINUTE);
  await push(harness, A, 0);
  wait(harness, MINUTE);
  await harness.post(NOTES, CAUSE);

  expect(await isTold(harness, EARLY)).toEqual([true, true]);
  expect(await notesOf(harness, EARLY)).toEqual(['the backup']);
});

it('lets a filter select the newest firing, and the firings at the same time', async () => {
  const harness = await quietHarness();
  await firing(harness, [{ ...A, host: 'old' }]);
  await firing(harness, [
    { ...A, host: '1' },
    { ...A, host: '2' },
  ]);

  await harness.post(NOTES, { ...CAUSE, alerts: undefined, filter: 'alertname=A' });

  expect(await notesOf(harness)).toEqual(['the backup', 'the backup', '']);
});

it('names the amended firing in the head of one file, also if the node is killed', async () => {
  const harness = await quietHarness();
  await firing(harness);
  await harness.post(NOTES, CAUSE);

  const { files } = await listJournal((await journalOf(harness, true)).directories);

  expect(files.map(({ amendsFrom }) => amendsFrom)).toEqual([undefined, NOON]);
  expect(decodeHead((await closedCopy(files[1]!, { detail: 'pages' })).bytes).amendsFrom).toBe(
    NOON,
  );
});

/** Gives the node three tokens. Returns a function that posts the note with one of them, and returns the status. */
function withTokens(harness: ApiHarness) {
  const token = (name: string, scope: 'silence' | 'admin') =>
    [createHash('sha256').update(name).digest('hex'), { name, scopes: [scope] }] as const;
  harness.use({
    ...OPEN,
    tokens: new Map([token('own', 'silence'), token('other', 'silence'), token('root', 'admin')]),
  });
  return async (name: string, path: string, fields: object = {}): Promise<number> => {
    wait(harness, 1_000);
    const headers = { authorization: `Bearer ${name}` };
    const body = JSON.stringify({ ...CAUSE, ...fields });
    return (await harness.request(path, { method: 'POST', headers, body })).status;
  };
}

it('lets only the author or an administrator withdraw a note', async () => {
  const harness = await openHarness({}, onCall());
  await push(harness, A);
  const statusOf = withTokens(harness);

  await statusOf('own', NOTES);
  expect([
    await statusOf('other', WITHDRAW),
    await statusOf('own', WITHDRAW, { author: 'ben' }),
  ]).toEqual([403, 403]);
  expect([await statusOf('own', WITHDRAW), await statusOf('own', WITHDRAW)]).toEqual([200, 404]);
  await statusOf('own', NOTES);
  expect(await statusOf('root', WITHDRAW, { author: 'cem' })).toBe(200);
});

it("does not let a copy of a note under its author's name withdraw the original", async () => {
  const harness = await openHarness({}, onCall());
  await push(harness, A);
  const statusOf = withTokens(harness);
  await statusOf('own', NOTES);
  await statusOf('other', NOTES, { text: 'something else' });
  await statusOf('other', NOTES);
  const at = iso(harness.clock.now());

  expect([await statusOf('other', WITHDRAW), await statusOf('other', WITHDRAW, { at })]).toEqual([
    403, 403,
  ]);
  expect(await notesOf(harness)).toEqual(['the backup,something else,the backup']);
});

it('counts a signed-in person as the author of a note from a link, and of a note under a former name', () => {
  const ana = {
    actor: { kind: 'user', name: 'ana@example.com' },
    author: 'ana',
    person: 'ana',
    scopes: [],
  } as const;
  expect(isAuthorOf(ana, { author: 'ana', actor: { kind: 'link', name: 'ana' } })).toBe(true);
  expect(isAuthorOf(ana, { author: 'anna', actor: ana.actor })).toBe(true);
  expect(isAuthorOf(ana, { author: 'ben', actor: { kind: 'link', name: 'ben' } })).toBe(false);
});

it.for([
  [{ incident: iso(NOON + DAY) }, 404, 'tocsin incidents'],
  [{ incident: 'yesterday' }, 400, 'incident: write a time such as'],
] as const)('refuses a note with %j', async ([body, status, words]) => {
  const harness = await quietHarness();
  await firing(harness);
  const answer = await harness.post(NOTES, { ...CAUSE, ...body });
  expect([answer.status, answer.text]).toEqual([status, expect.stringContaining(words)]);
});

it('takes the fingerprint and the start that tocsin incidents prints', async () => {
  const harness = await quietHarness();
  await firing(harness);
  await firing(harness);
  const flags = ['note', fingerprintOf(A), '--url', harness.url, '--text', CAUSE.text];

  const { code, talk } = await ask(alertCommand, ...flags, '--incident', iso(NOON));

  expect([code, talk]).toEqual([
    0,
    `added the note to 1 alert:\n  A (the firing that began at ${iso(NOON)})\n`,
  ]);
  expect(await notesOf(harness)).toEqual(['', 'the backup']);
  expect((await ask(alertCommand, ...flags, '--withdraw')).code).toBe(0);
  expect(await notesOf(harness)).toEqual(['', '']);
});

const noteOn = (harness: ApiHarness, ...args: readonly string[]) =>
  ask(alertCommand, 'note', '--url', harness.url, '--text', 'x', ...args);

/** Two firings that overlap: web1 begins at 12:00:10.956, and web3 at 12:00:35.956. */
async function overlapping(): Promise<ApiHarness> {
  const harness = await quietHarness();
  wait(harness, 10_956);
  await push(harness, { ...A, host: 'web1' }, 5 * MINUTE);
  wait(harness, 25_000);
  await firing(harness, [{ ...A, host: 'web3' }]);
  return harness;
}

const onFirstDay = (clock: string): string => `${iso(NOON).slice(0, 11)}${clock}Z`;

it.for([
  ['12:00:10.956', 'x', ''],
  ['12:00:35.956', '', 'x'],
  ['12:00:35', '', 'x'],
  ['12:00:35.000', 'x', ''],
  ['12:00:20', 'x', ''],
  ['12:00:00', '', ''],
  ['12:00', 'x', 'x'],
  ['12:03:00', 'x', 'x'],
] as const)('--incident %s notes "%s" on web1 and "%s" on web3', async ([clock, web1, web3]) => {
  const harness = await overlapping();
  await noteOn(harness, 'A', '--incident', onFirstDay(clock));
  expect(await notesOf(harness)).toEqual([web3, web1]);
});

it('withdraws a note only from the firing with the given start, also at a second try', async () => {
  const harness = await overlapping();
  await noteOn(harness, 'A');
  const withdraw = () =>
    noteOn(harness, 'A', '--withdraw', '--incident', onFirstDay('12:00:35.956'));
  expect([(await withdraw()).code, (await withdraw()).code]).toEqual([0, 1]);
  expect(await notesOf(harness)).toEqual(['', 'x']);
});

it('says which alerts got the note, firing alerts first, and prints every fingerprint', async () => {
  const harness = await openHarness({}, onCall());
  for (let i = 0; i < 12; i++) await push(harness, { ...A, host: `storm${i}` });
  await push(harness, { ...A, host: 'web1' });
  wait(harness, MINUTE);
  for (let i = 0; i < 12; i++) await push(harness, { ...A, host: `storm${i}` }, 0);
  wait(harness, 2 * MINUTE);

  const { talk, text } = await noteOn(harness, 'A');

  expect(text).toMatch(/^([0-9a-f]{16}\n){13}$/);
  expect(talk).toMatch(/^added the note to 13 alerts:\n {2}A on web1 \(firing\)\n/);
  expect(talk).toMatch(/\(resolved\)\n {2}and 3 more\nnote: 12 of these .* --incident now/);
  wait(harness, 1_000);
  const narrow = await noteOn(harness, 'A', '--text', 'y', '--incident', iso(harness.clock.now()));
  expect(narrow.talk).toBe('added the note to 1 alert:\n  A on web1 (firing)\n');
});

it.for(['web1', '21f9ba2a'])('says how it has read %s, and how to find the alert', async (word) => {
  const { code, talk } = await noteOn(await overlapping(), word);
  expect(code).toBe(1);
  expect(talk).toContain(`${word} was read as the exact name of an alert`);
  expect(talk).toContain(`tocsin explain ${word}`);
});

it('takes a fingerprint in brackets, as tocsin explain prints it', async () => {
  const harness = await overlapping();
  await noteOn(harness, `[${fingerprintOf({ ...A, host: 'web1' })}]`);
  expect(await notesOf(harness)).toEqual(['', 'x']);
});

it('gives no titles to a client without the scope read', async () => {
  const harness = await quietHarness();
  await firing(harness);
  withTokens(harness);
  const body = JSON.stringify({ ...CAUSE, withTitles: true });
  const answer = await harness.request(NOTES, {
    method: 'POST',
    headers: { authorization: 'Bearer own' },
    body,
  });
  expect(Object.keys(answer.json())).toEqual(['noted', 'incidents']);
});

const WEB1 = { ...A, host: 'web1' };
const WEB3 = { ...A, host: 'web3' };
const BY_ID = { ...CAUSE, alerts: undefined, incident: incidentAddress(NOON, fingerprintOf(WEB3)) };

it("gives a note to the first firing of an incident that has ended, by any member's address", async () => {
  const harness = await overlapping();
  await firing(harness, [WEB1]);

  const { code, talk } = await noteOn(harness, '--incident', BY_ID.incident);
  expect(talk).toBe(`added the note to the incident ${BY_ID.incident}\n`);
  await noteOn(harness, '--incident', BY_ID.incident);

  expect([code, await notesOf(harness)]).toEqual([0, ['', '', 'x']]);
  expect((await noteOn(harness, '--incident', BY_ID.incident, '--withdraw')).code).toBe(0);
  expect(await notesOf(harness)).toEqual(['', '', '']);
});

it('gives a note to the members that fire, and withdraws it also from the members that have ended since', async () => {
  const harness = await quietHarness();
  await push(harness, WEB3, MINUTE);
  for (const [host, minutes] of [
    ['web4', 10],
    ['web5', 100],
  ] as const) {
    wait(harness, 1_000);
    await push(harness, { ...A, host }, minutes * MINUTE);
  }
  wait(harness, 5 * MINUTE);

  await harness.post(NOTES, BY_ID);
  expect(await notesOf(harness)).toEqual(['the backup', 'the backup', '']);
  wait(harness, 60 * MINUTE);
  await harness.post(WITHDRAW, BY_ID);

  expect(await notesOf(harness)).toEqual(['', '', '']);
  expect((await harness.get('/tocsin/v1/alerts/details')).text).not.toContain(CAUSE.text);
});

it("withdraws only one's own note from an incident on which a colleague has written the same words", async () => {
  const harness = await quietHarness();
  await push(harness, WEB1);
  wait(harness, 1_000);
  await push(harness, WEB3);
  const statusOf = withTokens(harness);
  await statusOf('own', NOTES, { alerts: [fingerprintOf(WEB1)] });
  await statusOf('other', NOTES, { alerts: [fingerprintOf(WEB3)], author: 'ben' });

  const statuses = [await statusOf('own', WITHDRAW, BY_ID), await statusOf('own', WITHDRAW, BY_ID)];

  expect([statuses, await notesOf(harness)]).toEqual([
    [200, 403],
    ['the backup', ''],
  ]);
});

it("withdraws a note from the page of an incident's responder", async () => {
  const harness = await openHarness({}, onCall());
  await push(harness, WEB3);
  const page = { to: 'ana', summary: 'Help', author: 'ben', incident: BY_ID.incident };
  const { fingerprint } = (await harness.post('/tocsin/v1/pages', page)).json() as {
    fingerprint: string;
  };
  await harness.post(NOTES, { ...CAUSE, alerts: [fingerprint] });
  expect((await notesOf(harness)).join('')).toBe(CAUSE.text);

  const { status } = await harness.post(WITHDRAW, BY_ID);

  expect([status, await notesOf(harness)]).toEqual([200, ['', '']]);
});

it('writes a note on so few alerts of a storm that its withdrawal cannot empty the audit', async () => {
  const harness = await quietHarness();
  const length = thorough(NOTED_PER_REQUEST, AMENDED_FIRINGS_MAX + 1);
  await harness.post(
    '/api/v2/alerts',
    Array.from({ length }, (_, i) => ({ labels: { ...A, host: `web${i}` } })),
  );

  const { noted } = (await harness.post(NOTES, BY_ID)).json() as { noted: string[] };
  const { incidents } = (await harness.post(WITHDRAW, BY_ID)).json() as { incidents: object[] };

  expect([noted.length, incidents.length]).toEqual([AMENDED_FIRINGS_MAX, AMENDED_FIRINGS_MAX]);
  expect((await harness.post(WITHDRAW, BY_ID)).status).toBe(404);
  await harness.post(NOTES, { ...CAUSE, alerts: undefined, filter: 'alertname=A' });
  expect(await harness.post(WITHDRAW, BY_ID)).toMatchObject({
    status: 400,
    text: expect.stringContaining('in place of the id'),
  });
});

it.for([
  [{ incident: incidentAddress(NOON, '0'.repeat(16)) }, 404, 'the history has no incident'],
  [{ incident: BY_ID.incident.slice(0, -1) }, 400, 'write an id such as'],
  [{ filter: 'host=web1' }, 400, 'omit alerts and filter'],
] as const)('refuses a note on an incident with %j', async ([body, status, words]) => {
  const answer = await (await overlapping()).post(NOTES, { ...BY_ID, ...body });
  expect([answer.status, answer.text]).toEqual([status, expect.stringContaining(words)]);
});
