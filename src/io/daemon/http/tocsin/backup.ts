/**
 * Serves `GET /backup` for `tocsin backup`: this node's state and journal at one log index, as one file.
 *
 * The file contains the secrets of the configuration. So it is given only to a local client that can read the backup
 * key in this node's data directory.
 *
 * The state is encoded a few pages at a time, and only as fast as the client reads. One backup runs at a time, and a
 * client that stops reading is disconnected.
 */

import { ReadableStream } from 'node:stream/web';
import { setImmediate } from 'node:timers/promises';
import type { Context } from 'hono';
import { BACKUP_KEY_HEADER } from '#service/api/backup-key.ts';
import { hasKey, isFromHere, offerKey } from '../auth/local-key.ts';
import { problem } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { HTTP_LIMITS } from '../limits.ts';
import type { HttpModules } from '../modules.ts';

/** Returns the route's handler. It allows one backup at a time. */
export function backupRoute(modules: HttpModules): (c: Context<HttpEnv>) => Response {
  let isRunning = false;
  return (c) => {
    if (!isFromHere(c)) {
      const message =
        'a backup contains the secrets of the configuration: run `tocsin backup` on the machine of the ' +
        'member, with --url http://127.0.0.1:PORT';
      return problem(c, 403, message);
    }
    const { backupKey } = modules;
    if (!hasKey(c, backupKey)) {
      offerKey(c, backupKey);
      const message =
        `a backup contains the secrets of the configuration: the request must have the key from ${backupKey.file} ` +
        `in the header ${BACKUP_KEY_HEADER}, as \`tocsin backup\` of this version sends it`;
      return problem(c, 403, message);
    }
    if (isRunning) {
      c.header('Retry-After', '10');
      return problem(c, 503, 'another backup of this node is running');
    }
    c.header('Content-Type', 'application/octet-stream');
    if (c.req.method === 'HEAD') return c.body(null, 200);
    isRunning = true;
    const stream = streamOf(modules, () => {
      isRunning = false;
    });
    // Do not wait for the audit record. A backup must also work without a majority, although it then cannot be
    // recorded.
    const { nodeId: subject, name: detail } = modules.node.status();
    modules.node.record({ action: 'backup', subject, detail, actor: c.get('actor') });
    return c.body(stream as globalThis.ReadableStream);
  };
}

function streamOf(
  { backup, clock, node }: HttpModules,
  onEnd: () => void,
): ReadableStream<Uint8Array> {
  const parts = backup(node.keptView(), node.status().clusterId);
  let cancelPatience: () => void = () => undefined;
  let isEnded = false;
  const end = (): void => {
    isEnded = true;
    cancelPatience();
    onEnd();
  };
  return new ReadableStream<Uint8Array>(
    {
      async pull(controller) {
        cancelPatience();
        const slice = await nextSlice(parts);
        if (isEnded) return;
        if (slice === null) {
          end();
          controller.close();
          return;
        }
        controller.enqueue(slice);
        cancelPatience = clock.after(HTTP_LIMITS.backupPatienceMs, () => {
          onEnd();
          controller.error(new Error('the backup client stopped reading'));
        });
      },
      cancel: end,
    },
    { highWaterMark: 1 },
  );
}

/** Returns the next chunk of the backup, which combines several small pages. Returns null at the end. */
export async function nextSlice(
  parts: Iterator<Uint8Array> | AsyncIterator<Uint8Array>,
): Promise<Uint8Array | null> {
  const slice: Uint8Array[] = [];
  let bytes = 0;
  while (bytes < HTTP_LIMITS.backupSliceBytes) {
    const step = parts.next();
    const next = step instanceof Promise ? await step : step;
    if (next.done === true) break;
    if (next.value.length === 0) await setImmediate();
    else slice.push(next.value);
    bytes += next.value.length;
  }
  return slice.length === 0 ? null : Buffer.concat(slice, bytes);
}
