/** Explains in one sentence why a file that a setting names could not be read. */
export function readFailure(error: unknown, user = "The broker's user"): string {
  const { code, limit } = (error ?? {}) as { code?: string; limit?: string };
  switch (code) {
    case 'ENOENT':
    case 'ENOTDIR':
      return 'The file does not exist.';
    case 'EISDIR':
      return 'It is a directory.';
    case 'EFTYPE':
      return 'It is not a regular file.';
    case 'EFBIG':
      return `The file is too large${limit === undefined ? '' : `: the limit is ${limit}`}.`;
    case 'EACCES':
    case 'EPERM':
      return `${user} has no permission to read the file.`;
    default:
      return `The file cannot be read${code === undefined ? '' : ` (${code})`}.`;
  }
}
