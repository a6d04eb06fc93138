/**
 * Lists what a build offers to programs, one fact a line, by using it as they do: commands, flags,
 * variables, exit codes, routes, JSON keys and metrics. A build that lacks something has no line for it.
 */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { MINUTE_MS } from '../../src/io/base/lib/time/durations.ts';
import { GAP_MS } from '../../src/projections/fold/state/time/gaps.ts';
import { lasting } from '../support/ports.ts';
import {
  command,
  isReady,
  Receiver,
  scratch,
  start,
  until,
  type Daemon,
  type Finished,
} from '../system/blackbox/program.ts';

/** Each group is decided once, so that what is recorded does not depend on timing. */
const config = (url: string, above: number) => `
route: {receiver: team, group_by: [alertname], group_wait: 100ms, group_interval: 1h}
receivers: [{name: team, webhook_configs: [{url: '${url}'}]}]
checks:
  - {name: Hot, series: 'cpu.*', above: ${above}, annotations: {summary: 'it is {{ $value }}'}}
`;

/** Two requests and a stop take less than this, also on a busy machine. */
const STOP_MS_MAX = 15_000;

/** Command lines; words in capitals are replaced. */
const WHILE_RUNNING = [
  'status --url URL -o json',
  'members list --url URL -o json',
  'members list --url URL -o jsonl',
  'alert ls --url URL -o json',
  'silence ls --url URL -o json',
  'silence export --url URL',
  'backup --url URL FOLDER/backup',
  'start --config CONFIG --data-dir DATA --http 127.0.0.1:0 --peer 127.0.0.1:0 --carbon 127.0.0.1:0',
  'check receiver team --url URL -o json',
];
const AFTERWARDS = [
  'replay DATA -o json',
  'replay DATA -o jsonl',
  'replay DATA --from 0 --to 1000000',
  'replay DATA --against DATA -o json',
  'what-if DATA --config OTHER -o json',
  'replay FOLDER/nothing',
  'replay DATA --from nonsense',
  'snapshot ls DATA -o json',
  'snapshot ls DATA -o jsonl',
  'snapshot show DATA -o json',
  'snapshot diff DATA -o jsonl',
  'snapshot verify DATA -o json',
  'snapshot verify DATA -o jsonl',
  'explain Hot --data-dir DATA -o json',
  'noise DATA -o json',
  'report DATA -o json',
  'tune DATA --check Hot --above 80,99 -o json',
  'config log DATA -o json',
  'verify DATA -o json',
  'restore FOLDER/backup FOLDER/restored',
  'check config CONFIG',
  'check config FOLDER/nothing',
  'check routes CONFIG alertname=Hot -o json',
  'status --url URL',
  'start --config FOLDER/nothing --data-dir FOLDER/unused',
  'nonsense',
];

/** Routes that are called; the OpenAPI document names the others. */
const READS = [
  ...['', '-/healthy', '-/ready', '-/leader', 'metrics', 'status', 'ui/'].map((name) => `/${name}`),
  ...['status', 'receivers', 'alerts', 'alerts/groups', 'silences', 'silence/SILENCE'].map(
    (name) => `/api/v2/${name}`,
  ),
  ...[
    'status',
    'members',
    'notifications',
    'explain?alert=alertname=Hot',
    'alerts',
    'silences',
    'silences/SILENCE',
    'integrations',
    'configurations',
    'audit',
    'access',
    'history/timeline',
  ].map((name) => `/tocsin/v1/${name}`),
];

/** The text of `tocsin WORDS --help`. */
export type Help = (words: readonly string[]) => Promise<string>;

export function helpOf(main: string): Help {
  return async (words) => (await command(process.execPath, main, ...words, '--help')).stdout;
}

/** Runs `tocsin ARGS` to its end. */
export type Runner = (...args: readonly string[]) => Promise<Finished>;

function runnerOf(main: string): Runner {
  return (...args) => command(process.execPath, main, ...args);
}

