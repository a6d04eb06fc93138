/** The API schemas for the status of a node and its cluster: `GET /tocsin/v1/status` and `GET /tocsin/v1/members`. */

import { z } from 'zod';
import { DEFINITION_KINDS } from '#commands/config/definitions.ts';
import { failingIntegrationSchema } from './alert-details.ts';
import { optionalTime, stringList, trueOrAbsent } from './common-schemas.ts';
import { AT_ANY_TIME, json, type Operations } from './operation.ts';
import { sendersSchema } from './senders.ts';
import { unreachableSchema } from './unreachable.ts';

const roleSchema = z.enum(['follower', 'candidate', 'leader', 'learner']);

const fitnessSchema = z.object({
  syncMs: z
    .number()
    .nullable()
    .describe('The duration of the disk syncs of the member. Null if there was no recent sync.'),
  lagMs: z.number().describe('The event loop lag of the member.'),
  descriptorsFree: z
    .number()
    .nullable()
    .describe('The number of file descriptors that the member may still open.'),
  unreachable: stringList.describe(
    'The keys of the channels to which the member recently failed to connect.',
  ),
  ageMs: z.number().describe('Milliseconds since the member reported this.'),
});

export const memberSchema = z.lazy(() =>
  z.object({
    name: z.string(),
    nodeId: z.string(),
    peerAddress: z.string(),
    httpAddress: z.string(),
    role: roleSchema.describe('The role of the member in the cluster, even while it is down.'),
    health: z
      .enum(['up', 'down', 'unknown'])
      .describe(
        'Whether the member responds to the leader. If no leader reports on it, it is `unknown`, or `down` once this node has not heard from it for long. It is also `unknown` while it has been silent for 2 to 5 seconds, and for some seconds after its connection to this node has closed.',
      ),
    lag: z
      .number()
      .nullable()
      .describe('The replication lag of the member, in entries. Null if unknown.'),
    silentMs: z
      .number()
      .nullable()
      .describe('Milliseconds since the leader last received a message from the member.'),
    away: z
      .object({
        since: z.string().describe('When the member fell silent.'),
        forgetAt: z
          .string()
          .describe('When the cluster removes the member, unless it has returned.'),
      })
      .optional()
      .describe('Present while the member is away: it has no vote, and nothing waits for it.'),
    clockOffsetMs: z
      .number()
      .nullable()
      .describe('How far the clock of the member is ahead of the clock of this node.'),
    fitness: fitnessSchema
      .nullable()
      .describe('The last report of the member on its fitness to lead. Null if unknown.'),
    hasAccounts: trueOrAbsent.describe(
      'Present if the member has recently reported that it runs with `--accounts`.',
    ),
  }),
);

export const membersSchema = z.array(memberSchema).readonly();

const monitorSchema = z.lazy(() =>
  z.object({
    name: z.string(),
    type: z.string(),
    polls: z.number(),
    failures: z.number().describe('The number of polls that failed.'),
    problem: z.string().nullable().describe('Why the last poll failed, or null if it succeeded.'),
    dropped: z
      .array(
        z.object({
          reason: z.string(),
          count: z.number(),
          sample: z.string(),
          at: optionalTime,
        }),
      )
      .readonly()
      .describe('Readings that could not be evaluated since the monitor started.'),
    shared: z
      .object({ monitor: z.string(), series: z.string() })
      .nullable()
      .describe('Another monitor that produces a series with the same name.'),
  }),
);

const failingListSchema = z.object({
  count: z.number(),
  first: z
    .array(failingIntegrationSchema)
    .readonly()
    .describe('The first 10, the longest failure first.'),
});

const namesSchema = z.object({
  count: z.number(),
  names: stringList.describe('The first 10.'),
});

