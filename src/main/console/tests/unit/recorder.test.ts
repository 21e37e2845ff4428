import { expect, test } from "vitest";
import { counter, gauge, Recorder } from "../../src/state/recorder";

interface Item {
  id: string;
  messages: number;
  queued: number;
}

const create = (seconds?: number) =>
  new Recorder((item: Item) => item.id, { messages: counter((item) => item.messages), queued: gauge((item) => item.queued) }, seconds);

test("counters become rates on the clock of the node, gauges stay", () => {
  const recorder = create();
  recorder.record(10_000, 500, [{ id: "a", messages: 100, queued: 3 }]);
  recorder.record(11_000, 2500, [{ id: "a", messages: 150, queued: 4 }]);
  expect(recorder.times).toEqual([10, 11]);
  expect(recorder.series("a", "messages")).toEqual([null, 25]);
  expect(recorder.series("a", "queued")).toEqual([3, 4]);
});

test("a restart of the node is a gap and no negative rate", () => {
  const recorder = create();
  recorder.record(1000, 9000, [{ id: "a", messages: 500, queued: 0 }]);
  recorder.record(2000, 100, [{ id: "a", messages: 3, queued: 0 }]);
  recorder.record(3000, 1100, [{ id: "a", messages: 5, queued: 0 }]);
  expect(recorder.series("a", "messages")).toEqual([null, null, 2]);
});

test("things that come and go stay aligned with the times", () => {
  const recorder = create();
  recorder.record(1000, 1000, []);
  recorder.record(2000, 2000, [{ id: "a", messages: 1, queued: 1 }]);
  recorder.record(3000, 3000, []);
  recorder.record(4000, 4000, [{ id: "a", messages: 9, queued: 2 }]);
  expect(recorder.series("a", "queued")).toEqual([null, 1, null, 2]);
  expect(recorder.series("a", "messages")).toEqual([null, null, null, null]);
  expect(recorder.series("never", "queued")).toEqual([null, null, null, null]);
});

test("only the samples of the last seconds are kept", () => {
  const recorder = create(3);
  for (let i = 1; i <= 10; i++) {
    recorder.record(i * 1000, i * 1000, i < 5 ? [{ id: "early", messages: i, queued: i }] : [{ id: "late", messages: i * 2, queued: i }]);
  }
  expect(recorder.times).toEqual([8, 9, 10]);
  expect(recorder.series("late", "queued")).toEqual([8, 9, 10]);
  expect(recorder.series("early", "queued")).toEqual([null, null, null]);
  expect(recorder.recent("late", "messages")).toBe(2);
  expect(recorder.recent("early", "messages")).toBeNaN();
});

test("held values stay while recording continues", () => {
  const recorder = create();
  recorder.record(1000, 1000, [{ id: "a", messages: 1, queued: 1 }]);
  recorder.hold(true);
  recorder.record(2000, 2000, [{ id: "a", messages: 5, queued: 2 }]);
  expect(recorder.times).toEqual([1]);
  expect(recorder.series("a", "queued")).toEqual([1]);
  expect(recorder.recent("a", "messages")).toBeNaN();
  recorder.hold(false);
  expect(recorder.series("a", "queued")).toEqual([1, 2]);
  expect(recorder.recent("a", "messages")).toBe(4);
});
