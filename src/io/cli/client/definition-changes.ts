/**
 * `tocsin definition apply` and `tocsin definition rm` change the definitions that the API owns.
 *
 * `apply` sends nothing if the file is malformed, or if it uses a name that the configuration file owns. Otherwise it
 * sends one request for each item, after the items that it refers to. The output says for each item whether it was
 * applied. If an import wrote the file, `apply` keeps the items that somebody has edited on the node, and the people
 * whom the node or its configuration file already has.
 */

import { existsSync } from 'node:fs';
import { z } from 'zod';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { printable } from '#base/lib/text/characters.ts';
import { counted } from '#base/lib/text/counted.ts';
import { warningSentences } from '#base/lib/text/form-messages.ts';
import {
  DEFINITION_KINDS,
  definitionKey,
  KINDS,
  NOTIFIED_KINDS,
} from '#commands/config/definitions.ts';
import { jsonOf } from '#config/files/json.ts';
import {
  operationsOfKind,
  type DefinitionKind,
  type doneSchema,
} from '#service/api/definitions.ts';
import { ask, printFailure, type NodeFlags, type NodeResponse } from '../shared/ask-node.ts';
import type { Terminals } from '../shared/command-io.ts';
import type { NodeError, NodeProblem } from '../shared/node-errors.ts';
import { withAnswer } from '../shared/node-operations.ts';
import { Output } from '../shared/render-output.ts';
import type { ApplyFlags, Outcome } from '../vendors/apply-imported.ts';
import {
  keyOf,
  readDefinitionFile,
  recordFileOf,
  titleOf,
  type FileItem,
} from './definition-file.ts';

const KINDS_IN_ORDER = DEFINITION_KINDS.toSorted(
  (a, b) => KINDS[a].applyOrder - KINDS[b].applyOrder,
);

const storedSchema = z.object({
  name: z.string(),
  owner: z.string(),
  version: z.number(),
  definition: z.unknown(),
});

const putSchema = z.object({
  version: z.number(),
  definition: z.unknown(),
  warningParts: z.array(z.object({ detail: z.string(), path: z.string() })).default([]),
});

/** The definitions that the cluster already has, keyed by `KIND/NAME`. */
type Stored = ReadonlyMap<string, z.infer<typeof storedSchema>>;

export async function applyDefinitions(
  file: string,
  flags: ApplyFlags,
  io: Terminals,
): Promise<ExitCode> {
  const read = await readDefinitionFile(file);
  if (!read.ok) return refuseFile(read.problems, io);
  const problems = [...read.otherSections, ...problemsOfNames(read.items)];
  if (problems.length > 0) return refuseFile(problems, io);
  await new Output(io.stderr).lines(read.warnings);
  const isImported = existsSync(recordFileOf(file));
  const kinds = read.items.map(({ kind }) => kind);
  // An imported person or schedule can collide with any receiver, person or schedule, because they share their names.
  if (isImported && kinds.some((kind) => NOTIFIED_KINDS.includes(kind)))
    kinds.push(...NOTIFIED_KINDS);
  const stored = await askStored(kinds, flags);
  if (!stored.ok) return printFailure(stored, io);
  if (read.items.length === 0) await new Output(io.stderr).lines(['the file has no definitions']);
  const send = (items: readonly FileItem[]): Promise<Outcome> =>
    applyEach(items, stored.value, flags, io);
  const items = inOrder(read.items);
  if (isImported) {
    const { applyImported } = await import('../vendors/apply-imported.ts');
    const refuse = (lines: readonly string[]): Promise<ExitCode> => refuseFile(lines, io);
    return applyImported({ file, items, stored: stored.value, send, refuse }, flags, io);
  }
  const ofFile = read.items
    .filter((item) => stored.value.get(keyOf(item))?.owner === 'file')
    .map((item) => {
      const owned = 'is owned by the configuration file: change it there and reload';
      return item.located(`name: ${titleOf(item)} ${owned}`);
    });
  if (ofFile.length > 0) return refuseFile(ofFile, io);
  return (await send(items)).exit;
}

