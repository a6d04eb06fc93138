/**
 * Writes to an output stream that its reader may close early, as in `tocsin … | head`.
 *
 * Once the reader has closed the stream, further writes are silently ignored. The caller can check `isClosed` and stop
 * early. Any other error of the stream is thrown as {@link OutputFailed}.
 *
 * Control characters are escaped here, so that no command passes them from a user's text to a terminal. That also holds
 * for a pipe, which often ends at a terminal.
 */

import type { Writable } from 'node:stream';
import type { ExitCode } from '#base/exit.ts';
import { escapedLines } from '#base/lib/text/characters.ts';
import { makeWayFor } from './progress-bar.ts';

/** The streams of a subcommand: results go to stdout, messages go to stderr. */
export interface Streams {
  readonly stdout: Writable;
  readonly stderr: Writable;
}

/** The output could not be written, for example because the disk is full. */
export class OutputFailed extends Error {
  override readonly name = 'OutputFailed';
}

/** Lines are buffered up to this many characters. Writing each line separately would cost one system call per line. */
const BLOCK_CHARACTERS = 16_384;

export class Output {
  readonly #stream: Writable & { readonly isTTY?: boolean; readonly columns?: number };
  readonly #beforeWrite: () => void;
  #error: NodeJS.ErrnoException | null = null;

  /** `beforeWrite` is called before each write, for example to erase a progress bar on the same terminal. */
  constructor(stream: Writable, beforeWrite: () => void = () => undefined) {
    this.#stream = stream;
    this.#beforeWrite = beforeWrite;
    // A failed write also emits an 'error' event after its callback. Without a listener, that event would end the
    // process.
    stream.on('error', (error) => {
      this.#error ??= error;
    });
  }

  /** The width of the terminal, or undefined if the output goes elsewhere. */
  get columns(): number | undefined {
    return this.#stream.columns;
  }

  /** True when the reader has closed the stream. */
  get isClosed(): boolean {
    return this.#error !== null && isClosed(this.#error);
  }

  /**
   * Writes lines, and waits for a slow reader. A caller that colours its lines must escape their text itself, and set
   * `isEscaped`.
   */
  async lines(
    lines: Iterable<string> | AsyncIterable<string>,
    { isEscaped = false } = {},
  ): Promise<void> {
    let block = '';
    for await (const line of lines) {
      block += `${isEscaped ? line : escapedLines(line)}\n`;
      if (block.length < BLOCK_CHARACTERS) continue;
      await this.#write(block);
      if (this.isClosed) return;
      block = '';
    }
    await this.#write(block);
  }

  /** Writes `message` as an error line, and returns `exit` so that the command can end with it. */
  async fail(exit: ExitCode, message: string): Promise<ExitCode> {
    await this.lines([`error: ${message}`]);
    return exit;
  }

  /** Writes a string without adding a line break. */
  async text(text: string): Promise<void> {
    await this.#write(escapedLines(text));
  }

  /** Writes a string whose exact bytes a file or a program needs. It is escaped only for a terminal. */
  async data(text: string): Promise<void> {
    await this.#write(this.#stream.isTTY === true ? escapedLines(text) : text);
  }

  async #write(text: string): Promise<void> {
    if (text === '' || this.isClosed) return;
    this.#beforeWrite();
    makeWayFor(text, this.#stream);
    await new Promise<void>((resolve) => {
      this.#stream.write(text, (error) => {
        this.#error ??= error ?? null;
        resolve();
      });
    });
    if (this.#error !== null && !this.isClosed) throw new OutputFailed(this.#error.message);
  }
}

/** Whether an error of a stream means that its reader has closed it. */
export function isClosed({ code }: NodeJS.ErrnoException): boolean {
  return code === 'EPIPE' || code === 'ERR_STREAM_DESTROYED';
}
