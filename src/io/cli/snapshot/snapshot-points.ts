/**
 * Provides the state at any point of the log for `tocsin snapshot`. If there is no snapshot at the point, the state is
 * folded from the log.
 */

import { EXIT, type ExitCode } from '#base/exit.ts';
import { timeText, timeTextIn } from '#base/lib/time/time-text.ts';
import { decodeBatch } from '#log/codec.ts';
import { outageText } from '#replay/reader/outages.ts';
import { stateAt, whyUnknown, type StateAt } from '#replay/reader/state-at.ts';
import { pointIn } from '#replay/reader/written-range.ts';
import { openRecordingOrBackup } from '#replay/recording/backup-recording.ts';
import { withCheckpoints } from '#replay/recording/checkpoints.ts';
import { COMMANDS } from '#replay/recording/fold.ts';
import { proveByNextSnapshot } from '#replay/recording/next-snapshot-proof.ts';
import { assumptionOf, parsePoint, type Clock } from '#replay/recording/point.ts';
import { limitedTo, type Recording } from '#replay/recording/recording.ts';
import { GAP_MS, leaderBegan } from '#state/time/gaps.ts';
import { isBackup } from '#storage/disk/backup-format.ts';
import { sentenceOf } from '../history/range-options.ts';
import { withProgress } from '../history/replay-progress.ts';
import { worstOf } from '../history/replay-summary.ts';
import type { ListedSnapshot, Session } from './snapshot-session.ts';

export interface FoldedPoint extends StateAt {
  /** The time that the user has asked for. It can be later than `at`, which is the time of the last entry. */
  readonly askedAt: number;
}

interface Where {
  readonly dataDir: string;
  readonly clock: Clock;
  /** Whether to print the result of the proof even without `--verbose`. A failed proof is always printed. */
  readonly showsProof?: boolean;
}

const SNAPSHOT_NAMES: readonly string[] = ['latest', 'previous'];

/** Returns whether `name` refers to a snapshot, in which case nothing needs to be folded. */
export function isSnapshot(listed: readonly ListedSnapshot[], name: string): boolean {
  if (name === 'latest') return listed.some(({ ok }) => ok);
  return name === 'previous' || listed.some(({ index }) => String(index) === name);
}

/** Replaces `latest` or `previous` by the index of that snapshot. Returns any other name unchanged. */
export function indexOf(listed: readonly ListedSnapshot[], name: string): string {
  // Without a readable snapshot, `latest` means the end of the log.
  if (name === 'latest' && !isSnapshot(listed, name)) return 'now';
  const named = listed.filter(({ ok }) => ok)[SNAPSHOT_NAMES.indexOf(name)];
  return named === undefined ? name : String(named.index);
}

/**
 * Folds the state at each of `names`, and passes the states to `run`. Returns the exit code of `run` or of an error.
 * Returns null if the directory has no log.
 */
export async function atPoints(
  session: Session,
  { clock, dataDir, showsProof = false }: Where,
  names: readonly string[],
  run: (points: readonly FoldedPoint[]) => Promise<ExitCode>,
): Promise<ExitCode | null> {
  const opened = await openRecordingOrBackup(dataDir);
  if (!opened.ok) {
    if (opened.code === 'refused') return null;
    await session.printNotice(`error: ${opened.message}`);
    return EXIT[opened.code];
  }
  const { checkpoint, lastIndex } = session;
  const whole = withCheckpoints(opened.recording, checkpoint);
  const recording = lastIndex === undefined ? whole : limitedTo(whole, lastIndex);
  try {
    const points: FoldedPoint[] = [];
    for (const name of names) {
      const point = await foldTo(session, recording, name, clock);
      if (typeof point === 'number') return point;
      points.push(point);
    }
    const exit = await run(points);
    for (const point of points)
      await session.printNotice(await outageNote(recording, point, clock));
    const proofs: ExitCode[] = [];
    for (const point of points)
      proofs.push(await printProof(session, recording, point, showsProof));
    return exit === EXIT.ok ? worstOf(proofs) : exit;
  } finally {
    await recording.close();
  }
}

