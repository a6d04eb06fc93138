/** Predicts a reload of a configuration file. It folds the file into a copy of the state, and asks the code that a reload asks. */

import { listText } from '#base/lib/text/message-words.ts';
import type { ApplyConfig } from '#commands/config/config.ts';
import { sectionsOf, textOf } from '#config/config-difference.ts';
import {
  readConfigFile,
  readWholeOrPart,
  type ConfigFileOptions,
  type ConfigFiles,
} from '#config/files/file.ts';
import { problemText } from '#config/problems.ts';
import { EXPAND_HINT, readConfig, type ReadConfig } from '#config/read.ts';
import { withRuleGroupsOf } from '#config/rule-files/rule-files.ts';
import { warnOfGaps } from '#config/schedule-gaps.ts';
import { warnOfRotations } from '#config/warnings/rotations.ts';
import { refusalOfDetails, refusalOfGlobal } from '#daemon/app/config/file-refusals.ts';
import { onCallWarningsOf, takeOverWarnings } from '#daemon/app/config/reload-warnings.ts';
import { versionRefusal } from '#daemon/app/config/versioned-settings.ts';
import { realClock } from '#daemon/app/process/system-ports.ts';
import { refusalWithoutMemory } from '#daemon/node/admission/reloads.ts';
import { Projection } from '#fold/projection.ts';
import { changesBetween } from '#replay/timeline/configuration-changes.ts';
import { ChangeRefused } from '#replay/what-if/changes.ts';
import { fileCommandOf } from '#state/config/lists.ts';
import { configOf } from '#state/match/routing.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { editLines } from './edit-lines.ts';
import { FileEdits, MISFIT } from './file-edits.ts';
import { NO_PROPOSAL, type Present, type Proposal } from './proposal.ts';
import { withKeysOf } from './recorded-files.ts';
import { notesOnPossibleRenames, withSecretsOf } from './secrets-in-force.ts';
import { shardingFileFor, uncheckedOnShards } from './shared-file.ts';

/** A file, and where it and its templates and rule files are read from. */
export interface GivenFile {
  readonly file: string;
  readonly text: string;
  readonly files: ConfigFiles;
}

type Valid = Extract<ReadConfig, { readonly ok: true }>;

/** Throws `ChangeRefused` if the file cannot be compared with `givenBase`, or with the configuration in force. */
export async function proposeConfig(
  { at, index, now, state }: Present,
  given: GivenFile,
  givenBase: GivenFile | undefined,
): Promise<Proposal> {
  const inForce = fileCommandOf(configOf(state));
  const optionsFor = ({ file, text }: GivenFile): ConfigFileOptions => ({
    file,
    externalUrl: inForce.externalUrl,
    isSimulated: true,
    now,
    sharding: shardingFileFor(text, inForce),
  });
  const read = await readConfigFile(optionsFor(given), 'tocsin plan', given.files);
  if (!read.ok) return { ...NO_PROPOSAL, refusals: read.problems.map(problemText) };
  const running = await readRecorded(inForce, now);
  const ofBase = givenBase && (await readBase(givenBase, optionsFor(givenBase)));
  const recorded = running === null ? inForce : comparable(running, inForce);
  const base =
    ofBase === undefined ? recorded : withSecretsOf(comparable(ofBase, inForce), inForce);
  const edited = withSecretsOf(
    { kind: 'config', ...read.command },
    inForce,
    ofBase?.command.source,
  );
  const baseText = ofBase?.command.source ?? inForce.source;
  const lines = [...editLines(baseText, read.command.source), ...changesOfOtherFiles(base, edited)];
  const edits = lines.length > 0 ? lines : changesBetween(base, edited);
  const fileEdits = new FileEdits(base, edited);
  const isBaseInForce =
    base === recorded ||
    (editLines(inForce.source, baseText).length === 0 &&
      changesBetween(recorded, base).length === 0);
  const proposal = {
    edits,
    warnings: warningsOfFile(read, ofBase ?? running),
    notes: [
      ...(isBaseInForce ? [] : [BASE_DIFFERS]),
      ...(ofBase ? [] : notesOnPossibleRenames(edited, inForce)),
      ...uncheckedSecrets(read, ofBase ?? running),
    ],
    wanted: [],
  };
  const command = isBaseInForce ? edited : fileEdits.applyTo(inForce);
  const details = { emptyPatterns: [], undefinedTemplates: [], ...read };
  const refusal =
    versionRefusal(command, state) ??
    runToCompletion(refusalWithoutMemory(command, state, at)) ??
    runToCompletion(refusalOfDetails(command, details, state)) ??
    (globalTextOf(command) === globalTextOf(inForce)
      ? null
      : runToCompletion(refusalOfGlobal(command, details, state, { showsReason: false })));
  if (refusal !== null) return { ...proposal, refusals: refusal.split('\n') };
  const projection = new Projection(state);
  const transitions = projection.apply(index + 1, { at, commands: [command] });
  const after = projection.state;
  const modules = { clock: realClock, globalOf: () => Promise.resolve(read.global) };
  const ofReload = [
    ...(await onCallWarningsOf(state, after, now, modules)),
    ...takeOverWarnings(transitions, after, at),
  ];
  // Every reload repeats some warnings, such as the warning about an override whose person is gone.
  const repeated = new Set([
    ...(await onCallWarningsOf(state, state, now, modules)),
    ...takeOverWarnings([], state, at),
  ]);
  const change = { command: edited, from: null, withEdits: fileEdits.applyTo, text: given.file };
  return {
    ...proposal,
    refusals: [],
    warnings: [
      ...ofReload.map((text) => ({ text, isNew: !repeated.has(text) })),
      ...proposal.warnings,
    ],
    after,
    wanted: edits.length === 0 ? [] : [{ kind: 'config', ...change }],
    incomplete: () => [
      ...uncheckedOnShards(given.text, givenBase?.text, inForce),
      ...(fileEdits.hasMisfit ? [MISFIT] : []),
    ],
  };
}

