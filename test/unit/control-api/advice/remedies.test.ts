import { expect, test } from 'vitest';
import { type Library, libraryOf } from '../../../../src/toolkit/control-api/advice/libraries.ts';
import {
  BUILT_ON,
  mayLackCodec,
  type Problem,
  REMEDIES,
  settingFor,
} from '../../../../src/toolkit/control-api/advice/remedies.ts';
import { LIBRARIES, variantsOf } from '../../../compat/check-libraries/variants.ts';
import { casesOf } from '../../../compat/check-shapes/cases.ts';
import { WIRED } from '../../../compat/check-shapes/wired.ts';
import { ADVICE, SETTINGS } from '../../../compat/remedies/followed.ts';

const survivesStoreErrors = ({ name, form, faults }) =>
  WIRED.includes(name) && form === 'safe' && faults.includes('store-error');

/** The libraries that follow each remedy, by the shard that runs them. The safe form of a service follows the remedy for its loss. */
const FOLLOWED = {
  explain: { ...ADVICE, ...SETTINGS },
  check: {
    'commit-overtakes-output': LIBRARIES.filter((name) => variantsOf(name).some(({ expected }) => expected === 'PASS')),
    'dependency-reset': casesOf('java').some(survivesStoreErrors) ? ['java'] : [],
    stalled: ['kafkajs'],
    'unclean-stop': ['kafkajs'],
  },
};

/** These entries are not for one library that a program could import. */
const TESTED_AS = { librdkafka: 'confluent-kafka', 'possibly-kafkajs': 'kafkajs', 'possibly-nestjs': 'nestjs' };

/** Problems that share their entries also share their tests. */
const librariesThatFollow = (problem) =>
  Object.values(FOLLOWED)
    .flatMap((table) => Object.entries(table))
    .flatMap(([other, libraries]) => (REMEDIES[other] === REMEDIES[problem] ? libraries : []));

test('a library gets a remedy of its own, or an inherited one, only if a test follows it with that library', () => {
  const unfollowed = Object.entries(REMEDIES).flatMap(([problem, { principle, other, ...byLibrary }]) =>
    ([...Object.keys(byLibrary), ...Object.keys(BUILT_ON)] as Library[])
      .filter((library) => ![principle, other].includes(settingFor({ library }, problem as Problem)))
      .filter((library) => !librariesThatFollow(problem).includes(TESTED_AS[library] ?? library))
      .map((library) => `${problem} with ${library}`),
  );
  expect(unfollowed).toEqual([]);
});

test('confluent-kafka-javascript does not get the setting of librdkafka that makes its connect() throw', () => {
  const library = libraryOf({ clientId: 'rdkafka', softwareName: 'confluent-kafka-javascript' });
  expect(settingFor({ library }, 'commit')).toContain("'enable.auto.commit': true");
  expect(settingFor({ library }, 'commit')).not.toContain('offset.store');
});

test('kafka-go is not told to change a metadata setting that it does not have', () => {
  expect(settingFor({ library: 'kafka-go' }, 'metadata-age')).toBe(REMEDIES['metadata-age'].principle);
});

test('a codec is suspected only where a plain installation lacks it', () => {
  expect(mayLackCodec({ library: 'kafkajs' }, 'lz4')).toBe(true);
  expect(mayLackCodec({ library: 'kafkajs' }, 'gzip')).toBe(false);
  expect(mayLackCodec({ library: 'confluent-javascript' }, 'lz4')).toBe(false);
  expect(settingFor({ library: 'aiokafka' }, 'codec', 'zstd')).toContain('aiokafka[zstd]');
});
