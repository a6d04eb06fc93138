/**
 * Runs `tocsin definition apply` for a file that an import wrote. A team applies such a file several times, and edits the
 * definitions in between. So the items that the node has from somewhere else are kept.
 */

import { z } from 'zod';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { printable } from '#base/lib/text/characters.ts';
import { counted } from '#base/lib/text/counted.ts';
import { STATUS_OPERATIONS } from '#service/api/status.ts';
import { keyOf, recordFileOf, titleOf, type FileItem } from '../client/definition-file.ts';
import { ask, printFailure, type NodeFlags } from '../shared/ask-node.ts';
import type { Terminals } from '../shared/command-io.ts';
import { withAnswer } from '../shared/node-operations.ts';
import { Output } from '../shared/render-output.ts';
import {
  apiCollision,
  configCollision,
  emailCollisions,
  kindCollisions,
  type NodeDefinitions,
} from './apply-collisions.ts';
import { ApplyRecord, isSamePerson, readRecord, type Standing } from './apply-record.ts';

export interface ApplyFlags extends NodeFlags {
  /** Items as `KIND/NAME`, separated by commas, or `all`. */
  readonly overwrite?: string;
}

export interface Outcome {
  readonly exit: ExitCode;
  /** The definition that the node has for each item that was applied. */
  readonly onNode: ReadonlyMap<FileItem, unknown>;
  /** The items that were sent, and may or may not have been applied. */
  readonly unconfirmed: readonly FileItem[];
}

export interface ImportedFile {
  readonly file: string;
  readonly items: readonly FileItem[];
  readonly stored: NodeDefinitions;
  readonly send: (items: readonly FileItem[]) => Promise<Outcome>;
  /** Prints the problems, and says that nothing was applied. */
  readonly refuse: (problems: readonly string[]) => Promise<ExitCode>;
}

export async function applyImported(
  { file, items, refuse, send, stored }: ImportedFile,
  flags: ApplyFlags,
  io: Terminals,
): Promise<ExitCode> {
  const onNode = (key: string): unknown => stored.get(key)?.definition;
  const isInConfig = (item: FileItem): boolean => stored.get(keyOf(item))?.owner === 'file';
  const saved = readRecord(file);
  if (saved === null)
    return refuse([`${recordFileOf(file)} is damaged: convert again with --saved`]);
  const overwritten = new Set(flags.overwrite?.split(','));
  const keys = new Set(['all', ...items.map(keyOf)]);
  const unknown = [...overwritten].filter((key) => !keys.has(key)).join(', ');
  if (unknown !== '') {
    return refuse([
      `--overwrite: the file has no ${unknown} (hint: write KIND/NAME, as in people/ana)`,
    ]);
  }
  const fixed = items.filter((item) => isInConfig(item) && overwritten.has(keyOf(item)));
  if (fixed.length > 0) return refuse(fixed.map(cannotOverwriteText));
  const schema = z.object({ clusterId: z.string() });
  const status = await ask(withAnswer(STATUS_OPERATIONS.get, schema), {}, flags);
  if (!status.ok) return printFailure(status, io);
  const record = new ApplyRecord(file, saved, status.value.clusterId);
  const by: Record<Standing, FileItem[]> = {
    send: [],
    edited: [],
    conflict: [],
    samePerson: [],
    foreign: [],
  };
  for (const item of items) {
    const isOverwritten = overwritten.has('all') || overwritten.has(keyOf(item));
    const definition = onNode(keyOf(item));
    // The API cannot change a definition of the configuration file, so such an item is never sent.
    if (isInConfig(item)) by[isSamePerson(item, definition) ? 'samePerson' : 'foreign'].push(item);
    else by[isOverwritten ? 'send' : record.standingOf(item, definition)].push(item);
  }
  const collisions = [
    ...by.foreign.map((item) =>
      isInConfig(item) ? configCollision(item, onNode(keyOf(item))) : apiCollision(item),
    ),
    ...kindCollisions(by.send, stored),
    ...emailCollisions(by.send, stored),
  ];
  if (collisions.length > 0) return refuse(collisions);

  record.save(by.send);
  const outcome = await send(by.send);
  for (const [item, definition] of outcome.onNode) record.sent(item, definition);
  for (const item of by.conflict) record.told(item);
  record.save(outcome.unconfirmed);

  const kept = (item: FileItem, why: string): string => printable(`${keyOf(item)} kept: ${why}`);
  await new Output(io.stdout).lines([
    ...by.samePerson.map((item) =>
      kept(
        item,
        isInConfig(item)
          ? 'the configuration file has this person, who is paged on the channels in that file'
          : 'the node already had this person',
      ),
    ),
    ...[...by.edited, ...by.conflict].map((item) =>
      kept(
        item,
        `somebody has ${onNode(keyOf(item)) === undefined ? 'removed or renamed' : 'edited'} it`,
      ),
    ),
  ]);
  const former = record.formerKeys.filter(
    (key) => !keys.has(key) && stored.get(key)?.owner === 'api',
  );
  await new Output(io.stderr).lines(former.map(formerText));
  if (by.conflict.length === 0) return outcome.exit;
  await new Output(io.stderr).lines([
    `error: both the import and somebody on the node have changed ${counted(by.conflict.length, 'definition')}, and the node's version is kept.`,
    "Carry the import's changes over by hand, or replace the node's version by applying again with:",
    printable(`  --overwrite ${by.conflict.map(keyOf).join(',')}`),
  ]);
  return outcome.exit === EXIT.ok ? EXIT.refused : outcome.exit;
}

function cannotOverwriteText(item: FileItem): string {
  return item.located(
    `name: --overwrite cannot replace ${titleOf(item)} of the configuration file (hint: change the configuration file and reload, and leave ${keyOf(item)} out of --overwrite)`,
  );
}

function formerText(key: string): string {
  return printable(
    `warning: the import no longer has ${key}, but the node keeps it (hint: tocsin definition rm ${key.replace('/', ' ')})`,
  );
}
