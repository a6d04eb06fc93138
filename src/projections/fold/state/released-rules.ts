/**
 * Lists the fold rules of the released reducer versions, each with the version that introduced it. These rules never
 * change. A rule is listed as long as the fold or a history tool reads it.
 */

export const RELEASED_RULES = {
  /** Time in which no node listened does not count towards `for`, `missing` and repeats (ADR 2). */
  gaps: { since: 2 },
  /** Commands carry the clock offset of the node that proposed them, and log time can jump forward (ADR 2). */
  clockOffsets: { since: 2 },
  /**
   * A receiver whose responses cannot be parsed gets three copies of a notification, and then one per
   * `repeat_interval`.
   */
  unreadableAnswers: { since: 2 },

  /** The audit table records actions with their actors (ADR 22). */
  actors: { since: 3 },

  /** Series that get no readings are forgotten, and the limits on series, alerts and silences are enforced. */
  stateLimits: { since: 4 },
  /** The state tracks failing integrations, and the retry back-off has jitter (ADR 28). */
  failures: { since: 4 },

  /** Notifications list their last attempts. */
  attempts: { since: 5 },
  /** The state counts what each silence has withheld. */
  withheldCounts: { since: 5 },

  /** Resolved alerts that no receiver accepts are eventually dropped. Large notifications and imports expire too. */
  rowExpiry: { since: 6 },
  /** A reload that changes no `missing` check leaves the timers of these checks unchanged. */
  stableMissingTimers: { since: 6 },
  /** Snapshots store a large chunk in parts. */
  chunkParts: { since: 6 },

  /** Alerts of checks are deferred while the state has no capacity for them (ADR 41). */
  deferrals: { since: 7 },
  /** If very many timers are due at once, they are spread over several entries. */
  deadlineLimit: { since: 7 },
  /**
   * Folding a decision or an attempt takes into account the outcomes, alerts and reloads that were folded after the
   * leader made it.
   */
  overtaking: { since: 7 },

  /** The state stores the newest reading of each series in breach, in addition to the first. */
  newestValues: { since: 8 },
  /** If a group's tick comes while an attempt is running, the group is decided again when the attempt ends. */
  missedTicks: { since: 8 },
  /** The back-off grows by a factor of 1.5 and counts from the start of an attempt, as in Alertmanager. */
  quickRetries: { since: 8 },
  /** Imported silences keep their original timestamps. */
  importedTimes: { since: 8 },
  /** A silence also counts the notifications that it has withheld. */
  withheldNotifications: { since: 8 },
  /** The state has the last result of each monitor, in the table `polls`. */
  pollResults: { since: 8 },
  /** The table `secrets` stores the key that signs acknowledgement links. */
  ackLinks: { since: 8 },
  /** The API defines checks, heartbeats, monitors, receivers and time intervals, in the table `definitions`. */
  definitions: { since: 8 },

  /**
   * When an edit of a check or a heartbeat changes its alerts, they continue in successor alerts instead of being
   * notified as resolved.
   */
  successors: { since: 9 },
  /**
   * Several sources can fire the same label set. The alert follows the routes of all sources, and resolves when the
   * last source stops.
   */
  sharedAlerts: { since: 9 },
  /**
   * While an alert fires, a `held()` that has already reached its duration is not reset when its series stops
   * reporting.
   */
  lastingHolds: { since: 9 },
  /** A composite alert of Hosted Graphite's API has the metric and the value of the series that triggered it. */
  compositeCauses: { since: 9 },
  /**
   * If on-call is configured, the record of past notifications follows a moved or renamed integration, and overrides
   * follow a renamed schedule or person.
   */
  pairedReloads: { since: 9 },
  /** An escalation, a fallback or a digest continues when its alerts, or their successors, move to other groups. */
  movedGroups: { since: 9 },
  /** For each Prometheus rule, the state records which replicas fail and which replicas lack each label set. */
  ruleReplicas: { since: 9 },
  /** Notifications are not repeated for stale alerts of Prometheus rules. */
  staleAlerts: { since: 9 },
  /**
   * A Prometheus rule that is edited, renamed or moved keeps its label sets. Its first result links their alerts to
   * successors.
   */
  ruleSuccessors: { since: 9 },
  /**
   * An escalation records its start time if its group has notified before, so that earlier deliveries do not count for
   * it.
   */
  ownDeliveries: { since: 9 },
  /** A digest does not repeat what the previous digest delivered. */
  digestsOnce: { since: 9 },
  /** An alert with long labels or annotations, or with many routes, uses more of the capacity for alerts of checks. */
  largeAlerts: { since: 9 },
  /** A push whose `endsAt` is less than a second ahead of log time resolves its alert. */
  nearEnds: { since: 9 },
  /**
   * After a long gap, a wait for readings or pings continues with its remaining time, and forwarding clusters get time
   * to reconnect.
   */
  resumedWaits: { since: 9 },
  /**
   * While the number of shards changes, forwarded alerts do not expire until their new shards have had time to raise
   * them.
   */
  heldMoves: { since: 9 },
  /**
   * A shard accepts the hand-over of an alert even if it already has readings of the series, unless those readings show
   * a recovery.
   */
  lateTakeOvers: { since: 9 },
  /** The state records which definitions of the API a reload has replaced with different definitions from the file. */
  replacedDefinitions: { since: 9 },
  /** The API can define people, schedules and escalation policies. */
  onCallDefinitions: { since: 9 },
  /** Users sign in with OpenID Connect, and the table `sessions` stores their sessions. */
  sessions: { since: 9 },
  /**
   * Escalations and delivery deadlines pause while their alerts are briefly resolved. Acknowledgements with a duration
   * survive such a dip. An `unack` or `escalate` during the dip takes effect when the alert returns.
   */
  pauses: { since: 9 },
  /**
   * A hand-over at a shift change does not wait for the group's next tick, and a person who is off call gets only
   * resolutions.
   */
  promptHandOvers: { since: 9 },
  /** When an acknowledgement expires or is withdrawn, an escalation starts without waiting for `group_interval`. */
  promptRestarts: { since: 9 },
  /**
   * Windows order points by their timestamps, named inputs are evaluated one series step at a time, and an incomplete
   * total neither fires nor resolves an alert.
   */
  timedWindows: { since: 9 },
  /**
   * A person can ask for the next escalation step. An acknowledgement records the last step that was taken, so that the
   * escalation can continue from there.
   */
  requestedSteps: { since: 9 },
  /** A person can page a person, a schedule or an escalation policy by hand, and close that page. */
  pages: { since: 9 },
  /** The state records roughly when each series was last read, and when each check was last edited. */
  readTimes: { since: 9 },
  /** After an edit of a monitor, its health is unknown until its next result. */
  editedPolls: { since: 9 },
  /**
   * Pings carry a run id and the tail of their body. A heartbeat stores its unfinished runs and its most recent pings.
   */
  pingDetails: { since: 9 },

  /** A person can take over the acknowledgement of another author. */
  ackTakeOvers: { since: 10 },
  /** `ack_timeout` does not end the acknowledgement of a page by hand. */
  pagesStayAcknowledged: { since: 10 },
  /** An escalation records who has pressed Escalate in its current round, to spare them their delayed integrations. */
  stepRequesters: { since: 10 },
  /** An alert records that it has expired, or that an edit has ended it, so that no message reports a recovery. */
  expiryMarks: { since: 10 },
  /** A person can forget series. Their alerts record who has ended them. */
  forgettingByHand: { since: 10 },
  /** If an edit moves a running shift, the people who gain or lose the shift get a shift notice. */
  movedShiftNotices: { since: 10 },
  /** A call that rang unanswered shows that its integration works, so the call clears the row in `failures`. */
  unansweredCalls: { since: 10 },
  /** If an edit removes or restores the person of an override, the people whom the override replaces get a shift notice. */
  strandedOverrideNotices: { since: 10 },
  /** An alert records whose acknowledgement has expired, so that the next page can say so. */
  expiredAckMarks: { since: 10 },
  /** The author of an acknowledgement gets a notice when it runs out, and when its alert resolves. */
  ackEndNotices: { since: 10 },
  /** An alert that may escalate records that it has fired again soon after it resolved, so that its page can say so. */
  returnMarks: { since: 10 },
  /** With on-call keys, a pushed alert starts no later than its arrival, because its start shows whether it has returned. */
  noFutureStarts: { since: 10 },
  /** For one `group_interval` of a pause, any alert of the group resumes the escalation, even if a tick has come. */
  replacementsResume: { since: 10 },
  /** If an escalation moves to the group of a successor, an unconfirmed page that has a delivery deadline is sent again. */
  unconfirmedPagesMove: { since: 10 },
  /** The state remembers why an integration can deliver nothing, such as a STOP: see `notifications/obstacles.ts`. */
  obstacles: { since: 10 },
  /** The state remembers Pushover's sirens, so that the leader can stop them. An actor can have the kind `pushover`. */
  sirens: { since: 10 },
  /** A check with a window or with named inputs is evaluated once for each step: see `sources/steps/`. */
  steps: { since: 10 },

  /** A long window keeps up to 360 points, and not only 64. */
  longWindows: { since: 11 },
  /** For `equal` of an inhibition rule, an `alertname` that is only the name of an intake equals no other `alertname`. */
  borrowedNamesDiffer: { since: 11 },
  /**
   * A repeated trigger of an intake pages if its problem is new, or is worse in any words. Events say whether they
   * lacked an id, and the bodies of well-known senders are recognized.
   */
  intakeRenewals: { since: 11 },
  /** Alike alerts also agree in the labels that name their environment, such as `env` and `cluster`. */
  alikeEnvironments: { since: 11 },
  /** If a channel fails to send the resolution of the alert of `delivery_failures`, that raises no new alert. */
  failureAlertsEnd: { since: 11 },
  /** People can write notes on alerts, and the comment of an acknowledgement is a note too. */
  notes: { since: 11 },
  /** People can give an alert to another escalation policy. */
  reassignments: { since: 11 },
  /** One request can replace a person in every schedule. Its overrides store the absence. */
  absences: { since: 11 },
  /** The sessions of a deleted person end, and the audit can record that an admin has ended a user's sessions. */
  endedSessions: { since: 11 },
  /** An alert counts how often it has returned since a person acknowledged it. */
  returnCounts: { since: 11 },
  /** An acknowledgement by the sender of an intake begins no hold. */
  sendersBeginNoHolds: { since: 11 },
  /** An alert that fires again is no longer departed from the groups that it joins, also without definitions of the API. */
  returnsEndDepartures: { since: 11 },
  /**
   * A refused page is sent again when its own channel gets new credentials, even if other channels keep the old
   * credentials. A reload also sends it again if the credentials are in a file.
   */
  replacedCredentials: { since: 11 },
  /** A step of low urgency uses a person's channels with `urgency: high` while all their quiet channels are failing. */
  substituteChannels: { since: 11 },
  /** Notifications to a person's phone that are beyond its allowance wait, and leave together as a bundle. */
  bundles: { since: 11 },
  /** A silence and an override store the authenticated user beside their author, which a client can choose freely. */
  verifiedUsers: { since: 11 },

  /** Alike alerts differ only in the labels that name a machine: see `alerts/any-machine.ts`. */
  alikeMachines: { since: 12 },
  /** A set of a bundle is one problem, and a bundle names only as many sets as its channel can say whole. */
  bundledProblems: { since: 12 },
  /** A page about problems that its channel has named in the last hour waits up to five minutes for a bundle. */
  knownProblemsWait: { since: 12 },
  /**
   * A policy takes an alert from a catch-all, or keeps a reassigned alert, only while it can wake somebody. A decision lists
   * the alerts that join or leave their catch-alls.
   */
  wakingTeams: { since: 12 },
  /** A step that can reach none of its people does not wait, even if its receivers were notified. */
  unreachableSteps: { since: 12 },
  /** When a person leaves, the acknowledgements and holds under their name in another case end too, such as `Ana` for `ana`. */
  leaversTypedNames: { since: 12 },
  /** An incident that has ended can get a note. The event of a note on a resolved alert names the times of its incident. */
  lateNotes: { since: 12 },
  /** People are told that they have gained or lost the running shift, also if the cause lies outside of the schedule. */
  indirectShiftNotices: { since: 12 },
  /** An alert that returns with a higher `senderRank` pages, even if an answer would have outlasted its dip. */
  worseReturns: { since: 12 },
  /** The audit says so if an edit of a person, or a reload of a file with people, changes no person's channel. */
  auditedSameChannels: { since: 12 },

  /**
   * After a leap of log time, overrides and absences are not deleted for a day. A clock record moves their deletion to
   * the time that the corrected clock gives.
   */
  leapGrace: { since: 13 },
  /** Holds and bundles compare machines by their names, and all other labels exactly: see `alerts/same-problem.ts`. */
  sameProblem: { since: 13 },
  /** A hold ends with the last alert that a person has acknowledged. The held alerts do not keep it alive. */
  holdsEndWithAcks: { since: 13 },
  /** After one round without an answer, the catch-all joins a team, and a reassigned alert goes back to its routes. */
  oneRound: { since: 13 },
  /** Whoever was paged for an alert, or sent it by hand, gets a notice when somebody else acknowledges or reassigns it. */
  takenNotices: { since: 13 },
  /** A quiet catch-all yields to a quiet policy that names only chats. A chat's digest also collects the steps of escalations. */
  teamChats: { since: 13 },
  /** A person gets one notice of how their shifts have changed. Only webhooks still get a notice for each override. */
  changedShiftNotices: { since: 13 },
  /** The sign-in links that an admin has made end when that person stops being an admin. */
  linksEndWithRole: { since: 13 },
  /** A closed segment of the log may be packed by series. A member of an earlier release cannot read such a file. */
  segmentsBySeries: { since: 13 },
} as const;
