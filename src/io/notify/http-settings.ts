/**
 * The secrets of an integration's settings, and the errors that end an attempt before it sends.
 *
 * Promise: whoever has read a file waits for a turn to render. The files of many notifications
 * arrive at once, and their texts are rendered next.
 */

import * as files from '../lib/secret-files.ts';
import { turnToRender } from '../lib/long-work.ts';

export { UnusableSetting } from '../lib/secret-files.ts';

/** A notification that no attempt can send, because of what a template made of its data. */
export class UnsendableText extends Error {}

/** A secret of the settings, or the content of the file that they name for it; empty without either. */
export async function readSecret(
  setting: string,
  inline: string | undefined,
  file: string | undefined,
): Promise<string> {
  const secret = await files.readSecret(setting, inline, file);
  if (file !== undefined) await turnToRender();
  return secret;
}

export async function readSecretFile(setting: string, file: string): Promise<string> {
  const secret = await files.readSecretFile(setting, file);
  await turnToRender();
  return secret;
}
