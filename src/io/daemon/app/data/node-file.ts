/**
 * Manages `node.json` in the data directory, which holds the identity of this node outside its log.
 *
 * The file has only what the log cannot hold. A node needs an id before it belongs to a cluster, and if the log is
 * damaged, the file says whether other members can restore it.
 *
 * A change is atomic, and is on disk when its promise resolves. The file is stored twice, and the copy with the higher
 * start count wins. With a file restored from an older backup, the node would reuse request numbers, and the cluster
 * would treat new requests as already applied.
 */

import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { z } from 'zod';
import { replaceJsonFile } from '#base/lib/durable-files.ts';
import { jsonValue } from '#base/lib/text/json-values.ts';
import type { PeerAddress } from '#base/ports/transport.ts';
import type { LogIdentity } from '#log/entry.ts';
import { isEarlierStart } from '../../node/storage/latest-start.ts';

const FILE = 'node.json';

const round = z.object({ number: z.int().nonnegative(), by: z.string().max(100) });

const schema = z.object({
  format: z.literal(1),
  nodeId: z.string().min(1).max(100),
  /** The id of the cluster that the log belongs to. Null until there is a log. */
  clusterId: z.string().min(1).max(64).nullable(),
  /** The number of the current or latest start. It only increases. */
  starts: z.int().positive(),
  /** Whether this node creates the cluster, as opposed to joining it. */
  founds: z.boolean(),
  /** Whether the cluster that this node created still has to import Alertmanager's storage. Absent means false. */
  takesOver: z.boolean().optional(),
  /** The other members with their last known addresses. An unknown address is empty. */
  others: z.array(z.object({ nodeId: z.string().min(1), address: z.string() })),
  /** The highest reducer version of the running release, and when the node first started with that version. */
  release: z.object({ reducersMax: z.int(), since: z.number() }).optional(),
  /** Whether --standalone has taken effect and has been on the command line ever since. */
  isStandalone: z.boolean(),
  /** Whether `tocsin restore` wrote this directory, and no start has founded the restored cluster yet. */
  isRestored: z.boolean().optional(),
  /** The configuration file that this node has last used. The path starts at the data directory, so it outlasts a move of both. */
  configFile: z.string().optional(),
  /** This node's vote on which node creates the cluster, if it has voted. See `daemon/node/peer-list/bootstrap.ts`. */
  bootstrap: z
    .object({
      promised: round,
      accepted: z.object({ round, creator: z.string().min(1).max(100) }).nullable(),
    })
    .optional(),
  /** The latest peer list that named other nodes. See `daemon/node/peer-list/forced-recovery.ts`. */
  wantedList: z.array(z.string()).optional(),
  /** The latest recovery that this node began: from which cluster, when, why, and whether it is in the audit yet. */
  recovery: z
    .object({ from: z.string(), at: z.number(), reason: z.string(), isRecorded: z.boolean() })
    .optional(),
});

export type NodeFacts = Omit<z.infer<typeof schema>, 'format'>;

/** Whether the node has created its cluster, and knows no other member. A restored node may still be refused. */
export function isOnlyMember({ clusterId, founds, isRestored, others }: NodeFacts): boolean {
  return clusterId !== null && founds && others.length === 0 && isRestored !== true;
}

/** Whether a node has run in the data directory, or `tocsin restore` has filled it. */
export function hasNodeData(directory: string): boolean {
  return [FILE, 'log'].some((name) => existsSync(path.join(directory, name)));
}

export interface NodeFilePaths {
  /** The data directory. */
  readonly directory: string;
  /** The folder that holds the second copy. */
  readonly copies: string;
}

interface ReadNodeFile {
  readonly facts: NodeFacts;
  readonly problem: string | null;
}

const BLANK = { clusterId: null, founds: false, others: [], isStandalone: false };

class InvalidNodeFile extends Error {}

export class NodeFile {
  readonly #paths: NodeFilePaths;
  /** What was wrong with the main file if it had to be replaced, otherwise null. */
  readonly problem: string | null;
  #facts: NodeFacts;
  #writing: Promise<void> = Promise.resolve();

  private constructor(paths: NodeFilePaths, { facts, problem }: ReadNodeFile) {
    this.#paths = paths;
    this.#facts = facts;
    this.problem = problem;
  }

