// The published Kafka modules of Testcontainers start the image in place of Apache's or Confluent's.
import { describe, expect, onTestFinished, test } from 'vitest';
import { suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { prepareEngine, uniqueName, useEngine } from './engine.ts';
import { goProgram, javaProgram, nodeProgram, pythonProgram } from './testcontainers/programs.ts';

/** Most modules read the tag as a version of Confluent's image. That of Node.js refuses `latest`, and starts ZooKeeper below 8. */
const MODULES = [
  { language: 'Java', prepare: javaProgram, cases: ['7.9.0 KafkaContainer', '7.9.0 ConfluentKafkaContainer'] },
  { language: 'Python', prepare: pythonProgram, cases: ['7.9.0 default', '7.9.0 kraft'] },
  { language: 'Node.js', prepare: nodeProgram, cases: ['8.0.0', '7.9.0'] },
  { language: 'Go', prepare: goProgram, cases: ['7.9.0'] },
];
/** The reaper and the start-up checks would pull images. Each program removes its own container. */
const env = { TESTCONTAINERS_RYUK_DISABLED: 'true', TESTCONTAINERS_CHECKS_DISABLE: 'true' };

const toolchain = await prepareEngine();

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('Testcontainers', toolchain), async () => {
  const engine = useEngine(toolchain);

  for (const { language, prepare, cases } of MODULES) {
    const program = toolchain.kind === 'missing' ? toolchain : await prepare();
    const title = suiteTitle(`for ${language} produces and consumes: %s`, program);
    test.skipIf(program.kind === 'missing').each(cases)(title, async (tagAndMode) => {
      const [tag, ...mode] = tagAndMode.split(' ');
      const image = `localhost/${uniqueName()}:${tag}`;
      await engine.docker(['tag', engine.image, image]);
      onTestFinished(async () => void (await engine.docker(['rmi', image])));
      expect(await engine.host([...toolsOf(program), image, 'an order', ...mode], { env })).toBe('an order\n');
    });
  }
});
