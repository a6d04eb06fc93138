/** Reads the timeline from the history thread, for a route that makes its own answer from the events. */

import type { Context } from 'hono';
import { HISTORY_PATHS } from '#service/api/history.ts';
import type { HttpEnv } from './env.ts';
import type { History } from './history-port.ts';

export type Timeline =
  /** Each of `lines` is one event as JSON. `summary` is the final line of the timeline. */
  | { readonly ok: true; readonly lines: readonly string[]; readonly summary: string }
  | { readonly ok: false; readonly status: 429 | 503; readonly message: string };

/** `query` has the parameters of the timeline's route. The query is given up if the client disconnects. */
export async function askTimeline(
  c: Context<HttpEnv>,
  history: History,
  query: URLSearchParams,
): Promise<Timeline> {
  const url = `${HISTORY_PATHS.timeline}?${query.toString()}`;
  const answer = await history.ask({ url }, c.get('exchange').endSignal());
  if (!answer.ok) return answer;
  const lines = [] as string[];
  const utf8 = new TextDecoder();
  let rest = '';
  try {
    for await (const piece of answer.body) {
      const whole = (rest + utf8.decode(piece, { stream: true })).split('\n');
      rest = whole.pop() ?? '';
      lines.push(...whole);
    }
  } catch (error) {
    return { ok: false, status: 503, message: (error as Error).message };
  }
  if (answer.status !== 200)
    return { ok: false, status: 503, message: `history query failed: ${rest}` };
  return { ok: true, summary: lines.pop() ?? '{}', lines };
}
