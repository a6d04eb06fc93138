/** Secrets that a text repeats are hidden, however many there are. */

import { describe, expect, it } from 'vitest';
import { SecretMasker } from '../../../src/io/config/secret-masker.ts';

describe('a text', () => {
  const replaced = (text: string, ...secrets: readonly string[]): string =>
    new SecretMasker(secrets).replace(text, '*');

  it('has a mask in place of each secret', () => {
    expect(replaced('a=hunter22 b=hunter22hunter22', 'hunter22')).toBe('a=* b=**');
    expect(replaced('hunter2', 'hunter22')).toBe('hunter2');
  });

  it('shows no part of a secret that another one overlaps', () => {
    expect(replaced('my hunter22-key-9 here', 'hunter22', 'hunter22-key-9')).toBe('my * here');
    expect(replaced('my abcdefghij here', 'abcdefg', 'efghij')).toBe('my * here');
    expect(replaced('my abcdefghij here', 'abcdefghij', 'cdefgh')).toBe('my * here');
  });

  it('keeps short secrets, which are common words', () => {
    expect(replaced('true or admin', 'true', 'admin', '')).toBe('true or admin');
  });
});
