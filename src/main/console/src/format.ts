/** Numbers, times and payloads as text. Absent values are shown as a dash. */

export const NONE = "–";

const integers = new Intl.NumberFormat("en-US", { maximumFractionDigits: 0 });
const clock = new Intl.DateTimeFormat("en-GB", { hour: "2-digit", minute: "2-digit", second: "2-digit" });
const calendar = new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short" });

export function count(value: number | undefined): string {
  return value === undefined || Number.isNaN(value) ? NONE : integers.format(value);
}

/** A rate with one decimal below 10, so that slow topics do not look idle. */
export function rate(value: number | undefined): string {
  if (value === undefined || Number.isNaN(value)) {
    return NONE;
  }
  return value > 0 && value < 9.95 ? Math.max(value, 0.1).toFixed(1) : integers.format(value);
}

const BYTE_UNITS = ["B", "KiB", "MiB", "GiB", "TiB"];

export function bytes(value: number | undefined): string {
  if (value === undefined || Number.isNaN(value)) {
    return NONE;
  }
  let size = value;
  let unit = 0;
  while (size >= 1023.5 && unit < BYTE_UNITS.length - 1) {
    size /= 1024;
    unit++;
  }
  const digits = unit > 0 && size < 99.95 ? 1 : 0;
  return `${size.toFixed(digits)} ${BYTE_UNITS[unit]}`;
}

export function milliseconds(us: number | undefined): string {
  if (us === undefined) {
    return NONE;
  }
  const ms = us / 1000;
  return ms < 9.995 ? ms.toFixed(2) : ms < 99.95 ? ms.toFixed(1) : integers.format(ms);
}

export function signed(value: number | undefined): string {
  return value === undefined ? NONE : value === 0 ? "0" : (value > 0 ? "+" : "−") + integers.format(Math.abs(value));
}

/** A duration in its largest unit, with the next one below it where that matters: "45 s", "3 min 20 s", "2 h 5 min", "12 d". */
export function duration(ms: number): string {
  // The daemon states a lifetime without an end as more than fifty years.
  if (ms > 50 * 365 * 86_400_000) {
    return "never";
  }
  const seconds = Math.max(0, Math.floor(ms / 1000));
  if (seconds < 60) {
    return `${seconds} s`;
  }
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) {
    return minutes < 10 && seconds % 60 > 0 ? `${minutes} min ${seconds % 60} s` : `${minutes} min`;
  }
  const hours = Math.floor(minutes / 60);
  if (hours < 48) {
    return minutes % 60 > 0 ? `${hours} h ${minutes % 60} min` : `${hours} h`;
  }
  return `${Math.floor(hours / 24)} d`;
}

/** The length of a period that still grows, in whole minutes from one minute on. */
export function span(ms: number): string {
  return duration(ms < 60_000 ? ms : Math.round(ms / 60_000) * 60_000);
}

export function time(atMs: number): string {
  return clock.format(atMs);
}

/** The time, with the date if it is not today. */
export function moment(atMs: number, nowMs: number): string {
  const day = calendar.format(atMs);
  return day === calendar.format(nowMs) ? time(atMs) : `${day} ${time(atMs)}`;
}

export function plural(amount: number, one: string, many = `${one}s`): string {
  return `${count(amount)} ${amount === 1 ? one : many}`;
}

/** "a", "a and b", "a, b and 3 more". */
export function names(all: string[], most = 3): string {
  const shown = all.length > most ? [...all.slice(0, most - 1), `${all.length - most + 1} more`] : all;
  return shown.length < 2 ? shown.join("") : `${shown.slice(0, -1).join(", ")} and ${shown.at(-1)}`;
}
