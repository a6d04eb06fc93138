/** A merge revives no credential that either side has revoked, and keeps the other credentials where that is safe. */

import { describe, expect, test } from 'vitest';
import type { Command } from '../../../../src/commands/command.ts';
import { LIMITS } from '../../../../src/commands/limits.ts';
import { entries, get } from '../../../../src/projections/fold/state/store/table.ts';
import {
  account,
  invite,
  password,
  revoke,
  session,
  setRole,
  token,
} from '../../../support/accounts.ts';
import { addNewRule, NOT_FINALIZED } from '../../../support/new-rule.ts';
import { receiver } from '../../../support/scenario-config.ts';
import { define, put, remove } from '../../../support/scenario-definitions.ts';
import { Scenario } from '../../../support/scenario.ts';
import { EPOCH, merge } from './merge.ts';

const person = (name: string, more = {}) => put({ ...receiver(name), isPerson: true, ...more });
const RENAME = define(person('anna'), { ...remove('people', 'ana'), renamedTo: 'anna' });

/** The history that both sides share. */
function shared(): Scenario {
  return new Scenario()
    .append(define(person('ana'), person('ben')))
    .at('0:01')
    .append(...account('ana', 'p1', 'editor'), session('tab', 'ana', 'p1'))
    .at('0:02')
    .append(invite('ben', 'link'), token('prom'))
    .at('1:00');
}

/** Lists each account as its person, role, password and invitation, and then the tokens. */
function working({ state }: Scenario): string {
  const accounts = Array.from(entries(state.accounts), ([name, row]) =>
    [name, row.role, row.password?.id, row.invitation?.id].filter(Boolean).join(' '),
  );
  return [...accounts.sort(), ...Array.from(entries(state.tokens), ([name]) => name).sort()].join(
    ', ',
  );
}

function floodAudit(site: Scenario): Scenario {
  const backups = Array<Command>(LIMITS.auditEvents / 16).fill({
    kind: 'admin',
    action: 'backup',
    subject: '',
    detail: '',
  });
  for (let i = 0; i < 16; i++) site.wait('1s').append(...backups);
  return site;
}

const ANA = 'ana editor p1';
const BEN = 'ben responder link';

describe.each<[string, Command, string]>([
  ['a revoked token', revoke('prom'), `${ANA}, ${BEN}`],
  ['an ended account', setRole('ana', null), `${BEN}, prom`],
  ['a removed person', define(remove('people', 'ana')), `${BEN}, prom`],
  ['a changed password', password('ana', 'p1', 'p2'), `ana editor p2, ${BEN}, prom`],
  ['a used invitation', password('ben', 'link', 'b1'), `${ANA}, ben responder b1, prom`],
  ['a voided invitation', invite('ben', 'new'), `${ANA}, ben responder new, prom`],
  ['a lowered role', setRole('ana', 'viewer'), `ana viewer p1, ${BEN}, prom`],
])('%s', (_, change, expected) => {
  test('stays so, whichever side has the change, and also if its audit has forgotten the change', async () => {
    for (const changed of [shared().append(change), floodAudit(shared().append(change))]) {
      const unchanged = shared().at('5:00');
      const { length } = changed.at('5:00').log;
      await merge(unchanged, changed, { from: EPOCH });
      expect(changed.log).toHaveLength(length);
      await merge(changed, unchanged, { from: EPOCH });
      expect(working(unchanged)).toBe(expected);
    }
  });

  test('is not undone by a lagging member that merges into a new cluster first, or last', async () => {
    const members = [shared(), shared().append(change)];
    for (const order of [members, members.toReversed()]) {
      const present = new Scenario().at('5:00');
      for (const old of order) {
        await merge(old, present.wait('1s'));
        present.append({ kind: 'admin', action: 'mergeCluster', subject: 'other', detail: '' });
      }
      expect(expected.split(', ')).toEqual(expect.arrayContaining(working(present).split(', ')));
    }
  });
});

test('a new cluster gets the accounts and tokens once, and no session', async () => {
  const old = shared().append(invite('ana', 'reset'));
  const present = new Scenario().at('5:00');
  expect(await merge(old, present)).toMatchObject({
    accounts: { carried: 2 },
    tokens: { carried: 1 },
    errors: [],
  });
  const { length } = present.log;
  await merge(old, present);
  expect([working(present), present.log.length, present.state.sessions.size]).toEqual([
    working(old),
    length,
    0,
  ]);
  expect(get(present.state.accounts, 'ana')?.password).toEqual(
    get(old.state.accounts, 'ana')?.password,
  );
});

test('a token that the old side has replaced is replaced, and the new tokens of both sides work', async () => {
  const present = shared().append(token('here')).at('5:00');
  const old = shared().at('2:00').append(revoke('prom'), token('prom', 'new'), token('there'));
  await merge(old, present, { from: EPOCH });
  expect(working(present)).toBe(`${ANA}, ${BEN}, here, prom, there`);
  expect(get(present.state.tokens, 'prom')?.hash).toBe(token('prom', 'new').hash);
});

test('a token that was made after a recovery stays, whatever the old side has revoked or forgotten', async () => {
  const recovery = {
    kind: 'admin',
    action: 'forceNewCluster',
    subject: 'cluster-1~1',
    detail: '',
  } as const;
  const present = shared().append(recovery, revoke('prom'), token('prom', 'new')).at('5:00');
  await merge(floodAudit(shared()).append(revoke('prom')), present, { from: EPOCH });
  expect(working(present)).toBe(`${ANA}, ${BEN}, prom`);
});

test('a rename and a later change of another field hide no revocation', async () => {
  const old = shared().append(RENAME, password('anna', 'p1', 'p2'), setRole('ben', 'viewer'));
  const present = shared()
    .at('2:00')
    .append(setRole('ana', 'admin'), password('ben', 'link', 'b1'));
  await merge(old, present.at('5:00'), { from: EPOCH });
  expect([working(present), present.state.sessions.size]).toEqual([
    'ana admin p2, ben viewer b1, prom',
    0,
  ]);
});

test('a password that was set with a secret which this cluster had revoked ends the account', async () => {
  const present = shared()
    .append(password('ana', 'p1', 'own'))
    .at('5:00');
  await merge(
    shared()
      .at('2:00')
      .append(password('ana', 'p1', 'other')),
    present,
    { from: EPOCH },
  );
  expect(working(present)).toBe(`${BEN}, prom`);
});

test('a namesake gets no account, a taken name keeps its token, and the log names both', async () => {
  const present = new Scenario()
    .at('3:00')
    .append(define(person('ana', { integrations: [] }), person('ben')), token('prom', 'own'));
  const { errors } = await merge(shared(), present.at('5:00'));
  expect(errors).toMatchObject([{ token: 'prom' }, { account: 'ana' }]);
  expect(working(present)).toBe(`${BEN}, prom`);
  expect(get(present.state.tokens, 'prom')?.hash).toBe(token('prom', 'own').hash);
});

test('a row that needs a new kind of command is not carried over before the upgrade is finalized, and the log says why', async () => {
  addNewRule({ kind: 'token' });
  const present = new Scenario({ reducers: NOT_FINALIZED }).at('5:00');
  const { errors } = await merge(shared(), present);
  expect(errors).toContainEqual({
    token: 'prom',
    problem: 'the upgrade of this cluster is not finalized',
  });
  expect(present.state.tokens.size).toBe(0);
});
