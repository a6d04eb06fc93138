/**
 * Reloads the files of `--web-config` and `--config` for one request. Each file is applied or refused separately, so an
 * answer that reports a refusal also says what happened to the other file.
 */

import type { Reloaded } from '../../http/modules.ts';

export interface ReloadableFile {
  readonly path: string;
  readonly reload: () => Promise<Reloaded>;
}

export async function reloadFiles(
  config: ReloadableFile,
  web: ReloadableFile | null,
): Promise<Reloaded> {
  if (web === null) return config.reload();
  const ofWeb = await web.reload();
  const ofConfig = await config.reload();
  if (ofConfig.ok && ofWeb.ok) {
    const warnings = [...(ofConfig.warnings ?? []), ...(ofWeb.warnings ?? [])];
    return warnings.length === 0 ? ofConfig : { ok: true, warnings };
  }
  const message = [
    ...reportOf(`${config.path} (--config)`, ofConfig),
    ...reportOf(`${web.path} (--web-config)`, ofWeb),
  ].join('\n');
  const isPartial = [ofConfig, ofWeb].some((each) => each.ok || each.isTemporary === true);
  // A retry cannot help while the web configuration is invalid.
  return ofWeb.ok && !ofConfig.ok
    ? { ...ofConfig, message, isPartial }
    : { ok: false, message, isPartial };
}

/** Returns the lines that say whether a file was applied, with its warnings or its problems. */
function reportOf(file: string, reloaded: Reloaded): readonly string[] {
  if (reloaded.ok) {
    return [`applied: ${file}`, ...(reloaded.warnings ?? []).map((text) => `warning: ${text}`)];
  }
  const result = reloaded.isTemporary === true ? 'not confirmed' : 'refused';
  return [`${result}: ${file}`, reloaded.message];
}