export async function removeDefinition(
  kind: DefinitionKind,
  name: string,
  flags: NodeFlags,
  io: Terminals,
): Promise<ExitCode> {
  if (!isAddressable(name)) {
    return printFailure({ exit: EXIT.refused, message: printable(unaddressable(name)) }, io);
  }
  const asked = await ask(operationsOfKind(kind).delete, { name }, flags);
  return printChange(asked, `${definitionKey(kind, name)} deleted`, io);
}

export async function renameDefinition(
  kind: DefinitionKind,
  [from, to]: readonly [from: string, to: string],
  flags: NodeFlags,
  io: Terminals,
): Promise<ExitCode> {
  if (!isAddressable(from)) {
    return printFailure({ exit: EXIT.refused, message: printable(unaddressable(from)) }, io);
  }
  const asked = await ask(operationsOfKind(kind).rename, { name: from, body: { name: to } }, flags);
  return printChange(asked, `${definitionKey(kind, from)} renamed to ${to}`, io);
}

async function printChange(
  asked: NodeResponse<z.infer<typeof doneSchema>>,
  done: string,
  io: Terminals,
): Promise<ExitCode> {
  if (!asked.ok) return printFailure({ ...asked, message: printable(asked.message) }, io);
  const warnings = warningSentences(asked.value);
  await new Output(io.stderr).lines(warnings.map((each) => printable(`warning: ${each}`)));
  await new Output(io.stdout).lines([printable(done)]);
  return EXIT.ok;
}

async function refuseFile(problems: readonly string[], { stderr }: Terminals): Promise<ExitCode> {
  await new Output(stderr).lines([...problems, 'error: nothing was applied']);
  return EXIT.refused;
}

export function problemsOfNames(items: readonly FileItem[]): readonly string[] {
  const seen = new Set<string>();
  return items.flatMap((item) => {
    if (!isAddressable(item.name)) return item.located(`name: ${unaddressable(item.name)}`);
    const isRepeated = seen.has(keyOf(item));
    seen.add(keyOf(item));
    const hint = 'the API keeps one definition for each name: rename one';
    return isRepeated ? item.located(`name: ${titleOf(item)} is repeated (hint: ${hint})`) : [];
  });
}

async function askStored(
  kinds: readonly DefinitionKind[],
  flags: NodeFlags,
): Promise<NodeResponse<Stored>> {
  const stored = new Map<string, z.infer<typeof storedSchema>>();
  for (const kind of new Set(kinds)) {
    const operation = withAnswer(operationsOfKind(kind).list, z.array(storedSchema));
    const asked = await ask(operation, {}, flags);
    // A token may be allowed to change definitions but not to read them. The items are then sent without a comparison.
    if (!asked.ok && asked.status === 403) continue;
    if (!asked.ok) return asked;
    for (const each of asked.value) stored.set(definitionKey(kind, each.name), each);
  }
  return { ok: true, value: stored };
}

export function inOrder(items: readonly FileItem[]): readonly FileItem[] {
  const byKey = new Map(items.map((item) => [definitionKey(item.kind, item.name), item]));
  // A time interval without a team refers to nothing, so it can go first.
  const ordered = new Set<FileItem>(
    items.filter(({ definition, kind }) => kind === 'time_intervals' && !('team' in definition)),
  );
  for (const item of KINDS_IN_ORDER.flatMap((each) => items.filter(({ kind }) => kind === each))) {
    const chain = new Set<FileItem>();
    let next: FileItem | undefined = item;
    for (; next !== undefined && !chain.has(next); next = byKey.get(prerequisiteOf(next))) {
      chain.add(next);
    }
    for (const each of [...chain].reverse()) ordered.add(each);
  }
  return [...ordered];
}

/** Returns the key of the definition that must be sent before the item: its fallback, or the schedule that it backs up. */
function prerequisiteOf({ definition, kind }: FileItem): string {
  const name = definition[kind === 'schedules' ? 'backs_up' : 'fallback'];
  const isScalar = ['string', 'number', 'boolean'].includes(typeof name);
  return isScalar ? definitionKey(kind === 'schedules' ? kind : 'receivers', String(name)) : '';
}