const reachingNobodySchema = z.lazy(() =>
  z.object({
    count: z.number().describe('The number of alerts.'),
    alerts: namesSchema.describe('The distinct names of the alerts, the most urgent first.'),
    hasCritical: z.boolean().describe('Whether any of the alerts has a critical severity.'),
    receiver: z.string().describe('The receiver of the most urgent alert. It has no channel.'),
    policy: z
      .string()
      .nullable()
      .describe('The policy of the most urgent alert, which has nobody to notify, or null.'),
    emptySchedule: z
      .string()
      .optional()
      .describe(
        'Present if nobody is on call in any step of the policy. It names the first schedule that the policy pages.',
      ),
    matchesNoSubscription: trueOrAbsent.describe(
      'Present if there are subscriptions, but none of them matches the most urgent alert.',
    ),
    source: z
      .object({ kind: z.enum(['checks', 'heartbeats', 'intakes']), name: z.string() })
      .nullable()
      .describe(
        'The check, heartbeat or intake whose own route the most urgent alert takes, or null.',
      ),
    matchers: z
      .string()
      .nullable()
      .describe(
        'Matchers for a subscription to the most urgent alert and similar alerts. Null if no subscription would help, as with a page by hand, an own route of a check, or an empty schedule.',
      ),
  }),
);

export type ReachingNobody = z.infer<typeof reachingNobodySchema>;

const unknownIntakeKeysSchema = z.object({
  count: z.number().describe('The number of requests since `since`.'),
  since: z.string().describe('The time of the first request after an hour without such a request.'),
  lastAt: z.string().describe('The time of the last request.'),
  lastAddress: z.string().describe('The IP address of the client that sent the last request.'),
  lastFormat: z.string().describe('`pagerduty`, `opsgenie` or `webhook`.'),
});

export type UnknownIntakeKeys = z.infer<typeof unknownIntakeKeysSchema>;

const troubleSchema = z.object({
  kind: z
    .string()
    .describe(
      'One of the values of the label `kind` of the metric `tocsin_trouble`, such as `no-leader`. A later release may add kinds.',
    ),
  member: z.string().describe('The name of the member that has the trouble.'),
  since: z.string().describe('When the trouble began.'),
  problem: z.string().describe('What is wrong, and where.'),
  consequence: z.string().describe('What does not work as a result.'),
  remedy: z.string().describe('What the operator should do.'),
  isCritical: z.boolean().optional().describe('Whether the trouble wakes somebody if it lasts.'),
  addresses: stringList
    .optional()
    .describe('For `refused-sender`: the addresses that `problem` names.'),
});

export type TroubleAnswer = z.infer<typeof troubleSchema>;

export const troublesSchema = z
  .array(troubleSchema)
  .readonly()
  .optional()
  .describe(
    'The problems of Tocsin itself that keep this member from hearing, deciding or sending. Absent if there are none.',
  );

