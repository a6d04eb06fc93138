/**
 * Encodes and decodes the frames that members of a cluster exchange. A transport moves the bytes.
 *
 * Every frame names its cluster, the sending node and its incarnation, and the receiving node. An invalid frame is
 * refused as a whole, with the field and the reason. Each kind of frame has a number that must never change.
 */

import type { Candidate, MembershipChange } from '#base/ports/membership.ts';
import { actorField, type Actor } from '#commands/actor.ts';
import { LIMITS } from '#commands/limits.ts';
import {
  list,
  flag,
  MalformedCommand,
  offset,
  oneOf,
  optional,
  record,
  text,
  time,
  whole,
  type Schema,
  type TypeOf,
  type Wire,
} from '#commands/schema.ts';
import { decodeCanonical, encodeWire } from '#log/codec.ts';
import { ENTRY_BYTES_MAX } from '#log/entry.ts';
import { INCARNATION_LIMIT } from '#log/epoch.ts';
import { decodeConfState, encodeConfState } from '#raft/confchange.ts';
import { INDEX_LIMIT, TERM_LIMIT } from '#raft/guard.ts';
import type { ConfState, Message } from '#raft/types.ts';

/** The version of the frame format. The transport agrees on it before the first frame. */
export const WIRE_VERSION = 1;

/**
 * Says in the hello which frames this build can read. Raise it in each release, so that the members can tell the releases
 * apart. Send a new kind of frame, or a new field, only to a member of the level that has introduced it.
 */
export const FRAMES_LEVEL = 8;
/** The frames level of the previous release. A node exchanges no frames with a member of a lower level. */
export const FRAMES_LEVEL_MIN = 7;

const number = whole(0, Number.MAX_SAFE_INTEGER);
/** The index of an entry. */
const logIndex = whole(0, INDEX_LIMIT - 1);
const incarnation = whole(0, INCARNATION_LIMIT - 1);
/**
 * The exclusive upper limit of the log time that a member may send. It is half of what an entry can hold, so that a
 * node that adopts a wrong time can still advance from it. As epoch milliseconds, it is in the year 6429.
 */
export const LOG_TIME_LIMIT = 0x8000_0000_0000;
const logTime = whole(0, LOG_TIME_LIMIT - 1);
const heldTerm = whole(0, TERM_LIMIT - 1);
const id = text(64);

const hexHash: Schema<string> = {
  encode: (value) => value,
  decode: (wire, where) => {
    const hash = text(64).decode(wire, where);
    if (/^[0-9a-f]{64}$/.test(hash)) return hash;
    throw new MalformedCommand(where, 'is not a hash of 64 hexadecimal digits');
  },
};

function bytes(sizeMax: number): Schema<Uint8Array> {
  const check = (value: unknown, where: string): Uint8Array => {
    if (!(value instanceof Uint8Array)) throw new MalformedCommand(where, 'is not bytes');
    if (value.length > sizeMax) {
      throw new MalformedCommand(where, `has ${value.length} bytes, at most ${sizeMax} fit`);
    }
    return value;
  };
  return { encode: check, decode: check };
}

const confState: Schema<ConfState> = {
  encode: (value) => encodeConfState(value),
  decode: (wire, where) => {
    try {
      return decodeConfState(bytes(1024 * 1024).decode(wire, where));
    } catch (error) {
      throw new MalformedCommand(where, (error as Error).message);
    }
  },
};

const entry = record({
  term: number,
  index: logIndex,
  type: oneOf(['command', 'noop', 'config']),
  data: bytes(ENTRY_BYTES_MAX),
});

const logEnd = { lastIndex: logIndex, lastTerm: number };

