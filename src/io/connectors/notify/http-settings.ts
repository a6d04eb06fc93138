/**
 * Reads the secrets in an integration's settings, and defines the errors that end an attempt before it sends.
 *
 * After reading a file, each function waits for `turnToRender`. Otherwise the file reads of many notifications would
 * finish at once, and rendering all their templates would block the event loop.
 */

import { turnToRender } from '#base/lib/long-work.ts';
import * as files from '#base/lib/secret-files.ts';

export { UnusableSetting } from '#base/lib/secret-files.ts';

/** Thrown if a template renders something that no attempt could send, such as an invalid address. */
export class UnsendableText extends Error {}

/** Returns the content of `file` if a file is named, otherwise `inline`. Returns the empty string if neither is set. */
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
