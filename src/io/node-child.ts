/** Starts every Node.js child process, without the watch mode or the debugger of the program that runs Ottla. */
import { type ChildProcess, type ForkOptions, fork, spawn } from 'node:child_process';
import type { Timer, TimerHandle } from '../base/clock.ts';

/** A debugger would pause the child, or compete for its parent's port. Other options stay, as Yarn needs them. */
const PARENT_OPTION = /^(--(inspect|watch)(-[a-z-]+)?|--debug-port|--eval|-e)(=|$)/;
const PARENT_OPTION_WITH_VALUE = /^(--(inspect-(port|publish-uid)|watch-(path|kill-signal)|debug-port|eval)|-e)$/;
const NODE_OPTIONS_WORD = /(?:"(?:\\.|[^"\\])*"|[^ "])+/g;

const LAST_MESSAGES_MS = 100;

type NodeChildOptions = Pick<ForkOptions, 'detached' | 'env' | 'execArgv' | 'serialization' | 'stdio'>;

export function startNodeChild(script: string, args: readonly string[], given: NodeChildOptions): ChildProcess {
  // With this variable of `node --watch`, the child would send a message for each module that it loads.
  const { WATCH_REPORT_DEPENDENCIES, VSCODE_INSPECTOR_OPTIONS, ...env } = given.env ?? process.env;
  const nodeOptions = env['NODE_OPTIONS']?.match(NODE_OPTIONS_WORD);
  if (nodeOptions) env['NODE_OPTIONS'] = withoutParentOptions(nodeOptions).join(' ');
  const execArgv = withoutParentOptions(given.execArgv ?? process.execArgv);
  const options = { ...given, env, execArgv, windowsHide: true };

  const hasChannel = Array.isArray(given.stdio) && given.stdio.includes('ipc');
  return hasChannel ? fork(script, args, options) : spawn(process.execPath, [...execArgv, script, ...args], options);
}

/**
 * Passes on the messages that have the property `key`, until the returned function is called. Node.js and preloaded
 * modules use the same channel.
 */
export function onOwnMessage<Message>(
  child: ChildProcess,
  key: keyof Message,
  listener: (message: Message) => void,
): () => void {
  const onMessage = (message: unknown): void => {
    if (typeof message === 'object' && message !== null && key in message) listener(message as Message);
  };
  child.on('message', onMessage);
  return () => child.off('message', onMessage);
}

/**
 * Calls `listener` once, when the child has exited, and its output and messages have been read. That is the event `close`,
 * but Deno often omits it for a child with an IPC channel. Returns a function that cancels the call.
 */
export function onEnded(child: ChildProcess, timer: Timer, listener: () => void): () => void {
  const streams = [child.stdout, child.stderr].flatMap((stream) => stream ?? []);
  let lastMessages: TimerHandle | null = null;
  // A listener that is removed during an event still receives it. The last stream's `close` emits the child's `close`,
  // so `check` can run after `end`.
  let isWatching = true;

  const check = (): void => {
    if (!isWatching) return;
    const hasExited = child.exitCode !== null || child.signalCode !== null;
    if (hasExited && streams.every((stream) => stream.closed)) lastMessages ??= timer.schedule(LAST_MESSAGES_MS, end);
  };
  const cancel = (): void => {
    isWatching = false;
    lastMessages?.cancel();
    child.off('close', end).off('exit', check);
    for (const stream of streams) stream.off('close', check);
  };
  function end(): void {
    if (!isWatching) return;
    cancel();
    listener();
  }

  child.on('close', end).on('exit', check);
  for (const stream of streams) stream.on('close', check);
  check();
  return cancel;
}

function withoutParentOptions(words: readonly string[]): string[] {
  return words.filter(
    (word, index) => !PARENT_OPTION.test(word) && !PARENT_OPTION_WITH_VALUE.test(words[index - 1] ?? ''),
  );
}
