import { APIS_WITH_OLD_VERSIONS } from '../../src/releases/old-clients/removed-versions.ts';
import { versionsOf } from './clients/raw-client.ts';

/** The versions of an API that Kafka 4.0 removed, ascending. */
export function oldVersionsOf(api: string): number[] {
  const length = APIS_WITH_OLD_VERSIONS.includes(api) ? versionsOf(api)[0]! : 0;
  return Array.from({ length }, (_, version) => version);
}
