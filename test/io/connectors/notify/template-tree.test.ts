/** Rendered texts hold annotations of senders, so the work of reading them as YAML is limited. */

import { describe, expect, it } from 'vitest';
import { renderedTree } from '../../../../src/io/connectors/notify/template-tree.ts';

const read = (text: string): unknown => renderedTree(text, (same) => same);

describe('a rendered text', () => {
  it('is read as YAML', () => {
    expect(read('- a\n'.repeat(100))).toHaveLength(100);
    expect(read('[12345678901234567891]')).toEqual([12_345_678_901_234_567_891n]);
  });

  it.each([
    ['many items', '- a\n'.repeat(2_000)],
    ['many levels', '['.repeat(500) + ']'.repeat(500)],
  ])('with %s stays text', (_, text) => {
    expect(typeof read(text)).toBe('string');
  });

  it('that is long JSON is read, also with a fingerprint of digits', () => {
    const alerts = Array.from({ length: 1_000 }, () => ({ fingerprint: '1234567890123456' }));
    expect(read(JSON.stringify(alerts))).toHaveLength(1_000);
  });
});
