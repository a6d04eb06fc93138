/** Reads the files of `tocsin plan`, and tells a configuration file from a file of definitions. */

import { EXIT } from '#base/exit.ts';
import { filesOf } from '#config/files/sent-files.ts';
import { problemText } from '#config/problems.ts';
import type { PlanDocument } from '#service/api/plan.ts';
import { fileConfigOf, isInFile } from '#state/config/lists.ts';
import { configOf } from '#state/match/routing.ts';
import { proposeConfig, type GivenFile } from '#tools/plan/config-proposal.ts';
import { newWarnings, NO_PROPOSAL, type Present, type Proposal } from '#tools/plan/proposal.ts';
import { definitionsIn, type DefinitionFile } from '../client/definition-file.ts';
import { CommandFailed } from '../shared/command-failed.ts';
import type { Terminals } from '../shared/command-io.ts';
import { packForPlan } from './remote-request.ts';
import { orUsageError } from './what-if-run.ts';

export async function proposalOf(
  present: Present,
  names: { readonly file: string; readonly base: string | undefined },
  { baseFiles, files }: Terminals,
): Promise<Proposal & Pick<PlanDocument, 'kind'>> {
  const given = await open(names.file, 'tocsin plan', files);
  const base =
    names.base === undefined ? undefined : await open(names.base, '--base', baseFiles ?? files);
  const read = definitionsIn(given.text, given.file);
  if (!hasDefinitions(read, present))
    return { kind: 'configuration', ...(await proposeConfig(present, given, base)) };
  const { inOrder, problemsOfNames } = await import('../client/definition-changes.ts');
  const { proposeDefinitions } = await import('#tools/plan/definitions-proposal.ts');
  const refusals = problemsOfNames(read.items);
  if (refusals.length > 0) return { kind: 'definitions', ...NO_PROPOSAL, refusals };
  const ofBase = base && definitionsIn(base.text, base.file);
  if (ofBase?.ok === false)
    throw new CommandFailed(EXIT.usage, `--base is not valid:\n${ofBase.problems.join('\n')}`);
  const proposal = await proposeDefinitions(present, inOrder(read.items), ofBase?.items);
  const ofYaml = newWarnings(read.warnings.map((each) => each.replace('warning: ', '')));
  return { kind: 'definitions', ...proposal, warnings: [...proposal.warnings, ...ofYaml] };
}

/**
 * `sent` has the files that a client has sent to this member. Without it, the file is packed as a client would pack it,
 * so that a data directory gives the same answer as a member.
 */
async function open(file: string, flag: string, sent: Terminals['files']): Promise<GivenFile> {
  const files = sent ?? filesOf(orUsageError(await packForPlan(file, flag)));
  const text = await files.readText(file, flag);
  if (!text.ok) throw new CommandFailed(EXIT.usage, problemText(text.problem));
  return { file, files, text: text.value };
}

/**
 * A file of definitions has only sections that the API can define. A configuration file without `route` looks the same,
 * but the configuration in force already has most of its items.
 */
function hasDefinitions(
  read: DefinitionFile,
  { state }: Present,
): read is Extract<DefinitionFile, { readonly ok: true }> {
  if (!read.ok || read.otherSections.length > 0) return false;
  const inForce = fileConfigOf(configOf(state).command.config);
  const owned = read.items.filter(({ kind, name }) => isInFile(inForce, kind, name));
  return owned.length < read.items.length / 2;
}
