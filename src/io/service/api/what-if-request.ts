/** The request with which a client asks a member to run `tocsin plan`, `tocsin what-if` or `tocsin tune` on the member's log. */

import { z } from 'zod';

/**
 * The most bytes of a request with all its files, and of all requests that wait or run on a member. A configuration has
 * about the same limit in the log.
 */
export const WHAT_IF_BYTES_MAX = 8 * 1024 * 1024;

/** The most paths that one pattern may match. No valid configuration has more files. */
const MATCHES_MAX = 1_024;

const sentConfigSchema = z
  .object({
    files: z
      .array(z.object({ path: z.string(), text: z.string() }))
      .describe(
        'The configuration file under the path that `args` has, and its templates and rule files under their paths joined to the folder of that file.',
      ),
    patterns: z
      .array(z.object({ pattern: z.string(), paths: z.array(z.string()).max(MATCHES_MAX) }))
      .default([])
      .describe(
        'For each item of `templates` and `rule_files`, the paths that it matches, relative to the folder of the configuration file.',
      ),
    keyHashes: z
      .record(z.string(), z.string())
      .default({})
      .describe(
        'The SHA-256 of the key in each `key_file` that the client has, by a path such as `intakes[0].key_file`.',
      ),
  })
  .describe(
    'The files for `--config`, or for the argument of `plan`. The member reads no file of its own in their place.',
  );

export const whatIfRequestSchema = z.strictObject({
  args: z
    .array(z.string())
    .describe(
      'The command line without a data directory. It begins with `plan`, `what-if` or `tune`.',
    ),
  config: sentConfigSchema.optional(),
  base: sentConfigSchema.optional().describe('The files for `--base` of `plan`, in the same form.'),
});
