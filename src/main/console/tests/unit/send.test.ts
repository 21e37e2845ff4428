import { expect, test } from "vitest";
import { failureText, receiptAnswer, sentAnswer } from "../../src/state/send";

const SENT = { message_id: "1", receivers: 1, waiting: 0, dropped: 0, blocked: 0 };
const LATE = { id: "a", name: "a", outcome: "timed_out", subscribers: 0, dropped: 0 };

test("a job is stored although no worker has it yet", () => {
  expect(sentAnswer({ ...SENT, job: true, receipts: [LATE] })).toMatchObject({ level: "good", text: expect.stringMatching(/^Stored as a job/) });
  expect(receiptAnswer(LATE, true).text).toContain("the job waits");
  expect(sentAnswer({ ...SENT, receipts: [LATE] }).level).toBe("watch");
  expect(sentAnswer({ ...SENT, job: true, duplicate: true }).text).toMatch(/^A duplicate/);
});

test("only a certain refusal counts as not sent", () => {
  const texts = [{ status: 403 }, { status: 503, hadNoEffect: true }, { status: 503 }, { status: 0 }, {}].map((error) => failureText({ ...error, message: "" }));
  expect(texts.map((text) => text.split(",")[0])).toEqual(["Refused", "Refused", "Unknown", "Unknown", "Unknown"]);
});
