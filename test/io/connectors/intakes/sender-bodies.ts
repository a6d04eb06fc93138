/** Writes the bodies of each format and each known sender, in the documented shape and with made-up values. */

import type { IntakeRoute } from '../../../../src/io/connectors/intakes/translate.ts';

/** What a sender knows about one of its problems when it sends a body. */
export interface Problem {
  readonly name: string;
  /** The sender's number for this occurrence of the problem. */
  readonly number: number;
  readonly startedAt: number;
  readonly now: number;
  /** 0 is a warning, and 1 is worse. */
  readonly level: number;
  readonly isRepeat: boolean;
  readonly isOver: boolean;
}

export interface Sender {
  readonly route?: IntakeRoute;
  /** The `mapping` of the intake, as YAML. */
  readonly mapping?: string;
  /** Whether a body shows that its problem is a new occurrence. */
  readonly tellsNew: boolean;
  readonly hasLevels: boolean;
  /** Set if the sender sends nothing for a recovery. */
  readonly neverCloses?: true;
  readonly body: (problem: Problem) => object;
}

const iso = (at: number): string => new Date(at).toISOString();
const changedAt = (p: Problem): number => (p.isOver ? p.now : p.startedAt);
const seconds = (at: number): number => Math.floor(at / 1_000);
const checkmkState = (p: Problem): string => (p.isOver ? 'OK' : p.level ? 'CRITICAL' : 'WARNING');

const alarm = (p: Problem) => ({
  AlarmName: p.name,
  OldStateValue: p.isOver ? 'ALARM' : 'INSUFFICIENT_DATA',
  NewStateValue: p.isOver ? 'OK' : 'ALARM',
  StateChangeTime: iso(changedAt(p)).replace('Z', '+0000'),
});

const checkmk = (p: Problem) => ({
  WHAT: 'SERVICE',
  NOTIFICATIONTYPE: p.isOver ? 'RECOVERY' : 'PROBLEM',
  HOSTNAME: 'db-1',
  HOSTSTATE: 'UP',
  SERVICEDESC: p.name,
  SERVICESTATE: checkmkState(p),
  SERVICEOUTPUT: '97 % used',
  PREVIOUSSERVICEHARDSTATE: p.isOver ? 'CRITICAL' : 'OK',
  LASTSERVICESTATECHANGE: String(seconds(changedAt(p))),
});

export const FORMATS = {
  PagerDuty: {
    route: 'pagerduty',
    tellsNew: false,
    hasLevels: true,
    body: (p) => ({
      event_action: p.isOver ? 'resolve' : 'trigger',
      dedup_key: p.name,
      payload: {
        summary: p.name,
        severity: p.level ? 'CRITICAL' : 'WARNING',
        timestamp: iso(p.now),
      },
    }),
  },
  Opsgenie: {
    route: 'opsgenie',
    tellsNew: false,
    hasLevels: true,
    // A close is a request to another URL.
    neverCloses: true,
    body: (p) => ({ alias: p.name, message: p.name, priority: p.level ? 'P2' : 'P3' }),
  },
  Alertmanager: {
    tellsNew: true,
    hasLevels: false,
    body: (p) => ({
      groupKey: p.name,
      alerts: [
        {
          status: p.isOver ? 'resolved' : 'firing',
          labels: { alertname: p.name },
          // A repeat comes from a replica that has noticed the problem later.
          startsAt: iso(p.startedAt + (p.isRepeat ? 45_000 : 0)),
          endsAt: iso(p.now),
        },
      ],
    }),
  },
  CloudWatch: {
    tellsNew: true,
    hasLevels: false,
    body: (p) => ({ Type: 'Notification', Message: JSON.stringify(alarm(p)) }),
  },
  OnCall: {
    tellsNew: false,
    hasLevels: true,
    body: (p) => ({
      alert_uid: p.name,
      title: p.name,
      state: p.isOver ? 'ok' : 'alerting',
      severity: p.level ? 'high' : 'warning',
    }),
  },
  Kapacitor: {
    tellsNew: true,
    hasLevels: true,
    body: (p) => ({
      id: p.name,
      message: p.name,
      time: iso(p.now),
      level: checkmkState(p),
      previousLevel: p.isRepeat || p.isOver ? 'WARNING' : 'OK',
    }),
  },
  'a mapping': {
    mapping:
      "{id: '{{ .job }}', summary: '{{ .job }}', severity: '{{ .impact }}', changed: '{{ .since }}', closed: '{{ .fine }}'}",
    tellsNew: true,
    hasLevels: true,
    body: (p) => ({
      job: p.name,
      impact: p.level ? 'Major' : 'Minor',
      since: changedAt(p),
      fine: p.isOver,
    }),
  },
} satisfies Record<string, Sender>;

const timed = { tellsNew: true, hasLevels: false };

