/**
 * Heap bytes of one row of each kind, for the memory budget of a node. The fold does not depend on
 * them. They are measured, and must be measured again when a row changes.
 */

export const ROW_BYTES = {
  /** A series with a short name. */
  series: 100,
  /**
   * A breach takes 104 bytes, its timer 100, and the list of a series 60, or 90 with its value and 150 with the time of its newest point. These
   * two figures lie between the cases.
   */
  breach: 150,
  breachTimer: 80,
  /** The alert of a check, with its breach and its share of a decision and of a notification. */
  checkAlert: 1_500,

  // The rows of expression checks.
  /** Without its samples, and with its share of the list of its series. */
  track: 170,
  instance: 100,
  /** With its key, and its place in the list of its check. */
  namedInstance: 500,
  levelAlert: 170,
  /** One `held` that is true, also while it is evaluated. */
  held: 80,

  // The rows that a reload creates, at the peak of its fold.
  group: 1_100,
  /** For each character of the text of a group, which is also in its key, stored twice. */
  groupCharacter: 3,
  groupMember: 60,
  notification: 600,
  missingTimer: 200,
} as const;
