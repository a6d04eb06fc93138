/**
 * The heap size in bytes of one row of each kind, for a node's memory budget. The fold does not depend on these
 * figures. They were measured, and must be measured again when a row changes.
 */

export const ROW_BYTES = {
  /** A series with a short name. */
  series: 100,
  /**
   * Averages for a breach and for its timer. Measured: a breach takes 104 bytes and its timer 100. The breach list of a
   * series takes 60, or 90 with the newest value, or 150 with the time of the newest point.
   */
  breach: 150,
  breachTimer: 80,
  /** An alert of a check, including its breach and its share of a decision and a notification. */
  checkAlert: 1_500,

  // The following figures are for the rows of expression checks.
  /** A track, excluding its samples and including its share of the track list of its series. */
  track: 170,
  instance: 100,
  /** An instance of a check with named inputs, including its key and its item in the check's list of instances. */
  namedInstance: 500,
  levelAlert: 170,
  /** One `held()` condition that is currently true, including the memory needed to evaluate it. */
  held: 80,

  // A group. This figure and the following ones are for rows that a reload creates, at the peak of its memory use.
  group: 1_100,
  /**
   * The extra bytes for each character of a group's `text`, which is also part of the group's key. The key is stored
   * twice.
   */
  groupCharacter: 3,
  groupMember: 60,
  notification: 600,
  missingTimer: 200,
} as const;
