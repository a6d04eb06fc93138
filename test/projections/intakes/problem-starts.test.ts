/** A trigger can say when its problem began, so that the next problem pages although a recovery was never sent. */

import { describe, it } from 'vitest';
import type { Sent } from '../../io/connectors/intakes/kind-bodies.ts';
import { Site } from '../reload/site.ts';
import { FILE, play } from './play.ts';

/** Writes a trigger whose problem began at `start`, in seconds since 1970. */
type Sender = (start: number, severity: string) => ReturnType<Sent>;

const pagerDuty = (payload: object, more: object = {}): ReturnType<Sent> => ({
  route: 'pagerduty',
  body: {
    event_action: 'trigger',
    dedup_key: 'disk',
    payload: { summary: 'Full', ...payload },
    ...more,
  },
});

const SENDERS: Readonly<Record<string, Sender>> = {
  "`changed` in PagerDuty's format": (start, severity) =>
    pagerDuty({ severity }, { changed: String(start) }),
  '`changed` with a fraction, as Icinga writes it': (start, severity) =>
    pagerDuty({ severity }, { changed: `${start}.123456` }),
  "`changed` in Opsgenie's format": (changed, severity) => ({
    route: 'opsgenie',
    body: { alias: 'disk', message: 'Full', details: { severity }, changed },
  }),
  "`changed` in OnCall's format": (start, severity) => ({
    route: 'webhook',
    body: { alert_uid: 'disk', severity, changed: new Date(start * 1_000).toISOString() },
  }),
  "the time at which Sensu's check was last OK": (last_ok, severity) =>
    pagerDuty({ severity, custom_details: { check: { last_ok } } }),
};

describe.each(Object.entries(SENDERS))('%s', (_, sender) => {
  it('pages for the next problem, and neither for a repeat nor for a fall', () => {
    const site = new Site(FILE);
    const first = Math.floor(site.now / 1_000);
    play(site, [
      [() => sender(first, 'critical'), 'pages 1'],
      [() => sender(first, 'critical'), 'quiet 1'],
      [(now) => sender(Math.floor(now / 1_000) - 60, 'critical'), 'pages 1'],
      [(now) => sender(Math.floor(now / 1_000) - 60 - 41 * 60, 'warning'), 'quiet 1'],
    ]);
  });
});

it('each trigger with `"changed": "now"` is a new problem', () => {
  const trigger: Sent = () => ({ route: 'webhook', body: { alert_uid: 'shop', changed: 'now' } });
  play(new Site(FILE), [
    [trigger, 'pages 1'],
    [trigger, 'pages 1'],
  ]);
});

it("PagerDuty's `timestamp` is no start, because many senders give the time of sending", () => {
  const trigger: Sent = (now) => pagerDuty({ timestamp: new Date(now).toISOString() });
  play(new Site(FILE), [
    [trigger, 'pages 1'],
    [trigger, 'quiet 1'],
  ]);
});
