/**
 * Reads one HTTP/1 response out of the bytes of a connection that carries nothing else.
 *
 * Promise: a response whose status can be read is a response, even if the rest of it is malformed.
 * It accepts what curl or Go's net/http accept: lines that end in LF only, unexpected 1xx
 * responses, a missing reason phrase, folded and malformed fields, contradictory lengths. This is
 * safe here, but would not be safe in a proxy: after such a response nothing more is read from the
 * connection, so that no byte can be mistaken for the next response ({@link
 * ResponseReader.mayContinue}). All buffers are limited.
 */

/** Maximum size of all response heads together, the 1xx ones included. curl reads 300 KiB, Go 10 MiB. */
const HEAD_BYTES_MAX = 256 * 1024;
/** Maximum lines of those heads: short lines take far longer to read than their bytes. curl reads 5,000, servers send some ten. */
const HEAD_LINES_MAX = 1_000;
/** A line with the size of a chunk and its extensions. */
const CHUNK_LINE_BYTES_MAX = 16 * 1024;

/** Three digits are a status, with or without a reason; `200OK` is read by curl, too. */
const STATUS_LINE = /^[ \t]*HTTP\/\d+(?:\.\d+)?[ \t]+([1-9]\d\d)(?!\d)/i;
/** The start of a status line, or a prefix of it. */
const STATUS_LINE_START = /^[ \t\r]*(?:$|H(?:$|T(?:$|T(?:$|P(?:$|\/)))))/i;

