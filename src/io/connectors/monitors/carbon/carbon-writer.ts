/**
 * Sends readings to a carbon listener as plaintext lines over TCP.
 *
 * It never throws and never retries: readings that cannot be sent are lost, and the next write opens a new connection.
 * Use it only for samples that are repeated regularly.
 */

import net, { type Socket } from 'node:net';
import type { Clock, Logger } from '#base/ports/system.ts';
import type { Reading } from '../polling.ts';

export interface CarbonWriterOptions {
  readonly host: string;
  readonly port: number;
}

export interface CarbonWriterModules {
  readonly clock: Clock;
  readonly logger: Logger;
}

export class CarbonWriter {
  readonly #options: CarbonWriterOptions;
  readonly #modules: CarbonWriterModules;
  #socket: Socket | null = null;

  constructor(options: CarbonWriterOptions, modules: CarbonWriterModules) {
    this.#options = options;
    this.#modules = modules;
  }

  write(readings: readonly Reading[]): void {
    const socket = this.#socket ?? this.#connect();
    // If the listener does not read, drop the readings, so that the socket's buffer stays bounded.
    if (readings.length === 0 || socket.writableLength > WAITING_BYTES_MAX) return;
    const seconds = Math.floor(this.#modules.clock.now() / 1_000);
    socket.write(readings.map(([name, value]) => `${name} ${value} ${seconds}\n`).join(''));
  }

  close(): void {
    this.#socket?.destroy();
  }

  #connect(): Socket {
    const { host, port } = this.#options;
    const socket = net.connect({ host, port, noDelay: true });
    socket.on('error', ({ message }) =>
      this.#modules.logger.debug('cannot send to carbon; the next sample tries again', { message }),
    );
    socket.on('close', () => {
      if (this.#socket === socket) this.#socket = null;
    });
    // Carbon sends no reply, but Node.js notices that a socket was closed only if it is read.
    socket.resume();
    this.#socket = socket;
    return socket;
  }
}

/** The most bytes that may wait in the socket's buffer, about a thousand lines. */
const WAITING_BYTES_MAX = 64 * 1024;
