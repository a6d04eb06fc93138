/**
 * A shadow next to a production cluster: the same input, the same decisions, and nobody is notified
 * twice.
 */

import { describe, expect, it } from 'vitest';
import { start, tocsin } from '../program.ts';
import { delivered, open, PATIENCE_MS, push, untilComparable, untilDelivered } from './shadow.ts';

describe('a shadow', () => {
  it(
    'makes the decisions of production, notifies nobody, and says so in its log, API and status page',
    async () => {
      const { folder, options, receiver } = await open();
      const production = await start(options('prod'));
      const shadow = await start(options('shadow', ['--shadow']));
      const both = [production, shadow];
      await push(both, 'Disk', 'a');
      await push(both, 'Load', 'a');
      await untilDelivered(both, 2);

      // Notifications of two groups have no order.
      const names = receiver.notifications.map(({ groupLabels }) => groupLabels.alertname ?? '');
      expect(names.toSorted()).toEqual(['Disk', 'Load']);
      for (const { lastResult } of await delivered(shadow)) {
        expect(lastResult).toBe(
          'delivered: withheld: this is a shadow, which sends no notifications',
        );
      }
      expect(shadow.log.some((line) => line.includes('decided but not sent'))).toBe(true);
      expect(await shadow.get('/tocsin/v1/status')).toMatchObject({ shadow: true });
      expect(await production.get('/tocsin/v1/status')).toMatchObject({ shadow: false });
      const status = await tocsin('status', '--url', shadow.url(''));
      expect(status.stdout).toContain('leader, shadow');
      expect(await (await fetch(shadow.url('/status'))).text()).toContain(
        'shadow: it notifies nobody',
      );

      await untilComparable();
      // The daemons keep running: a replay reads their data at the same time.
      const same = await tocsin('replay', `${folder}/prod`, '--against', `${folder}/shadow`);
      expect(same.stderr).toContain(
        '2 notifications the same, 0 only in A, 0 only in B, 0 later than 30s',
      );
      expect(same.stdout).toBe('');
      expect(same.code).toBe(0);
    },
    PATIENCE_MS,
  );
});
