/**
 * Reads server-sent events from a `fetch` response. The browser's `EventSource` is not used, because it cannot send a
 * token.
 */

export interface ServerEvent {
  readonly name: string;
  readonly data: string;
}

/** Calls `onEvent` with each event of the response. Resolves when the stream ends, and rejects if the connection fails. */
export async function readEvents(
  { body }: Response,
  onEvent: (event: ServerEvent) => void,
): Promise<void> {
  if (body === null) return;
  const reader = body.pipeThrough(new TextDecoderStream()).getReader();
  let text = '';
  for (;;) {
    const { done, value } = await reader.read();
    if (done) return;
    const blocks = (text + value).split('\n\n');
    text = blocks.pop() ?? '';
    for (const block of blocks) {
      const data = field(block, 'data');
      if (data !== null) onEvent({ name: field(block, 'event') ?? 'message', data });
    }
  }
}

/** Returns a field of an event. Fields that span several lines are not supported, because Tocsin never writes them. */
function field(block: string, name: string): string | null {
  const line = block.split('\n').find((each) => each.startsWith(`${name}: `));
  return line === undefined ? null : line.slice(name.length + 2);
}
