/** The panels of the Grafana dashboards, each with its queries for Prometheus and for Graphite. */

export interface Panel {
  /** Links to a panel contain its id, so the id never changes. */
  readonly id: number;
  readonly title: string;
  readonly description: string;
  /** Replaces `description` in the dashboard for Graphite. */
  readonly graphiteDescription?: string;
  /** Makes the panel a single figure, which has each colour from the given value on. Other panels are graphs. */
  readonly colours?: readonly (readonly [from: number | null, colour: string])[];
  /** The texts that a single figure shows in place of 0, 1 and so on. */
  readonly texts?: readonly string[];
  readonly unit?: string;
  readonly isStacked?: boolean;
  readonly isWide?: boolean;
  readonly prometheus: readonly (readonly [expression: string, legend: string])[];
  /** Without a target, the dashboard for Graphite omits the panel. */
  readonly graphite: readonly string[];
}

const JOB = 'job=~"$job"';
const INSTANCES = `${JOB}, instance=~"$instance"`;

/** The paths of all nodes, and of the chosen nodes. The prefix may contain dots, so targets count from the end of a path. */
const ALL = '$prefix.$cluster.*';
const CHOSEN = '$prefix.$cluster.$node';

/** Evaluates a target for each chosen node that has data. In the target, `%` stands for the path of the node. */
function forEachNode(target: string): string {
  return `aliasByNode(removeEmptySeries(applyByNode(${CHOSEN}.ready, -2, "${target}", "%")), -1)`;
}

/** Unlike `diffSeries`, this has no value where one of the two series has none. */
function difference(minuend: string, subtrahend: string): string {
  return `aggregate(group(${minuend}, ${subtrahend}), 'diff', 1)`;
}

function meanOf(histogram: string): string {
  return `divideSeries(perSecond(%.${histogram}_sum), perSecond(%.${histogram}_count))`;
}