/** The fields of each Raft message, except `from`, `to` and `term`. */
const MESSAGES = {
  preVote: record(logEnd),
  preVoteReply: record({ granted: flag }),
  vote: record({ ...logEnd, transfer: flag }),
  voteReply: record({ granted: flag }),
  append: record({
    prevIndex: logIndex,
    prevTerm: number,
    entries: list(entry, 1_000_000),
    commit: logIndex,
  }),
  appendReply: record({
    ok: flag,
    index: logIndex,
    hintIndex: logIndex,
    hintTerm: number,
    lost: flag,
  }),
  heartbeat: record({ commit: logIndex, round: number }),
  heartbeatReply: record({ round: number }),
  snapshot: record({
    snapshot: record({
      index: logIndex,
      term: number,
      config: record({ index: logIndex, confState }),
    }),
  }),
  timeoutNow: record({}),
  readIndex: record({ readId: number }),
  readIndexReply: record({ readId: number, index: logIndex, lastIndex: logIndex }),
} satisfies { readonly [K in Message['type']]: Schema<unknown> };

const MESSAGE_TYPES = Object.keys(MESSAGES) as readonly Message['type'][];
const messageType = oneOf(MESSAGE_TYPES);

interface Endpoints {
  readonly from: string;
  readonly to: string;
}

/** Returns the schema of a Raft message. Its `from` and `to` are taken from the enclosing frame. */
function messageSchema({ from, to }: Endpoints): Schema<Message> {
  return {
    encode: (message, where) => [
      message.type,
      message.term,
      (MESSAGES[message.type] as Schema<unknown>).encode(message, where),
    ],
    decode: (wire, where) => {
      const [type, term, fields] = Array.isArray(wire) ? (wire as readonly unknown[]) : [];
      const known = messageType.decode(type, where);
      const body = MESSAGES[known].decode(fields, where) as object;
      return { type: known, from, to, term: number.decode(term, where), ...body } as Message;
    },
  };
}

/** Wraps the schema of a record whose last field is left out on the wire if it has no value. */
function withLaterField<T>(fieldCount: number, all: Schema<T>): Schema<T> {
  return {
    encode: (value, where) => {
      const fields = all.encode(value, where) as readonly Wire[];
      return fields.at(-1) === null ? fields.slice(0, -1) : fields;
    },
    decode: (wire, where) => {
      const isBefore = Array.isArray(wire) && wire.length === fieldCount - 1;
      return all.decode(isBefore ? [...(wire as readonly unknown[]), null] : wire, where);
    },
  };
}

const candidate = record({
  nodeId: id,
  name: text(256),
  peerAddress: text(512),
  httpAddress: text(512),
});

/** The membership requests that a member can send to the leader. They are not commands. */
const REQUESTS = {
  join: candidate,
  remove: withLaterField(2, record({ node: id, actor: actorField })),
  /** Without `node`, the leader chooses its successor. */
  transfer: withLaterField(2, record({ node: optional(id), actor: actorField })),
  /** Removes a member only if it is silent. */
  drop: record({ node: id, actor: actorField }),
} satisfies Readonly<Record<string, Schema<unknown>>>;

export type MembershipRequest =
  | MembershipChange
  | ({ readonly op: 'join' } & Candidate)
  | { readonly op: 'drop'; readonly node: string; readonly actor?: Actor | undefined };

const requestOp = oneOf(['join', 'remove', 'transfer', 'drop']);

const membershipRequest: Schema<MembershipRequest> = {
  encode: (value, where) => [
    value.op,
    (REQUESTS[value.op] as Schema<unknown>).encode(value, where),
  ],
  decode: (wire, where) => {
    const [op, fields] = Array.isArray(wire) ? (wire as readonly unknown[]) : [];
    const known = requestOp.decode(op, where);
    return { op: known, ...(REQUESTS[known].decode(fields, where) as object) } as MembershipRequest;
  },
};

/**
 * The most integrations in one fitness request. That is more than a leadership transfer needs, and each costs a test
 * connection.
 */
export const PROBES_MAX = 16;
const integrations = list(text(LIMITS.integrationKey), PROBES_MAX);

/**
 * `retry`: try again later or on another member. `refused`: the same request will never succeed. `unknown`: the change
 * may have been made.
 */
const answerCode = oneOf(['ok', 'retry', 'refused', 'unknown']);

