import { useEffect, useState } from "preact/hooks";

const TYPING_MS = 300;

/** The text of a field once the user has stopped typing. */
export function useTyped(text: string): string {
  const [typed, setTyped] = useState(text);
  useEffect(() => {
    const timer = setTimeout(() => setTyped(text), TYPING_MS);
    return () => clearTimeout(timer);
  }, [text]);
  return typed;
}