export async function survey(
  main: string,
  help = helpOf(main),
  runner = runnerOf(main),
): Promise<Set<string>> {
  const [helped, used] = await Promise.all([factsOfHelp(help, []), factsOfUse(main, runner)]);
  return new Set([...helped, ...used]);
}

async function factsOfHelp(help: Help, words: string[]): Promise<string[]> {
  const stdout = await help(words);
  const name = ['tocsin', ...words].join(' ');
  const entries = (title: string) =>
    (stdout.split(`\n${title}:\n`)[1]?.split('\n\n')[0] ?? '').split(/^ {2}(?=\S)/m).slice(1);
  const facts = [`command ${name}`];
  for (const entry of entries('Options')) {
    const flags = entry.split(/ {2}|\n/)[0]?.match(/(?<![\w<[-])--?[\w.-]+/g) ?? [];
    const text = entry.replaceAll(/\s+/g, ' ');
    const choices = /choices: ((?:"[^"]*"(?:, )?)+)/.exec(text)?.[1]?.match(/[^", ]+/g) ?? [];
    facts.push(
      ...flags.map((flag) => `flag ${name} ${flag}`),
      ...choices.map((choice) => `flag ${name} ${flags.at(-1)}=${choice}`),
      ...(text.match(/(?<=env: )\w+/g) ?? []).map((variable) => `variable ${name} ${variable}`),
    );
  }
  for (const entry of entries('Commands')) {
    const names = entry.split(/\s/)[0]?.split('|') ?? [];
    for (const each of names.filter((word) => word !== 'help')) {
      facts.push(...(await factsOfHelp(help, [...words, each])));
    }
  }
  return facts;
}

async function factsOfUse(main: string, runner: Runner): Promise<string[]> {
  const folder = await scratch();
  const receiver = await Receiver.listen();
  const places: Record<string, string> = {
    FOLDER: folder,
    CONFIG: path.join(folder, 'tocsin.yml'),
    OTHER: path.join(folder, 'other.yml'),
    DATA: path.join(folder, 'data'),
  };
  const { CONFIG = '', OTHER = '', DATA = '' } = places;
  await writeFile(CONFIG, config(receiver.url, 90));
  await writeFile(OTHER, config(receiver.url, 99));
  const started = async (): Promise<Daemon> => {
    // Nothing else may answer at URL after the stop.
    const flags = await lasting('--http');
    const daemon = await start({ main, config: CONFIG, dataDir: DATA, flags });
    await until(() => isReady(daemon));
    return daemon;
  };
  // Each stop leaves a snapshot, and `snapshot diff` needs two.
  await (await started()).kill('SIGTERM');
  // The state has a gap only after this time, and a fast machine starts sooner.
  await sleep(GAP_MS);
  const node = await started();
  const facts: string[] = [];
  const filled = (text: string) => text.replaceAll(/[A-Z]{3,}/g, (word) => places[word] ?? word);
  const ask = async (method: string, route: string, body?: unknown): Promise<string> => {
    const init = { method, body: body === undefined ? null : JSON.stringify(body) };
    const answer = await fetch(node.url(filled(route)), init);
    const text = await answer.text();
    const name = `${method} ${route} ${answer.status}`;
    if (answer.status !== 404) facts.push(`route ${name}`, ...jsonFacts(name, text));
    return text;
  };
  const run = async (line: string): Promise<void> => {
    const { code, stdout, stderr } = await runner(...line.split(' ').map(filled));
    const isMissing = /unknown (command|option)/.test(stderr) && line !== 'nonsense';
    if (!isMissing) facts.push(`exit ${line} ${code}`, ...jsonFacts(line, stdout));
  };

  await ask('POST', '/-/reload');
  const matchers = [{ name: 'alertname', value: 'Muted', isRegex: false }];
  const startsAt = new Date();
  const endsAt = new Date(Date.now() + 3_600_000);
  const silence = { matchers, startsAt, endsAt, createdBy: 'ops', comment: 'known' };
  places['SILENCE'] = JSON.parse(await ask('POST', '/api/v2/silences', silence)).silenceID;
  places['URL'] = node.url('');
  await ask('POST', '/api/v2/alerts', [{ labels: { alertname: 'Muted' } }]);
  await ask('POST', '/tocsin/v1/observations', { readings: [{ series: 'cpu.a', value: 95 }] });
  await until(async () =>
    JSON.stringify(await node.get('/tocsin/v1/notifications')).includes('"delivered"'),
  );
  facts.push(...jsonFacts('webhook', JSON.stringify(receiver.notifications[0])));
  facts.push(...jsonFacts('listening', JSON.stringify(node.addresses)));
  // A node lists the ranges of its log only after its first round of retention, some seconds after its start.
  await until(async () =>
    JSON.stringify(await node.get('/tocsin/v1/status')).includes('"logRanges"'),
  );
  for (const route of READS) await ask('GET', route);
  facts.push(...(await documentedRoutes(node)), ...metricFacts(await ask('GET', '/metrics')));
  for (const line of WHILE_RUNNING) await run(line);
  await ask('POST', '/api/v2/alerts', [{ labels: {} }]);
  // `snapshot diff` needs a change between the last two snapshots, and the first entry of each minute is followed by a
  // snapshot. So another entry comes before the last change, and the node stops within the same minute.
  const leftMs = MINUTE_MS - (Date.now() % MINUTE_MS);
  if (leftMs < STOP_MS_MAX) await sleep(leftMs + 100);
  await ask('POST', '/api/v2/alerts', [{ labels: { alertname: 'Muted', host: 'b' } }]);
  await ask('DELETE', '/api/v2/silence/SILENCE');
  facts.push(`exit SIGTERM ${await node.kill('SIGTERM')}`);
  for (const line of AFTERWARDS) await run(line);
  return facts;
}

