/** The upper limits for stored data. Every decoder and every input checks these limits before it allocates memory. */

export const LIMITS = {
  /**
   * The maximum number of readings in one command. At 12 bytes each, an entry stays far below the size limit of a
   * peer's frame.
   */
  readingsPerCommand: 65_536,
  /** The maximum number of new series names in one command. A known name is sent as an id, and does not count. */
  namesPerCommand: 65_536,
  /** The maximum number of reasons in one `lost` command. About twenty reasons exist. */
  lossReasons: 64,
  /** The maximum number of series that one command removes. So many take each member about 20 ms. */
  forgottenPerCommand: 8_192,
  /** The maximum number of series ids. Ids are stored as signed 32-bit numbers. */
  seriesIds: 2_147_483_647,
  /** The maximum length of a series name, in characters. A whole carbon line is at most 8 KiB. */
  seriesName: 4_096,
  /**
   * The maximum total length of the patterns of one check or query after their braces are expanded. It allows 1,024
   * alternatives of 64 characters.
   */
  expandedPatterns: 65_536,
  /**
   * The maximum number of parts and tags in a pattern from the API. Each takes a few hundred bytes of memory, and real
   * names have fewer than thirty.
   */
  patternParts: 128,
  /** The maximum number of commands in one batch. */
  commandsPerBatch: 4_096,
  /** The maximum size of one encoded batch, in bytes. A larger batch is rejected before it is decoded. */
  batchBytes: 8 * 1024 * 1024,
  /** The maximum number of alerts in one push. Prometheus sends at most 256 at once, but scripts send more. */
  alertsPerCommand: 16_384,
  /** The maximum number of labels of one alert, and also of its annotations. */
  labelsPerAlert: 256,
  labelName: 1_024,
  labelValue: 65_536,
  /**
   * The maximum length of a label value that enters from outside, because regular expressions run on these values. Only
   * inputs enforce this limit, so the fold still accepts longer values in older logs.
   */
  matchedText: 4_096,
  /** The maximum length of a regular expression, in characters. It allows a list of a few hundred host names. */
  regexLength: 8_192,
  /**
   * The maximum number of instructions to which a regular expression compiles, with counted repetitions such as `{3}`
   * expanded. So many take 50 ms to compile.
   */
  regexSize: 16_384,
  /**
   * The maximum number of instructions that all regular expressions of one list of matchers may execute, if each runs
   * on the longest label value. At worst, when the automaton does not fit into memory, one alert then takes about 50
   * ms.
   */
  regexSteps: 2_000_000,
  /** The maximum length of a configuration file, in characters. */
  configText: 4 * 1024 * 1024,
  /** The maximum number of template files of a configuration. */
  templateFiles: 256,
  /** The maximum total length of all template files, in characters. The largest known sets have about 60,000. */
  templateText: 1024 * 1024,
  /** The maximum depth of the route tree. Real trees are three or four levels deep. */
  routeDepth: 32,
  matchersPerList: 128,
  integrationsPerReceiver: 1_024,
  /** The maximum number of causes of muting, such as silences, that a decision lists for one alert. */
  causesPerAlert: 8,
  /**
   * The maximum number of muted alerts and their causes that one decision lists, so that the decision fits into an
   * entry.
   */
  causesPerDecision: 20_000,
  /** The maximum length of a group's key. A longer key is truncated, and a fingerprint keeps it unique. */
  groupKey: 1_024,
  /** The maximum number of alerts in one group, and so in one decision. */
  alertsPerGroup: 262_144,
  /**
   * The maximum length of an outcome's detail. It is enough for a receiver's error message, but not for a whole error
   * page.
   */
  detail: 1_024,
  /** The maximum number of values in a receipt. No known receiver needs more than three. */
  receiptEntries: 8,
  receiptValue: 512,
  /**
   * The longest Retry-After delay that is honoured. A receiver that asks for hours may be reconfigured in the meantime,
   * and one request every five minutes does no harm.
   */
  retryAfterMs: 300_000,
  /** The maximum length of the name of a receiver, monitor, node or user. */
  name: 1_024,
  /** The maximum length of `receiver/type[n]`, which has two names and a number. */
  integrationKey: 2_064,
  /** The maximum length of an actor's name, such as a user name, a token name or an address. */
  actorName: 256,
  /** The maximum length of the subject of an audit event, such as an id or the path of a file. */
  auditText: 256,
  /**
   * How many of the newest audit events the state keeps. Each takes up to about 3 KiB. Older events remain in the log
   * for as long as the log is retained.
   */
  auditEvents: 4_096,
  /** The maximum length of HOST:PORT. A DNS name has at most 253 characters. */
  address: 300,
  /** The maximum number of hexadecimal digits of a hash. SHA-512 is the longest hash in use. */
  hash: 128,
  /**
   * How many requests of one node the fold remembers, counted from the node's oldest unsettled request. A node must not
   * start a request whose number is further ahead than this. Otherwise an older request that arrives late would be
   * treated as already applied.
   */
  requestsRemembered: 1_024,
  /** How many removed members the state keeps. If such a member tries to rejoin, it learns that it was removed. */
  removedMembers: 64,
} as const;
