// The published Kafka modules of Testcontainers start the image in place of Apache's or Confluent's.
import { describe, expect, test } from 'vitest';
import { suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { prepareEngine, useEngine } from './engine.ts';
import { goProgram, javaProgram, nodeProgram, pythonProgram } from './testcontainers/programs.ts';

const MODULES = [
  { language: 'Java', prepare: javaProgram, modes: ['KafkaContainer', 'ConfluentKafkaContainer'] },
  { language: 'Python', prepare: pythonProgram, modes: ['default', 'kraft'] },
  { language: 'Node.js', prepare: nodeProgram, modes: ['default', 'kraft'] },
  { language: 'Go', prepare: goProgram, modes: ['default'] },
];
/** The reaper and the start-up checks would pull images. Each program removes its own container. */
const env = { TESTCONTAINERS_RYUK_DISABLED: 'true', TESTCONTAINERS_CHECKS_DISABLE: 'true' };

const toolchain = await prepareEngine();

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('Testcontainers', toolchain), async () => {
  const engine = useEngine(toolchain);

  for (const { language, prepare, modes } of MODULES) {
    const program = toolchain.kind === 'missing' ? toolchain : await prepare();
    const title = suiteTitle(`for ${language} produces and consumes: %s`, program);
    test.skipIf(program.kind === 'missing').each(modes)(title, async (mode) => {
      expect(await engine.host([...toolsOf(program), engine.image, 'an order', mode], { env })).toBe('an order\n');
    });
  }
});
