/**
 * Gives nodes a compile cache of their own. A node changes a flag of V8 before it loads its modules, and V8 rejects code that
 * was compiled with other flags. In a shared cache, nodes and other subcommands would keep replacing each other's code.
 */

/** Returns the environment for a process that runs a node. */
export function envOfNode(): NodeJS.ProcessEnv {
  const shared = process.env['NODE_COMPILE_CACHE'];
  return { ...process.env, ...(shared !== undefined && { NODE_COMPILE_CACHE: `${shared}/nodes` }) };
}
