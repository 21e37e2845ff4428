/** A list of filters as the text of one field. Spaces separate the filters, so a filter with a space stands in double quotes, as in JSON. */

const WORD = /"(?:[^"\\]|\\["\\])+"(?=\s|$)|\S+/g;
const QUOTED = /^"(?:[^"\\]|\\["\\])+"$/;

export function filtersText(filters: string[]): string {
  return filters.map((filter) => (/^"|\s/.test(filter) ? `"${filter.replaceAll(/["\\]/g, "\\$&")}"` : filter)).join(" ");
}

export function parseFilters(text: string): string[] {
  return (text.match(WORD) ?? []).map((word) => (QUOTED.test(word) ? word.slice(1, -1).replaceAll(/\\(.)/g, "$1") : word));
}
