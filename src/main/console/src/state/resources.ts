import { computed, signal, type ReadonlySignal } from "@preact/signals";
import { useEffect, useMemo } from "preact/hooks";
import { ApiError, request } from "../api/client";
import type { Caller, Config, Health, Mesh } from "../api/types";
import { route } from "../route";
import { caller, connection, pausedAtMs } from "./live";

export interface Resource<T> {
  data?: T;
  /** The reason why the last request failed; `data` is from an earlier one. */
  problem?: string;
}

const refreshes = signal(0);

/** Repeats all polled requests now, so that the page shows the effect of an action. */
export function refresh(): void {
  refreshes.value++;
}

/** Makes a request again and again while the page is visible and, unless `whilePaused`, not paused. Returns a function that ends it. */
export function poll<T>(ask: (signal: AbortSignal) => Promise<T>, everyMs: number, onResult: (result: Resource<T>) => void, whilePaused = false): () => void {
  let series = new AbortController();
  let timer: ReturnType<typeof setTimeout> | undefined;
  let data: T | undefined;
  const run = async (first: boolean, ended: AbortSignal): Promise<void> => {
    if (first || (!document.hidden && (whilePaused || pausedAtMs.peek() === undefined))) {
      try {
        data = await ask(ended);
        onResult({ data });
      } catch (e) {
        if (!ended.aborted) {
          onResult({ data, problem: e instanceof ApiError ? e.message : String(e) });
        }
      }
    }
    if (!ended.aborted) {
      timer = setTimeout(() => void run(false, ended), everyMs);
    }
  };
  const stop = () => {
    series.abort();
    clearTimeout(timer);
  };
  const unsubscribe = refreshes.subscribe(() => {
    stop();
    series = new AbortController();
    timer = setTimeout(() => void run(true, series.signal), 0);
  });
  return () => {
    unsubscribe();
    stop();
  };
}

function get<T>(target: string): (signal: AbortSignal) => Promise<T> {
  return (signal) => request<T>(target, { signal });
}

/** The answer of a path of the API, requested again every `everyMs` while the component is shown; undefined requests nothing. */
export function useResource<T>(target: string | undefined, everyMs: number): ReadonlySignal<Resource<T>> {
  const resource = useMemo(() => signal<Resource<T>>({}), [target]);
  useEffect(() => (target === undefined ? undefined : poll(get<T>(target), everyMs, (result) => (resource.value = result))), [target, everyMs]);
  return resource;
}

/** Shared by the navigation and several screens, so requested for as long as the page is open. */
export const mesh = signal<Resource<Mesh>>({});
/** The totals and the worst nodes. */
export const health = signal<Resource<Health>>({});
/** They are missing from every answer until they return or are dismissed. */
export const deadServers = computed(() => health.value.data?.dead_servers ?? []);
export const config = signal<Resource<Config>>({});

/**
 * Requests the views of all nodes only where they are shown: on the screen of the mesh, and where a full mesh has problems. With 100 nodes they are a
 * megabyte, and the answer every few seconds would take the browser more memory than everything else.
 */
async function askMesh(signal: AbortSignal): Promise<Mesh> {
  if (!showsMesh.peek()) {
    const answer = await request<Mesh>("mesh?views=false", { signal });
    if (answer.whole || answer.sparse) {
      return answer;
    }
  }
  return request<Mesh>("mesh", { signal });
}

const showsMesh = computed(() => route.value.screen === "mesh");

export function startPolling(): void {
  let stop: (() => void)[] = [];
  let stopMesh: (() => void) | undefined;
  connection.subscribe(({ state }) => {
    if (state === "open" && stop.length === 0) {
      stop = [
        showsMesh.subscribe((shows) => {
          // The screen does not wait for the next request if it needs the views.
          if ((shows && mesh.peek().data?.views === undefined) || stopMesh === undefined) {
            stopMesh?.();
            stopMesh = poll(askMesh, 5000, (result) => (mesh.value = result));
          }
        }),
        () => {
          stopMesh?.();
          stopMesh = undefined;
        },
        poll(get<Health>("health?limit=5"), 5000, (result) => (health.value = result)),
        poll(get<Config>("config"), 5000, (result) => (config.value = result)),
        // The access rules may change.
        poll(get<Caller>("caller"), 10_000, ({ data }) => (caller.value = data ?? caller.peek())),
      ];
    } else if (state === "lost" || state === "refused") {
      stop.forEach((end) => end());
      stop = [];
    }
  });
}
