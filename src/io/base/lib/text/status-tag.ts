/** Removes a tag such as `[FIRING:2]`, with which Alertmanager and Grafana begin a title. A later message would contradict the tag. */
export function withoutStatusTag(summary: string): string {
  return summary.replace(/^\[FIRING(?::\d+)?(?:, RESOLVED:\d+)?\] +(?=\S)/, '');
}
