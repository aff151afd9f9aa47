// Damaged stores either load or are refused with a ConfigError. OTTLA_FUZZ_SEED and OTTLA_FUZZ_COUNT select a longer run.
import { X509Certificate } from 'node:crypto';
import { test } from 'vitest';
import { ConfigError } from '../../../../src/config/config-key.ts';
import { childrenOf, type DerElement, DerError, oidOf, readElement, Tag } from '../../../../src/security/tls/der.ts';
import { fc } from '../../../support/seeded-check.ts';
import { fixture, inlineKey, KEY_PASSWORD, keyStore, load, PEM_FILES, pem, type Settings } from './fixture.ts';

const run = { seed: Number(process.env.OTTLA_FUZZ_SEED ?? 1), numRuns: Number(process.env.OTTLA_FUZZ_COUNT ?? 60) };

/** Overwrites, inserts or removes a few bytes, with a preference for tags and extreme lengths. */
function damaged(original: Buffer): fc.Arbitrary<Buffer> {
  const byte = fc.oneof(fc.nat(255), fc.constantFrom(0, 1, 0x30, 0x7f, 0x80, 0x84, 0xa0, 0xff));
  const edit = fc.tuple(fc.noBias(fc.nat(original.length - 1)), fc.constantFrom(1, 1, 1, 1, 1, 1, 0, 9), byte);
  return fc
    .array(edit, { minLength: 1, maxLength: 2 })
    .map((edits) =>
      edits.reduce(
        (bytes, [at, removed, value]) =>
          Buffer.concat([bytes.subarray(0, at), Buffer.of(value), bytes.subarray(at + removed)]),
        original,
      ),
    );
}

async function loadOrRefuse(settings: Settings, file: Buffer): Promise<void> {
  await load(settings, () => file).catch((error) => {
    if (!(error instanceof ConfigError)) throw error;
  });
}

test('the DER reader fails only with DerError', async () => {
  const visit = (element: DerElement): void => {
    if (element.tag === Tag.OID) oidOf(element);
    if (element.tag & 0x20) childrenOf(element, element.tag).forEach(visit);
  };
  const property = fc.property(damaged(new X509Certificate(pem('ec.crt')).raw), (bytes) => {
    try {
      visit(readElement(bytes));
    } catch (error) {
      if (!(error instanceof DerError)) throw error;
    }
  });
  await fc.assert(property, { ...run, numRuns: run.numRuns * 20 });
});

// Without a password or a MAC, the damage gets past the integrity check and reaches the entries.
test.each([
  ['several.jks', { 'ssl.truststore.location': 'store' }, fixture('several.jks')],
  ['keystore.jks', keyStore('store'), fixture('keystore.jks')],
  ['PKCS12 with a MAC', keyStore('store'), fixture('openssl-one-iteration.p12')],
  ['PKCS12 without a MAC', keyStore('store', ''), fixture('openssl-unencrypted.p12')],
  ['PEM', { ...PEM_FILES, 'ssl.key.password': KEY_PASSWORD }, Buffer.from(pem('ec-sec1-3des.key', 'ec.crt'))],
])('%s', async (_, settings, original) => {
  await fc.assert(
    fc.property(damaged(original), (file) => loadOrRefuse(settings, file)),
    run,
  );
});

test.each(['ec.key', 'ec-pbes2.key', 'ec-sha1-3des.key'])('the content of %s', async (name) => {
  const [, begin, base64, end] = /^(.*)\n([^-]*)(.*)/.exec(pem(name))!;
  const property = fc.property(damaged(Buffer.from(base64!, 'base64')), (der) => {
    const settings = inlineKey(`${begin}${der.toString('base64')}${end}`, pem('ec.crt'));
    return loadOrRefuse({ ...settings, 'ssl.key.password': KEY_PASSWORD }, der);
  });
  await fc.assert(property, run);
});
