/** Which points in time a query about an earlier state accepts. */

import { Hono } from 'hono';
import { expect, it } from 'vitest';
import { Past } from '../../../../src/io/daemon/app/history/past.ts';
import type { HttpEnv } from '../../../../src/io/daemon/http/env.ts';
import { HandClock } from '../../../support/hand-clock.ts';
import { InstantNode } from '../../../support/instant-node.ts';

it.each([-5, 0, 5])(
  'does not take at=now for the future at an offset of %i ms',
  async (offsetMs) => {
    const now = Date.UTC(2026, 0, 5);
    const status = new InstantNode(new HandClock(now)).status();
    const present = { appliedIndex: 1, appliedAt: now, now, offsetMs, status, externalUrl: '' };
    const past = new Past('no-such-directory', () => new Hono<HttpEnv>());
    const asked = {
      present,
      onProgress: () => undefined,
      checkpoint: () => undefined,
      ended: Promise.resolve(),
    };
    const answer = await past.answer(new URL('http://past/?at=now'), asked);
    // The point is accepted, and the directory is opened.
    expect(answer.status).toBe(503);
  },
);
