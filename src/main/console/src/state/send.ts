import type { PublishResult, Receipt } from "../api/types";
import { count, plural } from "../format";
import type { Answer } from "./answers";

/** What became of a message that the node has accepted. */
export function sentAnswer(result: PublishResult): Answer {
  if (result.duplicate) {
    return { level: "watch", text: "A duplicate: an earlier job has this deduplication id, and no second one was stored" };
  }
  if (result.job) {
    return { level: result.dropped > 0 ? "watch" : "good", text: "Stored as a job. It stays until a worker has done it" };
  }
  if (result.receivers === 0) {
    return { level: "watch", text: "Sent. Nobody subscribes to this topic" };
  }
  const isComplete = result.dropped === 0 && (result.receipts ?? []).every(({ outcome }) => outcome === "delivered");
  return { level: isComplete ? "good" : "watch", text: `Sent to ${plural(result.receivers, "receiver")}` };
}

/** Without an answer, or with a failure of the node, the message may have been published all the same. */
export function failureText({ status = 0, hadNoEffect = false, message }: { status?: number; hadNoEffect?: boolean; message: string }): string {
  return hadNoEffect || (status >= 400 && status < 500)
    ? `Refused, and not sent: ${message}`
    : `Unknown, it may have been sent: ${message}. A job can be sent again safely if it has a deduplication id.`;
}

export function receiptAnswer({ outcome, subscribers, dropped }: Receipt, isJob: boolean): Answer {
  if (isJob && outcome === "timed_out") {
    return { level: "watch", text: "not delivered yet; the job waits" };
  }
  return { level: outcome === "delivered" ? "good" : "bad", text: `${outcome.replace("_", " ")}, ${plural(subscribers, "subscriber")}${dropped > 0 ? `, dropped for ${count(dropped)}` : ""}` };
}
