/** Requests of a member to the leader, and when it repeats them. */

import { expect, it } from 'vitest';
import { ProposalQueue } from '../../../../../src/io/daemon/node/proposals/proposals.ts';
import { Requests } from '../../../../../src/io/daemon/node/proposals/requests.ts';

function asked() {
  const queue = new ProposalQueue();
  const requests = new Requests(queue);
  queue.add([{ kind: 'clock' }], 0, () => undefined);
  const request = requests.next(1_000_000, 0);
  if (request === null) throw new Error('nothing to request');
  requests.markSent(request, 'b', 100);
  return { requests, request };
}

it('a request without an answer is repeated after two seconds', () => {
  const { requests, request } = asked();
  requests.retryUnanswered('b', 119);
  expect(requests.next(1_000_000, 0)).toBeNull();
  requests.retryUnanswered('b', 120);
  expect(requests.next(1_000_000, 0)).toBe(request);
});

it('a request that a new leader does not accept yet is repeated with the next tick', () => {
  const { requests, request } = asked();
  requests.retryNextTick(request, 103);
  requests.retryUnanswered('b', 103);
  expect(requests.next(1_000_000, 0)).toBeNull();
  requests.retryUnanswered('b', 104);
  expect(requests.next(1_000_000, 0)).toBe(request);
});

it('another leader gets the request at once', () => {
  const { requests, request } = asked();
  requests.retryUnanswered('c', 101);
  expect(requests.next(1_000_000, 0)).toBe(request);
});
