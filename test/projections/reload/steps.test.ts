/** Edits that insert or remove the steps of a policy while it escalates. */

import { describe, expect, it } from 'vitest';
import { keyOf } from '../life-cycle/scenario.ts';
import { critical, hook, PAGING_ROUTE, renamed, Site } from './site.ts';

const A = critical('A');

/** `a bc` is a policy of two steps, ten minutes apart. The second step pages the people `b` and `c`. */
function fileOf(steps: string): string {
  const people = 'abcdx'
    .split('')
    .map((name) => `{name: ${name}, webhook_configs: [${hook(`to-${name}`)}]}`);
  const listed = steps
    .split(' ')
    .map((step) => `{notify: [${step.split('').join(', ')}], wait: 10m}`);
  return `
global: {resolve_timeout: 1d}
route: {receiver: chat, group_wait: 0s, group_interval: 1m, routes: [${PAGING_ROUTE}]}
receivers: [{name: chat}]
people: [${people.join(', ')}]
escalations: [{name: ops, steps: [${listed.join(', ')}]}]
`;
}

function pages(site: Site): string {
  const lines = site.ledger().filter((line) => line.includes('escalation step'));
  return lines.map((line) => line.replace(/:00 to-(\w).*/, '$1')).join(' ');
}

describe('an edit of the steps', () => {
  it.each([
    ['a b c', '1:00', 'b c', '0a 10b 20c 30b'],
    ['a b c', '1:00', 'x b c', '0a 10b 20c 30x'],
    ['a b c', '1:00', 'x a b c', '0a 10b 20c 30x'],
    ['a b c', '1:00', 'a x b c', '0a 10x 20b 30c'],
    ['a b c', '1:00', 'a c', '0a 10c 20a 30c'],
    ['a b c', '1:00', 'b a c d', '0a 10b 20a 30c'],
    ['a b c', '1:00', 'b c d x', '0a 10b 20c 30d'],
    ['a b c', '1:00', 'bx c', '0a 10b 10x 20c 30b 30x'],
    ['a b c', '11:00', 'b c', '0a 10b 20c 30b'],
    ['a b c', '11:00', 'c', '0a 10b 20c 30c'],
    ['a b c', '11:00', 'a', '0a 10b 20a 30a'],
    ['a b', '11:00', 'b c d', '0a 10b 20c 30d'],
    ['a a b', '1:00', 'x a b c', '0a 10a 20b 30c'],
  ])('from %s, at %s, to %s pages %s', (before, at, after, expected) => {
    const site = new Site(fileOf(before)).push(A).at(at).reload(fileOf(after)).at('31:00');
    expect(pages(site)).toBe(expected);
  });

  it.each(['b c', 'x a b c', 'b a c'])('to %s that is taken back changes nothing', (edit) => {
    const site = new Site(fileOf('a b c')).push(A).at('1:00').reload(fileOf(edit));
    expect(pages(site.at('2:00').reload(fileOf('a b c')).at('21:00'))).toBe('0a 10b 20c');
  });

  it('is recognised together with renames', () => {
    const after = renamed(fileOf('b c'), { b: 'ben' });
    const site = new Site(fileOf('a b c')).push(A).at('1:00').reload(after).at('21:00');
    expect(pages(site)).toBe('0a 10b 20c');
  });

  it.each([
    ['x b c', /^3:00 to-x.*hand-over/],
    ['b c', /^3:00 to-b.*escalation step/],
  ])('to %s pages one person at once when a resolved alert returns', (edit, page) => {
    const site = new Site(fileOf('a b c')).push(A).at('1:30').resolve(A).at('3:00');
    expect(site.ledger('to-a').at(-1)).toContain('-A');
    const before = site.ledger().length;
    site.reload(fileOf(edit)).push(A).at('5:00');
    expect(site.ledger().slice(before)).toEqual([expect.stringMatching(page)]);
  });

  it('after an acknowledgement applies to the step that somebody then asks for', () => {
    const site = new Site(fileOf('a b c')).push(A).at('11:00').acknowledge(A).reload(fileOf('b c'));
    site.append({ kind: 'escalate', alerts: [keyOf(A)], author: 'b', before: site.log.length + 1 });
    expect(pages(site.at('12:00'))).toBe('0a 10b 11c');
  });

  it.each(['before', 'after'])('in an acknowledged dip applies to an Escalate %s it', (when) => {
    const site = new Site(fileOf('a b c')).push(A).at('11:00');
    const answer = { alerts: [keyOf(A)], author: 'b', before: site.log.length + 1 };
    site.append({ kind: 'ack', ...answer, comment: '', durationMs: 3_600_000 }).resolve(A);
    if (when === 'after') site.reload(fileOf('b c'));
    site.append({ kind: 'escalate', ...answer });
    if (when === 'before') site.reload(fileOf('b c'));
    expect(pages(site.push(A).at('12:00'))).toBe('0a 10b 11c');
  });
});
