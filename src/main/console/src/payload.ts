export type PayloadFormat = "text" | "json" | "hex";

const MAX_INDENTS = 40;

/** Decodes Base64; an absent payload is empty. */
export function decode(base64: string | undefined): Uint8Array {
  return Uint8Array.from(atob(base64 ?? ""), (character) => character.charCodeAt(0));
}

export function encode(payload: Uint8Array): string {
  let text = "";
  for (const value of payload) {
    text += String.fromCharCode(value);
  }
  return btoa(text);
}

/** The payload as text in a format. What is not JSON is shown as text, and control characters as symbols. */
export function render(payload: Uint8Array, format: PayloadFormat): string {
  if (format === "hex") {
    return hex(payload);
  }
  const text = new TextDecoder().decode(payload);
  if (format === "json") {
    try {
      JSON.parse(text);
      return indented(text);
    } catch {
      return visible(text);
    }
  }
  return visible(text);
}

/** Changes only the whitespace of valid JSON. Its parsed value would have rounded numbers, and other or reordered keys. */
function indented(json: string): string {
  let depth = 0;
  const newLine = () => `\n${"  ".repeat(Math.min(depth, MAX_INDENTS))}`;
  return json.replaceAll(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|\s+/g, (token) => {
    switch (token) {
      case "{":
      case "[":
        depth++;
        return token + newLine();
      case "}":
      case "]":
        depth--;
        return newLine() + token;
      case ",":
        return token + newLine();
      case ":":
        return ": ";
      default:
        return token.startsWith('"') ? token : token.replaceAll(/\s/g, "");
    }
  });
}

/** The beginning of a payload in one line. */
export function preview(payload: Uint8Array, format: PayloadFormat, most = 200): string {
  if (format === "hex") {
    return Array.from(payload.subarray(0, most / 3), byteOf).join(" ");
  }
  return visible(new TextDecoder().decode(payload.subarray(0, most * 4))).replaceAll(/\s+/g, " ").slice(0, most);
}

/** Rows of 16 bytes with their offset and their ASCII characters. */
function hex(payload: Uint8Array): string {
  const rows: string[] = [];
  for (let offset = 0; offset < payload.length; offset += 16) {
    const row = payload.subarray(offset, offset + 16);
    const codes = Array.from(row, byteOf).join(" ").padEnd(47);
    const characters = Array.from(row, (value) => (value >= 32 && value < 127 ? String.fromCharCode(value) : "."));
    rows.push(`${offset.toString(16).padStart(4, "0")}  ${codes}  ${characters.join("")}`);
  }
  return rows.join("\n");
}

function byteOf(value: number): string {
  return value.toString(16).padStart(2, "0");
}

function visible(text: string): string {
  // Symbols for control characters follow U+2400 in the order of their codes.
  return text.replaceAll(/[\u0000-\u0008\u000b\u000c\u000e-\u001f]/g, (c) => String.fromCharCode(0x2400 + c.charCodeAt(0)));
}