export const attentionSchema = z.lazy(() =>
  z.object({
    troubles: troublesSchema,
    failedReloads: z
      .number()
      .optional()
      .describe(
        'The number of files whose last reload on this node failed. Absent if there are none.',
      ),
    reachingNobody: reachingNobodySchema
      .optional()
      .describe(
        'Alerts that fire, are not muted and are not dropped on purpose, but that no channel and no policy will notify. Absent if there are none.',
      ),
    failingIntegrations: failingListSchema
      .extend({
        withoutObstacle: failingListSchema
          .optional()
          .describe(
            'The failing channels that `unreachable` does not explain. Absent if no failing channel has an obstacle.',
          ),
      })
      .optional()
      .describe('Channels whose last attempt to deliver failed. Absent if there are none.'),
    unstaffedPolicies: z
      .array(
        z.object({
          policy: z.string(),
          alerts: namesSchema.describe('The distinct names of the alerts that do not escalate.'),
        }),
      )
      .readonly()
      .optional()
      .describe(
        'The first 10 policies that cannot escalate a firing alert, because nobody is on call in any step. Absent if there are none.',
      ),
    unreachable: z
      .object({
        count: z.number(),
        first: z
          .array(unreachableSchema)
          .readonly()
          .describe('The first 100. Entries without another channel come first.'),
      })
      .optional()
      .describe(
        'People and receivers with a channel that no message can get through, as after STOP or with a revoked token. Absent if there are none.',
      ),
    downConnections: z
      .array(
        z.object({
          integration: z.string().describe('The first channel that uses the connection.'),
          integrations: z.number().describe('The number of channels that share the connection.'),
          since: optionalTime,
          problem: z.string(),
        }),
      )
      .readonly()
      .optional()
      .describe(
        'Connections to Slack, Telegram or Twilio over which no answer can arrive. Absent if there are none.',
      ),
    expiredAlerts: z
      .object({
        count: z.number().describe('The number of alerts.'),
        alerts: namesSchema.describe('The distinct names of the alerts.'),
      })
      .optional()
      .describe(
        'Alerts that have recently ended without a recovery, because their pushes, readings or rule results stopped. Absent if there are none.',
      ),
    unmatchedChecks: namesSchema.describe('Checks with a pattern that matches no series.'),
    unknownChecks: namesSchema
      .optional()
      .describe(
        'Checks that match series, but of which every instance is unknown. Absent if there are none.',
      ),
    fullIntakes: namesSchema
      .optional()
      .describe(
        'Intakes that have `max_open` open alerts, and so refuse new alerts. Absent if there are none.',
      ),
    refusingIntakes: namesSchema
      .optional()
      .describe(
        'Other intakes that have refused a request, or warned of a request, within the last 24 hours. Absent if there are none.',
      ),
    unknownIntakeKeys: unknownIntakeKeysSchema
      .optional()
      .describe(
        'Requests that this member has refused, because no intake has their key. Absent if none came within the last hour.',
      ),
    failingMonitors: namesSchema.describe('Monitors whose last poll failed, on any member.'),
    failingRules: namesSchema.describe('Prometheus rules whose last evaluation failed.'),
  }),
);

const deliverySchema = z.object({
  integration: z.string().describe('Key of the channel, such as team/webhook[0].'),
  failingSince: optionalTime.describe(
    'The time since which every attempt has failed. Null while deliveries succeed.',
  ),
  failures: z.number().describe('The number of attempts that have failed since then.'),
  lastResult: z.string().describe('The result of the last failed attempt.'),
  lastAt: optionalTime,
  owed: z.number().describe('The number of notifications that are waiting to be delivered.'),
  owedSince: optionalTime.describe('When the oldest undelivered notification was decided.'),
  nextTryAt: optionalTime.describe(
    'When the next attempt is due. Null if no notification is waiting.',
  ),
});

const failedReloadSchema = z.object({
  file: z
    .enum(['config', 'web-config', 'cluster-secret-file'])
    .default('config')
    .describe('The flag that names the file.'),
  at: optionalTime,
  result: z
    .enum(['refused', 'unconfirmed'])
    .describe('`unconfirmed` means that the reload may still be applied.'),
  problems: stringList
    .nullable()
    .describe(
      'The first 20 problems. Null unless the client has the scope `admin`, because they may quote a secret.',
    ),
});

export const upgradeSchema = z.lazy(() =>
  z.object({
    reducerVersion: z.number().describe('The reducer version in force.'),
    availableVersion: z.number().describe('The highest reducer version that a member supports.'),
    canGoBack: z
      .boolean()
      .describe(
        'True while an upgrade is not finalized, so that members can return to their earlier release.',
      ),
    finalizeAt: optionalTime.describe(
      'When the upgrade will be finalized automatically. Null if no upgrade is pending, or while it waits for a member.',
    ),
    waitingFor: z
      .array(
        z.object({
          name: z.string(),
          nodeId: z.string(),
          reason: z.enum(['earlier-release', 'unreachable', 'manual']),
          message: z.string(),
        }),
      )
      .readonly()
      .describe(
        'The members that prevent automatic finalization. The reason `manual` means `--finalize-after never`.',
      ),
    command: z
      .string()
      .nullable()
      .describe('The command that finalizes the upgrade. Null if none is pending.'),
  }),
);

