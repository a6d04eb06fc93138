/**
 * `npm run bench -- tokens` compares a push with a token of the API and a push with a token of the file. Both go to one
 * node, whose table of tokens is full. Like Prometheus, the client has one connection. It sends one alert in each request,
 * so the check of the token weighs as much as it can.
 *
 * The tokens take turns, and the processor time of the main thread counts. The run fails above a ratio of 1.05.
 */

import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { TOKENS_MAX } from '../src/commands/cluster/accounts.ts';
import { BACKUP_KEY_FILE, BACKUP_KEY_HEADER } from '../src/io/service/api/backup-key.ts';
import { startNode, type Member } from './cluster/members.ts';
import { inScratch, kill, mainThreadMs } from './cluster/process.ts';
import { programToMeasure } from './cluster/program.ts';
import { Pushes } from './cluster/pushes.ts';

const RATIO_MAX = 1.05;
const ROUNDS = 200;
/** These rounds come first and do not count, because V8 still compiles. */
const WARM_ROUNDS = 40;
const PUSHES_PER_ROUND = 50;
const FILE_TOKEN = 'f'.repeat(47);

async function compare(node: Member, key: string): Promise<void> {
  const ask = async <Answer>(route: string, body?: object): Promise<Answer> => {
    const change = body && { method: 'POST', body: JSON.stringify(body) };
    const answer = await fetch(`${node.url}/tocsin/v1/${route}`, {
      headers: { [BACKUP_KEY_HEADER]: key },
      ...change,
    });
    if (!answer.ok) throw new Error(`${route}: ${answer.status} ${await answer.text()}`);
    return (await answer.json()) as Answer;
  };
  const index = async (): Promise<number> =>
    (await ask<{ commitIndex: number }>('status')).commitIndex;
  let stored = '';
  for (let i = 0; i < TOKENS_MAX; i++)
    stored = (await ask<{ token: string }>('tokens', { name: `sender-${i}`, scopes: ['push'] }))
      .token;
  const sideOf = (token: string) => ({
    pushes: new Pushes([node.url], { alertsPerRequest: 1, connections: 1, token }),
    ms: 0,
    entries: 0,
  });
  const file = sideOf(FILE_TOKEN);
  const api = sideOf(stored);
  let round = 0;
  for (let i = -WARM_ROUNDS; i < ROUNDS; i++) {
    for (const side of i % 2 === 0 ? [file, api] : [api, file]) {
      const indexBefore = await index();
      const msBefore = mainThreadMs(node.child);
      await side.pushes.push({ from: 0, count: PUSHES_PER_ROUND, round: round++ });
      if (i < 0) continue;
      side.ms += mainThreadMs(node.child) - msBefore;
      side.entries += (await index()) - indexBefore;
    }
  }
  const ratio = api.ms / file.ms;
  const entries = api.entries / file.entries;
  console.log(
    `a token of the API takes ${ratio.toFixed(2)} of the time, and writes ${entries.toFixed(2)} of the entries`,
  );
  console.log(JSON.stringify({ bench: 'tokens', fileMs: file.ms, apiMs: api.ms, ratio, entries }));
  if (!(ratio <= RATIO_MAX && entries < 1.01)) process.exitCode = 1;
  await Promise.all([file.pushes.close(), api.pushes.close()]);
}

await inScratch(async (folder) => {
  const config = path.join(folder, 'tocsin.yml');
  const web = path.join(folder, 'web.yml');
  await writeFile(config, 'route: {receiver: nobody, group_wait: 1h}\nreceivers: [{name: nobody}]');
  await writeFile(path.join(folder, 'token'), FILE_TOKEN, { mode: 0o600 });
  await writeFile(web, 'tokens: [{name: file, scopes: [push], token_file: token}]');
  const node = await startNode({ folder, config, main: await programToMeasure() }, 'n1', [
    '--accounts',
    '--web-config',
    web,
  ]);
  try {
    await compare(node, (await readFile(path.join(folder, 'n1', BACKUP_KEY_FILE), 'utf8')).trim());
  } finally {
    await kill(node.child);
  }
});