async function documentedRoutes(node: Daemon): Promise<string[]> {
  const answer = await fetch(node.url('/tocsin/v1/openapi.json'));
  if (!answer.ok) return [];
  const { paths } = (await answer.json()) as {
    paths: Record<string, Record<string, { parameters?: { name: string }[] }>>;
  };
  return Object.entries(paths).flatMap(([route, methods]) =>
    Object.entries(methods).flatMap(([method, { parameters = [] }]) => {
      const name = `operation ${method.toUpperCase()} ${route}`;
      return [name, ...parameters.map((parameter) => `${name} ${parameter.name}`)];
    }),
  );
}

/** Each family with its type, and each of its labels. */
function metricFacts(text: string): string[] {
  return text.split('\n').flatMap((line) => {
    if (line.startsWith('# TYPE ')) return [`metric ${line.slice('# TYPE '.length)}`];
    const [, name, labels = ''] = /^(\w+)\{(.*)\}/.exec(line) ?? [];
    return (labels.match(/\w+(?==")/g) ?? []).map((label) => `metric ${name}{${label}}`);
  });
}

/** The path and type of each value of a JSON document, or of JSON lines; none for other text. */
function jsonFacts(name: string, text: string): string[] {
  const parsed = (part: string): unknown[] => {
    try {
      return [JSON.parse(part)];
    } catch {
      return [];
    }
  };
  const whole = parsed(text);
  const values = whole.length > 0 ? whole : text.split('\n').flatMap(parsed);
  return values.flatMap((value) => leaves(value, '')).map((leaf) => `json ${name} ${leaf}`);
}

/** Keys that are data, and differ between runs. */
const ID = /^\d|[\da-f]{12}/;

function leaves(value: unknown, at: string): string[] {
  // Which rows differ depends on when snapshots were taken; `snapshot show` holds their keys.
  if (at === '.before' || at === '.after') return [at];
  if (Array.isArray(value)) return [`${at}[]`, ...value.flatMap((item) => leaves(item, `${at}[]`))];
  if (value === null) return [at];
  if (typeof value !== 'object') return [at, `${at}:${typeof value}`];
  return Object.entries(value).flatMap(([key, inner]) =>
    leaves(inner, `${at}.${ID.test(key) ? '*' : key}`),
  );
}
