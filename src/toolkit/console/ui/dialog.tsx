import type { ComponentChildren, JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { ApiError } from '../shell/api.ts';
import { refresh, usePoll } from '../shell/polling.ts';
import type { Preview } from '../shell/preview.ts';
import { Store, useStore } from '../shell/store.ts';
import { checkOf, type Guard, ReplacedError } from './guards.ts';
import { ErrorNotice } from './layout.tsx';
import { Text } from './text.tsx';

export const STAY_OPEN = Symbol('stay open');
const openDialogCount = new Store(0);
/** The failure of a dialog that was closed while its action was pending. The page shows it until it is dismissed. */
export const failureOfClosed = new Store<string | null>(null);
let guardOfPage: Guard | undefined;

const UNKNOWN_OUTCOME = 'It is unknown whether this was done. Check that before you repeat it.';

/**
 * Returns `latest`, but keeps the previous value while a dialog is open and the identity differs. A view that replaced its
 * content then would also remove the dialog, and with it what was typed.
 */
export function useKeptForDialog<Value>(latest: Value, identityOf: (value: Value) => unknown): Value {
  const shown = useRef(latest);
  const hasDialog = useStore(openDialogCount) > 0;
  if (!hasDialog || identityOf(latest) === identityOf(shown.current)) shown.current = latest;
  return shown.current;
}

/** Applies the guard of a page's object to each dialog that is opened on the page. */
export function useGuard(guard: Guard | null | undefined): void {
  useLayoutEffect(() => {
    guardOfPage = guard ?? undefined;
    return () => {
      guardOfPage = undefined;
    };
  });
}

export interface DialogProps {
  readonly title: string;
  /** It is read when the dialog opens. The default is that of the page. */
  readonly guard?: Guard | undefined;
  readonly submitLabel: string;
  /** Gives the submit button a warning colour, and puts the focus on Cancel, so that a second Enter destroys nothing. */
  readonly isDestructive?: boolean;
  /** Keeps the form from being submitted. */
  readonly isDisabled?: boolean;
  /** A dry run of the form. The dialog shows its error, and hides the error of a submission once the input or its result differs. */
  readonly preview?: Preview<unknown>;
  /** More buttons, which precede the submit button. */
  readonly actions?: ComponentChildren;
  /** The dialog closes if this resolves, except with STAY_OPEN. If it rejects, the dialog shows the error and keeps the input. */
  readonly onSubmit: () => Promise<unknown>;
  readonly onClose: () => void;
  readonly children?: ComponentChildren;
}

/** A modal form, which is open while it is rendered. */
export function Dialog(props: DialogProps): JSX.Element {
  const { title, submitLabel, isDestructive = false, actions, onSubmit, onClose, children } = props;
  const { isDisabled = false, preview } = props;

  const dialog = useRef<HTMLDialogElement>(null);
  const [isBusy, setBusy] = useState(false);
  const [failure, setFailure] = useState<{ error: Error; key: string | undefined } | null>(null);
  const previewKey = preview && `${preview.key} ${preview.error?.message}`;
  const submitError = failure?.key === previewKey ? failure?.error : undefined;
  const [assertUnchanged, setCheck] = useState(() => checkOf(props.guard ?? guardOfPage));
  const checked = usePoll(assertUnchanged);
  const replaced = !isBusy && checked.error instanceof ReplacedError ? checked.error : undefined;
  useLayoutEffect(() => {
    dialog.current?.showModal();
    openDialogCount.set(openDialogCount.value + 1);
    return () => openDialogCount.set(openDialogCount.value - 1);
  }, []);

  // The browser returns the focus to the opener only if the dialog is closed before it is removed.
  const close = (): void => dialog.current?.close();

  // A restart of an ephemeral broker replaces everything, which must not cost the user what was typed.
  const dropGuard = (): void => {
    setCheck(() => checkOf(undefined));
    setFailure(null);
    refresh();
  };

  const submit = async (event: Event): Promise<void> => {
    event.preventDefault();
    if (isBusy) return;
    setBusy(true);
    try {
      await assertUnchanged();
      if ((await onSubmit()) === STAY_OPEN) return setBusy(false);
      close();
      refresh();
    } catch (error) {
      if (error instanceof ReplacedError) refresh();
      const isUnknown =
        error instanceof ApiError && (error.code === 'OTTLA_UNREACHABLE' || error.kafkaError === 'REQUEST_TIMED_OUT');
      const shown = isUnknown ? new Error(`${error.message} ${UNKNOWN_OUTCOME}`) : (error as Error);
      if (!dialog.current?.open && shown.name !== 'AbortError') failureOfClosed.set(`${title}: ${shown.message}`);
      setFailure({ error: shown, key: previewKey });
      setBusy(false);
    }
  };

  return (
    <dialog ref={dialog} aria-label={title} onClose={onClose}>
      <form onSubmit={submit}>
        <h2>
          <Text value={title} />
        </h2>
        {children}
        <ErrorNotice error={replaced ?? submitError ?? preview?.error} />
        <div class="row end">
          <button type="button" autofocus={isDestructive} onClick={close}>
            Cancel
          </button>
          {replaced && !isDestructive && (
            <button type="button" onClick={dropGuard}>
              Continue anyway
            </button>
          )}
          {actions}
          <button
            type="submit"
            class={isDestructive ? 'danger solid' : 'primary'}
            disabled={isDisabled}
            aria-busy={isBusy}
          >
            {submitLabel}
          </button>
        </div>
      </form>
    </dialog>
  );
}

export function Field({
  label,
  hint,
  children,
}: {
  label: string;
  hint?: string;
  children: ComponentChildren;
}): JSX.Element {
  return (
    <div class="field">
      {/* biome-ignore lint/a11y/noLabelWithoutControl: the control is in `children`. */}
      <label>
        <span>{label}</span>
        {children}
      </label>
      {hint && <small class="muted">{hint}</small>}
    </div>
  );
}