/** A status line in its standard form; after any other form the connection is not used again. */
const PLAIN_STATUS_LINE = /^HTTP\/1\.1 [2-5]\d\d(?: |$)/;
const PLAIN_FIELD = /^[\w!#$%&'*+.^`|~-]+:/;
const PLAIN_CHUNK_SIZE = /^[0-9a-f]{1,12}$/i;

const LF = 0x0a;
const EMPTY = Buffer.alloc(0);
const BLANK_LINE = Buffer.from('\r\n');

export interface HttpResponse {
  readonly status: number;
  /** Values by name in lower case, in the order of the response. */
  readonly headers: ReadonlyMap<string, readonly string[]>;
  /** The part that was read; it may exceed the limit by the rest of the last chunk. */
  readonly body: Buffer;
  /** Whether the body ended as the head specifies. Also false when it was longer than the limit. */
  readonly isWhole: boolean;
}

export interface ResponseReaderOptions {
  /** False for what has none by its method, such as HEAD and CONNECT. */
  readonly hasBody: boolean;
  /** Reading ends once the body is longer. */
  readonly bodyBytesMax: number;
}

/** The state of the reader; the body modes specify how the end of the body is found. */
type ReaderState =
  | 'status'
  | 'fields'
  | 'length'
  | 'chunk-size'
  | 'chunk'
  | 'chunk-end'
  | 'close'
  | 'end';

export class ResponseReader {
  readonly #options: ResponseReaderOptions;
  #place: ReaderState = 'status';
  /** Received bytes that are not parsed yet. */
  #pending: Buffer = EMPTY;
  #headBytes = 0;
  #headLines = 0;
  #status = 0;
  #headers = new Map<string, string[]>();
  #lastField: string[] | null = null;
  readonly #body: Buffer[] = [];
  #bodyBytes = 0;
  /** Bytes of the body, or of the chunk, that are still missing. */
  #bytesLeft = 0;
  #isWhole = false;
  #isUnreadable = false;
  /** Whether the response follows the standard strictly, so that its end is certain. */
  #isPlain = true;

  constructor(options: ResponseReaderOptions) {
    this.#options = options;
  }

  /** Nothing more has to be read. */
  get isDone(): boolean {
    return this.#place === 'end';
  }

  /** Bytes came, and they are not a response. */
  get isUnreadable(): boolean {
    return this.#isUnreadable;
  }

  /** Whether the connection may carry another request: only if this response is unambiguous. */
  get mayContinue(): boolean {
    if (!this.#isWhole || !this.#isPlain || this.#pending.length > 0) return false;
    return !this.#list('connection').some((option) => option.toLowerCase() === 'close');
  }

  /** Whether the status of a final response was read, although its line may be incomplete. */
  get hasStatus(): boolean {
    if (this.#place !== 'status') return isFinal(this.#status);
    return isFinal(statusOf(textOf(this.#pending)));
  }

  /** The start of the unreadable bytes, for messages. */
  get unreadText(): string {
    return this.#pending.toString('utf8', 0, 256);
  }

  push(bytes: Buffer): void {
    if (this.isDone) return;
    this.#pending = this.#pending.length === 0 ? bytes : Buffer.concat([this.#pending, bytes]);
    while (!this.isDone && this.#step());
  }

  /** Call it when the connection has ended, or the caller stops waiting. */
  end(): void {
    this.#isPlain = false;
    if (this.#place === 'status') this.#endInStatus();
    else if (this.#place === 'close') this.#isWhole = true;
    this.#place = 'end';
  }

  /** The response as read so far, or null without a status. */
  get response(): HttpResponse | null {
    if (!isFinal(this.#status)) return null;
    const { length } = this.#body;
    const body = length === 1 ? (this.#body[0] as Buffer) : Buffer.concat(this.#body);
    return { status: this.#status, headers: this.#headers, body, isWhole: this.#isWhole };
  }

  #endInStatus(): void {
    const text = textOf(this.#pending);
    this.#status = statusOf(text);
    // An incomplete status line is not a response, but it is not invalid either.
    this.#isUnreadable = !isFinal(this.#status) && !STATUS_LINE_START.test(text);
  }

  /** Parses one element of the pending bytes; false when it needs more bytes. */
  #step(): boolean {
    switch (this.#place) {
      case 'status':
      case 'fields':
        return this.#headLine();
      case 'chunk-size':
        return this.#chunkSize();
      case 'chunk-end':
        return this.#chunkEnd();
      case 'length':
      case 'chunk':
      case 'close':
        return this.#bodyPiece();
      case 'end':
        return false;
    }
  }

  #headLine(): boolean {
    const line = this.#line(HEAD_BYTES_MAX - this.#headBytes);
    if (this.#place === 'end') return false;
    if (this.#place === 'status') return this.#statusLine(line);
    if (line === null) return false;
    if (line === '') this.#endHead();
    // The blank line after a 1xx response may be missing.
    else if (!isFinal(this.#status) && STATUS_LINE.test(line)) this.#beginHead(statusOf(line));
    else this.#field(line);
    return true;
  }

  #statusLine(line: string | null): boolean {
    const text = line ?? textOf(this.#pending);
    const isStatus = line === null ? STATUS_LINE_START.test(text) : STATUS_LINE.test(text);
    if (line?.trim() === '') return true;
    if (!isStatus) {
      if (line !== null) this.#pending = Buffer.from(line, 'latin1');
      this.#isUnreadable = true;
      this.#place = 'end';
      return false;
    }
    if (line === null) return false;
    if (!PLAIN_STATUS_LINE.test(line)) this.#isPlain = false;
    this.#beginHead(statusOf(line));
    return true;
  }

  #beginHead(status: number): void {
    this.#status = status;
    this.#headers = new Map();
    this.#lastField = null;
    this.#place = 'fields';
  }

  #field(line: string): void {
    if (!PLAIN_FIELD.test(line)) this.#isPlain = false;
    if (/^[ \t]/.test(line)) {
      const last = this.#lastField?.pop();
      if (last !== undefined) this.#lastField?.push(`${last} ${line.trim()}`.trim());
      return;
    }
    const colon = line.indexOf(':');
    if (colon < 0) return;
    const name = line.slice(0, colon).trim().toLowerCase();
    const values = this.#headers.get(name) ?? [];
    values.push(line.slice(colon + 1).trim());
    this.#headers.set(name, values);
    this.#lastField = values;
  }

  #endHead(): void {
    if (!isFinal(this.#status)) {
      this.#status = 0;
      this.#place = 'status';
      return;
    }
    this.#place = this.#bodyPlace();
    if (this.#place === 'end' || (this.#place === 'length' && this.#bytesLeft === 0)) {
      this.#finish();
    }
  }

  #bodyPlace(): ReaderState {
    const isBodiless = this.#status === 101 || this.#status === 204 || this.#status === 304;
    if (!this.#options.hasBody || isBodiless) return 'end';
    const codings = this.#list('transfer-encoding');
    const given = this.#list('content-length');
    if (codings.length + given.length !== 1) this.#isPlain = false;
    if (codings.some((coding) => coding.toLowerCase() === 'chunked')) return 'chunk-size';
    const lengths = new Set(given);
    const [length = ''] = lengths;
    // Contradictory lengths are ignored: the body ends with the connection.
    if (lengths.size !== 1 || !/^\d{1,15}$/.test(length)) return 'close';
    this.#bytesLeft = Number(length);
    return 'length';
  }

  #list(name: string): readonly string[] {
    const values = this.#headers.get(name) ?? [];
    // Values are trimmed when they are read.
    if (!values.some((value) => value.includes(','))) return values;
    return values.flatMap((value) => value.split(',')).map((value) => value.trim());
  }

  #chunkSize(): boolean {
    const line = this.#line(CHUNK_LINE_BYTES_MAX);
    if (line === null) return false;
    const size = /^[ \t]*([0-9a-f]{1,12})(?![0-9a-f])/i.exec(line)?.[1];
    if (size === undefined) {
      this.#place = 'end';
      return false;
    }
    if (!PLAIN_CHUNK_SIZE.test(line)) this.#isPlain = false;
    this.#bytesLeft = Number.parseInt(size, 16);
    this.#place = 'chunk';
    if (this.#bytesLeft === 0) this.#endChunks();
    return true;
  }

  #chunkEnd(): boolean {
    const line = this.#line(CHUNK_LINE_BYTES_MAX);
    if (line === null) return false;
    if (line !== '') this.#isPlain = false;
    this.#place = 'chunk-size';
    return true;
  }

  /** Trailers are ignored; the connection may be used again only after the usual blank line. */
  #endChunks(): void {
    this.#isPlain &&= this.#pending.equals(BLANK_LINE);
    if (this.#isPlain) this.#pending = EMPTY;
    this.#finish();
  }

  #bodyPiece(): boolean {
    if (this.#pending.length === 0) return false;
    const wanted = this.#place === 'close' ? this.#pending.length : this.#bytesLeft;
    const piece = this.#pending.subarray(0, wanted);
    this.#pending = this.#pending.subarray(piece.length);
    this.#body.push(piece);
    this.#bodyBytes += piece.length;
    this.#bytesLeft -= piece.length;
    if (this.#place !== 'close' && this.#bytesLeft === 0) {
      if (this.#place === 'chunk') this.#place = 'chunk-end';
      else this.#finish();
    }
    if (!this.isDone && this.#bodyBytes > this.#options.bodyBytesMax) this.#place = 'end';
    return true;
  }

  #finish(): void {
    this.#isWhole = true;
    this.#place = 'end';
  }

  /** The next line without its end; null when it is incomplete, or too long. */
  #line(bytesMax: number): string | null {
    const at = this.#pending.indexOf(LF);
    const length = at < 0 ? this.#pending.length : at + 1;
    if (length > bytesMax || this.#headLines > HEAD_LINES_MAX) {
      // Too long: the result is what was read before it.
      this.#isUnreadable = !isFinal(this.#status);
      this.#place = 'end';
      return null;
    }
    if (at < 0) return null;
    const line = this.#pending.toString('latin1', 0, at);
    this.#pending = this.#pending.subarray(at + 1);
    if (this.#place === 'status' || this.#place === 'fields') {
      this.#headBytes += length;
      this.#headLines++;
    }
    if (line.endsWith('\r')) return line.slice(0, -1);
    this.#isPlain = false;
    return line;
  }
}

/** 101 ends the exchange in HTTP; the other 1xx are followed by the response itself. */
function isFinal(status: number): boolean {
  return status >= 200 || status === 101;
}

function statusOf(text: string): number {
  return Number(STATUS_LINE.exec(text)?.[1] ?? 0);
}

/** The longest status line. */
function textOf(bytes: Buffer): string {
  return bytes.toString('latin1', 0, 256);
}
