/**
 * The least that one of three Node.js processes must do to keep a push on a majority of disks. It is the yardstick for
 * the fixed cost of a request.
 *
 * Each process parses its copy of a push. The leader sends its copy to the followers, each process writes and syncs it
 * once, and the leader announces the commit. There is no validation, no state and no recovery, and only one push may be
 * in flight.
 *
 * Arguments: the log file and, for a follower, the leader's peer port. Prints its HTTP port and its peer port.
 */

import { once } from 'node:events';
import { open } from 'node:fs/promises';
import { createServer as createHttpServer, type ServerResponse } from 'node:http';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { createInterface } from 'node:readline';

const [logFile = '', leaderPort] = process.argv.slice(2);
const log = await open(logFile, 'a');
const followers: Socket[] = [];
/** The number of pushes that each follower has on its disk. */
const acknowledged = new Map<Socket, number>();
let received = 0;
let synced = 0;
let committed = 0;
let response: ServerResponse | null = null;

async function persist(line: string): Promise<void> {
  await log.write(line);
  await log.datasync();
  synced++;
}

function answerIfCommitted(): void {
  if (committed < received) return;
  response?.end();
  response = null;
}

function commitIfOnMajority(): void {
  if (committed >= Math.min(synced, Math.max(...acknowledged.values()))) return;
  committed++;
  for (const follower of followers) follower.write('commit\n');
  answerIfCommitted();
}

function onPush(body: string, pending: ServerResponse): void {
  JSON.parse(body);
  received++;
  response = pending;
  if (leaderPort !== undefined) return answerIfCommitted();
  for (const follower of followers) follower.write(`${body}\n`);
  void persist(body).then(commitIfOnMajority);
}

function onFollower(socket: Socket): void {
  followers.push(socket);
  socket.on('data', ({ length }: Buffer) => {
    acknowledged.set(socket, (acknowledged.get(socket) ?? 0) + length);
    commitIfOnMajority();
  });
}

async function follow(port: number): Promise<void> {
  const leader = connect({ host: '127.0.0.1', port, noDelay: true });
  await once(leader, 'connect');
  createInterface({ input: leader }).on('line', (line) => {
    if (line !== 'commit') return void persist(line).then(() => leader.write('.'));
    committed++;
    answerIfCommitted();
  });
}

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

const http = createHttpServer((request, pending) => {
  const chunks: Buffer[] = [];
  request.on('data', (chunk: Buffer) => chunks.push(chunk));
  request.on('end', () => onPush(Buffer.concat(chunks).toString(), pending));
});
if (leaderPort !== undefined) await follow(Number(leaderPort));
console.log(await listen(http), await listen(createServer({ noDelay: true }, onFollower)));
