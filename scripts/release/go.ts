// Builds the Go module under the repository's address.

/** Replaces `out`, such as dist/release/go. */
export async function releaseGo(options: { repository: string; out: string }): Promise<void> {
  throw new Error(`The Go module for ${options.repository} cannot be built yet.`);
}
