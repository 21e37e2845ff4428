import { path } from "../api/client";
import type { Caller, Right } from "../api/types";
import { useResource } from "./resources";
import { useTyped } from "./typed";

/** What the caller may do on a topic. */
export interface Decision {
  /** Undefined while it is not known. */
  may?: Record<Right, boolean>;
  /** The reason why it is no topic. */
  problem?: string;
}

/** Asks the node, as rules that deny are not in the list of rights. Follows a topic that is being typed. */
export function useDecision(topic: string): Decision {
  const asked = useTyped(topic);
  const { data, problem } = useResource<Caller>(asked === "" ? undefined : path("caller", { topic: asked }), 10_000).value;
  return asked === topic ? { may: data?.topic, problem } : {};
}
