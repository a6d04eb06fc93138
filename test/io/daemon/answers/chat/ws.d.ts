/** The part of the package `ws` that the mock of Slack uses. The package has no types of its own. */

declare module 'ws' {
  import type { EventEmitter } from 'node:events';
  import type { IncomingMessage } from 'node:http';
  import type { Duplex } from 'node:stream';

  export interface WebSocket extends EventEmitter {
    send(data: string | Uint8Array): void;
    close(): void;
    terminate(): void;
    /** Stops reading, so that pings get no answer. */
    pause(): void;
  }

  export class WebSocketServer {
    constructor(options: { readonly noServer: true });
    handleUpgrade(
      request: IncomingMessage,
      socket: Duplex,
      head: Buffer,
      onOpen: (webSocket: WebSocket) => void,
    ): void;
  }
}
