import { expect, test } from "vitest";
import { lines, reasons } from "../../src/state/ledger";
import { sampleWith } from "./samples";

test("the lines of the ledger add up to the targets", () => {
  const ledger = {
    ...sampleWith().ledger,
    targets: 12_000,
    delivered: { local: 6000, remote: 900, replay: 0 },
    forwarded: { node2: 5000 },
    dropped: { expired: 0, queue_full: 14 },
    queued: { subscribers: 86 },
  };
  const result = lines(ledger);
  expect(result.map(({ total }) => total)).toEqual([6900, 5000, 14, 86]);
  expect(result.reduce((sum, { total }) => sum + total, 0) + ledger.unaccounted).toBe(ledger.targets);
  expect(result[0]!.parts).toEqual([
    ["local", 6000],
    ["remote", 900],
  ]);
});

test("reasons are listed with their numbers, the most frequent first", () => {
  expect(reasons({ expired: 3, queue_full: 1200, peer_down: 0 })).toBe("1,200 queue full, 3 expired");
  expect(reasons({ expired: 0, superseded: 5 })).toBe("");
});
