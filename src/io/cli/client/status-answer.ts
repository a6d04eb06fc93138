/** Asks a node or another member for its status, for `tocsin status` and `tocsin members`. */

import { z } from 'zod';
import { memberSchema, nodeStatusSchema, STATUS_OPERATIONS } from '#service/api/status.ts';
import { fetchDocument, flagsForMember, type Fetched, type NodeFlags } from '../shared/ask-node.ts';
import { withAnswer } from '../shared/node-operations.ts';
import { withLocalTimes } from '../shared/time-flags.ts';

/** Only the fields that the commands read, so that an unexpected value in another field cannot hide the status. */
const nodeSchema = nodeStatusSchema
  .unwrap()
  .pick({
    name: true,
    nodeId: true,
    role: true,
    shadow: true,
    term: true,
    leader: true,
    ready: true,
    troubles: true,
    commitIndex: true,
    appliedIndex: true,
    appliedAt: true,
    snapshotIndex: true,
    logBytes: true,
    logTimeAheadMs: true,
    history: true,
    tables: true,
    active: true,
    deliveries: true,
    configFile: true,
    failedReloads: true,
    upgrade: true,
    attention: true,
    shard: true,
    senders: true,
    replacedDefinitions: true,
    failedAnnouncements: true,
    clusterLabel: true,
    refusedPeers: true,
    warnings: true,
    accessWarnings: true,
  })
  .extend({ members: z.array(memberSchema.unwrap().omit({ fitness: true })) });

export type NodeAnswer = z.infer<typeof nodeSchema>;

/** Asks `member`, which `node` has listed. An outdated or missing address can lead to another listed member. */
export async function fetchMemberStatus(
  flags: NodeFlags,
  member: NodeAnswer['members'][number],
  node: NodeAnswer,
): Promise<Fetched<NodeAnswer>> {
  const answer = await fetchStatus(flagsForMember(flags, member));
  if (!answer.ok || answer.value.nodeId === member.nodeId) return answer;
  const other = node.members.find(({ nodeId }) => nodeId === answer.value.nodeId);
  return other === undefined
    ? answer
    : { ok: false, message: `its address leads to ${other.name}` };
}

export async function fetchStatus(flags: NodeFlags): Promise<Fetched<NodeAnswer>> {
  const answer = await fetchDocument(withAnswer(STATUS_OPERATIONS.get, nodeSchema), {}, flags);
  return answer.ok ? { ...answer, value: withLocalTimes(answer.value, flags) } : answer;
}
