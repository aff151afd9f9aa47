/**
 * What `codec-source.ts` would write and compile, by `decode/<message>-v<version>` and `encode/…`. Empty here: the build puts those that a
 * broker's start needs into the bundle (scripts/written-codecs.js), where V8's code cache has them compiled.
 */
export const writtenCodecs: Readonly<Record<string, (runtime: object, constants?: readonly unknown[]) => unknown>> = {};
