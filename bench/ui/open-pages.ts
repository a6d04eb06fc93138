/**
 * Simulates the web interface being open in other browsers. Like `src/io/web/core/data.ts`, each client follows the
 * event stream and fetches the changed alerts, at most once a second and one request at a time.
 */

import { setMaxListeners } from 'node:events';
import { Pool } from 'undici';
import type { AppliedEvent } from '../../src/io/service/api/events.ts';

const CALM_MS = 1_000;

export class OpenPages {
  readonly #pool: Pool;
  readonly #abort = new AbortController();
  readonly #timers = new Set<NodeJS.Timeout>();
  events = 0;
  reads = 0;
  /** The total size of everything that the server sent. */
  bytes = 0;

  private constructor(url: string, count: number) {
    // Each has a connection for its stream; requests share some.
    this.#pool = new Pool(url, { connections: count + 16, pipelining: 1, bodyTimeout: 0 });
  }

  static async open(url: string, count: number): Promise<OpenPages> {
    const pages = new OpenPages(url, count);
    setMaxListeners(0, pages.#abort.signal);
    await Promise.all(Array.from({ length: count }, () => pages.#follow()));
    return pages;
  }

  async close(): Promise<void> {
    this.#abort.abort();
    for (const timer of this.#timers) clearTimeout(timer);
    await this.#pool.destroy();
  }

  /** Resolves once the stream has begun. */
  async #follow(): Promise<void> {
    const { signal } = this.#abort;
    const path = '/tocsin/v1/events';
    const { body } = await this.#pool.request({ path, method: 'GET', signal });
    body.on('error', () => undefined);
    const changed = new Set<string>();
    let isWaiting = false;
    let text = '';
    const readLater = (): void => {
      if (isWaiting || changed.size === 0) return;
      isWaiting = true;
      const timer = setTimeout(() => {
        this.#timers.delete(timer);
        const asked = [...changed];
        changed.clear();
        void this.#read(asked).then(() => {
          isWaiting = false;
          readLater();
        });
      }, CALM_MS);
      this.#timers.add(timer);
    };
    body.on('data', (chunk: Buffer) => {
      this.bytes += chunk.length;
      text += chunk.toString('utf8');
      const messages = text.split('\n\n');
      text = messages.pop() ?? '';
      for (const message of messages) {
        const data = /^data: (.*)$/m.exec(message)?.[1];
        if (data === undefined) continue;
        this.events += 1;
        const event = JSON.parse(data) as AppliedEvent;
        for (const fingerprint of event.changed.alerts ?? []) changed.add(fingerprint);
      }
      readLater();
    });
  }

  async #read(fingerprints: readonly string[]): Promise<void> {
    const path = `/tocsin/v1/alerts?${fingerprints.map((each) => `fingerprint=${each}`).join('&')}`;
    try {
      const { body } = await this.#pool.request({ path, method: 'GET' });
      this.bytes += (await body.text()).length;
      this.reads += 1;
    } catch {
      // The measurement has ended.
    }
  }
}