const BASE_DIFFERS =
  'the file of --base differs from the configuration in force, and this plan does not judge these differences';

/** A base from `git show` may lie in a folder without its rule files. Then only its own text is read. */
async function readBase({ files, text }: GivenFile, options: ConfigFileOptions): Promise<Valid> {
  const whole = await readConfigFile(options, '--base', files);
  if (whole.ok) return whole;
  const alone = await readWholeOrPart(text, options);
  if (alone.ok) return alone;
  throw new ChangeRefused(`--base is not valid:\n${alone.problems.map(problemText).join('\n')}`);
}

/**
 * Reads the text of the configuration in force in the same way as the proposed file: without variables and files of
 * secrets. Otherwise each such secret would look like an edit. Returns null if this release refuses the text.
 */
async function readRecorded(
  { externalUrl, origin, source }: ApplyConfig,
  now: number,
): Promise<Valid | null> {
  const read = readConfig(source, {
    file: origin,
    externalUrl,
    isRecorded: true,
    isSimulated: true,
  });
  if (!read.ok) return null;
  const { command, schedulePositions, warnings } = read;
  const gaps = await warnOfGaps(command.config, schedulePositions, now);
  const rotations = await warnOfRotations(command.config, schedulePositions, now);
  return { ...read, warnings: [...warnings, ...gaps, ...rotations] };
}

/** Returns a configuration to compare with. If it was read without its templates or rule files, it takes them from `inForce`. */
function comparable({ command, templates: patterns }: Valid, inForce: ApplyConfig): ApplyConfig {
  const hasRules = command.config.monitors.some(({ ruleGroups = [] }) => ruleGroups.length > 0);
  const config = hasRules ? command.config : withRuleGroupsOf(command.config, inForce.config);
  const templates = command.templates ?? (patterns.length > 0 ? inForce.templates : undefined);
  return withKeysOf(
    { kind: 'config', ...command, config, ...(templates && { templates }) },
    inForce,
  );
}

function globalTextOf({ source }: ApplyConfig): string {
  return textOf(sectionsOf(source)['global']);
}

/** Describes the edits of templates and rule files. */
function changesOfOtherFiles(
  base: ApplyConfig,
  { config, templates = [] }: ApplyConfig,
): readonly string[] {
  return changesBetween(base, {
    ...base,
    templates,
    config: withRuleGroupsOf(base.config, config),
  });
}

/**
 * Returns the warnings of `tocsin check config`. Lines move with each edit, so an old warning is recognized by its
 * message. A secret with `${NAME}` gets no warning, because the members may run with `--config-expand-env`.
 */
function warningsOfFile({ warnings }: Valid, before: Valid | null): Proposal['warnings'] {
  const known = Map.groupBy(before?.warnings ?? [], ({ message }) => message);
  return warnings
    .filter(({ hint }) => hint !== EXPAND_HINT)
    .map((each) => ({
      text: problemText(each),
      isNew: known.get(each.message)?.pop() === undefined,
    }));
}

const FILES_NAMED = 3;

/** Returns a note if the edits name new files of secrets. A plan does not check such files, because CI does not have them. */
function uncheckedSecrets(read: Valid, before: Valid | null): readonly string[] {
  const namesIn = (each: Valid | null): Set<string> =>
    new Set([...(each?.files ?? []), ...(each?.keyFiles ?? [])].map(({ name }) => name));
  const added = [...namesIn(read).difference(namesIn(before))];
  if (added.length === 0) return [];
  const names = listText(added.slice(0, FILES_NAMED), added.length);
  return [`a plan does not check files of secrets, so make sure that every member has ${names}`];
}
