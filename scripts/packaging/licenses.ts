// Collects the licences of everything in Ottla's folder into one text. The build fails if it finds code without one.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { RustUnavailableError } from './crates.ts';
import type { TreeFile } from './file-tree.ts';
import { nativeNotices } from './native-notices.ts';
import { noticeOf, npmComponent, SEPARATOR } from './notices.ts';

export interface InstalledPackage {
  readonly name: string;
  /** The names of the packages that hold its addons. */
  readonly optionalDependencies?: Readonly<Record<string, string>>;
  readonly files: readonly TreeFile[];
}

export const LICENSES_FILE = 'THIRD_PARTY_LICENSES';

const INCOMPLETE =
  'This build lacks the notices of the code inside the addons, so do not distribute it. To include them, install the latest Rust with rustup, and build again.';

/** The package of an addon has only the binary. Its licence file is in the package that depends on it. */
function packageNotice({ name, files }: InstalledPackage, packages: readonly InstalledPackage[]): string {
  const parent = packages.find(({ optionalDependencies = {} }) => name in optionalDependencies);
  return noticeOf({ ...npmComponent(files), files: [...files, ...(parent?.files ?? [])] });
}

/** A build for one's own use, such as `pip install` from a clone, must not need Rust. */
function availableNativeNotices(packages: readonly InstalledPackage[]): string[] {
  try {
    return nativeNotices(packages.flatMap(({ files }) => files));
  } catch (error) {
    if (!(error instanceof RustUnavailableError)) throw error;
    console.error(`${error.message}\n${INCOMPLETE}`);
    return [`${INCOMPLETE}\n`];
  }
}

/** `bundled` holds the licences of the packages that are compiled into the bundle. */
export function thirdPartyLicenses(bundled: string, packages: readonly InstalledPackage[]): string {
  const sections = packages.map((installed) => packageNotice(installed, packages));
  return [bundled, ...sections, ...availableNativeNotices(packages)].join(SEPARATOR);
}

/** Throws unless Ottla's folder has every notice that a release needs. */
export function checkNoticesComplete(runtime: string): void {
  if (readFileSync(join(runtime, LICENSES_FILE), 'utf8').includes(INCOMPLETE)) throw new Error(INCOMPLETE);
}
