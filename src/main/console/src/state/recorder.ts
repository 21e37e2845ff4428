/** How a field is read from an item, and whether it is kept as a rate per second or as it is. */
interface Field<T> {
  read: (item: T) => number;
  isCounter: boolean;
}

interface Track {
  /** The fields in the last sample. */
  last: Float64Array;
  /** A ring for each field, one after the other. */
  values: Float32Array;
  /** The number of the last sample that had this thing. */
  seen: number;
}

interface Recorded {
  /** Times of the samples in seconds since the epoch, oldest first. */
  times: number[];
  tracks: Map<string, Track>;
  /** The number of samples so far. */
  samples: number;
}

/** A number that only grows, kept as a rate per second. */
export function counter<T>(read: (item: T) => number): Field<T> {
  return { read, isCounter: true };
}

/** A number that is kept as it is. */
export function gauge<T>(read: (item: T) => number): Field<T> {
  return { read, isCounter: false };
}

/** The side of a recorder that screens read. */
export interface Rates<F extends string> {
  readonly times: readonly number[];
  series: (key: string, name: F) => (number | null)[];
  recent: (key: string, name: F) => number;
}

/**
 * The last samples of many things, such as topics, each with the same fields. A value that is not known, such as the rate after a restart, is NaN.
 * All rings have the same position, and are never moved: thousands of growing lists would cost much memory. So would an object for each value, as
 * thousands come every second.
 */
export class Recorder<T, F extends string> {
  private readonly names: F[];
  private readonly fields: Field<T>[];
  private readonly recorded: Recorded = { times: [], tracks: new Map(), samples: 0 };
  /** What is shown during a pause. */
  private held?: Recorded;
  private lastMonoMs = Number.NaN;

  /** Samples are kept for `seconds`, at most one for each second. */
  constructor(
    private readonly keyOf: (item: T) => string,
    fields: Record<F, Field<T>>,
    private readonly seconds = 300,
  ) {
    this.names = Object.keys(fields) as F[];
    this.fields = Object.values(fields);
  }

  record(atMs: number, monoMs: number, items: readonly T[]): void {
    const { times, tracks } = this.recorded;
    const elapsed = (monoMs - this.lastMonoMs) / 1000;
    this.lastMonoMs = monoMs;
    times.push(atMs / 1000);
    const old = times.findIndex((time) => time > atMs / 1000 - this.seconds);
    times.splice(0, Math.max(old, times.length - this.seconds));
    const number = ++this.recorded.samples;
    for (const item of items) {
      const track = this.track(this.keyOf(item));
      if (track.seen !== number) {
        this.add(item, track, elapsed);
      }
    }
    for (const [key, track] of tracks) {
      if (number - track.seen >= this.seconds) {
        tracks.delete(key);
      } else if (track.seen !== number) {
        for (let i = 0; i < this.fields.length; i++) {
          track.values[i * this.seconds + (number % this.seconds)] = Number.NaN;
        }
      }
    }
  }

  /** Keeps the values that can be read as they are now, or no longer. Recording continues. */
  hold(isHeld: boolean): void {
    this.held = isHeld ? structuredClone(this.recorded) : undefined;
  }

  /** The time of the latest sample in seconds since the epoch, 0 without any. Unlike the values below, it is never held. */
  get recordedUntil(): number {
    return this.recorded.times.at(-1) ?? 0;
  }

  /** Times of the samples in seconds since the epoch, oldest first. */
  get times(): readonly number[] {
    return this.readable.times;
  }

  /** Values in the order of `times`, null where unknown. */
  series(key: string, name: F): (number | null)[] {
    const track = this.readable.tracks.get(key);
    const field = this.names.indexOf(name);
    const { times } = this;
    return times.map((_, i) => {
      const value = this.valueOf(track, field, times.length - 1 - i);
      return Number.isNaN(value) ? null : value;
    });
  }

  /** The mean of the known values among the last samples; NaN without any. */
  recent(key: string, name: F, samples = 5): number {
    const track = this.readable.tracks.get(key);
    const field = this.names.indexOf(name);
    let sum = 0;
    let known = 0;
    for (let age = 0; age < Math.min(samples, this.times.length); age++) {
      const value = this.valueOf(track, field, age);
      if (!Number.isNaN(value)) {
        sum += value;
        known++;
      }
    }
    return sum / known;
  }

  private get readable(): Recorded {
    return this.held ?? this.recorded;
  }

  private add(item: T, track: Track, elapsed: number): void {
    const { samples } = this.recorded;
    const follows = track.seen === samples - 1;
    track.seen = samples;
    for (let i = 0; i < this.fields.length; i++) {
      const { read, isCounter } = this.fields[i]!;
      const current = read(item);
      const grown = follows ? current - track.last[i]! : Number.NaN;
      track.last[i] = current;
      track.values[i * this.seconds + (samples % this.seconds)] = isCounter ? (elapsed > 0 && grown >= 0 ? grown / elapsed : Number.NaN) : current;
    }
  }

  /** A value of the sample that is `age` samples old; 0 is the latest one. */
  private valueOf(track: Track | undefined, field: number, age: number): number {
    return track?.values[field * this.seconds + ((this.readable.samples - age) % this.seconds)] ?? Number.NaN;
  }

  private track(key: string): Track {
    let track = this.recorded.tracks.get(key);
    if (track === undefined) {
      const { length } = this.fields;
      track = { last: new Float64Array(length), values: new Float32Array(length * this.seconds).fill(Number.NaN), seen: -1 };
      this.recorded.tracks.set(key, track);
    }
    return track;
  }
}
