/** Data that templates are tried with: two alerts that fire and one that is resolved. */

import { dataFromJson } from '../../../../src/io/base/template/data-json.ts';
import type { RenderContext } from '../../../../src/io/base/template/values.ts';

export const SAMPLE = JSON.stringify({
  receiver: 'team-x',
  status: 'firing',
  alerts: [
    {
      status: 'firing',
      labels: { alertname: 'HighCpu', instance: 'web-1:9100', job: 'node', severity: 'critical' },
      annotations: { summary: 'CPU <90%> & "hot"', description: 'line one\nline two' },
      startsAt: '2026-03-29T00:58:07.123Z',
      endsAt: '0001-01-01T00:00:00Z',
      generatorURL: 'http://prom:9090/graph?g0.expr=up%3D%3D0&g0.tab=1',
      fingerprint: '0123456789abcdef',
    },
    {
      status: 'resolved',
      labels: { alertname: 'HighCpu', instance: 'db-1:9100', job: 'node', severity: 'warning' },
      annotations: { summary: 'ünï cödé 世界 🚀' },
      startsAt: '2026-03-28T22:48:07.123Z',
      endsAt: '2026-03-29T00:58:37.123456789Z',
      generatorURL: '',
      fingerprint: 'fedcba9876543210',
    },
    {
      status: 'firing',
      labels: { alertname: 'HighCpu', instance: 'web-2:9100', job: 'node', été: 'x', Zone: 'b' },
      annotations: {},
      startsAt: '2026-12-31T23:59:59+02:00',
      endsAt: '0001-01-01T00:00:00Z',
      generatorURL: 'http://prom:9090/',
      fingerprint: '',
    },
  ],
  groupLabels: { alertname: 'HighCpu', job: 'node' },
  commonLabels: { alertname: 'HighCpu', job: 'node', region: 'eu' },
  commonAnnotations: {},
  externalURL: 'http://am.example.org:9093',
});

export const DATA = dataFromJson(SAMPLE);

/** A world in which every local time is UTC. */
export const CONTEXT: RenderContext = {
  nowMs: 1_774_745_917_123,
  zones: {
    at: (zone) => (zone === 'Local' ? { offsetSeconds: 0, abbreviation: 'UTC' } : undefined),
  },
};
