/** The configuration file of the members. It causes exactly one notification for each alert. */

/** The route groups by this label, which has a different value for each alert. */
export const ALERT_LABEL = 'chaos';

/**
 * How long a pushed alert fires. This is long enough for the command to check every acknowledged alert, and short
 * enough that alerts expire during a long run.
 */
export const ALERT_LIFE_MS = 30 * 60_000;

export function configText(inboxUrl: string): string {
  return `# Written by tocsin chaos.
route:
  receiver: inbox
  group_by: [${ALERT_LABEL}]
  group_wait: 0s
  group_interval: 1h
  repeat_interval: 52w
receivers:
  - name: inbox
    webhook_configs: [{url: '${inboxUrl}', send_resolved: false}]
checks:
  # The readings stay below: they only cause load, and no notifications.
  - {name: TooHigh, series: 'chaos.*.load', above: 1000, for: 1m, severity: critical}
`;
}