/**
 * Every kind of frame except `raft`, with its number, which must never change.
 *
 * - `forward` carries a numbered request with commands to the leader, and `forwarded` returns its outcome.
 * - `ask` and `answer` do the same for membership requests.
 * - `offer`, `want`, `chunks`, `have` and `gone` transfer a snapshot. The receiver asks for the chunks that it lacks.
 * - `part` answers `want` or `wantPart` for a chunk that is too large for `chunks`.
 * - `root` lets members compare their states.
 * - `time` carries the leader's log time.
 * - `held` says how far the sending node's durable log reaches. `recall` asks what the receiver knows about that
 *   position from before the asking node's current start, and `recalled` answers.
 * - `fitnessRequest` asks whether another member would lead better. `fitnessReport` answers it, and is also sent
 *   unasked.
 * - `members` is the leader's view of the other members, for display.
 * - `upgrade` says that a member supports a newer reducer version, and how soon it agrees to the switch (null: only on
 *   request).
 * - `leaving` says that a member is stopping, and whether it waits for the leader's `released`.
 * - `wantJournal` asks for a piece of a journal file, and `journal` answers.
 * - `wantOlderLog` asks for a piece of the log or of a snapshot, for a copy of the older log, and `olderLog` answers.
 */
const FRAMES = {
  forward: [2, record({ sequence: number, settledBelow: number, batch: bytes(ENTRY_BYTES_MAX) })],
  forwarded: [
    3,
    record({
      /** The incarnation of the member that sent the request. Each start numbers its requests from 1. */
      incarnation,
      sequence: number,
      result: oneOf(['ok', 'not-leader', 'busy', 'malformed', 'indeterminate']),
      index: logIndex,
      at: time,
      message: text(4_096),
    }),
  ],
  ask: [4, record({ ref: number, request: membershipRequest })],
  answer: [5, record({ ref: number, code: answerCode, message: text(4_096) })],
  offer: [6, record({ manifest: bytes(ENTRY_BYTES_MAX) })],
  want: [
    7,
    record({ index: logIndex, hashes: list(hexHash, 4_096), missing: number, total: number }),
  ],
  chunks: [
    8,
    record({
      index: logIndex,
      chunks: list(record({ hash: hexHash, bytes: bytes(ENTRY_BYTES_MAX) }), 4_096),
    }),
  ],
  have: [9, record({ index: logIndex })],
  gone: [10, record({ index: logIndex })],
  root: [11, record({ index: logIndex, root: hexHash })],
  time: [12, record({ at: logTime, offsetMs: offset })],
  held: [13, record({ term: heldTerm, index: logIndex })],
  recall: [14, record({})],
  recalled: [15, record({ incarnation, term: heldTerm, index: logIndex })],
  fitnessRequest: [16, record({ round: number, integrations })],
  fitnessReport: [
    17,
    withLaterField(
      7,
      record(
        {
          /** The number of the request that this report answers, or 0 for an unrequested report. */
          round: number,
          syncMs: optional(number),
          lagMs: number,
          descriptorsFree: optional(number),
          unreachable: integrations,
          /** The latest leadership transfer caused by fitness: its term, and how long ago it was. */
          lastTransfer: optional(record({ term: number, tries: number, agoMs: number })),
          heapPercent: optional(number),
        },
        { hasAccounts: flag },
      ),
    ),
  ],
  part: [
    18,
    record({
      index: logIndex,
      hash: hexHash,
      size: number,
      offset: number,
      bytes: bytes(ENTRY_BYTES_MAX),
    }),
  ],
  wantPart: [19, record({ index: logIndex, hash: hexHash, offset: number })],
  members: [
    20,
    record({ members: list(record({ node: id, lag: optional(number), silentMs: number }), 4_096) }),
  ],
  upgrade: [21, record({ reducersMax: number, finalizeInMs: optional(number) })],
  leaving: [22, record({ waits: flag })],
  released: [23, record({ incarnation })],
  wantJournal: [
    24,
    record({ ref: number, from: number, to: number, sinceAt: number, offset: number }),
  ],
  journal: [25, record({ ref: number, from: number, size: number, bytes: bytes(ENTRY_BYTES_MAX) })],
  wantOlderLog: [26, record({ ref: number, query: text(32_768), offset: number })],
  olderLog: [27, record({ ref: number, size: number, bytes: bytes(ENTRY_BYTES_MAX) })],
} as const satisfies Readonly<Record<string, readonly [number, Schema<unknown>]>>;