export const ROWS: readonly {
  readonly id: number;
  readonly title: string;
  readonly panels: readonly Panel[];
}[] = [
  {
    id: 1,
    title: 'At a glance',
    panels: [
      {
        id: 2,
        title: 'Leaders',
        description: 'One, except for a moment while another is elected.',
        colours: [
          [null, 'red'],
          [1, 'green'],
          [2, 'red'],
        ],
        prometheus: [[`sum(tocsin_raft_role{${JOB}, role="leader"})`, '']],
        graphite: [`transformNull(sumSeries(keepLastValue(${ALL}.raft_role.leader, 1)), 0)`],
      },
      {
        id: 3,
        title: 'Members ready',
        description:
          'Members that know a leader and have caught up with what was committed when they started.',
        colours: [
          [null, 'red'],
          [1, 'green'],
        ],
        prometheus: [[`sum(tocsin_ready{${JOB}})`, '']],
        graphite: [`transformNull(sumSeries(keepLastValue(${ALL}.ready, 1)), 0)`],
      },
      {
        id: 4,
        title: 'Members missing',
        description: 'Members of the cluster that Prometheus does not see as ready.',
        graphiteDescription:
          'Members of the cluster that do not report to Graphite that they are ready.',
        colours: [
          [null, 'green'],
          [1, 'red'],
        ],
        prometheus: [[`max(tocsin_members{${JOB}}) - sum(tocsin_ready{${JOB}})`, '']],
        graphite: [
          `diffSeries(maxSeries(keepLastValue(${ALL}.members, 1)), sumSeries(keepLastValue(${ALL}.ready, 1)))`,
        ],
      },
      {
        id: 5,
        title: 'Firing alerts',
        description: 'Alerts that are firing now.',
        colours: [
          [null, 'green'],
          [1, 'orange'],
        ],
        prometheus: [[`max(tocsin_alerts{${JOB}, state="firing"})`, '']],
        graphite: [`maxSeries(${ALL}.alerts.firing)`],
      },
      {
        id: 6,
        title: 'Pages owed',
        description: 'Notifications that somebody should have and has not yet.',
        colours: [
          [null, 'green'],
          [1, 'orange'],
          [20, 'red'],
        ],
        prometheus: [
          [`max(sum by (instance) (tocsin_notifications{${JOB}, status=~"owed|trying"}))`, ''],
        ],
        graphite: [`maxSeries(groupByNode(${ALL}.notifications.{owed,trying}, -3, 'sum'))`],
      },
      {
        id: 7,
        title: 'Configuration',
        description:
          'Whether the last configuration that was read could be applied, on every node.',
        colours: [
          [null, 'red'],
          [1, 'green'],
        ],
        texts: ['refused', 'applied'],
        prometheus: [[`min(tocsin_config_last_reload_successful{${JOB}})`, '']],
        graphite: [`minSeries(${ALL}.config_last_reload_successful)`],
      },
      {
        id: 27,
        title: 'Trouble',
        description:
          'How many nodes have each kind of trouble. tocsin status shows the consequence and the remedy.',
        isWide: true,
        prometheus: [[`sum by (kind) (tocsin_trouble{${INSTANCES}})`, '{{kind}}']],
        graphite: [
          `aliasByNode(consolidateBy(groupByNode(${CHOSEN}.trouble.*, -1, 'sum'), 'max'), 0)`,
        ],
      },
    ],
  },
  {
    id: 8,
    title: 'Telling people',
    panels: [
      {
        id: 9,
        title: 'Alerts',
        description: 'Alerts by state. Every node knows all of them.',
        prometheus: [[`max by (state) (tocsin_alerts{${JOB}})`, '{{state}}']],
        graphite: [`groupByNode(${ALL}.alerts.*, -1, 'max')`],
      },
      {
        id: 10,
        title: 'Attempts to notify',
        description:
          'By type of integration and by what became of the try. Every node counts all of them, so they are not added up.',
        unit: 'cps',
        prometheus: [
          [
            `max by (integration, outcome) (rate(tocsin_notifications_total{${JOB}}[$__rate_interval]))`,
            '{{integration}} {{outcome}}',
          ],
        ],
        graphite: [`groupByNodes(perSecond(${ALL}.notifications_total.*.*), 'max', -2, -1)`],
      },
      {
        id: 11,
        title: 'Notifications',
        description: 'What became of the notifications that can still be looked at.',
        prometheus: [[`max by (status) (tocsin_notifications{${JOB}})`, '{{status}}']],
        graphite: [`groupByNode(${ALL}.notifications.*, -1, 'max')`],
      },
      {
        id: 12,
        title: 'Groups and silences',
        description: 'Groups of alerts, and silences by state.',
        prometheus: [
          [`max(tocsin_groups{${JOB}})`, 'groups'],
          [`max by (state) (tocsin_silences{${JOB}})`, 'silences {{state}}'],
        ],
        graphite: [
          `alias(maxSeries(${ALL}.groups), 'groups')`,
          `groupByNodes(${ALL}.silences.*, 'max', -2, -1)`,
        ],
      },
    ],
  },
  {
    id: 13,
    title: 'Taking in',
    panels: [
      {
        id: 14,
        title: 'Readings',
        description: 'Readings that were committed and applied. Every node applies all of them.',
        unit: 'cps',
        prometheus: [
          [`max(rate(tocsin_observations_applied_total{${JOB}}[$__rate_interval]))`, 'applied'],
        ],
        graphite: [`alias(maxSeries(perSecond(${ALL}.observations_applied_total)), 'applied')`],
      },
      {
        id: 15,
        title: 'Readings lost',
        description:
          'Readings that arrived and were dropped, by reason, added up over the chosen nodes.',
        unit: 'cps',
        isStacked: true,
        prometheus: [
          [
            `sum by (reason) (rate(tocsin_observations_dropped_total{${INSTANCES}}[$__rate_interval]))`,
            '{{reason}}',
          ],
        ],
        graphite: [`groupByNode(perSecond(${CHOSEN}.observations_dropped_total.*), -1, 'sum')`],
      },
      {
        id: 16,
        title: 'Alerts pushed',
        description: 'Alerts that were pushed to a node over API v2, valid and refused.',
        unit: 'cps',
        prometheus: [
          [`sum(rate(tocsin_alerts_received_total{${INSTANCES}}[$__rate_interval]))`, 'valid'],
          [`sum(rate(tocsin_alerts_invalid_total{${INSTANCES}}[$__rate_interval]))`, 'refused'],
        ],
        graphite: [
          `alias(sumSeries(perSecond(${CHOSEN}.alerts_received_total)), 'valid')`,
          `alias(sumSeries(perSecond(${CHOSEN}.alerts_invalid_total)), 'refused')`,
        ],
      },
      {
        id: 17,
        title: 'Series',
        description: 'Series that have a name in the state.',
        prometheus: [[`max(tocsin_series{${JOB}})`, 'series']],
        graphite: [`alias(maxSeries(${ALL}.series), 'series')`],
      },
    ],
  },
  {
    id: 18,
    title: 'Consensus and disks',
    panels: [
      {
        id: 19,
        title: 'Roles',
        description: 'The role of each node; a node has one at a time.',
        prometheus: [[`tocsin_raft_role{${INSTANCES}} == 1`, '{{instance}} {{role}}']],
        graphite: [
          `removeEmptySeries(aliasByNode(removeBelowValue(${CHOSEN}.raft_role.*, 1), -3, -1))`,
        ],
      },
      {
        id: 20,
        title: 'Term',
        description: 'It rises with each election. A node that stays below has no contact.',
        prometheus: [[`tocsin_raft_term{${INSTANCES}}`, '{{instance}}']],
        graphite: [`removeEmptySeries(aliasByNode(${CHOSEN}.raft_term, -2))`],
      },
      {
        id: 21,
        title: 'Entries behind',
        description:
          'How far each node has applied the log, against the most that any node knows to be committed.',
        prometheus: [
          [
            `max(tocsin_raft_commit_index{${JOB}}) - on () group_right () tocsin_raft_applied_index{${INSTANCES}}`,
            '{{instance}}',
          ],
        ],
        graphite: [
          forEachNode(difference(`maxSeries(${ALL}.raft_commit_index)`, '%.raft_applied_index')),
        ],
      },
      {
        id: 22,
        title: 'Entries since the snapshot',
        description: 'What a node would fold again if it were started now.',
        prometheus: [
          [
            `tocsin_raft_applied_index{${INSTANCES}} - tocsin_snapshot_index{${INSTANCES}}`,
            '{{instance}}',
          ],
        ],
        graphite: [forEachNode(difference('%.raft_applied_index', '%.snapshot_index'))],
      },
      {
        id: 23,
        title: 'Time until an entry is durable',
        description: 'Median and the slowest one in a hundred, on each node.',
        graphiteDescription: 'Mean over the interval, on each node.',
        unit: 's',
        prometheus: [
          [
            `histogram_quantile(0.5, sum by (le, instance) (rate(tocsin_append_seconds_bucket{${INSTANCES}}[$__rate_interval])))`,
            '{{instance}} p50',
          ],
          [
            `histogram_quantile(0.99, sum by (le, instance) (rate(tocsin_append_seconds_bucket{${INSTANCES}}[$__rate_interval])))`,
            '{{instance}} p99',
          ],
        ],
        graphite: [forEachNode(meanOf('append_seconds'))],
      },
      {
        id: 24,
        title: 'Time of a snapshot',
        description: 'Mean over the interval, on each node.',
        unit: 's',
        prometheus: [
          [
            `rate(tocsin_snapshot_seconds_sum{${INSTANCES}}[$__rate_interval]) / rate(tocsin_snapshot_seconds_count{${INSTANCES}}[$__rate_interval])`,
            '{{instance}}',
          ],
        ],
        graphite: [forEachNode(meanOf('snapshot_seconds'))],
      },
      {
        id: 25,
        title: 'Lateness of the event loop',
        description:
          'The worst moment since the last scrape. A node that is late for long gives up its lead.',
        graphiteDescription:
          'The worst moment since the last push. A node that is late for long gives up its lead.',
        unit: 's',
        prometheus: [
          [`tocsin_event_loop_lag_seconds{${INSTANCES}, percentile="100"}`, '{{instance}}'],
        ],
        graphite: [
          `aliasByNode(consolidateBy(removeEmptySeries(${CHOSEN}.event_loop_lag_seconds.100), 'max'), -3)`,
        ],
      },
      {
        id: 26,
        title: 'Versions',
        description: 'How many nodes run which build.',
        unit: 'none',
        prometheus: [[`count by (version) (tocsin_build_info{${JOB}})`, '{{version}}']],
        graphite: [],
      },
    ],
  },
];
