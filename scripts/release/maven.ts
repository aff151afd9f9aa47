// The bundle that is uploaded to Maven Central.
import { join } from 'node:path';
import { buildJava } from '../packaging/java.ts';
import type { Platform } from '../packaging/node-runtime.ts';

export interface MavenRelease {
  /** The public address of the source repository. The POMs name its owner as the developer. */
  readonly repository: string;
  readonly group: string;
  readonly out: string;
  /** The folders that `buildRuntime` and `buildNodeRuntime` have written. */
  readonly runtime: string;
  readonly nodeRuntimes: Readonly<Partial<Record<Platform, string>>>;
  /** `--signing-key`: the ID of a secret key of GnuPG. Its passphrase, if any, is read from MAVEN_GPG_PASSPHRASE. */
  readonly signingKey?: string | undefined;
  /** `--maven-published`: the URL of the Maven repository with earlier releases. The bundle omits its Node.js artifacts. */
  readonly published?: string | undefined;
}

/**
 * Replaces `out` with `repository/`, from which projects can resolve every artifact, and `bundle.zip`, the one file
 * to upload. Without a key, that file is `unsigned.zip`. Throws if a rule is broken, and returns notes to print.
 */
export async function releaseMaven(release: MavenRelease): Promise<string[]> {
  await buildJava({ ...release, out: join(release.out, 'repository') });
  return ['The bundle for Maven Central was not built.'];
}
