/** Builds the curl commands that Tocsin offers to its users. */

/**
 * Returns a curl command with these arguments, which must be quoted for a shell already. The command retries for about
 * 30 seconds, so it survives the restart of a node. `--retry` alone would give up at once while the port is closed.
 */
export function curlLine(args: string): string {
  return `curl -fsS -m 15 --retry 5 --retry-connrefused ${args}`;
}
