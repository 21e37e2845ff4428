import { expect, test } from "vitest";
import { filtersText, parseFilters } from "../../src/state/filters";

test("spaces separate filters, unless they stand in quotes", () => {
  expect(parseFilters(' a/#  "living room/+" b ')).toEqual(["a/#", "living room/+", "b"]);
  expect(parseFilters("")).toEqual([]);
  expect(filtersText(["a/#", "living room/+"])).toBe('a/# "living room/+"');
});

test("any topic stays one filter in the link to its messages", () => {
  const topics = ["living room/lamp", " a ", '"a"', '"', 'tv/55" wide', 'b"', "c:\\my files\\", "a\u00a0b"];
  expect(parseFilters(filtersText(topics))).toEqual(topics);
});