  /**
   * Reads the file, or creates it from `fresh`, and counts this start. `owner` is the identity stored in the log, if
   * there is a log. Rejects with a message for the operator.
   */
  static async open(
    paths: NodeFilePaths,
    fresh: Pick<NodeFacts, 'nodeId' | 'starts'>,
    owner: LogIdentity | null = null,
  ): Promise<NodeFile> {
    let problem: string | null = null;
    const known = await readBoth(paths, owner).catch((error: Error) => {
      if (owner === null || !(error instanceof InvalidNodeFile)) throw error;
      problem = error.message;
      return null;
    });
    const file = new NodeFile(paths, known ?? { facts: { ...fresh, ...BLANK }, problem });
    await file.change({ starts: known === null ? fresh.starts : known.facts.starts + 1 });
    return file;
  }

  /** Rewrites the file for a new node id. The new node joins the same other members. */
  static async replace(paths: NodeFilePaths, nodeId: string): Promise<void> {
    const { others = [], starts = 1 } = (await readBoth(paths, null))?.facts ?? {};
    await write(paths.directory, { ...BLANK, nodeId, others, starts });
  }

  get facts(): NodeFacts {
    return this.#facts;
  }

  /** Applies `changes`, which are durable when the promise resolves. Changes are written one after another. */
  change(changes: Partial<NodeFacts>): Promise<void> {
    this.#facts = { ...this.#facts, ...changes };
    const { directory, copies } = this.#paths;
    // Each write has all facts, so it may follow a write that has failed.
    this.#writing = Promise.allSettled([this.#writing]).then(async () => {
      await write(directory, this.#facts);
      await write(copies, this.#facts);
    });
    return this.#writing;
  }

  /** Whether `file` is the configuration file that this node has last used. */
  hasUsedConfig(file: string): boolean {
    return this.#facts.configFile === path.relative(this.#paths.directory, file);
  }

  async rememberConfig(file: string): Promise<void> {
    if (!this.hasUsedConfig(file))
      await this.change({ configFile: path.relative(this.#paths.directory, file) });
  }

  /** Stores the other members, which are needed when the log is damaged. */
  async remember(others: readonly PeerAddress[]): Promise<void> {
    if (JSON.stringify(others) === JSON.stringify(this.#facts.others)) return;
    await this.change({
      others: others.map(({ nodeId, address }) => ({ nodeId, address })),
      // A restored cluster that other nodes have joined is founded.
      ...(this.#facts.isRestored === true && { isRestored: false }),
    });
  }
}

/**
 * Reads the file and its copy, and returns the more trustworthy of the two. Returns null if both are missing. Rejects
 * if neither can be read.
 */
async function readBoth(
  { directory, copies }: NodeFilePaths,
  owner: LogIdentity | null,
): Promise<ReadNodeFile | null> {
  const [own, copy] = await Promise.allSettled([read(directory), read(copies)]);
  // A damaged copy is ignored.
  const copied = copy.status === 'fulfilled' ? copy.value : null;
  if (own.status === 'rejected') {
    if (copied === null) throw own.reason;
    return { facts: copied, problem: (own.reason as Error).message };
  }
  const file = path.join(directory, FILE);
  if (own.value === null) {
    return copied === null ? null : { facts: copied, problem: `${file} was missing` };
  }
  const fitsLog = ({ clusterId, nodeId }: NodeFacts): boolean =>
    clusterId === owner?.clusterId && nodeId === owner.nodeId;
  // Compare the ids with the log too, because a corrupted character can leave the file valid JSON.
  if (copied?.starts === own.value.starts && fitsLog(copied) && !fitsLog(own.value)) {
    return { facts: copied, problem: `${file} had other ids than its copy and the log` };
  }
  if (copied === null || !isEarlierStart(own.value, copied))
    return { facts: own.value, problem: null };
  const problem = `${file} recorded start ${own.value.starts}, but start ${copied.starts} is known: restored from a copy?`;
  return { facts: copied, problem };
}

async function read(directory: string): Promise<NodeFacts | null> {
  const file = path.join(directory, FILE);
  let text: string;
  try {
    text = await readFile(file, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw new Error(`${file} cannot be read: ${(error as Error).message}`, { cause: error });
  }
  const parsed = schema.safeParse(jsonValue(text) ?? null);
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  throw new InvalidNodeFile(
    `${file} is invalid (${issue?.path.join('.') ?? ''}: ${issue?.message ?? ''}).`,
  );
}

async function write(directory: string, facts: NodeFacts): Promise<void> {
  await replaceJsonFile(path.join(directory, FILE), { format: 1, ...facts });
}
