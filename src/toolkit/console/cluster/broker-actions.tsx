import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { LocalState } from '../../public/cluster.ts';
import { call } from '../shell/api.ts';
import { broker } from '../shell/broker.ts';
import { refresh } from '../shell/polling.ts';
import { Command } from '../ui/command.tsx';
import { confirm } from '../ui/confirm.tsx';
import { toast } from '../ui/toast.tsx';

const ACTIONS = {
  Kill: { operation: 'killBroker', done: 'Killed', wayBack: 'restart' },
  Pause: { operation: 'pauseBroker', done: 'Paused', wayBack: 'heal' },
  Isolate: { operation: 'isolateBroker', done: 'Isolated', wayBack: 'heal' },
  Heal: { operation: 'healBroker', done: 'Healed', wayBack: null },
  Restart: { operation: 'restartBroker', done: 'Restarted', wayBack: null },
} as const;

type Label = keyof typeof ACTIONS;

const OFFERED: Readonly<Record<LocalState, readonly Label[]>> = {
  running: ['Kill', 'Pause', 'Isolate', 'Restart'],
  paused: ['Kill', 'Heal', 'Restart'],
  isolated: ['Kill', 'Heal', 'Restart'],
  down: ['Restart'],
};

function useChange(): [isBusy: boolean, run: (action: () => Promise<unknown>) => void] {
  const [isBusy, setBusy] = useState(false);
  const run = (action: () => Promise<unknown>): void => {
    setBusy(true);
    void action()
      .catch((error: Error) => toast(error.message))
      .finally(() => {
        setBusy(false);
        refresh();
      });
  };
  return [isBusy, run];
}

export function RecoverButton(): JSX.Element {
  const [isBusy, run] = useChange();
  const recover = () => call('recover', {}).then(() => toast('All brokers are running and in sync.'));
  return (
    <button type="button" disabled={isBusy} onClick={() => run(recover)}>
      Recover all
    </button>
  );
}

/** The buttons that disrupt and restore one broker of a local cluster. */
export function BrokerActions({ nodeId, state }: { nodeId: number; state: LocalState }): JSX.Element {
  const [isBusy, run] = useChange();

  const choose = (label: Label): void => {
    const { operation, done, wayBack } = ACTIONS[label];
    const action = async (): Promise<void> => {
      await call(operation, { broker: nodeId });
      toast(`${done} broker ${nodeId}.`);
    };

    if (wayBack !== null && nodeId === broker.value?.nodeId) {
      confirm({
        title: `${label} the broker that serves this page?`,
        consequence: (
          <>
            This page stops working until broker {nodeId} is back. Use another broker's console, or run:
            <Command args={['broker', wayBack, String(nodeId)]} />
          </>
        ),
        submitLabel: `${label} broker`,
        action,
      });
      return;
    }

    run(action);
  };

  return (
    <span class="row-actions">
      {OFFERED[state].map((label) => (
        <button
          key={label}
          type="button"
          class={label === 'Kill' ? 'link danger' : 'link'}
          aria-label={`${label} broker ${nodeId}`}
          disabled={isBusy}
          onClick={() => choose(label)}
        >
          {label}
        </button>
      ))}
    </span>
  );
}
