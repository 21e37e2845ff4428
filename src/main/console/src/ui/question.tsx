import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";

interface Props {
  title: string;
  /** What the action is about, as names and values. */
  facts: [string, string][];
  /** The label of the button that confirms. */
  action: string;
  /** Undefined while there is nothing to confirm. */
  onConfirm?: () => void;
  onClose: () => void;
  children?: ComponentChildren;
}

/** The dialog before an action that cannot be undone. It begins on Cancel, and ends when the address of the page changes. */
export function Question({ title, facts, action, onConfirm, onClose, children }: Props) {
  const dialog = useRef<HTMLDialogElement>(null);
  const cancel = useRef<HTMLButtonElement>(null);
  const close = () => dialog.current?.close();
  useLayoutEffect(() => {
    dialog.current?.showModal();
    cancel.current?.focus();
    addEventListener("hashchange", close);
    return () => {
      removeEventListener("hashchange", close);
      // This returns the focus to the button that has opened the dialog.
      close();
    };
  }, []);
  // The second half of a double click may land on a button of the dialog that the first half has opened.
  const single = (handler?: () => void) => (event: MouseEvent) => event.detail <= 1 && handler?.();
  return (
    <dialog ref={dialog} class="confirmation" aria-labelledby="question-title" onClose={onClose}>
      <h2 id="question-title">{title}</h2>
      <dl>
        {facts.map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd class="breakable">{value}</dd>
          </div>
        ))}
      </dl>
      <div class="job-buttons">
        <button type="button" ref={cancel} onClick={single(close)}>
          Cancel
        </button>
        <button type="button" class="danger" disabled={onConfirm === undefined} onClick={single(onConfirm)}>
          {action}
        </button>
      </div>
      <div role="status">{children}</div>
    </dialog>
  );
}