type FrameKind = keyof typeof FRAMES;

const RAFT = 1;
const MESSAGES_MAX = 1_024;

/** Returns the number that identifies the kind of an encoded frame. */
export function numberIn(frame: Uint8Array): unknown {
  return (decodeCanonical(frame) as readonly unknown[])[6];
}

type PlainFrame = {
  readonly [K in FrameKind]: { readonly kind: K } & TypeOf<(typeof FRAMES)[K][1]>;
}[FrameKind];

export type Frame = { readonly kind: 'raft'; readonly messages: readonly Message[] } | PlainFrame;

const kindByNumber = new Map<unknown, FrameKind>(
  (Object.keys(FRAMES) as FrameKind[]).map((kind) => [FRAMES[kind][0], kind]),
);

/** The node that sends a frame: its cluster, its id and its incarnation. */
export interface FrameOrigin {
  readonly clusterId: string;
  readonly nodeId: string;
  readonly incarnation: number;
}

/** A decoded frame with its envelope. */
export interface Received {
  readonly origin: FrameOrigin;
  /** The wall clock of the sending node when it sent the frame. */
  readonly sentAt: number;
  readonly frame: Frame;
}

/** Encodes a frame. Throws {@link MalformedCommand} if no receiver would accept it. */
export function encodeFrame(
  origin: FrameOrigin,
  to: string,
  sentAt: number,
  frame: Frame,
): Uint8Array {
  const { clusterId, nodeId } = origin;
  const endpoints = { from: nodeId, to };
  const [kind, body] =
    frame.kind === 'raft'
      ? [RAFT, list(messageSchema(endpoints), MESSAGES_MAX).encode(frame.messages, 'raft')]
      : [
          FRAMES[frame.kind][0],
          (FRAMES[frame.kind][1] as Schema<unknown>).encode(frame, frame.kind),
        ];
  return encodeWire([WIRE_VERSION, clusterId, nodeId, origin.incarnation, to, sentAt, kind, body]);
}

/** Decodes a frame. Throws {@link MalformedCommand} if it is invalid, or is not addressed to `self`. */
export function decodeFrame(
  self: { readonly clusterId: string; readonly nodeId: string },
  data: Uint8Array,
): Received {
  const wire = decodeCanonical(data);
  if (!Array.isArray(wire) || wire.length !== 8) {
    throw new MalformedCommand('frame', 'is not a list of 8 fields');
  }
  const [version, cluster, from, started, to, sentAt, kind, body] = wire as readonly unknown[];
  if (version !== WIRE_VERSION) throw new MalformedCommand('frame', 'has another version');
  const clusterId = id.decode(cluster, 'frame.cluster');
  if (clusterId !== self.clusterId) {
    throw new MalformedCommand('frame', `is from cluster ${clusterId}, not ${self.clusterId}`);
  }
  if (to !== self.nodeId) throw new MalformedCommand('frame', 'is for another node');
  const nodeId = id.decode(from, 'frame.from');
  const origin = {
    clusterId,
    nodeId,
    incarnation: incarnation.decode(started, 'frame.incarnation'),
  };
  const endpoints = { from: nodeId, to: self.nodeId };
  return {
    origin,
    sentAt: time.decode(sentAt, 'frame.sentAt'),
    frame: bodyFrom(kind, body, endpoints),
  };
}

function bodyFrom(kind: unknown, body: unknown, endpoints: Endpoints): Frame {
  if (kind === RAFT) {
    const messages = list(messageSchema(endpoints), MESSAGES_MAX).decode(body, 'raft');
    return { kind: 'raft', messages };
  }
  const known = kindByNumber.get(kind);
  if (known === undefined) throw new MalformedCommand('frame', 'has an unknown kind');
  return { kind: known, ...(FRAMES[known][1].decode(body, known) as object) } as Frame;
}
