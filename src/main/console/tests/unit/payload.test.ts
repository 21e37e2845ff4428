import { expect, test } from "vitest";
import { decode, encode, preview, render } from "../../src/payload";

const bytesOf = (text: string) => new TextEncoder().encode(text);

test("Base64 is decoded and encoded", () => {
  expect(render(decode("MjEuNQ=="), "text")).toBe("21.5");
  expect(encode(bytesOf("21.5"))).toBe("MjEuNQ==");
  expect(decode(undefined)).toHaveLength(0);
});

test("JSON is indented, and other text stays as it is", () => {
  expect(render(bytesOf('{"a":[1]}'), "json")).toBe('{\n  "a": [\n    1\n  ]\n}');
  expect(render(bytesOf('{"a":'), "json")).toBe('{"a":');
});

test("JSON keeps its numbers, keys and texts", () => {
  expect(render(bytesOf(' {"id":9007199254740993, "2":1.10,"2":[ ],"a":"\\" ,{"}'), "json")).toBe(
    '{\n  "id": 9007199254740993,\n  "2": 1.10,\n  "2": [],\n  "a": "\\" ,{"\n}',
  );
});

test("hex shows offset, bytes and characters", () => {
  expect(render(bytesOf("0123456789abcdef\n"), "hex").split("\n")).toEqual([
    "0000  30 31 32 33 34 35 36 37 38 39 61 62 63 64 65 66  0123456789abcdef",
    `0010  0a${" ".repeat(45)}  .`,
  ]);
});

test("control characters are visible, and a preview has one line", () => {
  expect(render(new Uint8Array([0, 27, 65]), "text")).toBe("␀␛A");
  expect(preview(bytesOf("a\n  b"), "text")).toBe("a b");
  expect(preview(bytesOf("x".repeat(500)), "text")).toHaveLength(200);
});
