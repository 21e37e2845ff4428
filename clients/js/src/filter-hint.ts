/** Returns advice for a valid filter that was probably written with the wildcards of NATS, Redis or a shell. */
export function filterHint(filter: string): string | undefined {
  if (!/\*|(^|[./])>$/.test(filter)) {
    return undefined;
  }
  const meant = (filter.includes('/') ? filter : filter.replaceAll('.', '/')).replace(/(>|\*\*)$/, '#').replaceAll('*', '+');
  const isValid = meant.split('/').every((level) => /^([+#]|[^+#]*)$/.test(level));
  const rule = "levels are separated by '/', '+' matches one, and a final '#' the rest";
  return `'*' and '>' are not wildcards in '${filter}': ${rule}${isValid ? `; did you mean '${meant}'?` : ''}`;
}
