// Times the `ottla` fixture. The package is laid out as in the wheel, with a link to the build as its runtime.
import { cpSync, existsSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runOrThrow } from '../../test/support/processes.ts';
import { preparePython } from '../../test/support/toolchain.ts';
import type { Build } from './builds.ts';

const TESTS = `import pytest

@pytest.mark.ottla(topics=["orders"])
@pytest.mark.parametrize("number", [1, 2])
def test_produce(ottla, number):
    ottla.produce("orders", [{"value": "paid"}])
`;

// The --durations option of pytest rounds to 10 ms.
const CONFTEST = `def pytest_runtest_logreport(report):
    if report.when == "setup":
        print(f"setup_ms={report.duration * 1000:.3f};")
`;

function createProject({ root }: Build, project: string): void {
  cpSync(join(root, 'packages', 'python', 'src', 'ottla'), join(project, 'ottla'), { recursive: true });
  const runtime = join(project, 'ottla', '_runtime');
  // An editable installation leaves its own runtime among the sources.
  rmSync(runtime, { recursive: true, force: true });
  symlinkSync(root, runtime);
  writeFileSync(join(project, 'test_start.py'), TESTS);
  writeFileSync(join(project, 'conftest.py'), CONFTEST);
}

/** Returns the setup times of a session's two tests, or no figures if Python is missing. */
export async function fixtureTimes(build: Build, scratch: string): Promise<number[]> {
  const toolchain = await preparePython();
  if (toolchain.kind === 'missing') {
    console.error(`The pytest fixture is not measured, because ${toolchain.what} is missing.`);
    return [];
  }
  const project = join(scratch, `pytest ${build.name}`);
  if (!existsSync(project)) createProject(build, project);
  const env = {
    ...process.env,
    OTTLA_NODE: process.execPath,
    OTTLA_CACHE_DIR: join(project, 'cache'),
    PYTEST_DISABLE_PLUGIN_AUTOLOAD: '1',
  };
  const args = ['-m', 'pytest', '-p', 'ottla.pytest_plugin', 'test_start.py'];
  const printed = await runOrThrow(toolchain.tools.python, args, { cwd: project, env });
  return [...printed.matchAll(/setup_ms=([\d.]+);/g)].map(([, ms]) => Number(ms));
}
