/**
 * Sends the output of a command-line tool to its client, with a sign of life during each pause. The client can then tell
 * a node that is working from a node that hangs, however short its timeout is.
 *
 * A sign of life is a line with an empty `err`, for which a client prints nothing.
 */

import type { Context } from 'hono';
import type { Clock } from '#base/ports/system.ts';
import type { ToolLine } from '#service/api/history.ts';
import { problem, refusedQuery } from './body/responses.ts';
import type { HttpEnv } from './env.ts';
import type { History, HistoryAnswer, HistoryQuery, QueryState } from './history-port.ts';

/** The longest pause between two lines, while the query works or waits for its turn. */
export const SIGN_OF_LIFE_MS = 250;

/** A client that reads nothing for this long is disconnected. A person may stay on one screen of a pager for minutes. */
const PAGER_MS = 300_000;

const PAUSE = Symbol('pause');

/**
 * Responds with the output of the query that `prepare` returns.
 *
 * With the parameter `progress=true`, the response begins after the first pause, even if the query still waits for its
 * turn. A later refusal can then no longer set the status, so the last line reports the refusal.
 */
export async function askToolOf(
  c: Context<HttpEnv>,
  { clock, history }: { readonly clock: Pick<Clock, 'after'>; readonly history: History },
  prepare: () => HistoryQuery | Promise<HistoryQuery>,
): Promise<Response> {
  const isPatient = c.req.query('progress') === 'true';
  const gone = c.get('exchange').endSignal();
  c.get('exchange').stallMs = PAGER_MS;
  let state: QueryState = 'working';
  const asked = Promise.resolve(prepare()).then((query) =>
    history.ask({ ...query, ...(isPatient && { isPatient }) }, gone, (now) => (state = now)),
  );
  const first = await (isPatient ? orPause(asked, clock) : asked);
  c.header('Cache-Control', 'no-store');
  if (first !== PAUSE && !first.ok) {
    c.header('Retry-After', '5');
    return problem(c, first.status, first.message);
  }
  if (first !== PAUSE && first.status !== 200) return refusedQuery(c, first);
  const pieces = piecesOf(asked, isPatient);
  let next: ReturnType<typeof pieces.next> | undefined;
  const pull = async (controller: ReadableStreamDefaultController<Uint8Array>): Promise<void> => {
    next ??= pieces.next();
    let piece = await orPause(next, clock);
    while (piece === PAUSE && state === 'stuck') piece = await orPause(next, clock);
    if (piece === PAUSE)
      return controller.enqueue(bytesOf({ err: '', ...(state === 'waiting' && { waits: true }) }));
    next = undefined;
    if (piece.done === true) controller.close();
    else controller.enqueue(piece.value);
  };
  // `X-Accel-Buffering` keeps nginx from collecting the lines.
  const headers = { 'Content-Type': 'application/x-ndjson', 'X-Accel-Buffering': 'no' };
  return c.newResponse(new ReadableStream({ pull }, { highWaterMark: 0 }), 200, headers);
}

/** Yields the answer in pieces of whole lines. With `reportsFailure`, a failure ends in a line that says why. */
async function* piecesOf(
  asked: Promise<HistoryAnswer>,
  reportsFailure: boolean,
): AsyncGenerator<Uint8Array, void> {
  try {
    const answer = await asked;
    if (!answer.ok) yield refusalOf(answer.status, answer.message);
    else if (answer.status === 200) yield* answer.body;
    else yield refusalOf(answer.status, String(await new Response(answer.body).json()));
  } catch (error) {
    if (!reportsFailure) throw error;
    yield refusalOf(503, (error as Error).message);
  }
}

function refusalOf(status: number, message: string): Uint8Array {
  return bytesOf({ err: '', refused: { status, message } });
}

function bytesOf(line: ToolLine): Uint8Array {
  return Buffer.from(`${JSON.stringify(line)}\n`);
}

/** Resolves with the value of `promise`, or with `PAUSE` when a sign of life is due. */
function orPause<T>(promise: Promise<T>, clock: Pick<Clock, 'after'>): Promise<T | typeof PAUSE> {
  return new Promise((resolve, reject) => {
    const cancel = clock.after(SIGN_OF_LIFE_MS, () => resolve(PAUSE));
    void promise.then(resolve, reject).finally(cancel);
  });
}