export type UpgradeAnswer = z.infer<typeof upgradeSchema>;

/** The most holes that a status lists. */
export const HOLES_MAX = 100;

const rangeSchema = z.object({
  fromIndex: z.number(),
  toIndex: z.number(),
  from: optionalTime.describe('Null if the range begins with the first entry of the cluster.'),
  to: optionalTime,
});

const logReachSchema = z.object({
  logRanges: z
    .array(rangeSchema)
    .readonly()
    .optional()
    .describe(
      'The unbroken ranges of the log that can be replayed, oldest first. `to` is null for the range that still grows. Absent in the first seconds after a start.',
    ),
  olderLogBytes: z.number().optional().describe('The size of the older log.'),
  isCopyingLog: z
    .boolean()
    .optional()
    .describe(
      'Whether the node is still copying the older log, from other members or from its own former log.',
    ),
  logCopyProblem: z
    .string()
    .optional()
    .describe('Why the latest attempt to copy the older log has failed. The node tries again.'),
  keptAfterLeapMs: z
    .number()
    .optional()
    .describe(
      'Present while the node keeps expired log, snapshots, overrides or absences, because the clock has leapt forward by over a day. It keeps them for this many more milliseconds.',
    ),
});

export type OlderLogReach = z.infer<typeof logReachSchema>;

const historyReachSchema = z.lazy(() =>
  logReachSchema.extend({
    journal: rangeSchema
      .nullable()
      .describe('From the oldest to the newest entry of the journal. Null if it is empty.'),
    journalBytes: z.number(),
    holeCount: z.number().describe('The number of ranges that are missing within the journal.'),
    holes: z.array(rangeSchema).readonly().describe(`The newest ${HOLES_MAX} of these ranges.`),
    isRepairing: z
      .boolean()
      .describe('Whether the node is still checking, copying or rebuilding its journal.'),
    isShortened: z
      .literal(true)
      .optional()
      .describe(
        'Present if the journal lacks incidents within `--journal-retention`, because its size has no room for them.',
      ),
    backup: z
      .object({ lastSuccessAt: z.string().nullable(), ageMs: z.number().nullable() })
      .optional()
      .describe(
        'The newest verified backup in `--backup-dir`. Both fields are null if none is known. Absent without that flag.',
      ),
  }),
);

export type HistoryReach = z.infer<typeof historyReachSchema>;
export type HistoryRange = z.infer<typeof rangeSchema>;

