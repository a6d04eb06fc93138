/**
 * The questions that the nodes of a list ask each other: the survey, and the vote on a creator.
 *
 * Promise: nothing rejects. A survey is a join request with the data of a cluster that cannot exist.
 * A release that does not know the survey refuses it without a change or a log line, and names its
 * own cluster in the refusal.
 */

import { lookUp } from '../lib/net/look-up.ts';
import { isIP } from 'node:net';
import { within } from '../lib/time/within.ts';
import type { BootstrapRequest, BootstrapVote, JoinRequest } from '../ports/membership.ts';
import type { Respondent, SurveyAnswer, SurveyResult } from '../ports/peer-list.ts';
import type { Clock } from '../ports/system.ts';
import { addressText, parseAddress } from './addresses.ts';
import type { Named } from './certificates.ts';
import type { Dialled } from './dial.ts';
import type { Hello } from './hello.ts';
import type { Visitor } from './listener.ts';

type Ask = (hello: Hello) => Promise<Dialled>;

const SURVEY_MARK = '?survey';
/** Replaces the HTTP address in a survey, to ask for the list of peers too. An earlier release ignores it. */
const LIST_MARK = '?list';
const NO_ROUND = { number: 0, by: '' };
const RESOLVE_LIMIT_MS = 2_000;

/** The sentences of the releases: that of a member, and that of a node whose log is not open. */
const OF_MEMBER = /has data of cluster \?survey, and this is cluster (\S+)\. /;
const OF_WAITING_NODE = /^node .* \(([^()\s]+)\) /;

const OF_RELEASE: SurveyAnswer = {
  nodeId: '',
  hasData: true,
  clusterId: '',
  hasLeader: true,
  hasRemovedAsker: false,
  votes: false,
  label: '',
  list: null,
};

/** All addresses of the name in `address`; null if it has an IP address. */
export async function resolveAll(address: string, clock: Clock): Promise<readonly string[] | null> {
  const target = parseAddress(address);
  if (target === null || isIP(target.host) !== 0) return null;
  const hosts = new Promise<readonly string[]>((resolve) => {
    lookUp(target.host, { all: true }, (_error, found) =>
      resolve(typeof found === 'string' ? [found] : found.map((each) => each.address)),
    );
  });
  const found = await within(hosts, RESOLVE_LIMIT_MS, clock).catch(() => []);
  return [...new Set(found)].map((host) => addressText({ host, port: target.port }));
}

export async function survey(asker: JoinRequest, ask: Ask): Promise<SurveyResult> {
  const applicant = { ...asker, clusterId: SURVEY_MARK, httpAddress: LIST_MARK };
  const dialled = await ask({ kind: 'join', applicant });
  if (dialled.ok) {
    dialled.socket.destroy();
    const { answer } = dialled;
    if (answer.kind === 'surveyed') return { ok: true, answer: { ...answer, list: null } };
    if (answer.kind !== 'surveyedWithList')
      return { ok: false, problem: 'unexpected response type' };
    const { names, namesSelf, ...rest } = answer;
    return { ok: true, answer: { ...rest, list: { names, namesSelf } } };
  }
  const { code, problem } = dialled;
  const [, clusterId] = OF_MEMBER.exec(problem) ?? [];
  if (clusterId !== undefined) return { ok: true, answer: { ...OF_RELEASE, clusterId } };
  if (code !== 'retry') return { ok: false, problem, isRefused: code === 'refused' };
  // A release that opens its log answers like one without data, but only the latter votes.
  const [, nodeId = ''] = OF_WAITING_NODE.exec(problem) ?? [];
  const votes = (await askToBootstrap(asker, { round: NO_ROUND, creator: null }, ask)) !== null;
  return { ok: true, answer: { ...OF_RELEASE, nodeId, hasData: !votes, hasLeader: false, votes } };
}

export function isSurvey({ clusterId }: JoinRequest): boolean {
  return clusterId === SURVEY_MARK;
}

export function answerSurvey(
  asker: JoinRequest,
  { encode, inbound, refuse }: Visitor,
  { name, nodeId }: Named,
  respondent: Respondent | null,
): void {
  if (respondent === null) {
    refuse('retry', `node ${name} (${nodeId}) is starting`);
    return;
  }
  const { list, ...answer } = respondent.answer(asker.nodeId);
  inbound.part(
    encode(
      list !== null && asker.httpAddress === LIST_MARK
        ? { kind: 'surveyedWithList', ...answer, ...list, name }
        : { kind: 'surveyed', ...answer, name },
    ),
  );
}

/** Null without a vote. */
export async function askToBootstrap(
  { name, nodeId }: Named,
  request: BootstrapRequest,
  ask: Ask,
): Promise<BootstrapVote | null> {
  const dialled = await ask({ kind: 'bootstrap', nodeId, name, request });
  if (!dialled.ok) return null;
  dialled.socket.destroy();
  const { answer } = dialled;
  if (answer.kind !== 'vote') return null;
  const { accepted: round, creator, promised } = answer;
  return { nodeId: answer.nodeId, promised, accepted: creator === '' ? null : { round, creator } };
}

export async function answerVote(
  request: BootstrapRequest,
  { encode, inbound, refuse }: Visitor,
  { name, nodeId }: Named,
  respondent: Respondent | null,
): Promise<void> {
  try {
    const vote = (await respondent?.vote(request)) ?? null;
    if (vote === null) {
      refuse('retry', `node ${name} (${nodeId}) does not take part in bootstrapping a cluster`);
      return;
    }
    const { round, creator } = vote.accepted ?? { round: NO_ROUND, creator: '' };
    const { promised } = vote;
    inbound.part(encode({ kind: 'vote', nodeId, name, promised, accepted: round, creator }));
  } catch (error) {
    refuse('retry', `node ${name} (${nodeId}) cannot vote: ${(error as Error).message}`);
  }
}
