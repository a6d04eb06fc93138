import { describe, expect, it } from 'vitest';
import { LogLimiter } from '../../../../src/io/base/lib/log-limiter.ts';
import type { LogFields } from '../../../../src/io/base/ports/system.ts';

function setUp() {
  const lines: unknown[] = [];
  const clock = { ms: 0, monotonicMs: () => clock.ms };
  const at = (level: string) => (message: string, fields?: LogFields) =>
    void lines.push([level, message, fields]);
  const logger = { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error') };
  return { clock, lines, log: new LogLimiter({ clock, logger }, 1_000) };
}

describe('the log limiter', () => {
  it('writes a message once per interval and key, and counts what it suppressed', () => {
    const { clock, lines, log } = setUp();
    const written = [
      log.warn('a', {}),
      log.warn('a', {}),
      log.warn('a', {}, 'k'),
      log.error('b', {}),
    ];
    expect(written).toEqual([true, false, true, true]);
    clock.ms = 999;
    expect(log.isDue('a')).toBe(false);
    clock.ms = 1_000;
    expect(log.isDue('a')).toBe(true);
    log.warn('a', { n: 1 });
    expect(lines).toEqual([
      ['warn', 'a', {}],
      ['warn', 'a', {}],
      ['error', 'b', {}],
      ['warn', 'a', { n: 1, leftOut: 1 }],
    ]);
  });

  it('gives keys above its limit one line together, until old keys expire', () => {
    const { clock, lines, log } = setUp();
    for (let key = 0; key < 1_000; key++) log.warn('a', {}, String(key));
    expect(lines).toHaveLength(257);
    clock.ms = 1_000;
    expect([log.warn('a', {}, 'x'), log.warn('a', {}, 'y')]).toEqual([true, true]);
  });
});
