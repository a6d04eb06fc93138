/**
 * The limits of stored data, each with its reason.
 * Promise: every decoder and every input checks against these before it allocates.
 */

export const LIMITS = {
  /** Readings in one command: 12 bytes each keeps an entry far below the frame limit of a peer. */
  readingsPerCommand: 65_536,
  /** New names in one command; a known name is sent as an id. */
  namesPerCommand: 65_536,
  /** Reasons for which readings are lost: some twenty are known. */
  lossReasons: 64,
  /** Series forgotten by one command: some 20 ms of work for each member. */
  forgottenPerCommand: 8_192,
  /** Ids that series can have: they are stored as signed 32-bit numbers. */
  seriesIds: 2_147_483_647,
  /** Characters of a series name: a carbon line is at most 8 KiB and the name is most of it. */
  seriesName: 4_096,
  /** Characters of the patterns of one check or one query, with their braces expanded: 1,024 alternatives of 64 characters. */
  expandedPatterns: 65_536,
  /** Parts and tags of a pattern from the API: each takes some hundred bytes, and real names have under thirty. */
  patternParts: 128,
  /** Commands in one batch. */
  commandsPerBatch: 4_096,
  /** Bytes of one encoded batch; a larger one is refused before it is decoded. */
  batchBytes: 8 * 1024 * 1024,
  /** Alerts in one push: Prometheus sends at most 256 at once, scripts send more. */
  alertsPerCommand: 16_384,
  /** Labels or annotations of one alert. */
  labelsPerAlert: 256,
  labelName: 1_024,
  labelValue: 65_536,
  /**
   * Characters of a label's value from outside, on which regular expressions run. Only inputs check
   * it; longer values from before this limit can still be folded.
   */
  matchedText: 4_096,
  /** Characters of a regular expression: a list of some hundred host names. */
  expression: 8_192,
  /** Instructions that an expression compiles to, its counted repeats written out: 50 ms of work. */
  expressionSize: 16_384,
  /**
   * Instructions that the expressions of one list of matchers run together, each over the longest
   * text: at worst some 50 ms for one alert, when the automaton does not fit into memory.
   */
  expressionSteps: 2_000_000,
  /** Characters of a configuration file. */
  configText: 4 * 1024 * 1024,
  /** Template files that a configuration names. */
  templateFiles: 256,
  /** Characters of all of them together: the largest known sets have some 60,000. */
  templateText: 1024 * 1024,
  /** Depth of the route tree; real trees are three or four deep. */
  routeDepth: 32,
  matchersPerList: 128,
  integrationsPerReceiver: 1_024,
  /**
   * Causes, such as silences, that a decision names for one alert; further ones would add nothing.
   */
  causesPerAlert: 8,
  /** Causes and muted alerts that one decision names: it has to fit into an entry. */
  causesPerDecision: 20_000,
  /** Characters of a group's key; a longer one is truncated and identified by its fingerprint. */
  groupKey: 1_024,
  /** Alerts named by one decision, and the largest size of a group. */
  alertsPerGroup: 262_144,
  /**
   * Text of an outcome: enough for the error text of a receiver, but not for a whole error page.
   */
  detail: 1_024,
  /** Texts of a receipt; no known receiver needs more than three. */
  receiptEntries: 8,
  receiptValue: 512,
  /**
   * The longest Retry-After that counts. A receiver that asks for hours may have been reconfigured
   * meanwhile, and one request in five minutes is harmless.
   */
  retryAfterMs: 300_000,
  /** Any short name: receivers, monitors, nodes, users. */
  name: 1_024,
  /** `receiver/type[n]`: two names and a number. */
  integrationKey: 2_064,
  /** Characters of the name of an actor: a user, a token, an address. */
  actorName: 256,
  /** Characters of the subject of an audit event, such as an id or the path of a file. */
  auditText: 256,
  /**
   * Audit events that the state keeps, the newest, of at most some 3 KiB each. Older ones are in
   * the log, within its retention.
   */
  auditEvents: 4_096,
  /** HOST:PORT: a DNS name has at most 253 characters. */
  address: 300,
  /** Hexadecimal digits of a hash: SHA-512 is the longest in use. */
  hash: 128,
  /**
   * Requests of one node that are remembered above its oldest open one. A node must not begin one
   * whose number is further away than that: an older one that arrives late would count as done.
   */
  requestsRemembered: 1_024,
  /** Removed members that are stored, so that they get the reason when they try to rejoin. */
  removedMembers: 64,
} as const;
