/**
 * The bounds of the HTTP server, each with its reason. Clients may be broken or hostile, so every
 * wait and every size has one of these limits.
 */

import { availableParallelism } from 'node:os';

export const HTTP_LIMITS = {
  /** Bytes of a request body, also after unpacking: 10,000 alerts with rich texts fit. */
  bodyBytes: 16 * 1024 * 1024,
  /** Bytes of a body with a single object, such as a silence. */
  documentBytes: 1024 * 1024,
  /**
   * Bytes of all bodies in progress together, in addition to those that each connection may always
   * have.
   */
  bytesInFlight: 32 * 1024 * 1024,
  /** Bytes that each connection may always have: enough for a push of Prometheus. */
  bytesOfEach: 256 * 1024,
  /** Bytes that an alert counts in addition to its text, for its objects. */
  bytesPerAlert: 512,
  /** The same for a reading. */
  bytesPerReading: 128,
  /** Alerts in one push; Prometheus sends at most 256. */
  alertsPerRequest: 32_768,
  /** Readings in one request. */
  readingsPerRequest: 65_536,
  /** Bytes of one item of a list: what takes more text than an alert may have. */
  itemBytes: 4 * 1024 * 1024,
  /** Values in one item of a list, or in a document: some milliseconds to parse and sort. */
  itemValues: 16_384,
  /** Values in an import, which lists each notified alert: more than fit into its bytes. */
  importValues: 65_536,
  /** Nesting depth in one item of a list: an alert has two levels. */
  nesting: 16,
  /** Characters of a number or a word outside quotes. */
  numberLength: 1_024,
  /** Characters of a line with a reading, as in carbon. */
  lineLength: 8_192,
  /** Bytes of a body that are parsed at once. */
  sliceBytes: 64 * 1024,
  /** After this time the parsing of bodies yields to other work of the event loop. */
  turnMs: 10,
  /** Bytes of the request line and the headers; login proxies add cookies of tens of kilobytes. */
  headerBytes: 128 * 1024,
  /** Headers of an HTTP/2 request, in which each cookie may be one. */
  http2Headers: 1_024,
  /** Time for the headers: a client that needs longer only occupies a connection. */
  headersTimeoutMs: 10_000,
  /** Time for a whole request to arrive; Prometheus itself gives up after 10 s. */
  requestTimeoutMs: 30_000,
  /**
   * How long an idle connection is kept: longer than the 5 minutes of Go clients, because a batch
   * that Prometheus sends into a closing connection is lost and never sent again.
   */
  keepAliveMs: 6 * 60_000,
  /**
   * Open connections: enough for some hundred Prometheus servers and users, far below the file
   * limit.
   */
  connections: 1_024,
  /** Open connections of one IPv4 address or one IPv6 network (/64) that is not a trusted proxy. */
  connectionsPerAddress: 256,
  /** A new connection has this long for its first request before it may be closed for another. */
  freshMs: 1_000,
  /** Connections beyond those: each is for one probe, leader lookup or push, and then closed. */
  reservedConnections: 64,
  /** Time for a request on one of those to arrive; what a probe or a push sends is short. */
  reservedMs: 5_000,
  /** TCP asks an idle client after that time whether it is still there, as Go's servers do. */
  keepAliveProbeMs: 15_000,
  /** Concurrent requests of one HTTP/1.1 connection; common clients send one at a time. */
  pipelinedRequests: 16,
  /** A client that reads nothing of its response for this time is disconnected. */
  writeStallMs: 10_000,
  /** The same while other reads wait for a slot: above the pauses of a slow but honest reader. */
  readStallMs: 2_000,
  /**
   * Bytes that a client must read within those times, so that single bytes do not count as
   * progress.
   */
  progressBytes: 16 * 1024,
  /**
   * As in Alertmanager: requests that only read must not starve those that write. One address has at
   * most three quarters of them.
   */
  concurrentGets: Math.max(8, availableParallelism()),
  /**
   * Concurrent requests for `/metrics`, separate from the other reads, so that scrapes do not wait
   * for them.
   */
  concurrentScrapes: 4,
  /** Reads that wait for a slot, and for how long; the time is above `readStallMs`. */
  readsWaiting: 256,
  readWaitMs: 4_000,
  /**
   * Bytes of a response that are written at once, and text of a list that is generated at once: the
   * progress of a client is measured in such steps, and other work runs between them.
   */
  writeBytes: 64 * 1024,
  /** Chunks of such a response that are kept for other requests for the same list: 4 MiB. */
  sharedChunks: 64,
  /** How long a request may join others for the same list: no data in it is older. */
  sharedMs: 1_000,
  /** Long work, such as a list of all alerts, is done in pieces of this length. */
  pieceMs: 5,
  /** Text of one alert, in UTF-16 units: three bytes each stay below a batch. */
  textPerAlert: 1024 * 1024,
  /** Text of the alerts in one command, unless one alert has more: some milliseconds to fold. */
  textPerCommand: 256 * 1024,
  /** Alerts in one command: a few milliseconds to fold. Prometheus sends at most as many in one request. */
  alertsPerCommand: 256,
  /** Readings in one command: some ten milliseconds to fold. */
  readingsPerCommand: 4_096,
  /** Problems that one answer names; a faulty sender usually repeats the same one. */
  problemsNamed: 20,
  /** Clients of the event stream: open pages, and programs. Each costs a write for each event. */
  eventClients: 512,
  /**
   * Changes of the state are collected for this time and then sent as one event to all clients,
   * which limits how often web pages read the state. The first change after a pause is sent at
   * once.
   */
  collectMs: 1_000,
  /** The pause between two searches for changes of muting; it grows with the time that a search takes. */
  mutingPauseMsMin: 2_000,
  mutingPauseMsMax: 30_000,
  /** Transitions that one event has as text; there may be thousands. */
  eventLines: 32,
  /**
   * Rows of one table that an event names; if there are more, a web page reads the whole list
   * again.
   */
  changesNamed: 1_000,
  /** Rows of a table that are compared to find those that changed: some milliseconds. */
  rowsCompared: 50_000,
  /** Events that are kept for clients that reconnect: at least a minute. */
  changesKept: 1_024,
  /** Keys and lines of those events together: some megabytes. */
  changedKeysKept: 65_536,
  /** Lines for a client that reconnects; the newest ones. */
  missedLines: 1_000,
  /**
   * Bytes that may wait for one slow client of the event stream before it is disconnected: it can
   * reconnect.
   */
  eventBytesWaiting: 256 * 1024,
  /** The interval of heartbeats in a stream without events; each has the applied index. */
  heartbeatMs: 5_000,
  /** Alerts that the answer about one silence, or the preview of one, names. */
  silencedAlertsListed: 100,
  /** Notifications in one answer. */
  notificationsListed: 1_000,
  /** Audit events in one answer. */
  auditListed: 1_000,
  /** Bytes of a backup that are encoded at once: a few milliseconds. */
  backupSliceBytes: 128 * 1024,
  /**
   * A client that reads no byte of its backup for this time is disconnected, because its state
   * stays in memory.
   */
  backupPatienceMs: 30_000,
  /** Passwords that wait for their bcrypt comparison; at a cost of 10 that is about 6 s. */
  passwordChecks: 100,
  /** Cached results of comparisons, separately for right and wrong ones. */
  passwordsRemembered: 1_000,
  /** Wrong credentials that one address may show at once; then one more each `failureEveryMs`. */
  failuresAtOnce: 10,
  failureEveryMs: 6_000,
  /** Addresses whose failures are counted. */
  failingAddresses: 10_000,
  /** Streams of one HTTP/2 connection. */
  streamsPerConnection: 100,
  /** How long `close` waits for answers in progress before it closes connections. */
  drainMs: 5_000,
} as const;

