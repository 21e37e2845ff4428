import { signal } from "@preact/signals";
import { EventParser, type ServerEvent } from "./events";

const TOKEN_KEY = "nexusd-token";
/** The node waits for other nodes and for receivers of a message, but not as long. */
const ANSWER_MS = 30_000;

/** The token of the caller, kept for as long as the tab is open. */
export const token = signal(sessionStorage.getItem(TOKEN_KEY) ?? "");

export function useToken(value: string): void {
  sessionStorage.setItem(TOKEN_KEY, value);
  token.value = value;
}

/** A refused or failed request. `status` is 0 if there was no response. */
export class ApiError extends Error {
  constructor(
    readonly status: number,
    message: string,
    /** Set where the status leaves it open, if the request has certainly changed nothing. */
    readonly hadNoEffect = false,
  ) {
    super(message);
  }
}

/** Path and query of a request; undefined parameters are left out, lists are repeated. */
export function path(name: string, parameters: Record<string, string | number | string[] | undefined> = {}): string {
  const query = new URLSearchParams();
  for (const [key, value] of Object.entries(parameters)) {
    for (const item of Array.isArray(value) ? value : value === undefined ? [] : [value]) {
      query.append(key, String(item));
    }
  }
  return query.size === 0 ? name : `${name}?${query}`;
}

/** Requests JSON from /api/v1. Rejects with an ApiError, also if there is no answer in time, unless `signal` was aborted. */
export async function request<T>(target: string, init: { method?: string; body?: unknown; signal?: AbortSignal } = {}): Promise<T> {
  const response = await send(target, {
    method: init.method,
    signal: AbortSignal.any([AbortSignal.timeout(ANSWER_MS), ...(init.signal === undefined ? [] : [init.signal])]),
    headers: init.body === undefined ? {} : { "Content-Type": "application/json" },
    body: init.body === undefined ? undefined : JSON.stringify(init.body),
  });
  return (await response.json()) as T;
}

/**
 * Reads an event stream until it ends. EventSource is not used, as it can send no token.
 * Rejects with an ApiError, also if nothing has come for `silentMs`, unless `signal` was aborted.
 */
export async function stream(target: string, silentMs: number, onEvent: (event: ServerEvent) => void, signal: AbortSignal): Promise<void> {
  const ended = new AbortController();
  const end = () => ended.abort();
  signal.addEventListener("abort", end);
  let silence = setTimeout(end, silentMs);
  try {
    const response = await send(target, { signal: ended.signal, headers: { Accept: "text/event-stream" } });
    const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
    const parser = new EventParser();
    for (;;) {
      const { done, value } = await reader.read();
      if (done) {
        return;
      }
      clearTimeout(silence);
      silence = setTimeout(end, silentMs);
      parser.push(value).forEach(onEvent);
    }
  } catch (e) {
    if (!signal.aborted) {
      throw ended.signal.aborted
        ? new ApiError(0, `the node has sent nothing for ${silentMs / 1000} s`)
        : e instanceof TypeError
          ? new ApiError(0, "the connection to the node broke")
          : e;
    }
  } finally {
    clearTimeout(silence);
    signal.removeEventListener("abort", end);
    end();
  }
}

async function send(target: string, init: RequestInit): Promise<Response> {
  const headers = new Headers(init.headers);
  if (token.value !== "") {
    headers.set("Authorization", `Bearer ${token.value}`);
  }
  let response: Response;
  try {
    response = await fetch(`api/v1/${target}`, { ...init, headers, cache: "no-store" });
  } catch (e) {
    const isCancelled = init.signal?.aborted === true && (init.signal.reason as Error).name !== "TimeoutError";
    throw isCancelled ? e : new ApiError(0, "the node does not respond");
  }
  if (!response.ok) {
    throw await errorOf(response);
  }
  return response;
}

async function errorOf(response: Response): Promise<ApiError> {
  try {
    const problem = (await response.json()) as { detail?: string; title?: string; no_effect?: boolean };
    return new ApiError(response.status, problem.detail ?? problem.title ?? response.statusText, problem.no_effect);
  } catch {
    return new ApiError(response.status, response.statusText || `status ${response.status}`);
  }
}
