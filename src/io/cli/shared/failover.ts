/**
 * Chooses the member that answers a command, if `--url` lists several members.
 *
 * Each member is first asked whether it is ready. That request changes nothing, so a member that hangs can be skipped
 * without any doubt about whether it has received a change.
 */

import { EXIT } from '#base/exit.ts';
import { send } from './http-request.ts';
import type { UrlList } from './node-address.ts';
import type { WebClient } from './web-client.ts';

/** The values of the flags that `nodeOptions` defines. */
export interface NodeFlags {
  /** The value of `--tz`, if the command has that flag. */
  readonly tz?: string;
  readonly url: string | UrlList;
  readonly timeout: number;
  readonly webClientConfig?: WebClient | undefined;
}

/**
 * The longest wait for a member to say whether it is ready. A node answers that at once, so a member that takes longer
 * is skipped, even if `--timeout` allows minutes for the command's own request.
 */
export const PROBE_MS_MAX = 5_000;

/** The result of a request to one member. `canTryNext` means that the request may be sent to another member. */
type Attempt =
  | { readonly ok: true }
  | { readonly ok: false; readonly message: string; readonly canTryNext?: boolean };

interface AllFailed {
  readonly ok: false;
  readonly exit: typeof EXIT.unavailable;
  readonly message: string;
}

/** Returns the URL of the member that has answered, or the first URL if no member has answered yet. */
export function urlOf({ url }: Pick<NodeFlags, 'url'>): string {
  return typeof url === 'string' ? url : (url.chosen ?? url.all[0] ?? '');
}

/**
 * Calls `attempt` for one member after another, until a result is final. Members that are not ready come last. All
 * later requests of the command go to the member that gave the final result, because another member may lag behind it.
 */
export async function askInTurn<Result extends Attempt>(
  flags: NodeFlags,
  attempt: (url: string) => Promise<Result>,
): Promise<Result | AllFailed> {
  const { url: list } = flags;
  if (typeof list === 'string' || list.chosen !== undefined) return attempt(urlOf(flags));
  const problems = new Map<string, string>();
  for await (const url of readyFirst(list.all, flags, problems)) {
    const result = await attempt(url);
    if (result.ok || result.canTryNext !== true) {
      list.chosen = url;
      return result;
    }
    problems.set(url, result.message.trimEnd());
  }
  const lines = ['no member of --url could answer:', ...list.all.map((url) => problems.get(url))];
  return { ok: false, exit: EXIT.unavailable, message: lines.join('\n  ') };
}

/** Yields the members that are ready, and then the members that are not. Adds the silent members to `problems`. */
async function* readyFirst(
  urls: readonly string[],
  { timeout, webClientConfig: web }: NodeFlags,
  problems: Map<string, string>,
): AsyncGenerator<string> {
  const unready: string[] = [];
  const timeoutMs = Math.min(timeout, PROBE_MS_MAX);
  for (const url of urls) {
    const signal = AbortSignal.timeout(timeoutMs);
    try {
      const { close, status } = await send(`${url}/-/ready`, { signal, web });
      close();
      if (status < 500) yield url;
      else unready.push(url);
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      const cause = signal.aborted ? `timed out after ${timeoutMs} ms` : message || code;
      problems.set(url, `${url} did not respond: ${cause}`);
    }
  }
  yield* unready;
}
