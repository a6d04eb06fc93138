/**
 * Bugs of the node around the core: of its loop, its log, its dispatcher, its fold. Only whole clusters
 * can notice most of them, and whole clusters must.
 */

import type { Edit } from '../../../support/broken-copy.ts';

export interface Mutant {
  readonly name: string;
  /** What shows it: faults of machines and networks, unless hostile frames, aimed stops, escalations, edits, new machines, a lost majority or remembered refreshes do. */
  readonly attack?:
    | 'frames'
    | 'stops'
    | 'on-call'
    | 'edits'
    | 'windows'
    | 'turnover'
    | 'alone'
    | 'refreshes';
  /**
   * The seed at which the search begins; the default is 1. Set it if `node scripts/mutants.mjs` shows that only a late
   * seed catches the mutant. If that seed no longer catches it, the search goes on with the next seeds.
   */
  readonly firstSeed?: number;
  readonly edits: readonly (Edit & { readonly file: string })[];
}

import { ALONE_MUTANTS } from './alone-mutants.ts';
import { FRAME_MUTANTS } from './frame-mutants.ts';
import { LIFE_CYCLE_MUTANTS } from './life-cycle-mutants.ts';
import { ON_CALL_MUTANTS } from './on-call-mutants.ts';
import { REFRESH_MUTANTS } from './refresh-mutants.ts';
import { TURNOVER_MUTANTS } from './turnover-mutants.ts';

const ANNOUNCEMENT = 'src/io/daemon/node/cluster/announcement.ts';
const DRIVER = 'src/io/daemon/node/consensus/raft-driver.ts';
const LEADERSHIP = 'src/io/daemon/node/leadership.ts';
const MACHINE = 'src/io/daemon/node/consensus/state-machine.ts';
const PROPOSER = 'src/io/daemon/node/proposals/proposer.ts';
const DISPATCHER = 'src/io/daemon/node/delivery/dispatcher.ts';