export const nodeStatusSchema = z.lazy(() =>
  z.object({
    name: z.string(),
    nodeId: z.string(),
    clusterId: z.string(),
    clusterLabel: z
      .string()
      .optional()
      .describe('`--cluster.label` of this node; absent without one.'),
    refusedPeers: z
      .array(z.object({ address: z.string(), problem: z.string() }))
      .readonly()
      .optional()
      .describe(
        'The peers that this node has refused to join or admit in the last 15 seconds, or that have refused to admit this node. Absent if there are none.',
      ),
    shadow: z
      .boolean()
      .describe(
        'Whether the cluster runs in shadow mode, in which it makes every decision but sends no notifications.',
      ),
    role: roleSchema,
    term: z.number(),
    leader: z.string().nullable().describe("The leader's name; null when none is known."),
    ready: z.boolean(),
    troubles: troublesSchema,
    accessWarnings: stringList
      .optional()
      .describe(
        'Tokens that expire soon, and a flag `--accounts` that does not suit the state. Absent if there is no warning.',
      ),
    warnings: stringList
      .optional()
      .describe(
        'Present if only some members run with `--accounts`. The text names the members and the remedy.',
      ),
    failureTolerance: z
      .number()
      .nullable()
      .describe(
        'How many more voting members may fail before the majority is lost. A member whose health is unknown counts as failed. Null while no leader is known.',
      ),
    firstIndex: z.number(),
    lastIndex: z.number(),
    commitIndex: z.number(),
    appliedIndex: z.number(),
    snapshotIndex: z.number(),
    snapshotRoot: z.string().describe('Hex SHA-256 of the state at snapshotIndex.'),
    configIndex: z.number().nullable().describe('Log index of the configuration that is applied.'),
    shard: z
      .object({ name: z.string(), of: stringList })
      .optional()
      .describe('`shard` of the configuration; absent without it.'),
    configFile: z
      .enum(['differs', 'unreadable'])
      .optional()
      .describe(
        'Present if the configuration file on the disk of this node is not the applied configuration. Comments and layout are no difference.',
      ),
    failedReloads: z
      .array(failedReloadSchema)
      .describe(
        'One item for each file whose last reload on this node failed. The configuration file comes first, and is also listed if the cluster refused it at startup.',
      ),
    replacedDefinitions: z
      .object({
        at: optionalTime,
        count: z.number(),
        first: z
          .array(z.object({ kind: z.enum(DEFINITION_KINDS), name: z.string() }))
          .readonly()
          .describe('The first 100.'),
      })
      .optional()
      .describe(
        'The definitions made through the API that a reload has replaced with different ones. Absent after a day, or once a changed file is applied.',
      ),
    startedAt: optionalTime,
    appliedAt: optionalTime.describe('Log time of the last entry that was applied.'),
    logTimeAheadMs: z
      .number()
      .optional()
      .describe(
        'How far log time is ahead of the wall clock, after that clock was set back. Absent if both agree.',
      ),
    logBytes: z.number(),
    history: historyReachSchema
      .optional()
      .describe('How far back the log and the journal of this node reach.'),
    disk: z
      .object({ freeBytes: z.number(), totalBytes: z.number() })
      .nullable()
      .describe(
        'The file system of the data directory. Null if the operating system does not report on it.',
      ),
    upgrade: upgradeSchema,
    members: membersSchema,
    monitors: z.array(monitorSchema).readonly(),
    attention: attentionSchema.optional().describe('Absent while the node is not ready.'),
    senders: sendersSchema.optional().describe('Absent if no cluster forwards alerts to this one.'),
    failedAnnouncements: z
      .array(
        z.object({
          integration: z.string().describe('Key of the channel, such as up/forward[0].'),
          failingSince: optionalTime,
          lastResult: z.string().describe('The last answer of the target, or why there was none.'),
        }),
      )
      .readonly()
      .optional()
      .describe(
        'The targets of `forward_configs` that do not accept the announcements of this leader. Absent if there are none.',
      ),
    deliveries: z
      .array(deliverySchema)
      .readonly()
      .describe(
        'The channels that are failing or have undelivered notifications, the worst first, at most 100.',
      ),
    tables: z
      .object({
        series: z.number(),
        alerts: z.number(),
        groups: z.number(),
        silences: z.number(),
        notifications: z.number(),
      })
      .describe(
        'The number of rows in each table of the state, including resolved alerts and expired silences that are still kept.',
      ),
    active: z
      .object({ alerts: z.number(), silences: z.number() })
      .describe('Alerts that fire, muted or not, and silences that are in force.'),
  }),
);

export type NodeStatusAnswer = z.infer<typeof nodeStatusSchema>;

/** Clients use these operations to find the leader, so they must not wait behind long reads. */
export const STATUS_OPERATIONS = {
  get: {
    method: 'GET',
    path: '/status',
    scope: 'read',
    ...AT_ANY_TIME,
    isUrgent: true,
    summary: 'The status of this node and its cluster.',
    answer: json(nodeStatusSchema),
  },
  members: {
    method: 'GET',
    path: '/members',
    scope: 'read',
    ...AT_ANY_TIME,
    isUrgent: true,
    summary: 'The members of the cluster.',
    answer: json(membersSchema),
  },
} as const satisfies Operations;
