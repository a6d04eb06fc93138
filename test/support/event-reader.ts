/** Reads server-sent events as a web page does. */

import { appliedEventSchema, type AppliedEvent } from '../../src/io/service/api/events.ts';

export interface ServerSentEvent {
  readonly id: string;
  readonly event: string;
  readonly data: unknown;
}

export class EventReader {
  readonly #reader: ReadableStreamDefaultReader<Uint8Array>;
  #text = '';

  private constructor(reader: ReadableStreamDefaultReader<Uint8Array>) {
    this.#reader = reader;
  }

  static async open(
    url: string,
    headers: Readonly<Record<string, string>> = {},
  ): Promise<EventReader> {
    const response = await fetch(url, { headers });
    if (response.headers.get('content-type') !== 'text/event-stream' || response.body === null) {
      throw new Error(`${response.status}: ${await response.text()}`);
    }
    return new EventReader(response.body.getReader());
  }

  /** The next event that has an id, or null at the end of the stream. */
  async next(): Promise<ServerSentEvent | null> {
    for (;;) {
      const end = this.#text.indexOf('\n\n');
      if (end >= 0) {
        const event = this.#text.slice(0, end);
        this.#text = this.#text.slice(end + 2);
        if (event.startsWith('id: ')) return readEvent(event);
        continue;
      }
      const { done, value } = await this.#reader.read();
      if (done) return null;
      this.#text += Buffer.from(value).toString();
    }
  }

  /** The next event, which must be an `applied` whose id is its index. */
  async applied(): Promise<AppliedEvent> {
    const event = await this.next();
    if (event?.event !== 'applied') throw new Error(`not applied: ${JSON.stringify(event)}`);
    const data = appliedEventSchema.parse(event.data);
    if (event.id !== String(data.index)) throw new Error(`the id of ${data.index} is ${event.id}`);
    return data;
  }

  leave(): Promise<void> {
    return this.#reader.cancel();
  }
}

function readEvent(text: string): ServerSentEvent {
  const [, id = '', event = '', data = ''] =
    /^id: (\d+)\nevent: (\w+)\ndata: (.*)$/.exec(text) ?? [];
  return { id, event, data: JSON.parse(data) as unknown };
}