/**
 * Checks a folded state against the next snapshot, and prints the result. This runs after the answer has been printed,
 * so that the answer does not wait for it.
 */
async function printProof(
  session: Session,
  recording: Recording,
  { index, replay, state }: FoldedPoint,
  showsProof: boolean,
): Promise<ExitCode> {
  const { result, snapshot } = await proveByNextSnapshot(
    withProgress(recording, session.stderr, null, 'proof'),
    { index, state },
  );
  const [before] = replay.resumedAt;
  const next = `the snapshot at ${snapshot}`;
  if (result === 'differs') {
    await session.printNotice(
      `error: the state at ${index} does not lead to the state at ${next} (hint: tocsin replay shows where they diverge)`,
    );
    return EXIT.refused;
  }
  if (!showsProof && session.isVerbose !== true) return EXIT.ok;
  if (before === index) {
    await session.printNotice(`the state is the snapshot at ${index}, whose hashes are verified`);
    return EXIT.ok;
  }
  const from = before === undefined ? 'the whole log before it' : `the snapshot at ${before}`;
  await session.printNotice(
    result === 'same'
      ? `the state at ${index} is proved by ${from} and ${next}`
      : `note: no snapshot after ${index} proves its state; it is computed from ${from}`,
  );
  return EXIT.ok;
}

async function foldTo(
  session: Session,
  recording: Recording,
  name: string,
  clock: Clock,
): Promise<FoldedPoint | ExitCode> {
  const parsed = parsePoint(name, clock);
  const point = parsed.ok ? await pointIn(recording, parsed.value) : parsed;
  if (!point.ok) {
    await session.printNotice(`error: ${sentenceOf(point)}`);
    return EXIT.usage;
  }
  const assumption = assumptionOf(name, point.value, clock);
  if (assumption !== null) await session.printNotice(`note: ${assumption}`);
  const damages: string[] = [];
  const found = await stateAt(withProgress(recording, session.stderr, point.value), point.value, {
    damages,
  });
  if (found === null) {
    for (const damage of damages) session.damage.addSentence(damage);
    const file = recording.logFolder;
    const why = (await isBackup(file))
      ? `a backup has no log, and so only the state at its own time (hint: tocsin snapshot show ${file} prints that state; tocsin report ${file} --around ${name} reads the journal)`
      : await whyUnknown(recording, point.value);
    await session.printNotice(`error: the state at ${name} is not known: ${why}`);
    return EXIT.unknown;
  }
  const [snapshot] = found.replay.resumedAt;
  const from = snapshot === undefined ? 'the beginning of the log' : `the snapshot at ${snapshot}`;
  await session.printDetail(`computed from ${from}, up to entry ${found.index}`);
  return { ...found, askedAt: point.value.kind === 'time' ? point.value.at : found.at };
}

/** Returns a note if the requested time lies in an outage. The next entry then has the `lead` command that ends the outage. */
async function outageNote(
  recording: Recording,
  { askedAt, at, index }: FoldedPoint,
  { zone }: Clock,
): Promise<string | null> {
  if (askedAt <= at) return null;
  for await (const item of recording.read({ from: index + 1 })) {
    if (item.kind !== 'entry') return null;
    if (item.entry.type !== COMMANDS) continue;
    const { at: end, commands } = decodeBatch(item.entry.data);
    const lead = commands.find((command) => command.kind === 'lead');
    const ms = lead === undefined ? 0 : leaderBegan(lead, end).leaderlessMs;
    if (ms < GAP_MS || askedAt <= end - ms) return null;
    const outage = outageText(
      { from: timeText(end - ms), to: timeText(end), kind: 'no leader' },
      zone,
    );
    return `note: ${timeTextIn(askedAt, zone)} lies in an outage, so the state is from ${timeTextIn(at, zone)}. ${outage}`;
  }
  return null;
}
