/** The configuration proof: which nodes get the peer secret, and what the other nodes get. */

import { randomBytes } from 'node:crypto';
import { afterEach, expect, it } from 'vitest';
import type { JoinRequest } from '../../../../src/io/base/ports/membership.ts';
import { ConfigProof, type PeerSecret } from '../../../../src/io/daemon/net/config-proof.ts';
import { HandClock } from '../../../support/hand-clock.ts';
import { patientClock } from '../../../support/patient-clock.ts';
import {
  connectAll,
  endWorld,
  greet,
  helloOf,
  member,
  refusalOf,
  until,
  type Member,
} from './world.ts';

afterEach(endWorld);

const HELLO = Buffer.from('hello');

/** A node that knows these passwords, and keeps the older of two peer secrets. */
function prover(passwords: readonly string[], madeAt: number, isRequired = true) {
  return {
    secret: { value: randomBytes(32).toString('hex'), madeAt, isRequired },
    label: '',
    hasData: true,
    passwords: () => Promise.resolve(passwords.map((each) => Buffer.from(each))),
    learn(other: PeerSecret): void {
      if (other.madeAt < this.secret.madeAt) this.secret = other;
    },
  };
}

function applicantOf({ nodeId, address }: Member): JoinRequest {
  return { nodeId, name: nodeId, peerAddress: address, httpAddress: 'x:1', clusterId: '' };
}

it.each([
  ['the host', 1, 2],
  ['the dialling node', 2, 1],
])(
  'one common password is enough, and both nodes keep the older secret, which %s has',
  async (_, hostAt, diallerAt) => {
    const host = prover(['a', 'b', 'c', 'd'], hostAt);
    const dialler = prover(['e', 'f', 'd', 'g'], diallerAt);
    // The longest label and the most passwords give the longest message.
    dialler.label = '語'.repeat(255);
    const older = (hostAt < diallerAt ? host : dialler).secret.value;
    const one = await member('one', { prover: host });
    const two = await member('two', { prover: dialler });

    expect(await two.transport.askToJoin(one.address, applicantOf(two))).toMatchObject({
      ok: true,
    });

    expect([host.secret.value, dialler.secret.value]).toEqual([older, older]);
    expect(one.transport.stats().refusals).toBe(0);
    await connectAll(one, two);
  },
);

it('a node with another password can neither join, survey, vote nor send a frame', async () => {
  const host = prover(['right'], 2);
  const stranger = prover(['wrong'], 1, false);
  const secrets = [host.secret, stranger.secret];
  const one = await member('one', { prover: host });
  const two = await member('two', { prover: stranger });
  const asked: string[] = [];
  const fail = (what: string) => (): never => {
    asked.push(what);
    throw new Error(what);
  };
  one.transport.answerWith({ answer: fail('survey'), vote: fail('vote'), refusalOf: fail('join') });

  const round = { round: { number: 1, by: two.nodeId }, creator: null };
  expect(await two.transport.askToJoin(one.address, applicantOf(two))).toMatchObject({
    code: 'refused',
  });
  expect(await two.transport.survey(one.address, applicantOf(two))).toMatchObject({
    ok: false,
    mayHaveData: true,
  });
  expect(await two.transport.askToBootstrap(one.address, round)).toBeNull();
  two.transport.setPeers([one]);
  two.send(one.nodeId, 'a vote');
  await until(() => two.problems().length > 0);

  expect(await refusalOf(one.port, helloOf())).toContain('requires its peer secret');
  expect([asked, one.receiver.candidates, one.receiver.frames]).toEqual([[], [], []]);
  expect([host.secret, stranger.secret]).toEqual(secrets);
});

it('a member believes nothing that a listed node without the password answers', async () => {
  const one = await member('one', { prover: prover(['right'], 1) });
  const withoutSecret = await member('two');
  const withOtherPassword = await member('three', { prover: prover(['wrong'], 2) });

  for (const { address } of [withoutSecret, withOtherPassword])
    expect(await one.transport.survey(address, applicantOf(one))).toMatchObject({ ok: false });
});

it.each([
  ['has no data', { hasData: false }],
  ['has no data and cannot read its file', { ...prover([], 1), hasData: false }],
  ['has another label', { label: 'staging' }],
])('a host that %s does not keep a new node from creating a cluster', async (_, changes) => {
  const one = await member('one', { prover: { ...prover(['right'], 1), ...changes } });
  const two = await member('two', { prover: { ...prover(['wrong'], 2), label: 'production' } });

  const result = await two.transport.survey(one.address, applicantOf(two));

  expect(result).toEqual({ ok: false, isRefused: true, problem: expect.any(String) as string });
});

it('a connection without a secret is closed once the peer secret is required', async () => {
  const host = prover(['right'], 1, false);
  const clock = new HandClock(0);
  const one = await member('one', { prover: host, clock });
  const { answer, closed } = await greet(one.port, helloOf());
  expect(answer.kind).toBe('welcome');

  host.secret = { ...host.secret, isRequired: true };
  clock.advance(1_000);

  await closed;
  expect(one.logged('peer connection closed', 'problem')).toEqual([]);
});

it('with --peer-insecure, a node with another password joins without the peer secret', async () => {
  const host = prover(['right'], 1);
  const other = prover(['wrong'], 2, false);
  const one = await member('one', { prover: host, acceptsPlain: true });
  const two = await member('two', { prover: other });

  expect(await two.transport.askToJoin(one.address, applicantOf(two))).toMatchObject({ ok: true });
  expect(other.secret.value).not.toBe(host.secret.value);
});

it('the messages of a proof are valid only once, and only in their own direction', async () => {
  const [host, dialler] = [1, 2].map(
    (madeAt) => new ConfigProof(prover(['right'], madeAt), patientClock),
  );
  const first = await host.offer(HELLO);
  const second = await host.offer(HELLO);
  const asked = await dialler.request(HELLO, first!.offer);
  const askedAgain = await dialler.request(HELLO, first!.offer);
  const result = first!.check(asked.request);
  if (!result.ok) throw new Error('the proof has failed');

  expect(second!.offer).not.toEqual(first!.offer);
  expect(second!.check(asked.request).ok).toBe(false);
  expect(() => askedAgain.finish(result.grant)).toThrow('failed to prove');
  const [, [ownBox]] = asked.request as [unknown, Uint8Array[]];
  expect(() => asked.finish(ownBox)).toThrow('failed to prove');
  expect(() => asked.finish(result.grant)).not.toThrow();
});

it.each([0, 1])('the share %i, whose powers everybody knows, is refused', async (value) => {
  const share = Buffer.alloc(256).fill(value, 255);
  const proof = new ConfigProof(prover(['right'], 1), patientClock);

  await expect(proof.request(HELLO, [share])).rejects.toThrow('too small');
  const begun = await proof.offer(HELLO);
  expect(() => begun!.check([[share], [], ''])).toThrow('too small');
});

it('a host begins at most ten proofs a second that do not succeed', async () => {
  let nowMs = 0;
  const clock = { ...patientClock, monotonicMs: () => nowMs };
  const [host, dialler] = [1, 2].map((madeAt) => new ConfigProof(prover(['right'], madeAt), clock));
  const correct = await host.offer(HELLO);
  expect(correct!.check((await dialler.request(HELLO, correct!.offer)).request).ok).toBe(true);

  const offers = await Promise.all(Array.from({ length: 12 }, () => host.offer(HELLO)));

  expect(offers.filter((offer) => offer !== null)).toHaveLength(10);
  nowMs = 1_000;
  expect(await host.offer(HELLO)).not.toBeNull();
});
