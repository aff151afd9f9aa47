/** Runs the cases of the cost table one at a time, for the test and for the benchmark. */
import { errorStack } from '../../src/base/error-text.ts';
import { RawConnection } from '../../test/support/clients/raw-client.ts';
import { temporaryFolder } from '../../test/support/processes.ts';
import { CappedProcess } from './capped-process.ts';
import type { Figures } from './meter.ts';
import {
  type BrokerSetup,
  type CliRun,
  type CostBroker,
  type CostCase,
  type CostContext,
  type Outcome,
  problemOf,
  SERVED,
} from './row.ts';

export interface CaseResult {
  readonly outcome: Outcome;
  /** Why the case fails, or null if it passes. */
  readonly problem: string | null;
  /** Null unless the runner is metered. */
  readonly figures: Figures | null;
}

interface StartedBroker extends CostBroker {
  readonly setup: BrokerSetup;
  readonly process: CappedProcess;
}

const HOST = '127.0.0.1';
const SHOWN_OUTPUT_LENGTH = 3000;
const INTERNAL_ERROR_LINE = /^.*failed unexpectedly.*$/m;
const STACK_TRACE = /\n\s+at .+:\d+:\d+/;

export class CostRunner {
  readonly #isMetered: boolean;
  #broker: StartedBroker | null = null;

  constructor({ isMetered }: { readonly isMetered: boolean }) {
    this.#isMetered = isMetered;
  }

  async run(costCase: CostCase): Promise<CaseResult> {
    const { row, size } = costCase;
    const broker = row.broker === undefined ? null : await this.#brokerFor(row.broker);
    const folder = temporaryFolder('cost');
    let cliFigures: Figures | null = null;
    const context: CostContext = {
      get broker() {
        if (broker === null) throw new Error(`The row ${row.entry} has no broker.`);
        return broker;
      },
      folder: folder.path,
      runCli: async (run) => {
        const result = await this.#runCli(run, folder.path);
        cliFigures = result.figures;
        return result.outcome;
      },
    };
    let isBrokerReusable = false;
    try {
      await row.prepare?.(context, size);
      cliFigures = null;
      await broker?.process.takeFigures();
      const logStart = broker?.output().length ?? 0;
      const reported = await row
        .run(context, size)
        .catch((error: unknown): Outcome => ({ kind: 'failed', message: errorStack(error) }));
      const outcome = (broker === null ? null : await failureOf(broker, logStart)) ?? reported;
      const figures = cliFigures ?? (await broker?.process.takeFigures()) ?? null;
      isBrokerReusable = outcome.kind !== 'failed' && row.spoilsBroker !== true;
      return { outcome, problem: problemOf(costCase, outcome), figures };
    } finally {
      folder.remove();
      if (broker !== null && !isBrokerReusable) await this.stopBroker();
    }
  }

  async stopBroker(): Promise<void> {
    await this.#broker?.process.remove();
    this.#broker = null;
  }

  async #brokerFor(setup: BrokerSetup): Promise<StartedBroker> {
    if (this.#broker?.setup === setup) return this.#broker;
    await this.stopBroker();
    const args = ['--ephemeral', '--host', HOST, '--port', '0', ...setup.args];
    const process = new CappedProcess({ args }, { isMetered: this.#isMetered });
    try {
      const port = await process.untilServingOrExit();
      if (port === null) throw new Error(`The broker did not start:\n${process.output()}`);
      const broker = { setup, process, host: HOST, port, output: () => process.output() };
      await setup.fill?.(broker);
      this.#broker = broker;
      return broker;
    } catch (error) {
      await process.remove();
      throw error;
    }
  }

  async #runCli(run: CliRun, cwd: string): Promise<{ outcome: Outcome; figures: Figures | null }> {
    const process = new CappedProcess(run, { cwd, isMetered: this.#isMetered });
    try {
      const isServing = (await process.untilServingOrExit()) !== null;
      return { outcome: isServing ? SERVED : outcomeOfExit(process), figures: await process.takeFigures() };
    } finally {
      await process.remove();
    }
  }
}

/** A refusal is a small exit code with a message. A signal, an abort or a stack trace is a failure. */
function outcomeOfExit(process: CappedProcess): Outcome {
  const { exitCode } = process;
  if (exitCode === 0) return SERVED;
  const message = process.output().slice(-SHOWN_OUTPUT_LENGTH);
  const isRefusal = (exitCode === 1 || exitCode === 2) && !STACK_TRACE.test(message);
  return isRefusal ? { kind: 'refused', message } : { kind: 'failed', message: `Exit code ${exitCode}:\n${message}` };
}

/** Returns a failure if the broker no longer responds, or has logged an internal error since `logStart`. */
async function failureOf(broker: CostBroker, logStart: number): Promise<Outcome | null> {
  const connection = await RawConnection.open({ host: broker.host, port: broker.port }).catch(() => null);
  const answer = await connection?.send({ api: 'ApiVersions', version: 0 });
  connection?.close();
  const log = broker.output().slice(logStart);
  if (answer?.kind !== 'answer') {
    return { kind: 'failed', message: `The broker no longer responds:\n${log.slice(-SHOWN_OUTPUT_LENGTH)}` };
  }
  const line = INTERNAL_ERROR_LINE.exec(log)?.[0];
  return line === undefined ? null : { kind: 'failed', message: line.slice(-SHOWN_OUTPUT_LENGTH) };
}