export const KNOWN_SENDERS = {
  'Google Cloud Monitoring': {
    ...timed,
    body: (p) => ({
      version: '1.2',
      incident: {
        incident_id: `0.${p.number}`,
        state: p.isOver ? 'closed' : 'open',
        summary: `${p.name} is above its threshold`,
        policy_name: 'Databases',
        severity: 'Warning',
        url: 'https://console.example.com/incidents/1',
      },
    }),
  },
  'Azure Monitor': {
    ...timed,
    body: (p) => ({
      schemaId: 'azureMonitorCommonAlertSchema',
      data: {
        essentials: {
          alertId: `/subscriptions/1/providers/Microsoft.AlertsManagement/alerts/${p.number}`,
          alertRule: p.name,
          severity: 'Sev3',
          monitorCondition: p.isOver ? 'Resolved' : 'Fired',
          alertTargetIDs: ['/subscriptions/1/providers/microsoft.compute/virtualmachines/db-1'],
        },
      },
    }),
  },
  "Azure Monitor's metric alert": {
    ...timed,
    body: (p) => ({
      schemaId: 'AzureMonitorMetricAlert',
      data: {
        status: p.isOver ? 'Deactivated' : 'Activated',
        context: {
          timestamp: iso(changedAt(p)).replace('Z', '1234Z'),
          id: '/subscriptions/1/metricAlerts/full',
          name: p.name,
          resourceName: 'db-1',
          condition: {
            allOf: [
              {
                metricName: 'Used',
                metricValue: 97,
                threshold: '90',
                dimensions: [{ name: 'Volume', value: p.name }],
              },
            ],
          },
        },
      },
    }),
  },
  Pingdom: {
    ...timed,
    body: (p) => ({
      check_id: p.name.length,
      check_name: p.name,
      current_state: p.isOver ? 'UP' : 'DOWN',
      state_changed_timestamp: seconds(changedAt(p)),
      description: p.isOver ? 'OK' : 'Timeout',
    }),
  },
  UptimeRobot: {
    ...timed,
    body: (p) => ({
      monitorID: String(p.name.length),
      monitorFriendlyName: p.name,
      alertType: p.isOver ? '2' : 1,
      alertDetails: 'Timeout',
      alertDateTime: String(seconds(changedAt(p))),
    }),
  },
  'Uptime Kuma': {
    ...timed,
    body: (p) => ({
      heartbeat: {
        status: p.isOver ? 1 : 0,
        important: !p.isRepeat,
        time: iso(p.now).replace('T', ' ').replace('Z', ''),
      },
      monitor: { id: p.name.length, name: p.name },
      msg: `[${p.name}] [Down] timeout`,
    }),
  },
  "Uptime Kuma's type for OnCall": {
    tellsNew: false,
    hasLevels: false,
    body: (p) => ({
      title: `${p.name} is ${p.isOver ? 'up' : 'down'}`,
      state: p.isOver ? 'ok' : 'alerting',
    }),
  },
  "Sentry's metric alert": {
    tellsNew: true,
    hasLevels: true,
    body: (p) => ({
      action: p.isOver ? 'resolved' : p.level ? 'critical' : 'warning',
      data: { metric_alert: { id: String(p.number), title: p.name }, description_text: '9 events' },
    }),
  },
  "Sentry's issue alert": {
    ...timed,
    body: (p) => {
      const id = String(p.name.length);
      // The recovery is a webhook of the resource `issue`.
      if (p.isOver) return { action: 'resolved', data: { issue: { id, title: p.name } } };
      const event = {
        event_id: `e${p.number}`,
        issue_id: id,
        title: p.name,
        received: p.startedAt / 1_000,
      };
      return { action: 'triggered', data: { triggered_rule: 'Errors', event } };
    },
  },
  "Sentry's issue": {
    ...timed,
    body: (p) => ({
      action: p.isOver ? 'resolved' : 'unresolved',
      data: { issue: { id: String(p.name.length), title: p.name, lastSeen: iso(p.startedAt) } },
    }),
  },
  "Sentry's legacy webhook": {
    ...timed,
    neverCloses: true,
    body: (p) => ({
      id: '1',
      project_name: 'shop',
      level: 'error',
      event: { event_id: `e${p.number}`, title: p.name },
    }),
  },
  Datadog: {
    ...timed,
    body: (p) => ({
      id: String(p.now),
      event_type: 'query_alert_monitor',
      title: `[P2] [${p.isOver ? 'Recovered' : p.isRepeat ? 'Re-Triggered' : 'Triggered'} on {volume:${p.name}}] Usage is ${p.now % 97} %`,
      date: String(p.now),
      org: { id: '1', name: 'Example' },
      body: `%%%\n${'Call the storage team. '.repeat(400)}\n[[Monitor Status](https://app.example.com/monitors/77?to_ts=${p.now}&group=volume%3A${p.name})]\n%%%`,
    }),
  },
  Checkmk: { tellsNew: true, hasLevels: true, body: checkmk },
  "Checkmk's environment": {
    tellsNew: true,
    hasLevels: true,
    body: (p) =>
      Object.fromEntries(
        Object.entries(checkmk(p)).map(([name, value]) => [`NOTIFY_${name}`, value]),
      ),
  },
  "Checkmk's plug-in for Splunk On-Call": {
    tellsNew: false,
    hasLevels: true,
    body: (p) => ({
      message_type: p.isOver ? 'RECOVERY' : checkmkState(p),
      entity_id: `${p.name}/db-1:192.0.2.1`,
      entity_display_name: `${p.name} on db-1`,
      monitoring_tool: 'Check_MK notification',
    }),
  },
  "Keep's script for Checkmk": {
    tellsNew: true,
    hasLevels: true,
    body: (p) => ({
      id: String(p.number),
      what: 'SERVICE',
      notification_type: p.isOver ? 'RECOVERY' : 'PROBLEM',
      summary: `db-1/${p.name}`,
      host: 'db-1',
      service: p.name,
      status: p.isOver ? 'UP' : 'DOWN',
      severity: checkmkState(p),
    }),
  },
  Graylog: {
    ...timed,
    neverCloses: true,
    body: (p) => ({
      event_definition_id: 'd1',
      event_definition_title: 'Errors',
      event: { id: `01J${p.number}`, message: `Errors of ${p.name}` },
      backlog: [],
    }),
  },
} satisfies Record<string, Sender>;
