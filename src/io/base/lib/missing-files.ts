/** Handles the error for a file or folder that does not exist. */

/** For `catch`: returns null if the file or folder is missing, and throws any other error again. */
export function unlessMissing(error: NodeJS.ErrnoException): null {
  if (error.code === 'ENOENT') return null;
  throw error;
}