/** Limits that tests and options may set otherwise. */
export interface ConnectionLimits {
  readonly connections: number;
  readonly connectionsPerAddress: number;
  readonly reservedConnections: number;
  readonly headersTimeoutMs: number;
  readonly requestTimeoutMs: number;
}

/** The limits because of which requests are refused or cut, as `tocsin_over_limit_total` names them. */
export const REFUSING_LIMITS = [
  'body-bytes',
  'bytes-in-flight',
  'items',
  'item-bytes',
  'item-values',
  'nesting',
  'number-length',
  'line-length',
  'label-count',
  'label-name',
  'label-value',
  'expression',
  'concurrent-reads',
  'connections',
  'pipelined-requests',
] as const;

export type LimitName = (typeof REFUSING_LIMITS)[number];

/** Why a connection is refused, as `tocsin_http_connections_refused_total` names it. */
export const REFUSAL_REASONS = ['reserve-full', 'certificate'] as const;

export type RefusalReason = (typeof REFUSAL_REASONS)[number];

/** Why the server closes a connection or a stream, as `tocsin_http_connections_closed_total` names it. */
export const CLOSING_REASONS = [
  'room',
  'reader-for-room',
  'idle-timeout',
  'handshake-timeout',
  'header-timeout',
  'request-timeout',
  'write-timeout',
  'slow-event-reader',
  'malformed',
] as const;

export type ClosingReason = (typeof CLOSING_REASONS)[number];

/** A warning that clients can cause is logged once in this time. */
export const WARN_INTERVAL_MS = 10_000;
