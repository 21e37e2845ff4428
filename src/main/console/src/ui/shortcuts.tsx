import { signal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import { togglePause } from "../state/live";

const KEY = "nexusd-shortcuts";

const enabled = signal(localStorage.getItem(KEY) !== "off");
const open = signal(false);

export function showShortcuts(): void {
  open.value = true;
}

/** Handles single keys while no field has the focus. */
export function listen(screens: { id: string; key: string }[]): void {
  addEventListener("keydown", (event) => {
    const target = event.target as HTMLElement;
    if (event.ctrlKey || event.metaKey || event.altKey || target.matches("input, textarea, select") || document.querySelector("dialog[open]") !== null) {
      return;
    }
    const screen = screens.find(({ key }) => key === event.key);
    if (event.key === "?") {
      showShortcuts();
    } else if (!enabled.value) {
      return;
    } else if (event.key === "p") {
      togglePause();
    } else if (event.key === "/") {
      document.querySelector<HTMLElement>("main input")?.focus();
    } else if (screen !== undefined) {
      location.hash = `#/${screen.id}`;
    } else {
      return;
    }
    event.preventDefault();
  });
}

export function Shortcuts({ screens }: { screens: { id: string; title: string; key: string }[] }) {
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => {
    if (open.value) {
      dialog.current?.showModal();
    }
  }, [open.value]);
  return (
    <dialog ref={dialog} onClose={() => (open.value = false)} aria-labelledby="shortcuts-title">
      <h2 id="shortcuts-title">Keyboard</h2>
      <dl class="keys">
        {screens.map((screen) => (
          <div key={screen.id}>
            <dt>
              <kbd>{screen.key}</kbd>
            </dt>
            <dd>{screen.title}</dd>
          </div>
        ))}
        <div>
          <dt>
            <kbd>p</kbd>
          </dt>
          <dd>Pause or continue updates</dd>
        </div>
        <div>
          <dt>
            <kbd>/</kbd>
          </dt>
          <dd>First field of the screen</dd>
        </div>
        <div>
          <dt>
            <kbd>?</kbd>
          </dt>
          <dd>This list</dd>
        </div>
      </dl>
      <label class="check">
        <input
          type="checkbox"
          checked={enabled.value}
          onChange={(event) => {
            enabled.value = event.currentTarget.checked;
            localStorage.setItem(KEY, enabled.value ? "on" : "off");
          }}
        />
        Use single keys
      </label>
      <form method="dialog">
        <button type="submit">Close</button>
      </form>
    </dialog>
  );
}
