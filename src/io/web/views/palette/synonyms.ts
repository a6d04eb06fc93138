/**
 * The other words for a view, a tab or a kind of definition. Users of PagerDuty and Opsgenie search by many of them. The
 * palette finds them, but never shows them.
 */

export const SYNONYMS: Readonly<Record<string, string>> = {
  alerts: 'problems acknowledge ack resolve',
  checks: 'thresholds',
  heartbeats: "cron jobs dead man's switch",
  intakes:
    'zabbix grafana oncall opsgenie pagerduty cloudwatch sns uptime kuma alertmanager inbound incoming webhooks integrations api keys events curl mapping',
  monitors: 'probes uptime',
  silences: 'maintenance windows downtime snooze mute suppress',
  'on-call': 'who is on-call oncall now my shifts calendar ical duty',
  people: 'users team members responders contacts methods phone numbers notification rules profile',
  me: 'my channels phone number profile contact methods notification rules shifts calendar away holiday vacation',
  schedules: 'on-call rotations rota roster layers shifts handoff handover',
  escalations: 'escalation policy escalation policies escalations rules levels steps chains',
  subscriptions: 'services routing rules event orchestration',
  teams: 'groups owners ownership permissions squads chat',
  notifications: 'deliveries sent messages',
  receivers: 'integrations channels contact points slack webhook e-mail email',
  routing: 'routes rules tree',
  time_intervals: 'business hours support hours quiet hours restrictions',
  incidents: 'past outages postmortem',
  events: 'history timeline activity log',
  review: 'reports analytics insights statistics monthly mtta mttr payroll interruptions noise',
  cluster: 'status health members settings configuration reload audit log',
  manual: 'help docs documentation',
  setup: 'first steps onboarding add integration connect prometheus',
};
