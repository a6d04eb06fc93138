/** The limits of the HTTP server. Clients may be broken or hostile, so every wait and every size is bounded. */

import { availableParallelism } from 'node:os';

export const HTTP_LIMITS = {
  /** The maximum size of a request body, also after decompression. It holds 10,000 alerts with long annotations. */
  bodyBytes: 16 * 1024 * 1024,
  /** The maximum size of a body with a single object, such as a silence. */
  documentBytes: 1024 * 1024,
  /**
   * The maximum total size of the bodies in progress, beyond each connection's `bytesOfEach`. Further requests get a
   * 503.
   */
  bytesInFlight: 32 * 1024 * 1024,
  /** Each connection may always hold this many bytes of bodies, which is enough for a push from Prometheus. */
  bytesOfEach: 256 * 1024,
  /** The memory that is charged for the objects of one parsed alert, in addition to its JSON. */
  bytesPerAlert: 512,
  /** The memory that is charged for one parsed reading, in addition to its text. */
  bytesPerReading: 128,
  /** The maximum number of alerts in one push. Prometheus sends at most 256. */
  alertsPerRequest: 32_768,
  /** The maximum number of readings in one request. */
  readingsPerRequest: 65_536,
  /** The maximum size of one item of a list. A larger item has more text than an alert may have. */
  itemBytes: 4 * 1024 * 1024,
  /**
   * The maximum number of JSON values in one list item or document. That many take a few milliseconds to parse and
   * sort.
   */
  itemValues: 16_384,
  /**
   * The maximum number of JSON values in an import, which lists every notified alert. The limit on its bytes is reached
   * first.
   */
  importValues: 65_536,
  /** The maximum nesting depth of one list item. An alert has two levels. */
  nesting: 16,
  /** The maximum length of a number, or of a word outside quotes. */
  numberLength: 1_024,
  /** The maximum length of a line with a reading, the same as on the carbon port. */
  lineLength: 8_192,
  /** How many bytes of a body are parsed in one call. */
  sliceBytes: 64 * 1024,
  /** After this time the parsing of bodies yields to other work of the event loop. */
  turnMs: 10,
  /** The maximum size of the request line and headers. Login proxies add cookies of tens of kilobytes. */
  headerBytes: 128 * 1024,
  /** The maximum number of headers in an HTTP/2 request, where each cookie may be a separate header. */
  http2Headers: 1_024,
  /** The time within which a request's headers must arrive. A slower client would only occupy a connection. */
  headersTimeoutMs: 10_000,
  /** The time within which a whole request must arrive. Prometheus itself gives up after 10 s. */
  requestTimeoutMs: 30_000,
  /**
   * How long an idle connection stays open. It exceeds the 5 minutes of Go clients, so that the client closes first. A
   * batch that Prometheus sends into a closing connection is lost and not retried.
   */
  keepAliveMs: 6 * 60_000,
  /**
   * The maximum number of open connections. It is enough for several hundred Prometheus servers and users, and far
   * below the limit on file descriptors.
   */
  connections: 1_024,
  /**
   * The maximum number of open connections from one IPv4 address or IPv6 /64 network, unless that is a trusted proxy.
   */
  connectionsPerAddress: 256,
  /** A new connection is not closed in favour of another until it has had this long to send its first request. */
  freshMs: 1_000,
  /** Extra connections beyond `connections`. Each may carry one probe, leader lookup or push, and is then closed. */
  reservedConnections: 64,
  /** The time within which the request on a reserved connection must arrive. Probes and pushes are short. */
  reservedMs: 5_000,
  /** The idle time after which TCP keep-alive probes start, as in Go's servers. */
  keepAliveProbeMs: 15_000,
  /** The maximum number of concurrent requests on one HTTP/1.1 connection. Common clients send one at a time. */
  pipelinedRequests: 16,
  /** A client that reads nothing of its response for this time is disconnected. */
  writeStallMs: 10_000,
  /**
   * Replaces `writeStallMs` while other reads wait for a slot. It is still longer than the pauses of a slow but working
   * client.
   */
  readStallMs: 2_000,
  /**
   * A client must read this many bytes within the stall time, so that reading single bytes does not count as progress.
   */
  progressBytes: 16 * 1024,
  /**
   * The number of slots for concurrent reads. As in Alertmanager, the limit keeps reads from starving writes. One
   * address may hold at most three quarters of the slots.
   */
  concurrentGets: Math.max(8, availableParallelism()),
  /** The number of slots for `/metrics`. They are separate, so that scrapes do not wait for other reads. */
  concurrentScrapes: 4,
  /**
   * How many reads may wait for a slot, and for how long. The wait exceeds `readStallMs`, so that a stalled reader is
   * disconnected first.
   */
  readsWaiting: 256,
  readWaitMs: 4_000,
  /**
   * The size in which a response is generated and written. Other work runs between two writes, and a client's progress
   * is measured in writes.
   */
  writeBytes: 64 * 1024,
  /** How many chunks of a list are kept for other requests for the same list, 4 MiB in all. */
  sharedChunks: 64,
  /**
   * How long after its start a list can be shared with new requests. This bounds how outdated its time-dependent
   * fields can be.
   */
  sharedMs: 1_000,
  /** Long work, such as listing all alerts, runs in slices of this duration. */
  pieceMs: 5,
  /** The maximum text of one alert, in UTF-16 units. Even at three bytes each, it fits into one log entry. */
  textPerAlert: 1024 * 1024,
  /**
   * The maximum text of the alerts in one command, unless a single alert has more. That much takes a few milliseconds
   * to fold.
   */
  textPerCommand: 256 * 1024,
  /**
   * The maximum number of alerts in one command, which take a few milliseconds to fold. One request from Prometheus has
   * at most as many.
   */
  alertsPerCommand: 256,
  /** The maximum number of readings in one command, which take about ten milliseconds to fold. */
  readingsPerCommand: 4_096,
  /** The maximum number of problems that one error response lists. A faulty sender usually repeats the same mistake. */
  problemsNamed: 20,
  /** The maximum number of clients of the event stream, such as open web pages. Each costs one write per event. */
  eventClients: 512,
  /**
   * Changes of the state are collected for this long and then sent to all clients as one event, which limits how often
   * web pages refetch. The first change after a quiet period is sent at once.
   */
  collectMs: 1_000,
  /**
   * The bounds of the pause between two searches for changes of muting. Within them, the pause grows with the duration
   * of a search.
   */
  mutingPauseMsMin: 2_000,
  mutingPauseMsMax: 30_000,
  /** The maximum number of timeline lines in one event. There may be thousands of transitions. */
  eventLines: 32,
  /**
   * The maximum number of changed rows of one table that an event names. With more, a web page refetches the whole
   * list.
   */
  changesNamed: 1_000,
  /**
   * The maximum number of rows of a table that are compared to find the changed rows. That many take a few
   * milliseconds.
   */
  rowsCompared: 50_000,
  /** How many events are kept for clients that reconnect. They cover at least a minute. */
  changesKept: 1_024,
  /** The maximum total number of row keys and timeline lines in the kept events, a few megabytes. */
  changedKeysKept: 65_536,
  /** The maximum number of missed timeline lines that a reconnecting client gets. It gets the newest. */
  missedLines: 1_000,
  /** If more bytes than this wait for one client of the event stream, that client is disconnected. It can reconnect. */
  eventBytesWaiting: 256 * 1024,
  /** If nothing changes, the event stream still sends an event with the applied index at this interval. */
  heartbeatMs: 5_000,
  /** The maximum number of alerts that are listed for one silence, or for the preview of one. */
  silencedAlertsListed: 100,
  /** The maximum number of notifications in one response. */
  notificationsListed: 1_000,
  /** The maximum number of audit events in one response. */
  auditListed: 1_000,
  /** How many bytes of a backup are encoded before yielding, which takes a few milliseconds. */
  backupSliceBytes: 128 * 1024,
  /**
   * A client that reads nothing of its backup for this long is disconnected, because the backup keeps an old state in
   * memory.
   */
  backupPatienceMs: 30_000,
  /**
   * The maximum number of passwords that wait for bcrypt. At cost 10, that is about 6 s of work, or minutes under a
   * memory limit that turns off V8's compilers.
   */
  passwordChecks: 100,
  /** The maximum size of a body with passwords. Clients without a credential can send it, so it must take little memory. */
  smallBodyBytes: 32_768,
  /** The capacity of each cache of password checks. Right and wrong passwords have separate caches. */
  passwordsRemembered: 1_000,
  /** One address may present this many wrong credentials in a burst, and then one more every `failureEveryMs`. */
  failuresAtOnce: 10,
  failureEveryMs: 6_000,
  /** The maximum number of addresses whose failed logins are remembered. */
  failingAddresses: 10_000,
  /** The maximum number of concurrent streams on one HTTP/2 connection. */
  streamsPerConnection: 100,
  /** How long `close` waits for answers in progress before it closes connections. */
  drainMs: 5_000,
} as const;

/** The limits that tests and options can override. */
export interface ConnectionLimits {
  readonly connections: number;
  readonly connectionsPerAddress: number;
  readonly reservedConnections: number;
  readonly headersTimeoutMs: number;
  readonly requestTimeoutMs: number;
}

/**
 * The limits at which a request is rejected or truncated. They are the values of the label `limit` of
 * `tocsin_over_limit_total`.
 */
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

/**
 * The reasons for refusing a connection. They are the values of the label `reason` of
 * `tocsin_http_connections_refused_total`.
 */
export const REFUSAL_REASONS = ['reserve-full', 'certificate'] as const;

export type RefusalReason = (typeof REFUSAL_REASONS)[number];

/**
 * The reasons for which the server closes a connection or a stream. They are the values of the label `reason` of
 * `tocsin_http_connections_closed_total`.
 */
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

/** A warning that clients can cause is logged at most once in this interval. */
export const WARN_INTERVAL_MS = 10_000;