/**
 * Applies the items in order. A rejected item does not stop the others, but once the node is unavailable no further
 * item is sent.
 */
async function applyEach(
  items: readonly FileItem[],
  stored: Stored,
  flags: NodeFlags,
  io: Terminals,
): Promise<Outcome> {
  const stdout = new Output(io.stdout);
  const stderr = new Output(io.stderr);
  const onNode = new Map<FileItem, unknown>();
  const unconfirmed: FileItem[] = [];
  const left: string[] = [];
  let exit: ExitCode = EXIT.ok;
  for (const item of items) {
    if (exit === EXIT.unavailable) {
      left.push(`${keyOf(item)} not sent`);
      continue;
    }
    const applied = await apply(item, stored, flags);
    if (applied.ok) {
      const { change, definition, warnings } = applied.value;
      onNode.set(item, definition);
      await stderr.lines(
        warnings.map(({ detail, path }) => item.located(`warning: ${detail}`, path)),
      );
      await stdout.lines([printable(`${keyOf(item)} ${change}`)]);
      continue;
    }
    exit = applied.exit;
    const isRefused = exit === EXIT.refused;
    const problems = isRefused ? problemLines(applied) : [{ detail: applied.message, path: '' }];
    await stderr.lines(problems.map(({ detail, path }) => item.located(detail, path)));
    if (!isRefused) unconfirmed.push(item);
    left.push(`${keyOf(item)} ${isRefused ? 'refused' : 'not confirmed'}`);
  }
  if (left.length === 0) return { exit, onNode, unconfirmed };
  const applied = `${items.length - left.length} of ${counted(items.length, 'definition')}`;
  const lines = left.map((line) => `  ${printable(line)}`);
  await stderr.lines([`error: applied ${applied}; apply the file again for the rest:`, ...lines]);
  return { exit, onNode, unconfirmed };
}

interface Applied {
  /** The definition as the node shows it, with masks for its secrets. */
  readonly definition: unknown;
  readonly change: 'created' | 'changed' | 'unchanged';
  readonly warnings: readonly NodeProblem[];
}

async function apply(
  item: FileItem,
  stored: Stored,
  flags: NodeFlags,
): Promise<NodeResponse<Applied>> {
  const { definition: body, kind, name } = item;
  const before = stored.get(keyOf(item));
  if (jsonOf(before?.definition) === jsonOf(body)) {
    return { ok: true, value: { change: 'unchanged', definition: body, warnings: [] } };
  }
  // The node hides secrets in its answers, so only the node can tell whether an item with secrets has changed.
  const input = { name, query: { onlyIfChanged: true }, body };
  const asked = await ask(withAnswer(operationsOfKind(kind).put, putSchema), input, flags);
  if (!asked.ok) return asked;
  const { definition, version, warningParts: warnings } = asked.value;
  const change = version === before?.version ? 'unchanged' : 'changed';
  return {
    ok: true,
    value: { change: asked.status === 201 ? 'created' : change, definition, warnings },
  };
}

/** Returns a line for each problem of a refused definition. A problem without a key continues the line before it. */
function problemLines({
  problems = [],
  reason = '',
}: Omit<NodeError, 'status'>): readonly NodeProblem[] {
  // Nothing may be lost: the sentence may say more than its parts, and some errors have no parts.
  if (problems.map(({ detail }) => detail).join('; ') !== reason)
    return [{ detail: reason, path: problems[0]?.path ?? '' }];
  const lines: NodeProblem[] = [];
  for (const each of problems) {
    const last = each.path === '' ? lines.pop() : undefined;
    lines.push(last === undefined ? each : { ...last, detail: `${last.detail}; ${each.detail}` });
  }
  return lines;
}

/**
 * Returns whether a name can be a path segment of a URL. It cannot be empty, `.` or `..`, which URLs resolve however
 * they are encoded, and it cannot contain a lone surrogate.
 */
function isAddressable(name: string): boolean {
  return !/^\.{0,2}$|\p{Cs}/u.test(name);
}

function unaddressable(name: string): string {
  return `${JSON.stringify(name)} cannot be the name of a definition of the API`;
}
