/**
 * Checks whether a receiver can tell Tocsin from Alertmanager. Both get the same configuration and the same pushes at
 * the same times, and each notifies its own webhook. The notifications are compared by receiver, group, alerts and
 * time.
 *
 * Prints each notification that only one program sent, or that the two sent over a second apart, and then exits with 1.
 * The run takes a minute. The machine need not be fast, but must not be overloaded.
 */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { startNode } from './cluster/members.ts';
import { startAlertmanager } from './cluster/peers.ts';
import { inScratch, kill, pause, progress, until } from './cluster/process.ts';
import { Sink, type Heard } from './parity/sink.ts';
import { configuration, END_S, STEPS, type Step } from './parity/steps.ts';

/** Seconds by which one may be later than the other. */
const APART_MAX_S = 1;

interface Side {
  readonly url: string;
  readonly configFile: string;
  readonly sink: Sink;
  /** Ids of silences by the name in the steps. */
  readonly silences: Map<string, string>;
}

await inScratch(async (folder) => {
  const theirSink = await Sink.start();
  const ourSink = await Sink.start();
  const theirs = await startAlertmanager(
    folder,
    configuration(theirSink.url),
    'alertmanager-later',
  );
  if (theirs === null) throw new Error('Alertmanager does not start here');
  const config = path.join(folder, 'tocsin.yml');
  await writeFile(config, configuration(ourSink.url));
  const ours = await startNode({ folder, config }, 'n1', []);
  await until(async () => (await ours.status()).ready);
  const sides: readonly Side[] = [
    { url: theirs.url, configFile: theirs.config, sink: theirSink, silences: new Map() },
    { url: ours.url, configFile: config, sink: ourSink, silences: new Map() },
  ];
  const start = performance.now();
  for (const step of STEPS) {
    await pause(step.at * 1_000 - (performance.now() - start));
    progress(`${step.at} s: ${step.what}`);
    await Promise.all(sides.map((side) => play(step, side)));
  }
  await pause(END_S * 1_000 - (performance.now() - start));
  await Promise.all([kill(theirs.child), kill(ours.child)]);
  const [a, b] = [theirSink.heard, ourSink.heard].map((heard) => byGroup(heard, start));
  const differences = compare(a ?? new Map(), b ?? new Map());
  for (const line of differences) console.log(line);
  const groups = a?.size ?? 0;
  const json = {
    bench: 'parity',
    groups,
    notifications: theirSink.heard.length,
    differences: differences.length,
  };
  console.log(JSON.stringify(json));
  theirSink.stop();
  ourSink.stop();
  process.exitCode = differences.length === 0 ? 0 : 1;
});

async function play(step: Step, { configFile, silences, sink, url }: Side): Promise<void> {
  const send = async (method: string, path: string, body?: unknown): Promise<unknown> => {
    const headers = { 'content-type': 'application/json' };
    const text = body === undefined ? {} : { body: JSON.stringify(body) };
    const answer = await fetch(`${url}${path}`, { method, headers, ...text });
    if (!answer.ok) throw new Error(`${method} ${path}: ${answer.status} ${await answer.text()}`);
    const read = await answer.text();
    return read.startsWith('{') ? (JSON.parse(read) as unknown) : null;
  };
  const now = Date.now();
  const time = (seconds: number | undefined): object =>
    seconds === undefined ? {} : { endsAt: new Date(now + seconds * 1_000).toISOString() };
  if (step.push !== undefined) {
    const alerts = step.push.map(({ endsInS, labels, startedAgoS = 0 }) => ({
      labels,
      startsAt: new Date(now - startedAgoS * 1_000).toISOString(),
      ...time(endsInS),
    }));
    await send('POST', '/api/v2/alerts', alerts);
  }
  if (step.silence !== undefined) {
    const {
      name,
      matching: [label, value],
      seconds,
    } = step.silence;
    const created = await send('POST', '/api/v2/silences', {
      matchers: [{ name: label, value, isRegex: false, isEqual: true }],
      startsAt: new Date(now).toISOString(),
      ...time(seconds),
      createdBy: 'bench',
      comment: name,
    });
    silences.set(name, (created as { readonly silenceID: string }).silenceID);
  }
  if (step.expire !== undefined) {
    await send('DELETE', `/api/v2/silence/${silences.get(step.expire) ?? ''}`);
  }
  if (step.reload !== undefined) {
    await writeFile(configFile, configuration(sink.url, step.reload));
    await send('POST', '/-/reload');
  }
}

interface Notified {
  /** Seconds since the start. */
  readonly at: number;
  readonly text: string;
}

type Groups = Map<string, Notified[]>;

function byGroup(heard: readonly Heard[], start: number): Groups {
  const groups: Groups = new Map();
  for (const { at, group, receiver, text } of heard) {
    const key = `${receiver} ${group}`;
    const list = groups.get(key) ?? [];
    list.push({ at: (at - start) / 1_000, text });
    groups.set(key, list);
  }
  return groups;
}

function compare(theirs: Groups, ours: Groups): readonly string[] {
  const lines: string[] = [];
  for (const key of new Set([...theirs.keys(), ...ours.keys()])) {
    const a = theirs.get(key) ?? [];
    const b = ours.get(key) ?? [];
    for (let i = 0; i < Math.max(a.length, b.length); i++) {
      const their = a[i];
      const our = b[i];
      const isSame = their?.text === our?.text;
      if (isSame && Math.abs((their?.at ?? 0) - (our?.at ?? 0)) <= APART_MAX_S) continue;
      lines.push(`${key}\n  Alertmanager ${textOf(their)}\n  Tocsin       ${textOf(our)}`);
    }
  }
  return lines;
}

function textOf(notified: Notified | undefined): string {
  return notified === undefined ? 'nothing' : `${notified.at.toFixed(1)} s ${notified.text}`;
}
