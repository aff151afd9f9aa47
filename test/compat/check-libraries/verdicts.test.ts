// Checks one lossy and one safe service of each library. matrix.ts checks all of them.
import { describe, test, vi } from 'vitest';
import { REMEDIES } from '../../../src/toolkit/control-api/advice/remedies.ts';
import { suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { runCheck } from './run-check.ts';
import { prepareService } from './services.ts';
import { LIBRARIES, variantsOf } from './variants.ts';

// These tests mostly wait.
vi.setConfig({ maxConcurrency: 6 });

/** The lossy forms include each kind of loss, and the safe ones a retry topic and transactions. */
const FORMS = {
  kafkajs: ['logged-errors', 'quick-start'],
  nestjs: ['quick-start', 'safe'],
  'confluent-kafka': ['skipped-commit', 'safe'],
  aiokafka: ['quick-start', 'safe'],
  sarama: ['async', 'quick-start'],
  'kafka-go': ['quick-start', 'safe'],
  java: ['quick-start', 'safe'],
  spring: ['quick-start', 'retryable-topic'],
  streams: ['own-producer', 'exactly-once'],
};

/** With these flags, the broker logs each problem that `explain` finds during the check. */
const EXPLAIN_FLAGS = ['--override', 'ottla.explain.log.enable=true', '--log-level', 'warn'];

for (const library of LIBRARIES) {
  const service = await prepareService(library);

  describe.skipIf(service.kind === 'missing').concurrent(suiteTitle(`ottla check with ${library}`, service), () => {
    const variants = variantsOf(library).filter(({ form }) => FORMS[library].includes(form));
    test.for(variants)('$form gets $expected', { timeout: 660_000 }, async (variant, { expect }) => {
      const flags = variant.expected === 'PASS' ? EXPLAIN_FLAGS : [];
      const { verdict, output } = await runCheck(toolsOf(service), variant, flags);
      expect(output.match(/WARN +coordinator: Group ".*/g)).toBeNull();
      expect(verdict, output).toBe(variant.expected);
      if (variant.form === 'retryable-topic') expect(output).toContain('orders-dlt');
      expect(output.includes('Warning (stalled)'), output).toBe(variant.name === 'kafkajs/quick-start');
      if (verdict === 'PASS') return expect(output).toContain('write-rejected (met)');
      // The library's passing form follows this remedy.
      expect(output).toContain(REMEDIES['commit-overtakes-output'][library === 'spring' ? 'java' : library]);
      expect(output).not.toMatch(/\(failed\).*no commit advanced/i);
      if (variant.losesOn === 'rejection') expect(output).toContain('write-rejected (failed)');
    });
  });
}
