import type { ComponentChildren, JSX } from 'preact';
import { hasCode } from '../shell/api.ts';
import type { Polled } from '../shell/polling.ts';
import { Empty, Loaded } from '../ui/layout.tsx';

/** The switch changes only with a restart, which starts the view again. */
export function isRegistryOff(error: unknown): boolean {
  return hasCode(error, 'OTTLA_NOT_ENABLED');
}

/** Shows a poll's data as `Loaded` does, or explains why the registry is closed to this page. */
export function RegistryLoaded<Data>(props: {
  polled: Polled<Data>;
  children: (data: Data) => ComponentChildren;
}): JSX.Element {
  if (isRegistryOff(props.polled.error)) {
    return (
      <Empty title="The schema registry is off">
        Start the broker with <code>--registry</code>, or set <code>ottla.schema.registry.enable=true</code>.
      </Empty>
    );
  }
  if (hasCode(props.polled.error, 'OTTLA_NOT_AUTHORIZED')) {
    return <Empty title="You may not see schemas">They need the Read or Write permission on at least one topic.</Empty>;
  }
  return <Loaded {...props} />;
}