export const MUTANTS: readonly Mutant[] = [
  ...FRAME_MUTANTS,
  ...ON_CALL_MUTANTS,
  ...LIFE_CYCLE_MUTANTS,
  ...TURNOVER_MUTANTS,
  ...ALONE_MUTANTS,
  ...REFRESH_MUTANTS,
  {
    name: 'a follower is ready at its own commit index',
    edits: [
      {
        file: LEADERSHIP,
        was: 'machine.appliedIndex >= readIndex.index',
        becomes: 'machine.appliedIndex >= this.#modules.raft.status().commitIndex',
      },
    ],
  },
  {
    name: 'leadership is confirmed before the connection is made',
    firstSeed: 23,
    edits: [
      {
        file: 'test/support/simulator/receivers.ts',
        was: 'const connectMs = this.#options.connectMs?.() ?? 0;',
        becomes: `const connectMs = this.#options.connectMs?.() ?? 0;
    const early = (await delivery.confirm()).isFresh();`,
      },
      {
        file: 'test/support/simulator/receivers.ts',
        was: 'const confirmation = await delivery.confirm();',
        becomes: 'const confirmation = { isFresh: () => early };',
      },
    ],
  },
  {
    name: 'a confirmation of leadership does not grow old',
    firstSeed: 9,
    attack: 'stops',
    edits: [
      {
        file: LEADERSHIP,
        was: 'ageMs() < CONFIRMATION_TICKS * this.#options.tickMs',
        becomes: 'ageMs() >= 0',
      },
    ],
  },
  {
    name: 'what was appended counts as durable before its sync',
    edits: [
      {
        file: DRIVER,
        was: 'this.#lastPersist = log.append(append).then(',
        becomes:
          'void log.append(append).catch(() => undefined); this.#lastPersist = Promise.resolve().then(',
      },
    ],
  },
  {
    name: 'the log acknowledges without a sync',
    edits: [{ file: 'src/log/active-segment.ts', was: 'await this.#file.sync();', becomes: '' }],
  },
  {
    name: 'term and vote are left out of an append',
    edits: [{ file: DRIVER, was: '...(hardState === null ? {} : { hardState }),', becomes: '' }],
  },
  {
    name: 'a client is answered when its entry is accepted, not when it is applied',
    edits: [
      {
        file: PROPOSER,
        was: 'if (pending !== undefined) this.#byIndex.set(index, { ...pending, term });',
        becomes: `if (pending !== undefined) this.#byIndex.set(index, { ...pending, term });
          const early = { ok: true, index, at: pending?.at };
          if (pending?.request) this.#requests.settle(pending.request, early);`,
      },
    ],
  },
  {
    name: 'a client gets a success when leadership was lost',
    edits: [
      {
        file: PROPOSER,
        was: `this.#close(pending, { type: 'unknown', message });`,
        becomes: `this.#close(pending, { type: 'applied', index });`,
      },
    ],
  },
  {
    name: 'the session of a request is not remembered',
    edits: [
      {
        file: 'src/projections/fold/admin/cluster/requests.ts',
        was: '  return isNew;\n',
        becomes: '  return true;\n',
      },
    ],
  },
  {
    name: 'a request of another member goes into the log without its name',
    edits: [
      {
        file: 'src/io/daemon/node/proposals/forwarded-requests.ts',
        was: 'return [encodeCommands(name), commands',
        becomes: 'return [commands',
      },
    ],
  },
  {
    name: 'a notification is sent when its attempt is decided, before it is committed',
    edits: [
      {
        file: 'src/io/daemon/node/delivery/decider.ts',
        was: 'const result = await propose([command]);',
        becomes: `if (command.kind === 'attempt') dispatcher.start(command);\nconst result = await propose([command]);`,
      },
      {
        file: DISPATCHER,
        was: 'const message = messageOfAttempt(this.#modules.state(), attempt);',
        becomes: `const row = get(this.#modules.state().notifications, attempt.notification);
const message = row?.status === 'owed' ? [attempt.notification, row] : undefined;`,
      },
      {
        file: DISPATCHER,
        was: 'try: notification.tries,\n      idempotencyKey',
        becomes: 'try: notification.tries + 1,\n      idempotencyKey',
      },
      {
        file: DISPATCHER,
        was: 'isStale = !confirmed.isFresh() || !this.#isOpen(id, notification.tries);',
        becomes: 'isStale = !confirmed.isFresh();',
      },
    ],
  },
  {
    name: 'every attempt of a notification has a key of its own',
    edits: [
      {
        file: DISPATCHER,
        was: '${keyOf(id, notification)}`,',
        becomes: '${keyOf(id, notification)}/${notification.tries}`,',
      },
    ],
  },
  {
    name: 'a possible duplicate is not marked as one',
    firstSeed: 3,
    edits: [
      {
        file: 'src/projections/fold/alerting/notifications/notifications.ts',
        was: 'else tryAgain(tx, id, { ...tried, uncertain: true }, command, retryDelayMs(tx, id, row));',
        becomes: 'else tryAgain(tx, id, tried, command, retryDelayMs(tx, id, row));',
      },
    ],
  },
  {
    name: 'a new leader does not end the attempts of its predecessor',
    edits: [{ file: LEADERSHIP, was: '      ...interrupted,\n', becomes: '' }],
  },
  {
    name: 'the state of a snapshot that arrived is not taken over',
    edits: [
      {
        file: MACHINE,
        was: 'this.#projection = new Projection(state, this.#build, ids);',
        becomes: 'void ids;',
      },
    ],
  },
  {
    name: 'the fold reads the clock of its own machine',
    edits: [
      {
        file: MACHINE,
        was: 'this.#projection.foldInterruptibly(entry.index, decoded);',
        becomes: 'this.#projection.foldInterruptibly(entry.index, { ...decoded, at: Date.now() });',
      },
    ],
  },
  {
    name: 'time in which nothing listened counts towards `for`',
    firstSeed: 10,
    edits: [
      {
        file: 'src/projections/fold/sources/series/breaches.ts',
        was: 'const dueAt = firesAt(tx.facts, breach);',
        becomes: 'const dueAt = breach.firesAt; void firesAt;',
      },
    ],
  },
  {
    name: 'the wall clock of a leader goes into the log as it is',
    edits: [
      {
        file: 'src/io/daemon/node/time/log-clock.ts',
        was: 'this.#time += elapsed;',
        becomes: 'this.#time = Math.max(this.#time + elapsed, this.#modules.clock.now());',
      },
    ],
  },
  {
    name: 'a leader follows its own clock whatever the clocks of the others show',
    firstSeed: 116,
    edits: [
      {
        file: 'src/io/daemon/node/time/log-clock.ts',
        was: 'return Math.min(Math.max(before, own + low), own + high);',
        becomes: 'void [before, low, high]; return own;',
      },
      {
        file: 'src/io/daemon/node/time/clock-check.ts',
        was: 'far.length > voters / 2',
        becomes: 'voters < 0',
      },
    ],
  },
  {
    name: 'messages that carry more than two entries are never sent',
    edits: [
      {
        file: 'src/io/daemon/node/consensus/peers.ts',
        was: "if (message.type === 'append') {",
        becomes: `if (message.type === 'append' && message.entries.length > 2) continue;\nif (message.type === 'append') {`,
      },
    ],
  },
  {
    name: 'a node that was leader once does not start serving a second time',
    edits: [
      {
        file: LEADERSHIP,
        was: 'if (this.#preparedTerm === this.#term) return;\n    this.#preparedTerm',
        becomes: 'if (this.#preparedTerm !== 0) return;\n    this.#preparedTerm',
      },
    ],
  },
  {
    name: 'a member ignores what others remember of it',
    edits: [
      {
        file: 'src/io/daemon/node/cluster/rollback-check.ts',
        was: 'if (isBefore(this.#options.start, position))',
        becomes: 'if (isBefore(position, position))',
      },
    ],
  },
  {
    name: 'a member votes before others have reported what they remember of it',
    edits: [
      {
        file: 'src/io/daemon/node/cluster/rollback-check.ts',
        was: 'this.#ticks >= WAIT_TICKS ||',
        becomes: 'this.#ticks < WAIT_TICKS ||',
      },
      {
        file: 'src/io/daemon/node/cluster/rollback-check.ts',
        was: 'return this.#isOver || !isOfElection(type);',
        becomes: 'return true || isOfElection(type);',
      },
      {
        file: 'src/io/daemon/node/cluster/rollback-check.ts',
        was: '    this.#ask(from);\n    return this.#isOver;',
        becomes: '    return true;',
      },
      {
        file: 'src/io/daemon/node/cluster/rollback-check.ts',
        was: 'for (const node of others()) this.#ask(node);',
        becomes: 'if (this.#ticks % 30 === 29) for (const node of others()) this.#ask(node);',
      },
    ],
  },
  {
    name: 'an uncommitted position of a follower is remembered as one that it holds',
    firstSeed: 24,
    edits: [
      {
        file: 'src/io/daemon/node/cluster/durable-positions.ts',
        was: "type === 'appendReply' && message.ok ? message.index : 0",
        becomes: "type === 'appendReply' ? message.index : 0",
      },
    ],
  },
  {
    name: 'a log is not compared with the durable mark beside it',
    edits: [
      {
        file: 'src/log/recovery.ts',
        was: 'const mark = laterPosition(await readMark(modules), witness.mark);',
        becomes: 'const mark = laterPosition(await readMark(modules), undefined);',
      },
    ],
  },
  {
    name: 'the vote record is not written',
    edits: [
      {
        file: 'src/log/segmented-log.ts',
        was: 'await this.#writeVoteRecord({ term, vote });\n    this.#vote',
        becomes: 'this.#vote',
      },
    ],
  },
  {
    name: 'a torn tail is taken for damage',
    firstSeed: 61,
    edits: [
      {
        file: 'src/log/recovery.ts',
        was: 'const isTorn = !wasSynced && ',
        becomes: 'const isTorn = wasSynced && ',
      },
    ],
  },
  {
    name: 'a new member never announces itself',
    edits: [
      {
        file: ANNOUNCEMENT,
        was: 'if (this.#isAnnouncing ||',
        becomes: 'if (!this.#isAnnouncing ||',
      },
    ],
  },
  {
    name: 'an upgrade is finalized although a member runs an earlier release',
    edits: [
      {
        file: 'src/io/daemon/node/cluster/upgrade.ts',
        was: 'if (obstacles.length > 0 || reports.some(',
        becomes: 'if (reports.some(',
      },
    ],
  },
  {
    name: 'a member that was upgraded does not report what it can fold now',
    edits: [
      {
        file: 'src/io/daemon/node/cluster/upgrade.ts',
        was: 'if (reducersMax <= state().reducers.version) return;',
        becomes: 'if (reducersMax >= state().reducers.version) return;',
      },
    ],
  },
  {
    name: 'a leader sends its entries to a member whose release lacks their reducer version',
    edits: [
      {
        file: 'src/io/daemon/node/cluster/reducer-floor.ts',
        was: 'if (level >= FRAMES_LEVEL) return false;',
        becomes: 'if (level >= FRAMES_LEVEL_MIN) return false;',
      },
    ],
  },
  {
    name: 'a log that begins after a snapshot is folded without it',
    edits: [
      {
        file: 'src/io/daemon/node/storage/restore.ts',
        was: 'return log.firstIndex <= 1 ? null : noBase(log, problems);',
        becomes: 'return log.firstIndex < 0 ? noBase(log, problems) : null;',
      },
    ],
  },
  {
    name: 'a snapshot that came from the leader is put over a newer log at the next start',
    edits: [
      {
        file: 'src/io/daemon/node/storage/restore.ts',
        was: 'if (index <= log.hardState.commit || (chain !== undefined && hex(chain) === manifest.chain))',
        becomes: 'if (index < 0 && chain !== undefined)',
      },
    ],
  },
  {
    name: 'a snapshot stores windows that still change in place',
    attack: 'windows',
    edits: [
      {
        file: 'src/io/daemon/node/storage/create-parts.ts',
        was: 'keptView: () => machine.keptView(),',
        becomes: 'keptView: () => machine.view(),',
      },
    ],
  },
  {
    name: 'a backup or a dry run reads windows that still change in place',
    attack: 'windows',
    edits: [
      {
        file: 'src/io/daemon/node/node.ts',
        was: 'return this.#parts.machine.keptView();',
        becomes: 'return this.#parts.machine.view();',
      },
    ],
  },
];
